/**
 * Stores objects in a local directory, or in memory.
 *
 * <p>Small objects share files ({@link io.tidemark.store.embedded.objects.PackFileStore}). So several of them need only
 * one sync, and no file has to be created. Each large object is a file.
 */
@NullMarked
package io.tidemark.store.embedded.objects;

import org.jspecify.annotations.NullMarked;
