package io.tidemark.api.json;

import static io.tidemark.api.json.RequestBinder.invalid;

import io.tidemark.api.http.PermissionChecker;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.wire.Isolation;
import io.tidemark.wire.OffsetsQuery;
import io.tidemark.wire.OffsetsResults;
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
        OffsetsQuery query = RequestBinder.read(text, OffsetsQuery.class);
        List<ParsedOffsetQuery> entries = new ArrayList<>();
        for (OffsetsQuery.Partition asked : query.partitions()) {
            String topicName = asked.topicName()
                    .or(() -> topicOfPath)
                    .orElseThrow(() -> invalid("partitions", entries.size(), "topic_name", "is missing"));
            if (!topicOfPath.orElse(topicName).equals(topicName)) {
                throw invalid(
                        "partitions", entries.size(), "topic_name", "differs from the topic in the path. Omit it");
            }
            long timestamp = TimestampParser.requireMillis(asked.timestamp());
            entries.add(new ParsedOffsetQuery(
                    topicName,
                    asked.partitionId(),
                    permissions
                            .check(AclOperation.DESCRIBE, ResourceType.TOPIC, topicName)
                            .then(TopicName::parse)
                            .map(topic -> new ListOffsetsRequest.OffsetQuery(
                                    new TopicPartition(topic, asked.partitionId()), timestamp, Optional.empty()))));
        }
        IsolationLevel isolation = switch (query.isolationLevel().orElse(Isolation.READ_UNCOMMITTED)) {
            case READ_UNCOMMITTED -> IsolationLevel.READ_UNCOMMITTED;
            case READ_COMMITTED -> IsolationLevel.READ_COMMITTED;
        };
        return new ListOffsetsJson(isolation, query.includeTimestamps(), entries);
    }

    /**
     * Converts the body to a {@link ListOffsetsRequest}. Leaves out partitions with a forbidden or invalid topic name.
     * {@link #results} later reports an error for each such partition.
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
    public OffsetsResults results(List<ResultOrError<OffsetLookupResult>> answers) {
        List<OffsetsResults.Result> results = new ArrayList<>();
        Iterator<ResultOrError<OffsetLookupResult>> next = answers.iterator();
        for (ParsedOffsetQuery entry : entries) {
            results.add(PartitionOffsetsJson.result(
                    entry.topicName(), entry.partition(), entry.request().then(_ -> next.next())));
        }
        return new OffsetsResults(results);
    }
}
