package io.tidemark.wire;

/** The id and the epoch with which a producer writes. */
public record ProducerData(
        @Range(min = 0) long producerId,
        @Range(min = 0, max = Short.MAX_VALUE) int producerEpoch) {}
