/**
 * Makes partitions with missing or damaged objects readable again ({@link io.tidemark.ops.repair.LogRepair}), and puts
 * a restored log into service ({@link io.tidemark.ops.repair.Cutover}).
 */
@NullMarked
package io.tidemark.ops.repair;

import org.jspecify.annotations.NullMarked;
