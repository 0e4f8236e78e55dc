/** Thread-safe utilities: an LRU cache, a group-commit queue, a scheduler, parallel loops and budgets. */
@NullMarked
package io.tidemark.concurrent;

import org.jspecify.annotations.NullMarked;
