package io.tidemark.log;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.log.OffsetFinder.Resolution;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.store.RuntimeEnvironment.Sleeper;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Finds offsets by timestamp, or special offsets such as the earliest and the latest, like Kafka's ListOffsets. It
 * finds the partitions, and lets a {@link LookupRound} look up as many as 100 of them together. Thread-safe.
 *
 * <p>Kafka's implementation is {@code kafka.server.ReplicaManager.fetchOffset} and
 * {@code UnifiedLog.fetchOffsetByTimestamp}.
 */
public final class ListOffsetsService {
    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final Optional<InMemoryTimeIndex> memoryIndex;
    private final Executor executor;
    private final Sleeper sleeper;

    /** @param executor runs the reads of a request in parallel */
    public ListOffsetsService(
            TopicAndPartitionFinder partitions,
            PartitionReader reader,
            Optional<InMemoryTimeIndex> memoryIndex,
            Executor executor,
            Sleeper sleeper) {
        this.partitions = partitions;
        this.reader = reader;
        this.memoryIndex = memoryIndex;
        this.executor = executor;
        this.sleeper = sleeper;
    }

    /** Returns one result for each requested partition, in request order. */
    public List<ResultOrError<OffsetLookupResult>> list(ListOffsetsRequest request) {
        return list(request, duplicatesOf(request), Resolution::result);
    }

    /**
     * Works like {@link #list}, but uses only the in-memory time index, and reads nothing from the stores. Returns
     * empty if any entry needs a read or has an error. The caller must then call {@link #list}.
     */
    public Optional<List<ResultOrError<OffsetLookupResult>>> listAtOnce(ListOffsetsRequest request) {
        List<ResultOrError<OffsetLookupResult>> results = new ArrayList<>();
        Optional<Topic> topic = Optional.empty();
        for (OffsetQuery entry : request.partitions()) {
            TopicPartition asked = entry.partition();
            topic = topic.filter(last -> last.name().equals(asked.topic())).or(() -> partitions.cached(asked.topic()));
            Optional<Resolution> resolution = topic.filter(found -> found.hasPartition(asked.partition())
                            && LeaderEpochValidator.check(entry.currentLeaderEpoch()) instanceof ResultOrError.Success)
                    .flatMap(found -> fromMemory(request, entry, found.partition(asked.partition())));
            if (resolution.isEmpty()) {
                return Optional.empty();
            }
            results.add(ResultOrError.of(resolution.get().result()));
        }
        return duplicatesOf(request).isEmpty() ? Optional.of(results) : Optional.empty();
    }

    private static Set<TopicPartition> duplicatesOf(ListOffsetsRequest request) {
        List<OffsetQuery> all = request.partitions();
        return all.size() == 1
                ? Set.of()
                : DuplicatePartitionInRequestCheck.of(
                        all.stream().map(OffsetQuery::partition).toList());
    }

    private Optional<Resolution> fromMemory(ListOffsetsRequest request, OffsetQuery entry, PartitionId partition) {
        boolean readsCommitted = request.isolation() == IsolationLevel.READ_COMMITTED;
        return memoryIndex
                .flatMap(index -> index.view(partition, entry.timestamp(), readsCommitted))
                .flatMap(known -> OffsetFinder.fromMemory(known, entry.timestamp(), request.includeTimestamps()));
    }

    /**
     * Like {@link #list}, but returns a result for every entry, instead of rejecting a partition that is named twice.
     */
    public List<ResultOrError<OffsetLookupResult>> listAllowingDuplicates(ListOffsetsRequest request) {
        return list(request, Set.of(), Resolution::result);
    }

    /**
     * Returns the offset at which a reader must start: the one that {@link #listAllowingDuplicates} finds, or else the
     * end of the log. Both come from one snapshot, so a record that is appended meanwhile is never skipped.
     */
    public List<ResultOrError<Long>> findOffsetsOrEnd(ListOffsetsRequest request) {
        return list(request, Set.of(), Resolution::offsetOrEnd);
    }

    private <T> List<ResultOrError<T>> list(
            ListOffsetsRequest request, Set<TopicPartition> duplicates, Function<Resolution, T> form) {
        List<OffsetQuery> all = request.partitions();
        List<ResultOrError<T>> results = new ArrayList<>(all.size());
        for (int from = 0; from < all.size(); from += LookupRound.MAX_LOOKUPS) {
            List<OffsetQuery> entries = all.subList(from, Math.min(from + LookupRound.MAX_LOOKUPS, all.size()));
            List<ResultOrError<ResolvedPartition>> found = findPartitions(entries, duplicates);
            List<ResultOrError<Resolution>> responses = reader.sharingDownloads(
                    entries.size(),
                    sleeper,
                    shared -> new LookupRound(request, partitions, shared, executor)
                            .resolve(entries, found, (entry, partition) -> fromMemory(request, entry, partition)));
            responses.forEach(resolution -> results.add(resolution.map(form)));
        }
        return results;
    }

    private List<ResultOrError<ResolvedPartition>> findPartitions(
            List<OffsetQuery> entries, Set<TopicPartition> duplicates) {
        Map<TopicName, ResultOrError<Topic>> topics = findTopics(entries);
        List<ResultOrError<ResolvedPartition>> found = new ArrayList<>(entries.size());
        for (OffsetQuery entry : entries) {
            TopicPartition asked = entry.partition();
            found.add(
                    duplicates.contains(asked)
                            ? DuplicatePartitionInRequestCheck.refuse(asked)
                            : OffsetFinder.check(entry.timestamp())
                                    .then(_ -> Objects.requireNonNull(topics.get(asked.topic())))
                                    .then(topic -> TopicAndPartitionFinder.find(topic, asked.partition()))
                                    .then(partition -> LeaderEpochValidator.check(entry.currentLeaderEpoch())
                                            .map(_ -> partition)));
        }
        return found;
    }

    /** Finds each topic once, however many of its partitions the entries name. */
    private Map<TopicName, ResultOrError<Topic>> findTopics(List<OffsetQuery> entries) {
        Map<TopicName, List<Integer>> numbers = new HashMap<>();
        for (OffsetQuery entry : entries) {
            numbers.computeIfAbsent(entry.partition().topic(), _ -> new ArrayList<>())
                    .add(entry.partition().partition());
        }
        Map<TopicName, ResultOrError<Topic>> topics = new HashMap<>();
        ParallelTaskRunner.map(
                        executor,
                        List.copyOf(numbers.entrySet()),
                        asked -> Map.entry(
                                asked.getKey(),
                                PartitionErrorConverter.guard(
                                        asked.getKey(), () -> partitions.topic(asked.getKey(), asked.getValue()))))
                .forEach(found -> topics.put(found.getKey(), found.getValue()));
        return topics;
    }
}
