package io.tidemark.server.kafka.group;

import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.server.kafka.admin.AuthorizedOperations;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.permission.EntryPermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;

/** Answers the requests that list, describe and delete groups. Kafka's group coordinator checks no permissions. */
final class GroupAdminRequestHandlers {
    private final EmbeddedGroupCoordinator embedded;
    private final ShareGroups shareGroups;

    GroupAdminRequestHandlers(EmbeddedGroupCoordinator embedded, ShareGroups shareGroups) {
        this.embedded = embedded;
        this.shareGroups = shareGroups;
    }

    /** The groups of a request. Each id appears once, or a small request could ask for a huge response. */
    private record CheckedGroups(List<String> allowed, List<String> denied) {
        static CheckedGroups of(List<String> groupIds, EntryPermissions permissions) {
            CheckedGroups groups = new CheckedGroups(new ArrayList<>(), new ArrayList<>());
            groupIds.stream()
                    .distinct()
                    .forEach(id -> (permissions.allows(GROUP, id) ? groups.allowed : groups.denied).add(id));
            return groups;
        }

        /** Returns the denied groups, and then the described ones. A group with a denied topic shows only that denial. */
        <G> List<G> withDenials(
                List<G> described,
                Function<G, String> id,
                Function<G, Stream<String>> topics,
                BiFunction<String, ApiError, G> denial,
                EntryPermissions permissions) {
            List<G> all = new ArrayList<>();
            denied.forEach(group -> all.add(denial.apply(group, permissions.denial(GROUP))));
            for (G group : described) {
                boolean isAllowed = topics.apply(group).distinct().allMatch(topic -> permissions.allows(TOPIC, topic));
                all.add(isAllowed ? group : denial.apply(id.apply(group), permissions.denial(TOPIC)));
            }
            return all;
        }
    }

    CompletableFuture<AbstractResponse> list(
            RunningCoordinator coordinator, ListGroupsRequest request, ClientRequestContext source) {
        embedded.checkAllLoaded();
        // An entry of the list has at most a tenth of the memory of its group, unless its id is very long.
        source.responseSize()
                .add((embedded.budgets().members().usedBytes()
                                + embedded.budgets().offsets().usedBytes())
                        / 10);
        return shareGroups
                .list(coordinator, request.data(), source)
                .thenApply(listed -> new ListGroupsResponse(listed.setGroups(listed.groups().stream()
                        .filter(group -> source.entries().allowsQuietly(GROUP, group.groupId()))
                        .toList())));
    }

    CompletableFuture<AbstractResponse> delete(
            RunningCoordinator coordinator, DeleteGroupsRequest request, ClientRequestContext source) {
        CheckedGroups groups = CheckedGroups.of(request.data().groupsNames(), source.entries());
        return shareGroups.delete(coordinator, groups.allowed(), source).thenApply(results -> {
            groups.denied()
                    .forEach(id -> results.add(new DeletableGroupResult()
                            .setGroupId(id)
                            .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
            return new DeleteGroupsResponse(new DeleteGroupsResponseData().setResults(results));
        });
    }

    CompletableFuture<AbstractResponse> describeClassic(
            RunningCoordinator coordinator, DescribeGroupsRequest request, ClientRequestContext source) {
        CheckedGroups groups = CheckedGroups.of(request.data().groups(), source.entries());
        countDescriptions(coordinator, groups.allowed(), source);
        AuthorizedOperations operations =
                new AuthorizedOperations(source.permissions(), request.data().includeAuthorizedOperations());
        return coordinator
                .service()
                .describeGroups(source.context(), groups.allowed())
                .thenApply(described -> {
                    DescribeGroupsResponseData response = new DescribeGroupsResponseData();
                    groups.denied()
                            .forEach(id -> response.groups()
                                    .add(DescribeGroupsResponse.groupError(id, Errors.GROUP_AUTHORIZATION_FAILED)));
                    described.stream()
                            .filter(group -> group.errorCode() == Errors.NONE.code())
                            .forEach(group -> group.setAuthorizedOperations(operations.ofGroup(group.groupId())));
                    response.groups().addAll(described);
                    return new DescribeGroupsResponse(response);
                });
    }

    CompletableFuture<AbstractResponse> describeConsumer(
            RunningCoordinator coordinator, ConsumerGroupDescribeRequest request, ClientRequestContext source) {
        CheckedGroups groups = CheckedGroups.of(request.data().groupIds(), source.entries());
        countDescriptions(coordinator, groups.allowed(), source);
        AuthorizedOperations operations =
                new AuthorizedOperations(source.permissions(), request.data().includeAuthorizedOperations());
        return coordinator
                .service()
                .consumerGroupDescribe(source.context(), groups.allowed())
                .thenApply(described -> {
                    described.stream()
                            .filter(group -> group.errorCode() == Errors.NONE.code())
                            .forEach(group -> group.setAuthorizedOperations(operations.ofGroup(group.groupId())));
                    return new ConsumerGroupDescribeResponse(new ConsumerGroupDescribeResponseData()
                            .setGroups(groups.withDenials(
                                    described,
                                    group -> group.groupId(),
                                    group -> topics(group),
                                    GroupAdminRequestHandlers::deniedConsumerGroup,
                                    source.entries())));
                });
    }

    private static ConsumerGroupDescribeResponseData.DescribedGroup deniedConsumerGroup(String id, ApiError error) {
        return new ConsumerGroupDescribeResponseData.DescribedGroup()
                .setGroupId(id)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static Stream<String> topics(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName);
    }

    CompletableFuture<AbstractResponse> describeStreams(
            RunningCoordinator coordinator, StreamsGroupDescribeRequest request, ClientRequestContext source) {
        CheckedGroups groups = CheckedGroups.of(request.data().groupIds(), source.entries());
        countDescriptions(coordinator, groups.allowed(), source);
        AuthorizedOperations operations =
                new AuthorizedOperations(source.permissions(), request.data().includeAuthorizedOperations());
        return coordinator
                .service()
                .streamsGroupDescribe(
                        source.context(), groups.allowed(), request.data().includeTopologyDescription())
                .thenApply(described -> {
                    described.stream()
                            .filter(group -> group.errorCode() == Errors.NONE.code())
                            .forEach(group -> group.setAuthorizedOperations(operations.ofGroup(group.groupId())));
                    return new StreamsGroupDescribeResponse(new StreamsGroupDescribeResponseData()
                            .setGroups(groups.withDenials(
                                    described,
                                    group -> group.groupId(),
                                    group -> topics(group),
                                    GroupAdminRequestHandlers::deniedStreamsGroup,
                                    source.entries())));
                });
    }

    private static StreamsGroupDescribeResponseData.DescribedGroup deniedStreamsGroup(String id, ApiError error) {
        return new StreamsGroupDescribeResponseData.DescribedGroup()
                .setGroupId(id)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static Stream<String> topics(StreamsGroupDescribeResponseData.DescribedGroup group) {
        return Stream.ofNullable(group.topology())
                .flatMap(topology -> Stream.ofNullable(topology.subtopologies()))
                .flatMap(List::stream)
                .flatMap(subtopology -> Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name)))
                .flatMap(names -> names);
    }

    CompletableFuture<AbstractResponse> describeShare(
            RunningCoordinator coordinator, ShareGroupDescribeRequest request, ClientRequestContext source) {
        CheckedGroups groups = CheckedGroups.of(request.data().groupIds(), source.entries());
        countDescriptions(coordinator, groups.allowed(), source);
        AuthorizedOperations operations =
                new AuthorizedOperations(source.permissions(), request.data().includeAuthorizedOperations());
        return shareGroups.describe(coordinator, groups.allowed(), source).thenApply(described -> {
            described.stream()
                    .filter(group -> group.errorCode() == Errors.NONE.code())
                    .forEach(group -> group.setAuthorizedOperations(operations.ofGroup(group.groupId())));
            return new ShareGroupDescribeResponse(new ShareGroupDescribeResponseData()
                    .setGroups(groups.withDenials(
                            described,
                            group -> group.groupId(),
                            group -> topics(group),
                            GroupAdminRequestHandlers::deniedShareGroup,
                            source.entries())));
        });
    }

    private static ShareGroupDescribeResponseData.DescribedGroup deniedShareGroup(String id, ApiError error) {
        return new ShareGroupDescribeResponseData.DescribedGroup()
                .setGroupId(id)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static Stream<String> topics(ShareGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(ShareGroupDescribeResponseData.TopicPartitions::topicName);
    }

    /** A description shares some objects with its group. */
    private void countDescriptions(RunningCoordinator coordinator, List<String> groupIds, ClientRequestContext source) {
        source.responseSize()
                .add(groupIds.stream()
                        .mapToLong(id ->
                                embedded.state(coordinator, id).memberMemory().sizeOf(id) / 2)
                        .sum());
    }
}
