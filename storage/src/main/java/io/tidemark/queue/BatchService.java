package io.tidemark.queue;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.queue.JoinedUpdates.Change;
import io.tidemark.queue.JoinedUpdates.Changed;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out the records of queues as whole batches, for Kafka's share consumers. Only a server uses it, because it
 * relies on caches. Other processes may work on the same queues at any time. Thread-safe.
 */
public final class BatchService {
    /** A look reads so many share items of a topic, in one request. The next looks read the others. */
    private static final int MAX_READS_OF_LOOK = 50;

    private static final Logger LOG = LoggerFactory.getLogger(BatchService.class);

    private final QueueFinder queues;
    private final QueueAdmin admin;
    private final ShareStore shares;
    private final DeadLetterWriter deadLetters;
    private final NewRecordsWatcher watcher;
    private final RuntimeEnvironment environment;
    private final ShareCache cache;
    private final BatchReader reader;
    private final JoinedUpdates updates;

    /**
     * An estimate of the work in a partition.
     *
     * @param ready the offsets that a consumer could acquire now
     * @param unclaimed those that were never handed out. If the leases are at their limit, none of them is ready.
     * @param needsWholeAnswer whether a ready record may have crashed its consumers. It goes only to a request that wants
     *     no other partition.
     */
    public record Backlog(long ready, long unclaimed, boolean needsWholeAnswer) {}

    /** What a consumer wants in one partition. It may name any number of locks. */
    public record Exchange(
            QueuePartition partition, List<Acknowledgement> acknowledgements, Optional<BatchDemand> demand) {}

    BatchService(
            QueueService.LogAccess log,
            QueueFinder queues,
            QueueAdmin admin,
            ShareStore shares,
            ShareCache cache,
            DeadLetterWriter deadLetters,
            RuntimeEnvironment environment) {
        this.queues = queues;
        this.admin = admin;
        this.shares = shares;
        this.deadLetters = deadLetters;
        this.watcher = log.watcher();
        this.environment = environment;
        this.cache = cache;
        this.reader = new BatchReader(log.fetcher(), log.heads(), watcher);
        this.updates = new JoinedUpdates(queues, shares, cache, reader, environment);
    }

    /** Makes the next request read the partition's item. Call it for a new consumer, which may follow a seek. */
    public void forget(QueuePartition partition) {
        cache.forget(partition);
    }

    /** Looks for work, usually without a request to the stores. Creates the queues that do not exist. */
    public Map<QueuePartition, ResultOrError<Backlog>> look(Collection<QueuePartition> partitions) {
        Map<QueuePartition, ResultOrError<Backlog>> all = new HashMap<>();
        for (List<QueuePartition> ofTopic : partitions.stream()
                .collect(Collectors.groupingBy(
                        each -> List.of(each.queue(), each.id().topic())))
                .values()) {
            var found = withCreated(ofTopic, queue -> look(queue, ofTopic));
            ofTopic.forEach(partition ->
                    all.put(partition, found.then(backlogs -> Objects.requireNonNull(backlogs.get(partition)))));
        }
        return all;
    }

    private Map<QueuePartition, ResultOrError<Backlog>> look(OpenQueue queue, List<QueuePartition> partitions) {
        reader.prepare(partitions);
        Map<Integer, ShareStore.Stored> read = new HashMap<>();
        shares.read(queue, someOld(queue, partitions)).forEach(stored -> read.put(stored.number(), stored));

        Map<QueuePartition, ResultOrError<Backlog>> backlogs = new HashMap<>();
        for (QueuePartition partition : partitions) {
            try {
                Backlog backlog = Optional.ofNullable(read.get(partition.number()))
                        .map(stored -> cache.remember(
                                partition, queues.partition(stored).share()))
                        .or(() -> cache.lastSeen(queue, partition))
                        .map(item -> backlog(queue, item, reader.offsets(partition)))
                        .orElse(new Backlog(0, 0, false));
                backlogs.put(partition, ResultOrError.of(backlog));
            } catch (UnreadableItemException e) {
                backlogs.put(
                        partition,
                        ResultOrError.failure(PartitionErrorConverter.errorOf(partition.topicPartition(), e)));
            }
        }
        return backlogs;
    }

    /** Chooses the items to read. If the cache is too small, each look would otherwise read them all. */
    private List<Integer> someOld(OpenQueue queue, List<QueuePartition> partitions) {
        List<Integer> old = partitions.stream()
                .filter(each -> !cache.isRecent(queue, each))
                .map(QueuePartition::number)
                .collect(Collectors.toCollection(ArrayList::new));
        if (old.size() <= MAX_READS_OF_LOOK) {
            return old;
        }
        Collections.rotate(old, environment.random().nextInt(old.size()));
        return old.subList(0, MAX_READS_OF_LOOK);
    }

    private Backlog backlog(OpenQueue queue, ShareItem item, PartitionOffsets offsets) {
        long unclaimed = offsets.end(queue.isolation()) - Math.max(item.next(), offsets.logStartOffset());
        SharePlan plan = shares.plan(queue, item, offsets);
        return new Backlog(plan.acquirable(), Math.max(0, unclaimed), plan.needsWholeAnswer());
    }

    /**
     * Returns a future that completes when one of the partitions may have work. It follows the rules of
     * {@link NewRecordsWatcher#nextChange}. A lock that expires does not complete it, nor does a release by another process.
     * So {@link #look} again after a second.
     */
    public CompletableFuture<Boolean> nextWork(Collection<QueuePartition> partitions) {
        Map<TopicPartition, PartitionOffsets> seen = new HashMap<>();
        partitions.stream()
                .map(QueuePartition::topicPartition)
                .forEach(each -> watcher.recentOffsets(each).ifPresent(offsets -> seen.put(each, offsets)));
        CompletableFuture<Boolean> work = watcher.nextChange(seen);
        cache.await(partitions, work);
        // Work that has come since the consumer's last look wakes nobody.
        if (look(partitions).values().stream()
                .anyMatch(found -> found instanceof ResultOrError.Success<Backlog> backlog
                        && backlog.value().ready() > 0)) {
            work.complete(true);
        }
        return work;
    }

    /**
     * Acknowledges and acquires in several partitions at once, usually with one write for each. Does not wait for records.
     *
     * @return one result for each exchange. After an error, its acknowledgements may have applied.
     */
    public List<ResultOrError<BatchDelivery>> exchange(List<Exchange> exchanges, Duration lockTime) {
        boolean hasOneDemand =
                exchanges.stream().filter(each -> each.demand().isPresent()).count() == 1;
        return ParallelTaskRunner.map(
                environment.executor(),
                QueueFinder.WRITES_AT_ONCE,
                exchanges,
                each -> with(List.of(each.partition()), queue -> exchange(queue, each, lockTime, hasOneDemand)));
    }

    /** If the locks are too many for one update, the first updates stay even if a later one finds a lost lock. */
    private BatchDelivery exchange(OpenQueue queue, Exchange exchange, Duration lockTime, boolean isWholeAnswer) {
        List<List<Acknowledgement>> byLock = List.copyOf(exchange.acknowledgements().stream()
                .collect(Collectors.groupingBy(Acknowledgement::lock))
                .values());
        for (int from = 0; ; from += Acknowledgements.MAX_LOCKS) {
            int to = Math.min(from + Acknowledgements.MAX_LOCKS, byLock.size());
            List<Acknowledgement> some =
                    byLock.subList(from, to).stream().flatMap(List::stream).toList();
            Optional<BatchDemand> demand = to == byLock.size() ? exchange.demand() : Optional.empty();
            BatchDelivery delivery =
                    apply(exchange.partition(), new Change(queue, some, List.of(), demand, lockTime, isWholeAnswer));
            if (to == byLock.size() || !delivery.isAcknowledged()) {
                return delivery;
            }
        }
    }

    private BatchDelivery apply(QueuePartition partition, Change change) {
        Changed changed = updates.apply(partition, change);
        BatchCollector collector = new BatchCollector(reader, changed);
        change.demand().ifPresent(collector::collect);
        List<Correction> corrections = new ArrayList<>();
        List<LeaseToken> tokens = Stream.concat(
                        change.acknowledgements().stream()
                                .map(each -> each.lock().token()),
                        changed.acquired().stream())
                .distinct()
                .toList();
        for (LeaseToken token : tokens) {
            changed.partition()
                    .share()
                    .lease(token)
                    .map(lease -> deadLetters.write(changed.partition(), token, lease, change.acknowledgements()))
                    .filter(copied -> !copied.isEmpty())
                    .ifPresent(copied -> corrections.add(new Correction(token, Correction.Reason.COPIED, copied)));
        }
        // These come last, because they can move dead offsets to another lease.
        corrections.addAll(collector.corrections());
        if (!corrections.isEmpty()) {
            correct(partition, Change.correcting(change.queue(), corrections));
        }
        return collector.delivery();
    }

    /** The consumer gets its records even if this fails. */
    private void correct(QueuePartition partition, Change corrections) {
        try {
            updates.apply(partition, corrections);
        } catch (StoreUnavailableException | StaleQueueException e) {
            LOG.warn("cannot correct a lease of the {}, reason={}", partition.queue(), e.toString());
        }
    }

    private <T> ResultOrError<T> withCreated(List<QueuePartition> partitions, Function<OpenQueue, T> request) {
        ResultOrError<T> result = with(partitions, request);
        if (result.hasError(KafkaError.RESOURCE_NOT_FOUND)) {
            result = admin.create(partitions.get(0).queue(), Optional.empty(), List.of())
                    .then(_ -> with(partitions, request));
        }
        // Kafka's clients do not expect that error in a fetch. They repeat a fetch after this one.
        return result.hasError(KafkaError.RESOURCE_NOT_FOUND)
                ? ResultOrError.failure(
                        KafkaError.KAFKA_STORAGE_ERROR, "The queue was deleted during this request. Try again.")
                : result;
    }

    /** Returns RESOURCE_NOT_FOUND without a queue, and UNKNOWN_TOPIC_ID if its topic was deleted. */
    private <T> ResultOrError<T> with(List<QueuePartition> ofOneTopic, Function<OpenQueue, T> request) {
        QueuePartition first = ofOneTopic.get(0);
        ResultOrError<T> result = queues.withRecent(
                first.queue(), ofOneTopic.stream().map(QueuePartition::number).toList(), queue -> {
                    if (!queue.topic().id().equals(first.id().topic())) {
                        return deleted(first);
                    }
                    return ResultOrError.of(request.apply(queue));
                });
        return result.hasError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION) ? deleted(first) : result;
    }

    private static <T> ResultOrError<T> deleted(QueuePartition partition) {
        return ResultOrError.failure(
                KafkaError.UNKNOWN_TOPIC_ID, "The topic " + partition.queue().topic() + " was deleted.");
    }
}
