package io.tidemark.api;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.ErasureJson;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.produce.ErasureService;
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.wire.BackupErasure;
import io.tidemark.wire.Copies;
import io.tidemark.wire.PartitionErasure;
import io.tidemark.wire.TableErasure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** HTTP operations that erase the history of a key, and list the topics and tables that may hold copies of it. */
record ErasureRoutes(
        TopicAdmin topics,
        PartitionOffsetsAndSizeReader partitions,
        ErasureService erasures,
        TableAdmin tables,
        TableRegistry tableRegistry) {
    private static final String NO_RUN =
            "The table has not been processed yet by a run that supports erasure. Wait for the next run."
                    + " On AWS, check that tables.s3_key names the package of this release.";

    Map<String, RouteHandler> byId() {
        return Map.of("listCopies", this::listCopies, "eraseKey", this::eraseKey);
    }

    /** Finds dead-letter topics by their names, so it also finds those of deleted queues and subscriptions. */
    private ApiReply listCopies(ApiRequest request) {
        TopicName topic = request.topicIn(topics).name();
        Predicate<String> mayHoldDeadLetters = name -> DeadLetterNames.canHoldRecordsOf(name, topic.value());
        var live = topics.all().stream().map(Topic::name).toList();
        List<TopicName> withRows = tableRegistry.topicsWithRows(live);
        Predicate<String> isVisible = mayHoldDeadLetters.and(request.permissions()::maySeeTopic);
        List<String> withTable = withRows.stream()
                .map(TopicName::value)
                .filter(isVisible.or(topic.value()::equals))
                .toList();
        List<String> deadLetterTopics =
                live.stream().map(TopicName::value).filter(isVisible).toList();
        long hidden = Stream.concat(live.stream(), withRows.stream())
                .map(TopicName::value)
                .distinct()
                .filter(mayHoldDeadLetters.and(isVisible.negate()))
                .count();
        return ApiReply.json(200, new Copies(withTable, deadLetterTopics, Math.toIntExact(hidden)));
    }

    /** The audit log records the tombstone's offset, and never the key. */
    private ApiReply eraseKey(ApiRequest request) {
        ErasureJson body = ErasureJson.read(request.text());
        return switch (body.scope()) {
            case PARTITION -> eraseFromPartition(request, body.partition().orElseThrow(), body.key());
            case TABLE -> {
                request.describeChange(Change.of("table", true));
                yield eraseFromTable(request, body.key(), body.origins());
            }
            case TOPIC -> eraseFromBackups(request, body.key());
        };
    }

    private ApiReply eraseFromBackups(ApiRequest request, Bytes key) {
        request.describeChange(Change.of("backups", true));
        Topic topic = request.topicIn(topics);
        erasures.eraseFromBackups(topic, key, highWatermarksOf(topic));
        return ApiReply.json(200, new BackupErasure(/* backups= */ true));
    }

    private ApiReply eraseFromPartition(ApiRequest request, int partition, Bytes key) {
        Change change = Change.of("partition", partition);
        request.describeChange(change);
        long offset = HttpErrorConverter.valueOf(erasures.erase(
                new TopicPartition(request.topic(), partition),
                key,
                request.invocation().deadline()));
        request.describeChange(change.with("offset", offset));
        return ApiReply.json(200, new PartitionErasure(partition, offset));
    }

    /**
     * Stores the erasure request even if the rows cannot be erased yet, so that they are erased once the cause is
     * fixed.
     */
    private ApiReply eraseFromTable(ApiRequest request, Bytes key, List<String> origins) {
        // A table outlives its topic, and can still hold dead letters from other topics.
        Optional<Topic> topic = origins.isEmpty()
                ? Optional.of(request.topicIn(topics))
                : topics.describe(request.topic()).toOptional();
        List<Long> ends = topic.map(this::highWatermarksOf).orElse(List.of());
        Optional<StoredTable> table = Optional.empty();
        for (String origin : origins.isEmpty() ? List.of("") : origins) {
            table = tables.erase(request.topic(), topic, key, origin, ends);
        }
        table.map(StoredTable::progress)
                .flatMap(last -> last.obstacle().isEmpty()
                        ? last.error().or(() -> Optional.of(NO_RUN))
                        : last.obstacle().filter(text -> !text.isEmpty()).or(last::error))
                .ifPresent(reason -> {
                    throw new HttpErrorException(HttpErrorConverter.problem(new KafkaErrorDetails(
                            KafkaError.POLICY_VIOLATION,
                            "The key's rows have not been erased from the table yet. " + reason)));
                });
        return ApiReply.json(200, new TableErasure(table.isPresent()));
    }

    private List<Long> highWatermarksOf(Topic topic) {
        return partitions.status(topic.namedPartitions()).stream()
                .map(status -> HttpErrorConverter.valueOf(status).offsets().highWatermark())
                .toList();
    }
}
