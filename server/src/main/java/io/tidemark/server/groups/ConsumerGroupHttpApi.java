package io.tidemark.server.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Tidemark;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.server.groups.GroupLagReader.Lag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Answers HTTP requests for consumer groups, with the paths and field names of Confluent's REST Proxy v3. Only the
 * server has this API, not the Lambda functions: consumer groups need a process that runs all the time. Thread-safe.
 */
public final class ConsumerGroupHttpApi {
    private static final String COLLECTION = "consumer-groups";

    private final RestResourcePathAndName cluster;
    private final Admin admin;
    private final ConsumerGroupStateReader groups;
    private final GroupLagReader lagReader;

    /**
     * Creates the HTTP API for consumer groups.
     *
     * @param admin a Kafka admin client that is connected to this server
     */
    public ConsumerGroupHttpApi(String clusterId, Admin admin, Tidemark tidemark) {
        this.cluster = RestResourcePathAndName.cluster(clusterId);
        this.admin = admin;
        this.groups = new ConsumerGroupStateReader(admin);
        this.lagReader = new GroupLagReader(admin, tidemark);
    }

    /** An operation that asks the group coordinator. */
    private interface Operation {
        ObjectNode answer(ApiRequest request) throws ExecutionException, InterruptedException;
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listConsumerGroups", handler(request -> list()),
                "getConsumerGroup", handler(request -> describe(group(request))),
                "listConsumers", handler(request -> consumers(group(request))),
                "listConsumerLags", handler(request -> lags(group(request), lagReader.lags(id(request)))),
                "getConsumerGroupLagSummary",
                        handler(request -> summary(group(request).groupId(), lagReader.lags(id(request)))),
                "resetConsumerGroupOffsets", handler(this::reset));
    }

    private static RouteHandler handler(Operation operation) {
        return request -> {
            try {
                return ApiReply.json(200, operation.answer(request));
            } catch (ExecutionException e) {
                throw new HttpErrorException(
                        error(Optional.ofNullable(e.getCause()).orElse(e)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new HttpErrorException(HttpError.unavailable("The server stops."));
            }
        };
    }

    private static String id(ApiRequest request) {
        return request.variable("consumer_group_id");
    }

    private ConsumerGroupDescription group(ApiRequest request) throws ExecutionException, InterruptedException {
        return Optional.ofNullable(groups.describe(List.of(id(request))).get(id(request)))
                .orElseThrow();
    }

    private ObjectNode list() throws ExecutionException, InterruptedException {
        List<ObjectNode> all = new ArrayList<>();
        List<String> ids = groups.ids();
        Map<String, ConsumerGroupDescription> described = groups.describe(ids);
        ids.forEach(id -> Optional.ofNullable(described.get(id)).ifPresent(group -> all.add(describe(group))));
        return cluster.list(COLLECTION, "KafkaConsumerGroupList", Optional.empty(), all);
    }

    private ObjectNode reset(ApiRequest request) throws ExecutionException, InterruptedException {
        return offsets(
                id(request), GroupOffsetResetRequest.read(request.body().utf8()).apply(admin, id(request)));
    }

    private RestResourcePathAndName resource(String groupId) {
        return cluster.child(COLLECTION, "consumer-group", groupId);
    }

    private ObjectNode describe(ConsumerGroupDescription group) {
        RestResourcePathAndName resource = resource(group.groupId());
        ObjectNode json = resource.describe("KafkaConsumerGroup")
                .put("consumer_group_id", group.groupId())
                .put("is_simple", group.isSimpleConsumerGroup())
                .put("partition_assignor", group.partitionAssignor())
                .put("state", group.groupState().name())
                .put("consumer_count", group.members().size());
        resource.putRelated(json, "consumers");
        resource.putRelated(json, "lags");
        return json;
    }

    private ObjectNode consumers(ConsumerGroupDescription group) {
        RestResourcePathAndName resource = resource(group.groupId());
        List<ObjectNode> members = new ArrayList<>();
        for (MemberDescription member : group.members()) {
            ObjectNode json = resource.child("consumers", "consumer", member.consumerId())
                    .describe("KafkaConsumer")
                    .put("consumer_group_id", group.groupId());
            putMember(json, Optional.of(member));
            json.put("host", member.host());
            member.assignment().topicPartitions().stream()
                    .sorted(Comparator.comparing(TopicPartition::toString))
                    .forEach(partition -> json.withArray("assignments")
                            .addObject()
                            .put("topic_name", partition.topic())
                            .put("partition_id", partition.partition()));
            members.add(json);
        }
        return resource.list("consumers", "KafkaConsumerList", Optional.empty(), members);
    }

    private static void putMember(ObjectNode json, Optional<MemberDescription> member) {
        json.put("consumer_id", member.map(MemberDescription::consumerId).orElse(null))
                .put(
                        "instance_id",
                        member.flatMap(MemberDescription::groupInstanceId).orElse(null))
                .put("client_id", member.map(MemberDescription::clientId).orElse(null));
    }

    private ObjectNode lags(ConsumerGroupDescription group, Collection<Lag> lags) {
        String groupId = group.groupId();
        Map<TopicPartition, MemberDescription> readers = ConsumerGroupStateReader.readers(group);
        RestResourcePathAndName resource = resource(groupId);
        List<ObjectNode> all = new ArrayList<>();
        for (Lag lag : lags) {
            String partition = lag.partition().topic() + "/" + lag.partition().partition();
            ObjectNode json = resource.child("lags", "lag", partition)
                    .describe("KafkaConsumerLag")
                    .put("consumer_group_id", groupId)
                    .put("topic_name", lag.partition().topic())
                    .put("partition_id", lag.partition().partition())
                    .put("current_offset", lag.committed())
                    .put("log_end_offset", lag.end())
                    .put("lag", lag.records());
            putMember(json, Optional.ofNullable(readers.get(lag.partition())));
            all.add(json);
        }
        return resource.list("lags", "KafkaConsumerLagList", Optional.empty(), all);
    }

    private ObjectNode summary(String groupId, List<Lag> lags) {
        Optional<Lag> largest = lags.stream().max(Comparator.comparing(Lag::records));
        return resource(groupId)
                .describe("KafkaConsumerGroupLagSummary")
                .put("consumer_group_id", groupId)
                .put(
                        "max_lag_topic_name",
                        largest.map(lag -> lag.partition().topic()).orElse(null))
                .put(
                        "max_lag_partition_id",
                        largest.map(lag -> lag.partition().partition()).orElse(null))
                .put("max_lag", largest.map(Lag::records).orElse(0L))
                .put("total_lag", lags.stream().mapToLong(Lag::records).sum());
    }

    private ObjectNode offsets(String groupId, Map<TopicPartition, Long> offsets) {
        List<ObjectNode> all = new ArrayList<>();
        offsets.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().partition()))
                .forEach(entry -> all.add(StrictJsonMapper.object()
                        .put("topic_name", entry.getKey().topic())
                        .put("partition_id", entry.getKey().partition())
                        .put("offset", entry.getValue())));
        return resource(groupId).list("offsets", "KafkaConsumerGroupOffsetList", Optional.empty(), all);
    }

    private static HttpError error(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof GroupIdNotFoundException || failure instanceof UnknownTopicOrPartitionException) {
            return new HttpError(40400, message);
        }
        if (failure instanceof UnknownMemberIdException || failure instanceof GroupNotEmptyException) {
            return new HttpError(40900, "The group has members. Stop them first, and then reset the offsets.");
        }
        return failure instanceof RetriableException ? HttpError.unavailable(message) : new HttpError(50000, message);
    }
}
