package io.tidemark.wire;

import java.util.Optional;

/**
 * The settings with which a queue is created.
 *
 * @param start {@code earliest}, {@code latest}, an RFC 3339 time or epoch milliseconds. The default is the group's
 *     {@code share.auto.offset.reset}, which defaults to {@code latest}.
 * @param deadLetters Whether a group without a dead-letter topic gets the topic {@code dlq.<group id>}. The default is
 *     true.
 * @param retryBackoffMs How long a released record waits before it is delivered again. The delay doubles with each
 *     further delivery, up to 15 minutes. The value becomes the group's {@code tidemark.retry.backoff.ms}, unless the
 *     group has already set that config. For a group's first queue, the default is 10000.
 */
public record NewQueue(
        Optional<String> start,
        Optional<Boolean> deadLetters,

        @Range(min = 0, max = 900_000) @Schema("format: null")
        Optional<Long> retryBackoffMs)
        implements Request {}
