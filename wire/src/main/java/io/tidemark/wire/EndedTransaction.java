package io.tidemark.wire;

/**
 * The outcome of a transaction, with the producer id and epoch for the next one.
 *
 * @param state PrepareCommit or PrepareAbort if a marker is still missing. Maintenance will write it.
 */
public record EndedTransaction(
        @Ref("TransactionState") String state,
        @Range(min = 0) long producerId,
        @Range(min = 0, max = Short.MAX_VALUE) int producerEpoch) {}
