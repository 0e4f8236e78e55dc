/** Thread-safe utilities: an LRU cache and a group-commit queue. */
@NullMarked
package io.tidemark.concurrent;

import org.jspecify.annotations.NullMarked;
