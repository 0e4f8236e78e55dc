package io.tidemark.wire;

import java.util.Optional;

/**
 * The function that a queue invokes.
 *
 * @param function The ARN of a Lambda function that the deployment may invoke. On a local server, a URL.
 * @param concurrency The maximum number of concurrent invocations, across all partitions.
 * @param batchSize The maximum number of records in one invocation.
 * @param decode Whether the function receives JSON for each key and value that has a schema.
 * @param startPaused If true, a new function starts paused. An existing one keeps its state.
 */
public record NewQueueFunction(
        @Schema("maxLength: 500") String function,
        @Range(min = 1, max = 100) @Schema("default: 10") Optional<Integer> concurrency,
        @Range(min = 1, max = 500) @Schema("default: 10") Optional<Integer> batchSize,
        @Schema("default: false") Optional<Boolean> decode,
        @OmitEmpty boolean startPaused)
        implements Request {}
