/** Copies a whole log into other stores. Begin with {@link io.tidemark.ops.copy.LogCopy}. */
@NullMarked
package io.tidemark.ops.copy;

import org.jspecify.annotations.NullMarked;
