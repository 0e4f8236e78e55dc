/**
 * Appends record batches and single records. {@link io.tidemark.produce.BatchProduceService} lists the stages of a
 * request.
 *
 * <p>Several processes can append to one partition at the same time. Their updates do not conflict, because they use
 * atomic increments and list appends on the partition head.
 *
 * <p>{@link io.tidemark.produce.AppendDecision} says what to do next with a batch, and does no I/O. If the response to
 * a head update is lost, {@link io.tidemark.produce.UnknownAppendOutcomeChecker} finds out whether the batches were
 * appended.
 */
@NullMarked
package io.tidemark.produce;

import org.jspecify.annotations.NullMarked;
