package io.tidemark.wire;

/**
 * Commits or aborts a transaction.
 *
 * @param committed True to commit, false to abort.
 */
public record TransactionEnd(
        @Schema("minimum: 0") long producerId,

        @Range(min = Short.MIN_VALUE, max = Short.MAX_VALUE) @Schema("minimum: 0")
        int producerEpoch,

        boolean committed)
        implements Request {}
