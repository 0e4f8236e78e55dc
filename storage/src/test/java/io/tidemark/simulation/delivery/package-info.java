/**
 * Random simulations of subscriptions. Records are produced and delivered while users pause the subscription and reset
 * its offsets. The injected faults are store failures, process crashes and early lease expiry.
 */
@NullMarked
package io.tidemark.simulation.delivery;

import org.jspecify.annotations.NullMarked;
