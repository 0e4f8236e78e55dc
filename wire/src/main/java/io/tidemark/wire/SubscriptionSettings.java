package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a subscription.
 *
 * @param function The ARN of a Lambda function. On a local server, a URL that accepts POST requests.
 * @param start Where a new subscription starts: {@code earliest}, {@code latest} (the default), an RFC 3339 time or
 *     epoch milliseconds.
 * @param batchSize The maximum number of records in one invocation.
 * @param tries How many times the function may fail for one record.
 * @param deadLetters Whether a record that the function cannot process is written to the topic
 *     {@code <topic>.<subscription>.dead}. If false, delivery stops at that record.
 * @param decode Whether the function receives JSON for each key and value that has a schema.
 * @param filters Patterns on {@code key}, {@code value} and {@code headers}, in the syntax of Lambda's event filters,
 *     with at most 4,096 characters in total. If there are any, records that match none of them are skipped without an
 *     invocation. For a record with a schema, a condition also matches the typed meaning of the JSON, such as a
 *     Protobuf {@code int64} or {@code false}.
 * @param batchWindowMs How long to wait for a full batch. On AWS, the wait occupies one concurrent Lambda execution, of
 *     which a new account has ten.
 * @param startPaused If true, a new subscription starts paused. An existing one keeps its state.
 */
public record SubscriptionSettings(
        @Schema("maxLength: 500") String function,
        Optional<String> start,

        @Schema("{minimum: 1, maximum: 10000, default: 100}")
        Optional<Integer> batchSize,

        @Schema("{minimum: 1, maximum: 100, default: 5}") Optional<Integer> tries,
        @Schema("default: true") Optional<Boolean> deadLetters,
        @Schema("default: false") Optional<Boolean> decode,

        @OmitEmpty
        @MaxItems(10)
        @Schema("{items: {type: object, additionalProperties: true}, examples: [[{value: {type: [paid]}}]]}")
        List<JsonNode> filters,

        @Range(min = Integer.MIN_VALUE, max = Integer.MAX_VALUE)
        @Schema("{format: null, minimum: 0, maximum: 300000, default: 0}")
        Optional<Long> batchWindowMs,

        @OmitEmpty boolean startPaused)
        implements Request {}
