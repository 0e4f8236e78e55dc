/** Makes partitions with missing or damaged objects readable again. Begin with {@link io.tidemark.repair.LogRepair}. */
@NullMarked
package io.tidemark.repair;

import org.jspecify.annotations.NullMarked;
