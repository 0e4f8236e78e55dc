/**
 * Makes partitions with missing or damaged objects readable again. Begin with
 * {@link io.tidemark.ops.repair.LogRepair}.
 */
@NullMarked
package io.tidemark.ops.repair;

import org.jspecify.annotations.NullMarked;
