package io.tidemark.server.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Log;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.server.groups.GroupLagReader.Lag;
import io.tidemark.server.kafka.admin.AuthorizedOperations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Answers HTTP requests for consumer groups, with the paths and field names of Confluent's REST Proxy v3. Only the
 * server has this API, not the Lambda functions: consumer groups need a process that runs all the time. Thread-safe.
 *
 * <p>The admin client may do everything, so each topic that a request or a reply names is checked here.
 */
public final class ConsumerGroupHttpApi {
    /** The longest list of groups or lags. An entry has about 600 bytes of JSON, and its tree twice as much. */
    private static final int MAX_ENTRIES = HeapShare.LARGEST_PIECE_BYTES / 600;

    private static final String COLLECTION = "consumer-groups";

    private final String clusterId;
    private final RestResourcePathAndName cluster;
    private final Admin admin;
    private final Log log;
    private final ConsumerGroupStateReader groups;
    private final GroupLagReader lagReader;

    /**
     * Creates the HTTP API for consumer groups.
     *
     * @param admin a Kafka admin client that is connected to this server
     */
    public ConsumerGroupHttpApi(String clusterId, Admin admin, Log log) {
        this.clusterId = clusterId;
        this.cluster = RestResourcePathAndName.cluster(clusterId);
        this.admin = admin;
        this.log = log;
        this.groups = new ConsumerGroupStateReader(admin);
        this.lagReader = new GroupLagReader(admin, log.topics(), log.readableRanges());
    }

    /** An operation that asks the group coordinator. */
    private interface Operation<T> {
        T answer(ApiRequest request) throws ExecutionException, InterruptedException;
    }

    Map<String, RouteHandler> byId() {
        return Map.ofEntries(
                Map.entry("listConsumerGroups", handler(request -> list(request.permissions()))),
                Map.entry("getConsumerGroup", handler(request -> describe(group(request), request.permissions()))),
                Map.entry("listTopicConsumerGroups", handler(this::listOfTopic)),
                Map.entry("deleteConsumerGroup", replying(this::delete)),
                Map.entry("listConsumers", handler(request -> consumers(group(request), request.permissions()))),
                Map.entry("getConsumer", handler(this::consumer)),
                Map.entry("listConsumerLags", handler(request -> lags(group(request), request.permissions()))),
                Map.entry("getConsumerLag", handler(this::lag)),
                Map.entry(
                        "getConsumerGroupLagSummary",
                        handler(request -> summary(group(request), request.permissions()))),
                Map.entry(
                        "getConsumerGroupBacklog", handler(request -> backlog(group(request), request.permissions()))),
                Map.entry("resetConsumerGroupOffsets", handler(this::reset)));
    }

    private static RouteHandler handler(Operation<ObjectNode> operation) {
        return replying(request -> ApiReply.json(200, operation.answer(request)));
    }

    private static RouteHandler replying(Operation<ApiReply> operation) {
        return request -> {
            try {
                return operation.answer(request);
            } catch (ExecutionException e) {
                throw new HttpErrorException(
                        error(Optional.ofNullable(e.getCause()).orElse(e)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new HttpErrorException(HttpError.unavailable("The server is stopping."));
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

    private ObjectNode list(PermissionChecker permissions) throws ExecutionException, InterruptedException {
        List<ObjectNode> all = new ArrayList<>();
        boolean seesAll = permissions.allowsOnCluster(AclOperation.DESCRIBE);
        List<String> ids = groups.ids().stream()
                .filter(id -> seesAll || permissions.allows(AclOperation.DESCRIBE, ResourceType.GROUP, id))
                .toList();
        Map<String, ConsumerGroupDescription> described = groups.describe(checkLength(ids));
        ids.forEach(
                id -> Optional.ofNullable(described.get(id)).ifPresent(group -> all.add(describe(group, permissions))));
        return cluster.list(COLLECTION, "KafkaConsumerGroupList", all);
    }

    /** Lists the groups that have committed an offset in a topic, each with its lag there. */
    private ObjectNode listOfTopic(ApiRequest request) throws ExecutionException, InterruptedException {
        HttpErrorConverter.valueOf(log.topics().describe(request.topic()));
        List<String> visible = groups.ids().stream()
                .filter(id -> request.permissions().allows(AclOperation.DESCRIBE, ResourceType.GROUP, id))
                .toList();
        Map<String, Long> lags = new TreeMap<>();
        lagReader
                .lags(visible, request.topic().value()::equals)
                .forEach(lag -> lags.merge(lag.groupId(), lag.records(), Long::sum));
        List<ObjectNode> readers = groups.describe(checkLength(List.copyOf(lags.keySet()))).values().stream()
                .sorted(Comparator.comparing(ConsumerGroupDescription::groupId))
                .map(group -> describe(group, request.permissions()).put("lag", lags.get(group.groupId())))
                .toList();
        return RestResourcePathAndName.topic(clusterId, request.topic())
                .list(COLLECTION, "KafkaConsumerGroupList", readers);
    }

    private static <T> List<T> checkLength(List<T> entries) {
        checkLength(entries.size());
        return entries;
    }

    private static void checkLength(int entries) {
        if (entries > MAX_ENTRIES) {
            throw new HttpErrorException(HttpError.unavailable("The list has " + entries
                    + " entries, but this server has memory for only " + MAX_ENTRIES + ". Use a Kafka client."));
        }
    }

    private ApiReply delete(ApiRequest request) throws ExecutionException, InterruptedException {
        if (groups.isShareGroup(id(request))) {
            // Kafka's request deletes a group of any type, and so would delete the queues.
            throw new HttpErrorException(new HttpError(
                    40400,
                    "This is a share group, not a consumer group." + " Use the queue routes to manage its queues."));
        }
        admin.deleteConsumerGroups(List.of(id(request))).all().get();
        return ApiReply.noContent();
    }

    private ObjectNode reset(ApiRequest request) throws ExecutionException, InterruptedException {
        String body = request.body().utf8();
        GroupOffsetResetRequest reset = GroupOffsetResetRequest.read(body);
        request.permissions().require(AclOperation.READ, ResourceType.TOPIC, reset.topic());
        Change change = Change.of("topic", reset.topic());
        reset.report().log(request, change);
        Map<TopicPartition, Long> moved = reset.apply(admin, log, id(request));
        reset.report()
                .log(
                        request,
                        change.withPairs(
                                "offsets",
                                moved.entrySet(),
                                each -> each.getKey().partition(),
                                Map.Entry::getValue));
        return resource(id(request))
                .list(
                        "offsets:reset",
                        "KafkaConsumerGroupOffsetList",
                        reset.report().rows(reset.topic()));
    }

    private RestResourcePathAndName resource(String groupId) {
        return cluster.child(COLLECTION, "consumer-group", groupId);
    }

    private ObjectNode describe(ConsumerGroupDescription group, PermissionChecker permissions) {
        RestResourcePathAndName resource = resource(group.groupId());
        ObjectNode json = describe(resource, "KafkaConsumerGroup", group)
                .put("is_simple", group.isSimpleConsumerGroup())
                .put("partition_assignor", group.partitionAssignor())
                .put("state", group.groupState().name())
                .put("consumer_count", group.members().size());
        AuthorizedOperations.names(permissions.caller().permissions(), ResourceType.GROUP, group.groupId())
                .forEach(json.putArray("authorized_operations")::add);
        resource.putRelated(json, "consumers");
        resource.putRelated(json, "lags");
        resource.putRelated(json, "lag_summary", "lag-summary");
        cluster.putRelated(json, "coordinator", "brokers/" + group.coordinator().id());
        return json;
    }

    private ObjectNode describe(RestResourcePathAndName resource, String kind, ConsumerGroupDescription group) {
        return resource.describe(kind).put("cluster_id", clusterId).put("consumer_group_id", group.groupId());
    }

    private ObjectNode consumers(ConsumerGroupDescription group, PermissionChecker permissions) {
        List<ObjectNode> members = group.members().stream()
                .map(member -> consumer(group, member, permissions))
                .toList();
        return resource(group.groupId()).list("consumers", "KafkaConsumerList", members);
    }

    private ObjectNode consumer(ApiRequest request) throws ExecutionException, InterruptedException {
        ConsumerGroupDescription group = group(request);
        return group.members().stream()
                .filter(member -> member.consumerId().equals(request.variable("consumer_id")))
                .findFirst()
                .map(member -> consumer(group, member, request.permissions()))
                .orElseThrow(() -> new HttpErrorException(new HttpError(40400, "The group has no such member.")));
    }

    private ObjectNode consumer(
            ConsumerGroupDescription group, MemberDescription member, PermissionChecker permissions) {
        ObjectNode json = describe(resource(group, member), "KafkaConsumer", group);
        putMember(json, "", Optional.of(member));
        json.put("host", member.host());
        ArrayNode assignments = json.putArray("assignments");
        member.assignment().topicPartitions().stream()
                .filter(partition -> permissions.maySeeTopic(partition.topic()))
                .sorted(Comparator.comparing(TopicPartition::toString))
                .forEach(partition -> assignments
                        .addObject()
                        .put("topic_name", partition.topic())
                        .put("partition_id", partition.partition()));
        return json;
    }

    private RestResourcePathAndName resource(ConsumerGroupDescription group, MemberDescription member) {
        return resource(group.groupId()).child("consumers", "consumer", member.consumerId());
    }

    private static void putMember(ObjectNode json, String prefix, Optional<MemberDescription> member) {
        json.put(
                        prefix + "consumer_id",
                        member.map(MemberDescription::consumerId).orElse(null))
                .put(
                        prefix + "instance_id",
                        member.flatMap(MemberDescription::groupInstanceId).orElse(null))
                .put(
                        prefix + "client_id",
                        member.map(MemberDescription::clientId).orElse(null));
    }

    private ObjectNode lags(ConsumerGroupDescription group, PermissionChecker permissions)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, MemberDescription> readers = ConsumerGroupStateReader.readers(group);
        List<ObjectNode> all = checkLength(lagReader.lags(group.groupId(), permissions::maySeeTopic)).stream()
                .map(lag -> lag(group, lag, readers))
                .toList();
        return resource(group.groupId()).list("lags", "KafkaConsumerLagList", all);
    }

    /** Works like {@link #lags}, but also lists the partitions without a commit, which Confluent's API leaves out. */
    private ObjectNode backlog(ConsumerGroupDescription group, PermissionChecker permissions)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, MemberDescription> readers = ConsumerGroupStateReader.readers(group);
        List<Lag> lags = lagReader.backlog(
                group.groupId(), readers.keySet(), permissions::maySeeTopic, ConsumerGroupHttpApi::checkLength);
        List<ObjectNode> all =
                lags.stream().map(lag -> lag(group, lag, readers)).toList();
        return resource(group.groupId()).list("backlog", "KafkaConsumerBacklog", all);
    }

    private ObjectNode lag(ApiRequest request) throws ExecutionException, InterruptedException {
        request.permissions().require(AclOperation.DESCRIBE, ResourceType.TOPIC, request.variable("topic_name"));
        TopicPartition asked =
                new TopicPartition(request.topic().value(), request.partition().partition());
        ConsumerGroupDescription group = group(request);
        return lagReader.lags(group.groupId(), asked.topic()::equals).stream()
                .filter(lag -> lag.partition().equals(asked))
                .findFirst()
                .map(lag -> lag(group, lag, ConsumerGroupStateReader.readers(group)))
                .orElseThrow(() -> new HttpErrorException(
                        new HttpError(40400, "The group has no committed offset for this partition.")));
    }

    private ObjectNode lag(ConsumerGroupDescription group, Lag lag, Map<TopicPartition, MemberDescription> readers) {
        RestResourcePathAndName topic =
                resource(group.groupId()).child("lags", "lag", lag.partition().topic());
        ObjectNode json = describe(partition(topic, lag), "KafkaConsumerLag", group)
                .put("topic_name", lag.partition().topic())
                .put("partition_id", lag.partition().partition())
                .put("current_offset", lag.committed())
                .put("log_end_offset", lag.end())
                .put("lag", lag.records());
        putMember(json, "", Optional.ofNullable(readers.get(lag.partition())));
        if (!lag.hasCommit()) {
            // Such a partition has no resource of its own to link to.
            json.putNull("current_offset").remove(List.of("kind", "metadata"));
        }
        return json;
    }

    private static RestResourcePathAndName partition(RestResourcePathAndName topic, Lag lag) {
        return topic.child(
                "partitions", "partition", Integer.toString(lag.partition().partition()));
    }

    private ObjectNode summary(ConsumerGroupDescription group, PermissionChecker permissions)
            throws ExecutionException, InterruptedException {
        List<Lag> lags = lagReader.lags(group.groupId(), permissions::maySeeTopic);
        Optional<Lag> largest = lags.stream().max(Comparator.comparingLong(Lag::records));
        Optional<MemberDescription> reader =
                largest.map(Lag::partition).map(ConsumerGroupStateReader.readers(group)::get);
        ObjectNode json = describe(resource(group.groupId()).part("lag-summary"), "KafkaConsumerGroupLagSummary", group)
                .put(
                        "max_lag_topic_name",
                        largest.map(lag -> lag.partition().topic()).orElse(null))
                .put(
                        "max_lag_partition_id",
                        largest.map(lag -> lag.partition().partition()).orElse(null))
                .put("max_lag", largest.map(Lag::records).orElse(0L))
                .put("total_lag", lags.stream().mapToLong(Lag::records).sum())
                .putNull("max_lag_consumer")
                .putNull("max_lag_partition");
        putMember(json, "max_lag_", reader);
        reader.ifPresent(member -> resource(group, member).putLink(json, "max_lag_consumer"));
        largest.ifPresent(lag -> partition(
                        cluster.child("topics", "topic", lag.partition().topic()), lag)
                .putLink(json, "max_lag_partition"));
        return json;
    }

    private static HttpError error(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof GroupIdNotFoundException || failure instanceof UnknownTopicOrPartitionException) {
            return new HttpError(40400, message);
        }
        if (failure instanceof UnknownMemberIdException || failure instanceof GroupNotEmptyException) {
            return new HttpError(40900, "The group has active members. Stop them first, and then try again.");
        }
        return failure instanceof RetriableException ? HttpError.unavailable(message) : new HttpError(50000, message);
    }
}
