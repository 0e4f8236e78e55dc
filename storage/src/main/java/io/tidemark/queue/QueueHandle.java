package io.tidemark.queue;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.queue.PartitionReceiver.Outcome;
import io.tidemark.queue.ShareStore.Stored;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.range.PageLimits;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue for a worker that chooses the partitions itself, and has many threads. It keeps the topic and the configs that it
 * was opened with, and never touches a later queue of the same name. Thread-safe.
 */
public final class QueueHandle {
    /** So many locks can be acquired or settled together, within the limits of one update. */
    public static final int MAX_LOCKS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(QueueHandle.class);

    private final OpenQueue queue;
    private final QueueFinder queues;
    private final ShareStore shares;
    private final PartitionReceiver receiver;

    /**
     * What a partition has for a worker.
     *
     * @param due about how many offsets it can get now
     * @param nextRetry the time until a failed record is due
     * @param hasPushFlag whether a change of the head starts deliveries
     * @param isBlocked whether records that are due leave no room for new ones
     * @param busy the leases that somebody may work on
     */
    public record Work(
            int partition,
            int due,
            Optional<Duration> nextRetry,
            boolean hasLag,
            boolean hasPushFlag,
            boolean isBlocked,
            Set<LeaseToken> busy) {
        /** Returns work whose amount is not known. */
        public static Work some(int partition, boolean hasPushFlag) {
            return new Work(partition, 1, Optional.empty(), true, hasPushFlag, false, Set.of());
        }
    }

    /**
     * Which records a receive gets.
     *
     * @param prefersNew takes new records first, and then random ones. Otherwise the oldest come first.
     * @param refused the offsets to pass over. If present, the oldest come first, and each that was out before goes alone.
     */
    public record Choice(boolean prefersNew, Optional<LongPredicate> refused) {}

    /**
     * The answer to a receive.
     *
     * @param parts the records of each lock
     * @param mayHaveMore whether another receive is worth a try, although this one has no records
     */
    public record Locked(List<List<ReceivedRecord>> parts, boolean mayHaveMore, Losses losses) {}

    /** How many offsets a request has finished without an acceptance. */
    public record Losses(long skipped, long deadLetters) {}

    /** All that a worker says about some locks. Offsets that no acknowledgement names go back, without a delivery. */
    public static final class Settlement {
        private final Set<RecordLock> locks = new LinkedHashSet<>();
        private final List<Acknowledgement> acknowledgements = new ArrayList<>();
        /** Also has the dead letters that a failed attempt has appended, so that the next does not double them. */
        private final List<Correction> corrections = new ArrayList<>();

        public void add(Acknowledgement acknowledgement) {
            locks.add(acknowledgement.lock());
            acknowledgements.add(acknowledgement);
        }

        /** Gives offsets back before the acknowledgements apply, so that the wait of their lock can begin. */
        public void giveBack(RecordLock lock, List<Long> offsets) {
            locks.add(lock);
            corrections.add(new Correction(lock.token(), Correction.Reason.NOT_SENT, offsets));
        }
    }

    QueueHandle(OpenQueue queue, QueueFinder queues, ShareStore shares, PartitionReceiver receiver) {
        this.queue = queue;
        this.queues = queues;
        this.shares = shares;
        this.receiver = receiver;
    }

    public QueueName name() {
        return queue.name();
    }

    public long queueId() {
        return queue.entry().queueId();
    }

    public Topic topic() {
        return queue.topic();
    }

    public List<Integer> partitions() {
        return queue.partitions();
    }

    public GroupConfig config() {
        return queue.config();
    }

    public Optional<TopicName> deadLetterTopic() {
        return queue.deadLetterTopic();
    }

    /** Returns whether the queue's topic has dead letters of the same group. */
    public boolean isOnDeadLetters() {
        return queue.isOnDeadLetters();
    }

    /** Reads the heads and share items of these partitions. Throws if the store fails. */
    public List<Work> scan(List<Integer> partitions) {
        return shares.read(queue, partitions).stream().map(this::workIn).toList();
    }

    /** Works like {@link #scan} for all partitions, at half the price. The answer may be old. */
    public List<Work> poll() {
        return shares.poll(queue).stream().map(this::workIn).toList();
    }

    /** A missing or damaged item counts as work. The receive creates it, or gets the error. */
    private Work workIn(Stored stored) {
        boolean hasPushFlag = stored.headItem()
                .flatMap(head -> head.attribute(PartitionHead.SUBSCRIBED_FLAG.attribute()))
                .isPresent();
        Work unknown = Work.some(stored.number(), hasPushFlag);
        try {
            return stored.shared()
                    .map(partition -> workIn(partition, hasPushFlag))
                    .orElse(unknown);
        } catch (UnreadableItemException | StaleQueueException _) {
            return unknown;
        }
    }

    private Work workIn(SharedPartition partition, boolean hasPushFlag) {
        SharePlan plan = shares.plan(partition);
        return new Work(
                partition.number(),
                plan.hasWork() ? Math.max(1, plan.acquirable()) : 0,
                plan.waiting() > 0 ? plan.untilDue() : Optional.empty(),
                partition.share().count() > 0
                        || partition.share().next() < partition.head().offsets().high(),
                hasPushFlag,
                plan.isBlockedByDue(),
                partition.share().leases().entrySet().stream()
                        .filter(entry -> entry.getValue().isBusy())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }

    /**
     * Acquires several locks with one write. Records that have failed before do not share a lock with new ones.
     *
     * @param sizes for each lock, the most records; at most {@link #MAX_LOCKS} entries
     * @param page its bytes are for all locks together
     * @param planned gets each token before its write. After a failure, such a lease may exist without a worker.
     */
    public ResultOrError<Locked> receive(
            int number,
            List<Integer> sizes,
            PageLimits page,
            Duration lockTime,
            Choice choice,
            Consumer<LeaseToken> planned) {
        PartitionReceiver.Acquirer oneLeaseEach = (plan, _) -> {
            List<LeaseToken> tokens = new ArrayList<>();
            sizes.forEach(size -> tokens.addAll(acquire(plan, size, lockTime, choice)));
            tokens.forEach(planned);
            return tokens;
        };
        return PartitionErrorConverter.guard(queue.topicPartition(number), () -> {
            try {
                SharedPartition partition = queues.partition(queue, number);
                if (choice.prefersNew() || choice.refused().isPresent()) {
                    partition = update(
                            partition, plan -> plan.joinRefused(choice.refused().orElse(_ -> true)));
                }
                return locked(
                        partition, receiver.exchange(partition, List.of(), Optional.of(page), oneLeaseEach, lockTime));
            } catch (StaleQueueException e) {
                return ResultOrError.failure(KafkaError.KAFKA_STORAGE_ERROR, e.getMessage() + ".");
            }
        });
    }

    private static List<LeaseToken> acquire(SharePlan plan, int size, Duration lockTime, Choice choice) {
        if (choice.refused().isPresent()) {
            return plan.acquireAround(choice.refused().get(), size, lockTime);
        }
        if (choice.prefersNew()) {
            return plan.acquire(size, lockTime, /* prefersClaim= */ true);
        }
        return plan.acquireInOrder(size, lockTime, (_, left) -> left == size ? size : 0, true);
    }

    private static ResultOrError<Locked> locked(SharedPartition before, Outcome outcome) {
        if (outcome.records().isEmpty() && outcome.failure().isPresent()) {
            return ResultOrError.failure(outcome.failure().get());
        }
        Map<RecordLock, List<ReceivedRecord>> byLock = outcome.records().stream()
                .collect(Collectors.groupingBy(ReceivedRecord::lock, LinkedHashMap::new, Collectors.toList()));
        long skipped = outcome.partition().share().skipped() - before.share().skipped();
        return ResultOrError.of(new Locked(
                List.copyOf(byLock.values()),
                outcome.mayHaveMore(),
                new Losses(Math.max(0, skipped), outcome.deadLetters())));
    }

    /** Lets the locks of one receive last for this time from now. Returns false if one is lost. Throws if the store fails. */
    public boolean renew(int number, List<RecordLock> locks, Duration lockTime) {
        List<Acknowledgement> renewals = locks.stream()
                .map(lock -> new Acknowledgement(lock, Acknowledgement.Type.RENEW, Optional.empty()))
                .toList();
        return in(number, partition -> receiver.exchange(partition, renewals, Optional.empty(), lockTime))
                .filter(outcome -> outcome.results().stream().allMatch(Acknowledgement.Result.APPLIED::equals))
                .isPresent();
    }

    /** Ends a lease whose records were never sent. Throws if the store fails. */
    public void leave(int number, LeaseToken token) {
        in(number, partition -> update(partition, plan -> plan.leave(token)));
    }

    /**
     * Applies a settlement of at most {@link #MAX_LOCKS} locks, and ends them. Throws if the store fails, and can then be
     * repeated. In a partition that is gone or damaged, it does nothing.
     */
    public Losses settle(Settlement settlement) {
        long deadLetters = settlement.locks.stream()
                .map(RecordLock::partition)
                .distinct()
                .mapToLong(number ->
                        in(number, partition -> settleIn(partition, settlement)).orElse(0L))
                .sum();
        return new Losses(0, deadLetters);
    }

    private long settleIn(SharedPartition seen, Settlement settlement) {
        List<Acknowledgement> own =
                new Acknowledgements(settlement.acknowledgements, Optional.empty()).in(seen.number());
        SharedPartition partition = update(seen, plan -> settlement.corrections.forEach(plan::correct));
        long deadLetters = 0;
        Outcome outcome;
        // One exchange copies only a page of dead letters.
        do {
            outcome = receiver.exchange(partition, own, Optional.empty(), Duration.ZERO);
            partition = outcome.partition();
            deadLetters += outcome.deadLetters();
            settlement.corrections.addAll(outcome.unstored());
        } while (outcome.deadLetters() > 0 && outcome.unstored().isEmpty());
        update(partition, plan -> {
            settlement.corrections.forEach(plan::correct);
            settlement.locks.forEach(lock -> plan.leave(lock.token()));
        });
        return deadLetters;
    }

    /** Writes only if the steps change something. */
    private SharedPartition update(SharedPartition partition, Consumer<SharePlan> steps) {
        return shares.update(partition, (plan, _) -> {
                    steps.accept(plan);
                    return plan;
                })
                .partition();
    }

    /** Returns empty if the partition is gone or damaged. */
    private <T> Optional<T> in(int number, Function<SharedPartition, T> request) {
        try {
            return Optional.of(request.apply(queues.partition(queue, number)));
        } catch (StaleQueueException | UnreadableItemException e) {
            LOG.info("cannot acknowledge in partition {} of the {}, reason={}", number, queue.name(), e.getMessage());
            return Optional.empty();
        }
    }
}
