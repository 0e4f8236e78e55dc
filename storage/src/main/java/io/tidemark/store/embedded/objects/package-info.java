/**
 * Stores objects in a local directory, or in memory.
 *
 * <p>Small objects share files ({@link io.tidemark.store.embedded.objects.SmallObjectDiskStore}). This saves fsyncs and
 * file creations. Each large object has its own file.
 */
@NullMarked
package io.tidemark.store.embedded.objects;

import org.jspecify.annotations.NullMarked;
