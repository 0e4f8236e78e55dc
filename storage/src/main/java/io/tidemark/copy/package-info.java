/** Copies a whole log into other stores. Begin with {@link io.tidemark.copy.LogCopy}. */
@NullMarked
package io.tidemark.copy;

import org.jspecify.annotations.NullMarked;
