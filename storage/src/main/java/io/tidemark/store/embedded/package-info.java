/**
 * Stores items and objects in a local directory, or in memory. This is used on laptops and in tests.
 *
 * <ul>
 *   <li>All items are in the embedded database H2 MVStore, and new writes also in a journal. Concurrent writes share
 *       one sync of the journal. Readers see only data that was synced, so this data is still there after a crash.
 *   <li>Small objects share files, and each large object is a file: see {@link
 *       io.tidemark.store.embedded.objects.LocalObjectStore}.
 *   <li>A lock file prevents two processes from using the same directory.
 * </ul>
 *
 * <p>While the disk or the memory is full, writes are rejected and reads continue. Writes work again as soon as there
 * is space.
 */
@NullMarked
package io.tidemark.store.embedded;

import org.jspecify.annotations.NullMarked;
