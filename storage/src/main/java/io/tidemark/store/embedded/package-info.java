/**
 * Stores items and objects in a local directory, or in memory. This is used on laptops and in tests.
 *
 * <ul>
 *   <li>Items are stored in H2 MVStore, with a write-ahead journal. Concurrent writes share one fsync. Readers see a
 *       write only after its fsync.
 *   <li>Small objects share files, and each large object is a file: see {@link
 *       io.tidemark.store.embedded.objects.DiskObjectStore}.
 *   <li>A manifest says what the other files must contain, so that damage is not taken for the end of a crashed write.
 *   <li>A lock file prevents two processes from using the same directory.
 * </ul>
 *
 * <p>While the disk or the memory is full, writes are rejected and reads continue. Writes work again as soon as there
 * is space.
 */
@NullMarked
package io.tidemark.store.embedded;

import org.jspecify.annotations.NullMarked;
