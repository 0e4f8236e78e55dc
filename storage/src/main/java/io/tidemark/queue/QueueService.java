package io.tidemark.queue;

import io.tidemark.admin.GroupStore;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.log.IdlePause;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.queue.Acknowledgement.Result;
import io.tidemark.queue.PartitionReceiver.Outcome;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.range.PageLimits;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Hands out the records of queues to workers, and takes their acknowledgements. It chooses the partitions, and lets a
 * {@link PartitionReceiver} do the work in each. Thread-safe.
 *
 * <p>Each record is delivered at least once, in no promised order. After an error, some acknowledgements may have
 * applied. It is safe to send all of them again.
 */
public final class QueueService {
    /** The most records that one request receives. */
    public static final int MAX_RECORDS = 500;

    /** A receive tries all partitions of so small a topic. Otherwise it finds records only after a scan has seen them. */
    static final int MAX_PARTITIONS_WITHOUT_BOARD = 4;

    /** A worker leaves a partition that has records once in so many requests, so that no other one starves. */
    private static final int LEAVES_ONE_IN = 8;

    private final QueueFinder queues;
    private final ShareStore shares;
    private final WorkFinder work;
    private final PartitionReceiver receiver;
    private final QueueAdmin admin;
    private final BatchService batches;
    private final RuntimeEnvironment environment;

    /** The parts of the log that queues use. */
    public record LogAccess(
            TopicAndPartitionFinder topics,
            GroupStore groups,
            PartitionFetcher fetcher,
            PartitionHeadStore heads,
            PartitionReader reader,
            NewRecordsWatcher watcher,
            ListOffsetsService listOffsets,
            DeadLetterTopics deadLetterTopics) {}

    public QueueService(ItemStore items, LogAccess log, RuntimeEnvironment environment) {
        StoreClock clock = new StoreClock(items, environment.clock());
        this.shares = new ShareStore(items, clock, environment);
        this.queues = new QueueFinder(log.topics(), log.groups(), shares, log.listOffsets(), environment.executor());
        this.work = new WorkFinder(items, shares, clock, environment.random());
        BatchCache fetched = new BatchCache(HeapShare.QUEUE_BATCHES.bytes(), environment.clock());
        DeadLetterWriter deadLetters = new DeadLetterWriter(log.fetcher(), fetched, log.deadLetterTopics(), clock);
        this.receiver = new PartitionReceiver(shares, log.fetcher(), fetched, deadLetters);
        ShareCache cache = new ShareCache(environment.clock());
        this.admin = new QueueAdmin(log, queues, shares, work, cache, environment);
        this.batches = new BatchService(log, queues, admin, shares, cache, deadLetters, environment);
        this.environment = environment;
    }

    public QueueAdmin admin() {
        return admin;
    }

    public BatchService batches() {
        return batches;
    }

    /** Sets the one listener for metrics. */
    public void onEvents(QueueEvent.Listener listener) {
        shares.setListener(listener);
    }

    /** Reads a queue from the store. Returns an error only if it does not exist yet or any more, and else throws. */
    public ResultOrError<QueueHandle> open(QueueName name) {
        return queues.fresh(name, List.of())
                .then(queue -> queue.entry().ready()
                        ? ResultOrError.of(new QueueHandle(queue, queues, shares, receiver))
                        : ResultOrError.failure(
                                KafkaError.RESOURCE_NOT_FOUND, "The " + name + " is still being created."));
    }

    /** Returns one result for each acknowledgement. */
    public ResultOrError<List<Result>> acknowledge(QueueName name, Acknowledgements acknowledgements) {
        return with(name, acknowledgements, request -> {
            acknowledgements.partitions().forEach(request::acknowledgeIn);
            return ResultOrError.of(request.results());
        });
    }

    /**
     * Applies the acknowledgements, and returns records of the first partition that has some. Does not wait for records.
     *
     * @param page after its deadline, no further partition is tried
     */
    public ResultOrError<Received> receive(QueueName name, Acknowledgements acknowledgements, PageLimits page) {
        if (page.maxRecords() > MAX_RECORDS) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST, "A request can receive at most " + MAX_RECORDS + " records.");
        }
        return with(name, acknowledgements, request -> request.receive(page));
    }

    private <T> ResultOrError<T> with(
            QueueName name, Acknowledgements acknowledgements, Function<Request, ResultOrError<T>> action) {
        return queues.withRecent(
                name,
                acknowledgements.partitions(),
                queue -> acknowledgements
                        .checked(queue.config())
                        .then(valid -> action.apply(new Request(queue, valid))));
    }

    /** One request on its way through the partitions. */
    private final class Request {
        private final OpenQueue queue;
        private final Acknowledgements acknowledgements;
        private final Map<Integer, List<Result>> resultsByPartition = new HashMap<>();
        private final Set<Integer> tried = new HashSet<>();
        private final Map<Integer, SharedPartition> seen = new HashMap<>();
        private List<ReceivedRecord> records = List.of();
        private Optional<KafkaErrorDetails> failure = Optional.empty();
        private boolean mayHaveMore;
        private long lastWriteMs;

        Request(OpenQueue queue, Acknowledgements acknowledgements) {
            this.queue = queue;
            this.acknowledgements = acknowledgements;
        }

        ResultOrError<Received> receive(PageLimits page) {
            List<Integer> acknowledged = acknowledgements.partitions();
            boolean stays = !acknowledged.isEmpty() && environment.random().nextInt(LEAVES_ONE_IN) != 0;
            if (stays) {
                tryInOrder(List.of(acknowledged.getLast()), page);
            }
            if (!records.isEmpty()) {
                return answerWithoutPause();
            }
            WorkFinder.Hint hint = work.find(queue);
            // The board may be older than the worker's last records, so their partition is always worth a try.
            tryInOrder(
                    Stream.concat(
                                    hint.partitions().stream(),
                                    acknowledged.stream().limit(1))
                            .toList(),
                    page);
            if (records.isEmpty() && failure.isPresent()) {
                return ResultOrError.failure(failure.get());
            }
            return records.isEmpty() && !mayHaveMore ? emptyAnswer(hint) : answerWithoutPause();
        }

        /**
         * The acknowledgements of the first partition share the write that acquires its records. All others are written
         * before, because no write may fail the request once it has records.
         */
        private void tryInOrder(List<Integer> partitions, PageLimits page) {
            acknowledgements.partitions().stream()
                    .filter(partition -> partitions.indexOf(partition) != 0)
                    .forEach(this::acknowledgeIn);
            for (int partition : partitions) {
                boolean isLate = !tried.isEmpty() && page.deadline().hasPassed(environment.clock());
                if (records.isEmpty() && !isLate && tried.add(partition)) {
                    receiveIn(partition, page);
                }
            }
        }

        /** A damaged partition fails the request only if no other one has records. */
        private void receiveIn(int partition, PageLimits page) {
            try {
                Outcome outcome = exchange(partition, Optional.of(page));
                records = outcome.records();
                mayHaveMore |= outcome.mayHaveMore();
                failure = failure.or(outcome::failure);
            } catch (UnreadableItemException e) {
                if (!unsentIn(partition).isEmpty()) {
                    throw e;
                }
                failure = Optional.of(PartitionErrorConverter.errorOf(queue.topicPartition(partition), e));
            }
        }

        void acknowledgeIn(int partition) {
            if (!unsentIn(partition).isEmpty()) {
                exchange(partition, Optional.empty());
            }
        }

        private Outcome exchange(int number, Optional<PageLimits> page) {
            SharedPartition partition = queues.partition(queue, number);
            Duration lockTime = acknowledgements.lockTime().orElseGet(queue.config()::lockDuration);
            Outcome outcome = receiver.exchange(partition, unsentIn(number), page, lockTime);
            resultsByPartition.putIfAbsent(number, outcome.results());
            seen.put(number, outcome.partition());
            lastWriteMs = Math.max(lastWriteMs, partition.share().writtenAtMs());
            return outcome;
        }

        private List<Acknowledgement> unsentIn(int partition) {
            return resultsByPartition.containsKey(partition) ? List.of() : acknowledgements.in(partition);
        }

        private ResultOrError<Received> answerWithoutPause() {
            return ResultOrError.of(new Received(records, results(), Duration.ZERO, false, Map.of(), isBackoffUnset()));
        }

        private boolean isBackoffUnset() {
            return !queue.config().isSet(GroupConfigKey.RETRY_BACKOFF);
        }

        private ResultOrError<Received> emptyAnswer(WorkFinder.Hint hint) {
            List<SharePlan> plans = seen.values().stream().map(shares::plan).toList();
            Duration pause =
                    WorkFinder.shortened(hint.pause().orElseGet(() -> work.pause(queue, lastWriteMs)), queue, plans);
            Map<TopicPartition, PartitionOffsets> watched = new HashMap<>();
            if (hint.pause().isEmpty()) {
                seen.forEach((number, partition) ->
                        watched.put(queue.topicPartition(number), SharedPartition.offsetsOf(partition.head())));
            }
            boolean isFull = plans.stream().anyMatch(SharePlan::isFull);
            return ResultOrError.of(new Received(
                    List.of(),
                    results(),
                    IdlePause.jittered(pause, environment.random()),
                    isFull,
                    watched,
                    isBackoffUnset()));
        }

        List<Result> results() {
            Map<Integer, Iterator<Result>> unread = new HashMap<>();
            resultsByPartition.forEach((partition, results) -> unread.put(partition, results.iterator()));
            return acknowledgements.all().stream()
                    .map(each -> Objects.requireNonNull(unread.get(each.lock().partition()))
                            .next())
                    .toList();
        }
    }
}
