package io.tidemark.wire;

/** Bounds for the number of records with {@code from <= timestamp < to}, in epoch milliseconds. */
public record HistogramBucket(
        long from,
        long to,
        @Range(min = 0) long atLeast,
        @Range(min = 0) long atMost) {}
