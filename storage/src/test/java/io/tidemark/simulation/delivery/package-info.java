/**
 * Random simulations of subscriptions. Producers append, records are delivered, and users move and pause the
 * subscription, while store calls fail, processes crash and leases expire early.
 */
@NullMarked
package io.tidemark.simulation.delivery;

import org.jspecify.annotations.NullMarked;
