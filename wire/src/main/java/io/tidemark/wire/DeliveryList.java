package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The records that a worker receives from a queue.
 *
 * @param results One for each acknowledgement, in the same order.
 * @param retryAfterMs How long the worker should wait before its next request.
 * @param full True if there are no records only because a partition has reached its limit of locks. Otherwise absent.
 * @param retryBackoffUnset True if the group has not set {@code tidemark.retry.backoff.ms}, not even to 0. Otherwise
 *     absent.
 */
@ResourceKind("KafkaDeliveryList")
public record DeliveryList(
        List<AcknowledgementResult> results,
        @Range(min = 0) int retryAfterMs,
        @OmitEmpty boolean full,
        @OmitEmpty boolean retryBackoffUnset,
        @Streamed("Delivery") List<JsonNode> data)
        implements Resource {}
