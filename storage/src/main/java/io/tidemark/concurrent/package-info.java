/** Thread-safe utilities: an LRU cache, a group-commit queue and a scheduler. */
@NullMarked
package io.tidemark.concurrent;

import org.jspecify.annotations.NullMarked;
