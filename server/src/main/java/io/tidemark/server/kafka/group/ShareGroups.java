package io.tidemark.server.kafka.group;

import io.tidemark.admin.GroupStore;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.server.kafka.admin.AdminErrors;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.ResponseSize;
import io.tidemark.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.assignor.SimpleAssignor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the two halves of share groups: Kafka's coordinator has the members, and the store has the queues. Thread-safe.
 *
 * <p>A group with queues that the coordinator has never seen is an empty share group. If the coordinator has a group of
 * another type with that id, the id names that group, and its queues are left alone.
 *
 * <p>The methods wait for the store, so call them on a worker thread.
 */
final class ShareGroups {
    private static final String SHARE = "share";

    /** The epoch of a group in Kafka before its first member. */
    private static final int FIRST_EPOCH = 1;

    /** The name of a group or a queue, with its entry in a response. */
    private static final int NAME_BYTES = 600;

    private static final Logger LOG = LoggerFactory.getLogger(ShareGroups.class);

    private final EmbeddedGroupCoordinator embedded;
    private final GroupStore groups;
    private final QueueAdmin queues;
    private final Executor workers;

    ShareGroups(EmbeddedGroupCoordinator embedded, GroupStore groups, QueueAdmin queues, Executor workers) {
        this.embedded = embedded;
        this.groups = groups;
        this.queues = queues;
        this.workers = workers;
    }

    /** Returns the queues of those groups that have some, in the order of their topics. A topic may be deleted. */
    Map<String, List<QueueName>> queuesOf(Collection<String> groupIds, ResponseSize size) {
        Map<String, List<QueueName>> found = new HashMap<>();
        groups.among(groupIds.stream()
                        .filter(GroupId::isValid)
                        .map(GroupId::new)
                        .collect(Collectors.toSet()))
                .filter(group -> !group.queues().isEmpty())
                .forEach(group -> {
                    size.add((long) group.queues().size() * NAME_BYTES);
                    found.put(group.id().value(), queuesOf(group));
                });
        return found;
    }

    private static List<QueueName> queuesOf(Group group) {
        return group.queues().values().stream()
                .map(QueueEntry::topic)
                .distinct()
                .sorted(Comparator.naturalOrder())
                .map(topic -> new QueueName(topic, group.id()))
                .toList();
    }

    /** Lists the groups of all types that this server coordinates. */
    CompletableFuture<ListGroupsResponseData> list(
            RunningCoordinator coordinator, ListGroupsRequestData request, ClientRequestContext source) {
        Set<String> unseen = new HashSet<>();
        if (passes(request.typesFilter(), SHARE) && passes(request.statesFilter(), GroupState.EMPTY.toString())) {
            groups.all()
                    .filter(group -> !group.queues().isEmpty())
                    .map(group -> group.id().value())
                    .filter(embedded::coordinates)
                    .forEach(id -> {
                        source.responseSize().add(NAME_BYTES);
                        unseen.add(id);
                    });
        }
        CompletableFuture<ListGroupsResponseData> wanted = coordinator.service().listGroups(source.context(), request);
        if (unseen.isEmpty()) {
            return wanted;
        }
        return wanted.thenCombine(
                coordinator.service().listGroups(source.context(), new ListGroupsRequestData()),
                (listed, known) -> listed.errorCode() != Errors.NONE.code()
                        ? listed
                        : known.errorCode() != Errors.NONE.code() ? known : withUnseen(listed, known, unseen));
    }

    private static boolean passes(List<String> filter, String value) {
        return filter.isEmpty() || filter.stream().anyMatch(each -> each.trim().equalsIgnoreCase(value));
    }

    private static ListGroupsResponseData withUnseen(
            ListGroupsResponseData listed, ListGroupsResponseData known, Set<String> unseen) {
        List<ListedGroup> all = new ArrayList<>(listed.groups());
        all.forEach(group -> unseen.remove(group.groupId()));
        known.groups().forEach(group -> unseen.remove(group.groupId()));
        unseen.forEach(id -> all.add(new ListedGroup()
                .setGroupId(id)
                .setProtocolType(SHARE)
                .setGroupType(SHARE)
                .setGroupState(GroupState.EMPTY.toString())));
        return listed.setGroups(all);
    }

    /** Describes share groups. Reads the store only for those that the coordinator has never seen. */
    CompletableFuture<List<DescribedGroup>> describe(
            RunningCoordinator coordinator, List<String> groupIds, ClientRequestContext source) {
        return coordinator
                .service()
                .shareGroupDescribe(source.context(), groupIds)
                .thenApplyAsync(described -> withQueues(described, source.responseSize()), workers);
    }

    private List<DescribedGroup> withQueues(List<DescribedGroup> described, ResponseSize size) {
        List<String> unseen = described.stream()
                .filter(ShareGroups::isUnused)
                .map(DescribedGroup::groupId)
                .toList();
        Set<String> withQueues = queuesOf(unseen, size).keySet();
        return described.stream()
                .map(group -> withQueues.contains(group.groupId())
                        ? new DescribedGroup()
                                .setGroupId(group.groupId())
                                .setGroupState(GroupState.EMPTY.toString())
                                .setGroupEpoch(FIRST_EPOCH)
                                .setAssignmentEpoch(FIRST_EPOCH)
                                .setAssignorName(new SimpleAssignor().name())
                        : group)
                .toList();
    }

    /** Returns whether no group of any type has the id. Only the coordinator's text tells the two cases apart. */
    static boolean isUnused(DescribedGroup group) {
        return group.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                && !group.errorMessage().endsWith("is not a share group.");
    }

    /**
     * Deletes groups of all types. The coordinator goes first, because it refuses a group with members. If the queues
     * then stay, they are still a group, which the client's next try deletes.
     */
    CompletableFuture<DeletableGroupResultCollection> delete(
            RunningCoordinator coordinator, List<String> groupIds, ClientRequestContext source) {
        List<String> withQueues =
                List.copyOf(queuesOf(groupIds, source.responseSize()).keySet());
        return coordinator
                .service()
                .shareGroupDescribe(source.context(), withQueues)
                .thenCompose(described -> {
                    described.forEach(ShareGroups::requireAnswer);
                    return coordinator
                            .service()
                            .deleteGroups(source.context(), groupIds, BufferSupplier.NO_CACHING)
                            .thenApplyAsync(results -> deleteQueues(described, results), workers);
                });
    }

    /** Without the type of a group, nobody knows whether its queues belong to it. */
    private static void requireAnswer(DescribedGroup group) {
        Errors error = Errors.forCode(group.errorCode());
        if (error != Errors.NONE && error != Errors.GROUP_ID_NOT_FOUND) {
            throw error.exception();
        }
    }

    private DeletableGroupResultCollection deleteQueues(
            List<DescribedGroup> described, DeletableGroupResultCollection results) {
        for (DescribedGroup group : described) {
            DeletableGroupResult result = results.find(group.groupId());
            Errors expected = isUnused(group) ? Errors.GROUP_ID_NOT_FOUND : Errors.NONE;
            if (result.errorCode() == expected.code() && group.errorCode() == expected.code()) {
                result.setErrorCode(deleteQueues(new GroupId(group.groupId())).code());
            }
        }
        return results;
    }

    /** A failure must not hide that the other groups of the request are deleted. */
    private Errors deleteQueues(GroupId group) {
        try {
            return errorOf(queues.deleteAll(group)).error();
        } catch (StoreUnavailableException e) {
            LOG.warn("store unavailable, request=DELETE_GROUPS reason={}", e.toString());
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
    }

    /** Returns the error for the client. Admin clients try again after a failed store only with a coordinator's error. */
    static ApiError errorOf(ResultOrError<?> result) {
        ApiError error = AdminErrors.of(result);
        return error.is(Errors.KAFKA_STORAGE_ERROR)
                ? new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, error.message())
                : error;
    }
}
