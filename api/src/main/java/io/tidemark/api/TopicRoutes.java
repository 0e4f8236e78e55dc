package io.tidemark.api;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.admin.TopicListPage;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.DeleteRecordsJson;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.TopicReplyJson;
import io.tidemark.api.json.TopicRequestJson;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.DeleteRecordsService;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.ErasureService;
import io.tidemark.table.TableAdmin;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.wire.NewTopicData;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.TopicChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations for the cluster, its topics and their partitions. */
record TopicRoutes(
        TopicAdmin topics,
        PartitionOffsetsAndSizeReader offsets,
        KeyIndexStatusReader keyIndexes,
        ErasureService erasures,
        DeleteRecordsService deletions,
        TableAdmin tables,
        TopicReplyJson resources) {
    private static final int CREATED = 201;

    Map<String, RouteHandler> byId() {
        return Map.ofEntries(
                Map.entry("listClusters", this::listClusters),
                Map.entry("getCluster", this::getCluster),
                Map.entry("listTopics", this::listTopics),
                Map.entry("createTopic", this::createTopic),
                Map.entry("getTopic", this::getTopic),
                Map.entry("updateTopic", this::updateTopic),
                Map.entry("deleteTopic", this::deleteTopic),
                Map.entry("listPartitions", this::listPartitions),
                Map.entry("getPartition", this::getPartition),
                Map.entry("deleteRecords", this::deleteRecords));
    }

    private ApiReply listClusters(ApiRequest request) {
        return ApiReply.json(200, resources.clusters());
    }

    private ApiReply getCluster(ApiRequest request) {
        return ApiReply.json(200, resources.cluster());
    }

    private ApiReply listTopics(ApiRequest request) {
        Optional<String> token = request.query().text("page_token");
        if (token.map(TopicName::parse)
                .filter(ResultOrError.Failure.class::isInstance)
                .isPresent()) {
            throw HttpErrorException.badRequest("The page_token is not valid: use the one from the previous page.");
        }
        VisiblePage<Topic> page = VisiblePage.read(
                token,
                this::page,
                topic -> request.permissions().maySeeTopic(topic.name().value()),
                // A token is a position in the order of topics, which treats '.' as '_'.
                topic -> topic.name().value().replace('.', '_'));
        return ApiReply.json(200, resources.topics(page.entries(), page.next(), operationsWantedBy(request)));
    }

    private VisiblePage<Topic> page(Optional<String> token) {
        TopicListPage page = topics.list(token);
        return new VisiblePage<>(page.topics(), page.next());
    }

    /** Returns the caller's permissions if the request asks for the authorized operations. */
    private static Optional<PermissionChecker> operationsWantedBy(ApiRequest request) {
        return request.query().flag("include_authorized_operations")
                ? Optional.of(request.permissions())
                : Optional.empty();
    }

    private ApiReply createTopic(ApiRequest request) {
        NewTopicData creation = RequestBinder.read(request.text(), NewTopicData.class);
        NewTopic topic = TopicRequestJson.topic(creation);
        if (!request.permissions().allowsOnCluster(AclOperation.CREATE)) {
            request.permissions().require(AclOperation.CREATE, ResourceType.TOPIC, topic.name());
        }

        if (creation.validateOnly()) {
            request.changesNothing();
            return ApiReply.json(200, resources.topic(HttpErrorConverter.valueOf(topics.validate(topic))));
        }
        request.describeChange(Change.of("topic", topic.name())
                .withOptional("partitions", topic.partitionCount())
                .withPairs("configs", topic.configs().entrySet(), Map.Entry::getKey, Map.Entry::getValue));
        return ApiReply.json(CREATED, resources.topic(HttpErrorConverter.valueOf(topics.create(topic))));
    }

    private ApiReply getTopic(ApiRequest request) {
        return ApiReply.json(200, resources.topic(request.topicIn(topics), operationsWantedBy(request)));
    }

    private ApiReply updateTopic(ApiRequest request) {
        TopicChange growth = RequestBinder.read(request.text(), TopicChange.class);
        int count = growth.partitionsCount();
        if (growth.validateOnly()) {
            request.changesNothing();
        } else {
            request.describeChange(Change.of("partitions", count));
        }
        // A request without the list needs no confirmation. The judge still refuses what no confirmation can allow.
        List<RiskyChange> allowed = growth.allow().orElse(List.of(RiskyChange.MORE_PARTITIONS));
        Consumer<Topic> judge = before -> new TopicChangeJudge(tables, offsets, before, allowed).checkPartitions(count);
        Topic topic = HttpErrorConverter.valueOf(topics.grow(request.topic(), count, growth.validateOnly(), judge));
        return ApiReply.json(200, resources.topic(topic));
    }

    private ApiReply deleteTopic(ApiRequest request) {

        Optional<String> id = request.query().text("topic_id");
        if (id.isEmpty()) {
            HttpErrorConverter.valueOf(topics.delete(request.topic()));
            return ApiReply.noContent();
        }
        // The permission was checked for the name, so the id must belong to it.
        Topic topic = HttpErrorConverter.valueOf(topics.describe(request.topic()));
        if (!topic.id().toString().equals(id.get())) {
            throw request.query().invalid("topic_id", "does not match the current id of the topic");
        }
        HttpErrorConverter.valueOf(topics.delete(topic.id()));
        return ApiReply.noContent();
    }

    private ApiReply listPartitions(ApiRequest request) {
        Topic topic = request.topicIn(topics);
        List<TopicPartition> partitions = topic.namedPartitions();
        List<PartitionOffsetsAndSize> statuses = status(partitions);
        List<Integer> erased = IntStream.range(0, statuses.size())
                .filter(partition -> statuses.get(partition).hasErasures())
                .boxed()
                .toList();
        var indexed = keyIndexes.read(topic, partitions);
        var unfinished = erasures.status(topic, erased, /* withOffsets= */ false);
        return ApiReply.json(200, resources.partitions(topic, statuses, indexed, unfinished));
    }

    private ApiReply getPartition(ApiRequest request) {
        int partition = request.partition().partition();
        Topic topic = request.topicIn(topics);
        if (!topic.hasPartition(partition)) {
            throw new HttpErrorException(new HttpError(
                    40402,
                    "The topic " + topic.name() + " has no partition " + partition + ": it has "
                            + topic.partitionCount() + "."));
        }
        PartitionOffsetsAndSize status = status(List.of(request.partition())).get(0);
        var indexed = keyIndexes.read(topic, List.of(request.partition()));
        List<Integer> erased = status.hasErasures() ? List.of(partition) : List.of();
        var unfinished = erasures.status(topic, erased, /* withOffsets= */ true);
        return ApiReply.json(200, resources.partition(topic, partition, status, indexed, unfinished));
    }

    private ApiReply deleteRecords(ApiRequest request) {
        DeleteRecordsRequest deletion = DeleteRecordsJson.read(request.topic(), request.text());
        List<ResultOrError<Long>> answers = deletions.delete(deletion);
        request.invocation().addErrors(answers);
        request.invocation()
                .setChanges(IntStream.range(0, answers.size())
                        .boxed()
                        .flatMap(i -> deleted(deletion.partitions().get(i).partition(), answers.get(i)).stream())
                        .toList());
        return ApiReply.json(200, DeleteRecordsJson.results(deletion, answers));
    }

    private static Optional<Change> deleted(int partition, ResultOrError<Long> answer) {
        Change change = Change.of("partition", partition);
        if (answer instanceof ResultOrError.Failure<Long> failed) {
            return HttpErrorConverter.problem(failed.details()).status() < 500
                    ? Optional.empty()
                    : Optional.of(change.withUnknownOutcome());
        }
        return Optional.of(change.with("before_offset", HttpErrorConverter.valueOf(answer)));
    }

    private List<PartitionOffsetsAndSize> status(List<TopicPartition> partitions) {
        return offsets.status(partitions).stream()
                .map(HttpErrorConverter::valueOf)
                .toList();
    }
}
