/** A seeded simulation of one queue in virtual time. Start with {@code QueueSimulation}. */
@NullMarked
package io.tidemark.simulation.queue;

import org.jspecify.annotations.NullMarked;
