/**
 * File access for the stores that keep data on the local disk. Java's FileChannel closes itself if a thread is
 * interrupted while using it. These classes keep writing and syncing after an interrupt.
 */
@NullMarked
package io.tidemark.store.embedded.files;

import org.jspecify.annotations.NullMarked;
