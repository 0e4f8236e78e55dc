package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A subscription, with its settings and its progress.
 *
 * @param function For callers without ALTER on the cluster, the credentials and the query string of a URL are shown as
 *     {@code ***}.
 * @param replay Present only if this subscription is a replay.
 * @param reason In the state WAITING, a sentence that says where the subscription is blocked, and why.
 * @param pendingDeadLetters The number of dead letters that no redrive has sent yet, including those of replays. It is
 *     computed from the offsets of the dead-letter topic. Absent for a replay, and if {@code dead_letters} is false.
 * @param redrive Present after the first redrive.
 * @param isCalling Present only during a pause. Whether an invocation for the subscription, its redrive or its replay
 *     may still be running.
 * @param moves Present only in the response to a seek to a time.
 */
@ResourceKind("KafkaSubscription")
public record SubscriptionData(
        @Ref("Warning") Optional<String> warning,
        Metadata metadata,
        String clusterId,
        String topicName,
        String subscriptionName,
        String function,
        String start,
        int batchSize,
        int tries,
        boolean deadLetters,
        boolean decode,
        int batchWindowMs,

        @Schema("items: {type: object, additionalProperties: true}")
        List<JsonNode> filters,

        Optional<Replay> replay,
        OpenEnum<SubscriptionState> state,
        Optional<String> reason,
        Optional<Long> pendingDeadLetters,
        Optional<Redrive> redrive,
        List<SubscriptionProgress> partitions,
        Optional<Boolean> isCalling,
        @OmitEmpty List<Move> moves)
        implements Resource {
    /**
     * The selection and the progress of a replay. Times are in epoch milliseconds.
     *
     * @param subscriptionName The subscription whose records are replayed.
     * @param mark The time at which the replay started, which is also the value of the header {@code tidemark-replay}.
     * @param handled The number of records that the function has processed.
     * @param uncompared The number of records that were skipped because the conditions could not parse or compare them.
     * @param heldBack The number of offsets that cannot be read until an open transaction ends.
     * @param conditions The other fields of the replay request as JSON, or an empty string if it had none. Once the
     *     replay is DONE and an hour old, this is a fixed placeholder.
     */
    public record Replay(
            String subscriptionName,
            long mark,
            long handled,
            // These two are boxed so that the CLI shows null, instead of 0, for an API that is too old to report them.
            Long uncompared,
            Long heldBack,
            long from,
            @Nullable Long to,
            String conditions) {}

    /**
     * The progress of the latest redrive.
     *
     * @param lag The number of dead letters that remain to be sent.
     * @param failedAgain The number of dead letters that failed again, across all redrives.
     * @param lastError Why the last invocation failed. Empty if it succeeded, or if the redrive is DONE.
     */
    public record Redrive(OpenEnum<SubscriptionState> state, long lag, long failedAgain, String lastError) {}
}
