/**
 * Random simulations of subscriptions. Records are produced and delivered while users pause the subscription and reset
 * its offsets. Store calls fail, and processes crash. A process's lease (its lock on a partition) can expire during a
 * delivery.
 */
@NullMarked
package io.tidemark.simulation.delivery;

import org.jspecify.annotations.NullMarked;
