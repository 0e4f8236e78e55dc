package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Parses the JSON of a ListOffsets request for several partitions, and writes the JSON of its response. */
public final class ListOffsetsJson {
    /**
     * The allowed isolation levels in requests. The names are those of Kafka's consumer config {@code isolation.level}.
     */
    public static final Map<String, IsolationLevel> ISOLATION_LEVELS = Map.of(
            "read_uncommitted", IsolationLevel.READ_UNCOMMITTED, "read_committed", IsolationLevel.READ_COMMITTED);

    private final IsolationLevel isolation;
    private final boolean includeTimestamps;
    private final List<ParsedOffsetQuery> entries;

    /**
     * One partition in the request body.
     *
     * @param request the offset lookup to run, or an error if the topic is forbidden or its name is invalid
     */
    private record ParsedOffsetQuery(
            String topicName, int partition, ResultOrError<ListOffsetsRequest.OffsetQuery> request) {}

    private ListOffsetsJson(IsolationLevel isolation, boolean includeTimestamps, List<ParsedOffsetQuery> entries) {
        this.isolation = isolation;
        this.includeTimestamps = includeTimestamps;
        this.entries = List.copyOf(entries);
    }

    /** @param topicOfPath the only topic that the body may name, because an IAM policy sees only the path */
    public static ListOffsetsJson read(String text, Optional<String> topicOfPath, PermissionChecker permissions) {
        JsonFieldReader body =
                JsonFieldReader.ofBody(text, List.of("isolation_level", "include_timestamps", "partitions"));
        body.required("partitions", body.value("partitions"));
        List<ParsedOffsetQuery> entries = new ArrayList<>();
        for (JsonNode node : body.list("partitions", HttpLimits.MAX_PARTITIONS)) {
            JsonFieldReader fields = JsonFieldReader.of(
                    "partitions[" + entries.size() + "]", node, List.of("topic_name", "partition_id", "timestamp"));
            String topicName =
                    fields.required("topic_name", fields.text("topic_name").or(() -> topicOfPath));
            if (!topicOfPath.orElse(topicName).equals(topicName)) {
                throw fields.invalid("topic_name", "is not the topic of the path: leave it out");
            }
            int partition = fields.required(
                            "partition_id", fields.number("partition_id", Integer.MIN_VALUE, Integer.MAX_VALUE))
                    .intValue();
            long timestamp = TimestampParser.requireMillis(
                    fields.required("timestamp", fields.number("timestamp", Long.MIN_VALUE, Long.MAX_VALUE)));
            entries.add(new ParsedOffsetQuery(
                    topicName,
                    partition,
                    permissions
                            .check(AclOperation.DESCRIBE, ResourceType.TOPIC, topicName)
                            .then(TopicName::parse)
                            .map(topic -> new ListOffsetsRequest.OffsetQuery(
                                    new TopicPartition(topic, partition), timestamp, Optional.empty()))));
        }
        return new ListOffsetsJson(
                body.choice("isolation_level", ISOLATION_LEVELS).orElse(IsolationLevel.READ_UNCOMMITTED),
                body.flag("include_timestamps").orElse(false),
                entries);
    }

    /**
     * Converts the body to a {@link ListOffsetsRequest}. Leaves out partitions with a forbidden or invalid topic name.
     * {@link #toJson} later reports an error for each such partition.
     */
    public ListOffsetsRequest toRequest() {
        List<ListOffsetsRequest.OffsetQuery> requests = new ArrayList<>();
        entries.forEach(entry -> entry.request().toOptional().ifPresent(requests::add));
        return new ListOffsetsRequest(isolation, includeTimestamps, requests);
    }

    /**
     * Returns the response body, with a result for each partition.
     *
     * @param answers the results of the request from {@link #toRequest}, in the same order
     */
    public ObjectNode toJson(List<ResultOrError<OffsetLookupResult>> answers) {
        ObjectNode json = StrictJsonMapper.object();
        ArrayNode data = json.putArray("data");
        Iterator<ResultOrError<OffsetLookupResult>> next = answers.iterator();
        for (ParsedOffsetQuery entry : entries) {
            ObjectNode listed =
                    data.addObject().put("topic_name", entry.topicName()).put("partition_id", entry.partition());
            ResultOrError<OffsetLookupResult> answer = entry.request().then(asked -> next.next());
            PartitionOffsetsJson.putOffset(listed, answer.orElseGet(refusal -> OffsetLookupResult.NO_MATCH));
            putError(listed, answer);
        }
        return json;
    }

    static void putError(ObjectNode json, ResultOrError<?> answer) {
        Optional<KafkaErrorDetails> refusal =
                answer instanceof ResultOrError.Failure<?> failure ? Optional.of(failure.details()) : Optional.empty();
        KafkaError error = refusal.map(KafkaErrorDetails::error).orElse(KafkaError.NONE);
        json.put("kafka_error", error.name()).put("kafka_error_code", error.code());
        refusal.ifPresent(refused -> json.put("message", refused.message()));
    }
}
