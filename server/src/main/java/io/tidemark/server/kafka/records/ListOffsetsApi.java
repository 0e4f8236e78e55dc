package io.tidemark.server.kafka.records;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** Answers ListOffsets requests, which find offsets by timestamp. */
public final class ListOffsetsApi {
    /**
     * Maps special timestamps to the first ListOffsets version that supports them. In Kafka, negative timestamps are
     * codes: for example, -3 asks for the record with the largest timestamp.
     */
    private static final Map<Long, Integer> FIRST_VERSIONS = Map.of(-3L, 7, -4L, 8, -5L, 9, -6L, 11);

    private static final int FIRST_VERSION_WITH_LEADER_EPOCH = 4;

    /** The permissions for more topics would keep the network thread from other clients for too long. */
    private static final int MAX_TOPICS_AT_ONCE = 200;

    private final ListOffsetsService listOffsets;
    private final Executor workers;

    public ListOffsetsApi(ListOffsetsService listOffsets, Executor workers) {
        this.listOffsets = listOffsets;
        this.workers = workers;
    }

    /** Answers on the network thread if that needs no read. The hops to a worker and back cost more than the lookup. */
    public CompletableFuture<KafkaReply> handle(ListOffsetsRequest request, ClientRequestContext source) {
        return request.topics().size() <= MAX_TOPICS_AT_ONCE
                ? start(request, source)
                : CompletableFuture.completedFuture(request).thenComposeAsync(each -> start(each, source), workers);
    }

    private CompletableFuture<KafkaReply> start(ListOffsetsRequest request, ClientRequestContext source) {
        List<OffsetQuery> entries = new ArrayList<>();
        List<ResultOrError<TopicName>> names = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ResultOrError<TopicName> name = source.entries().topic(topic.name());
            names.add(name);
            for (ListOffsetsPartition partition : topic.partitions()) {
                if (name instanceof ResultOrError.Success<TopicName> valid && isSupported(request, partition)) {
                    entries.add(entry(valid.value(), partition));
                }
            }
        }
        var lookups = new io.tidemark.log.ListOffsetsRequest(
                IsolationAndEpochParser.isolation(request.data().isolationLevel()), false, entries);
        return listOffsets
                .listAtOnce(lookups)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(() -> listOffsets.list(lookups), workers))
                .thenApply(listed -> reply(request, names.iterator(), listed.iterator()));
    }

    private static KafkaReply reply(
            ListOffsetsRequest request,
            Iterator<ResultOrError<TopicName>> checked,
            Iterator<ResultOrError<OffsetLookupResult>> listed) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse answered = new ListOffsetsTopicResponse().setName(topic.name());
            ResultOrError<TopicName> name = checked.next();
            for (ListOffsetsPartition partition : topic.partitions()) {
                ResultOrError<OffsetLookupResult> offset = isSupported(request, partition)
                        ? name.then(_ -> listed.next())
                        : ResultOrError.failure(KafkaError.UNSUPPORTED_VERSION, "");
                answered.partitions().add(partition(request, partition.partitionIndex(), offset));
            }
            response.topics().add(answered);
        }
        return KafkaReply.of(new ListOffsetsResponse(response));
    }

    private static boolean isSupported(ListOffsetsRequest request, ListOffsetsPartition partition) {
        return request.version() >= FIRST_VERSIONS.getOrDefault(partition.timestamp(), 0);
    }

    private static OffsetQuery entry(TopicName topic, ListOffsetsPartition partition) {
        return new OffsetQuery(
                new TopicPartition(topic, partition.partitionIndex()),
                partition.timestamp(),
                IsolationAndEpochParser.leaderEpoch(partition.currentLeaderEpoch()));
    }

    private static ListOffsetsPartitionResponse partition(
            ListOffsetsRequest request, int partition, ResultOrError<OffsetLookupResult> answer) {
        ListOffsetsPartitionResponse response = new ListOffsetsPartitionResponse().setPartitionIndex(partition);
        return switch (answer) {
            case ResultOrError.Failure(var refusal) ->
                response.setErrorCode(refusal.error().code());
            case ResultOrError.Success(var found) -> {
                response.setOffset(found.offset().orElse(-1L))
                        .setTimestamp(found.timestampMs().orElse(-1L));
                // Older protocol versions have no leader epoch field. Setting it would make serialization fail.
                if (request.version() >= FIRST_VERSION_WITH_LEADER_EPOCH) {
                    response.setLeaderEpoch(found.leaderEpoch().orElse(-1));
                }
                yield response;
            }
        };
    }
}
