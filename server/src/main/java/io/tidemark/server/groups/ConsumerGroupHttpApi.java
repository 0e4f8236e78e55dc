package io.tidemark.server.groups;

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
import io.tidemark.wire.ConsumerBacklog;
import io.tidemark.wire.ConsumerData;
import io.tidemark.wire.ConsumerGroup;
import io.tidemark.wire.ConsumerGroupLagSummary;
import io.tidemark.wire.ConsumerGroupList;
import io.tidemark.wire.ConsumerGroupOffsetList;
import io.tidemark.wire.ConsumerLag;
import io.tidemark.wire.ConsumerLagList;
import io.tidemark.wire.ConsumerList;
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
                Map.entry(
                        "getConsumerGroup",
                        handler(request -> describe(group(request), request.permissions(), Optional.empty()))),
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

    private static RouteHandler handler(Operation<Record> operation) {
        return replying(request -> ApiReply.json(200, operation.answer(request)));
    }

    private static RouteHandler replying(Operation<ApiReply> operation) {
        return request -> {
            try {
                return operation.answer(request);
            } catch (ExecutionException e) {
                throw new HttpErrorException(
                        error(Optional.ofNullable(e.getCause()).orElse(e)));
            } catch (InterruptedException _) {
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

    private ConsumerGroupList list(PermissionChecker permissions) throws ExecutionException, InterruptedException {
        List<ConsumerGroup> all = new ArrayList<>();
        boolean seesAll = permissions.allowsOnCluster(AclOperation.DESCRIBE);
        List<String> ids = groups.ids().stream()
                .filter(id -> seesAll || permissions.allows(AclOperation.DESCRIBE, ResourceType.GROUP, id))
                .toList();
        Map<String, ConsumerGroupDescription> described = groups.describe(checkLength(ids));
        ids.forEach(id -> Optional.ofNullable(described.get(id))
                .ifPresent(group -> all.add(describe(group, permissions, Optional.empty()))));
        return new ConsumerGroupList(cluster.list(COLLECTION), all);
    }

    /** Lists the groups that have committed an offset in a topic, each with its lag there. */
    private ConsumerGroupList listOfTopic(ApiRequest request) throws ExecutionException, InterruptedException {
        HttpErrorConverter.valueOf(log.topics().describe(request.topic()));
        List<String> visible = groups.ids().stream()
                .filter(id -> request.permissions().allows(AclOperation.DESCRIBE, ResourceType.GROUP, id))
                .toList();
        Map<String, Long> lags = new TreeMap<>();
        lagReader
                .lags(visible, request.topic().value()::equals)
                .forEach(lag -> lags.merge(lag.groupId(), lag.records(), Long::sum));
        List<ConsumerGroup> readers = groups.describe(checkLength(List.copyOf(lags.keySet()))).values().stream()
                .sorted(Comparator.comparing(ConsumerGroupDescription::groupId))
                .map(group -> describe(group, request.permissions(), Optional.ofNullable(lags.get(group.groupId()))))
                .toList();
        return new ConsumerGroupList(
                RestResourcePathAndName.topic(clusterId, request.topic()).list(COLLECTION), readers);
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

    private ConsumerGroupOffsetList reset(ApiRequest request) throws ExecutionException, InterruptedException {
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
        return new ConsumerGroupOffsetList(
                resource(id(request)).list("offsets:reset"), reset.report().moves(reset.topic()));
    }

    private RestResourcePathAndName resource(String groupId) {
        return cluster.child(COLLECTION, "consumer-group", groupId);
    }

    private ConsumerGroup describe(ConsumerGroupDescription group, PermissionChecker permissions, Optional<Long> lag) {
        RestResourcePathAndName resource = resource(group.groupId());
        return new ConsumerGroup(
                resource.metadata(),
                clusterId,
                group.groupId(),
                group.isSimpleConsumerGroup(),
                group.partitionAssignor(),
                group.groupState().name(),
                group.members().size(),
                AuthorizedOperations.names(permissions.caller().permissions(), ResourceType.GROUP, group.groupId()),
                resource.related("consumers"),
                resource.related("lags"),
                resource.related("lag-summary"),
                cluster.related("brokers/" + group.coordinator().id()),
                lag);
    }

    private ConsumerList consumers(ConsumerGroupDescription group, PermissionChecker permissions) {
        List<ConsumerData> members = group.members().stream()
                .map(member -> consumer(group, member, permissions))
                .toList();
        return new ConsumerList(resource(group.groupId()).list("consumers"), members);
    }

    private ConsumerData consumer(ApiRequest request) throws ExecutionException, InterruptedException {
        ConsumerGroupDescription group = group(request);
        return group.members().stream()
                .filter(member -> member.consumerId().equals(request.variable("consumer_id")))
                .findFirst()
                .map(member -> consumer(group, member, request.permissions()))
                .orElseThrow(() -> new HttpErrorException(new HttpError(40400, "The group has no such member.")));
    }

    private ConsumerData consumer(
            ConsumerGroupDescription group, MemberDescription member, PermissionChecker permissions) {
        List<ConsumerData.Assignment> assignments = member.assignment().topicPartitions().stream()
                .filter(partition -> permissions.maySeeTopic(partition.topic()))
                .sorted(Comparator.comparing(TopicPartition::toString))
                .map(partition -> new ConsumerData.Assignment(partition.topic(), partition.partition()))
                .toList();
        return new ConsumerData(
                resource(group, member).metadata(),
                clusterId,
                group.groupId(),
                member.consumerId(),
                member.groupInstanceId().orElse(null),
                member.clientId(),
                member.host(),
                assignments);
    }

    private RestResourcePathAndName resource(ConsumerGroupDescription group, MemberDescription member) {
        return resource(group.groupId()).child("consumers", "consumer", member.consumerId());
    }

    private ConsumerLagList lags(ConsumerGroupDescription group, PermissionChecker permissions)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, MemberDescription> readers = ConsumerGroupStateReader.readers(group);
        List<ConsumerLag> all = checkLength(lagReader.lags(group.groupId(), permissions::maySeeTopic)).stream()
                .map(lag -> lag(group, lag, readers))
                .toList();
        return new ConsumerLagList(resource(group.groupId()).list("lags"), all);
    }

    /** Works like {@link #lags}, but also lists the partitions without a commit, which Confluent's API leaves out. */
    private ConsumerBacklog backlog(ConsumerGroupDescription group, PermissionChecker permissions)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, MemberDescription> readers = ConsumerGroupStateReader.readers(group);
        List<Lag> lags = lagReader.backlog(
                group.groupId(), readers.keySet(), permissions::maySeeTopic, ConsumerGroupHttpApi::checkLength);
        List<ConsumerBacklog.Partition> all = lags.stream()
                .map(lag -> ConsumerBacklog.Partition.of(lag(group, lag, readers), lag.hasCommit()))
                .toList();
        return new ConsumerBacklog(resource(group.groupId()).list("backlog"), all);
    }

    private ConsumerLag lag(ApiRequest request) throws ExecutionException, InterruptedException {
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

    private ConsumerLag lag(ConsumerGroupDescription group, Lag lag, Map<TopicPartition, MemberDescription> readers) {
        RestResourcePathAndName topic =
                resource(group.groupId()).child("lags", "lag", lag.partition().topic());
        Optional<MemberDescription> reader = Optional.ofNullable(readers.get(lag.partition()));
        return new ConsumerLag(
                partition(topic, lag).metadata(),
                clusterId,
                group.groupId(),
                lag.partition().topic(),
                lag.partition().partition(),
                lag.committed(),
                lag.end(),
                lag.records(),
                reader.map(MemberDescription::consumerId).orElse(null),
                reader.flatMap(MemberDescription::groupInstanceId).orElse(null),
                reader.map(MemberDescription::clientId).orElse(null));
    }

    private static RestResourcePathAndName partition(RestResourcePathAndName topic, Lag lag) {
        return topic.child(
                "partitions", "partition", Integer.toString(lag.partition().partition()));
    }

    private ConsumerGroupLagSummary summary(ConsumerGroupDescription group, PermissionChecker permissions)
            throws ExecutionException, InterruptedException {
        List<Lag> lags = lagReader.lags(group.groupId(), permissions::maySeeTopic);
        Optional<Lag> largest = lags.stream().max(Comparator.comparingLong(Lag::records));
        Optional<MemberDescription> reader =
                largest.map(Lag::partition).map(ConsumerGroupStateReader.readers(group)::get);
        return new ConsumerGroupLagSummary(
                resource(group.groupId()).part("lag-summary").metadata(),
                clusterId,
                group.groupId(),
                largest.map(lag -> lag.partition().topic()).orElse(null),
                largest.map(lag -> lag.partition().partition()).orElse(null),
                largest.map(Lag::records).orElse(0L),
                lags.stream().mapToLong(Lag::records).sum(),
                reader.map(member -> resource(group, member).link()).orElse(null),
                largest.map(lag -> partition(
                                        cluster.child(
                                                "topics",
                                                "topic",
                                                lag.partition().topic()),
                                        lag)
                                .link())
                        .orElse(null),
                reader.map(MemberDescription::consumerId).orElse(null),
                reader.flatMap(MemberDescription::groupInstanceId).orElse(null),
                reader.map(MemberDescription::clientId).orElse(null));
    }

    private static HttpError error(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure) {
            case GroupIdNotFoundException _, UnknownTopicOrPartitionException _ -> new HttpError(40400, message);
            case UnknownMemberIdException _, GroupNotEmptyException _ ->
                new HttpError(40900, "The group has active members. Stop them first, and then try again.");
            case RetriableException _ -> HttpError.unavailable(message);
            default -> new HttpError(50000, message);
        };
    }
}
