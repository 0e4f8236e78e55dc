package io.tidemark.maintenance;

import io.tidemark.concurrent.LruCache;
import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.LastMaintenanceRun;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.maintenance.compaction.LogCompactor;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailKeyReader;
import io.tidemark.partition.TailSealer;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicCache;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs maintenance for the partitions and transactional ids whose scheduled time has come. Then removes the data of
 * deleted topics, and the objects that no partition uses.
 *
 * <p>While {@code tidemark restore} has paused maintenance, a run only ends transactions; see {@link PauseWatch}.
 *
 * <p>Several maintenance runs may overlap. If two of them try to commit the same change, only one succeeds.
 * Thread-safe.
 */
public final class MaintenanceRunner {
    /**
     * After this time, a maintenance run must not change partitions any more. Otherwise a stalled run could act on
     * stale data. For example, it could commit a segment that the sweep has already deleted as unused.
     */
    public static final Duration MAX_RUN_TIME = Duration.ofMinutes(15);

    private static final int MAX_PARTITIONS_REMEMBERED = 10_000;

    private final ObjectStore objects;
    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final MaintenanceSettings settings;
    private final MergeLimits mergeLimits;
    private final PacedItemStore.Budget budget;
    private final PartitionHeadStore heads;
    private final MaintenanceQueue queue;
    private final TopicCache topics;
    private final EndTransactionsStep endTransactions;
    private final PurgeAndSweepRunner globalSteps;
    private final LastMaintenanceRun lastRun;
    private final LruCache<PartitionId, Instant> nextReadsOfOffloaded = new LruCache<>(MAX_PARTITIONS_REMEMBERED);

    /**
     * Whether the DynamoDB table owned the bucket at the last check. A run without work relies on this value, so that
     * an idle log does not pay for a check in every run.
     */
    private volatile boolean ownedBucket;

    public MaintenanceRunner(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment, MaintenanceSettings settings) {
        this(objects, items, environment, settings, new MergeLimits(settings.mergeMemoryBytes(), settings.parallel()));
    }

    MaintenanceRunner(
            ObjectStore objects,
            ItemStore items,
            RuntimeEnvironment environment,
            MaintenanceSettings settings,
            MergeLimits mergeLimits) {
        this.objects = objects;
        this.items = items;
        this.environment = environment;
        this.settings = settings;
        this.mergeLimits = mergeLimits;
        this.budget = new PacedItemStore.Budget(environment.clock(), settings);
        // These requests have no deadline, because the queue must still be updated after a run's time is over.
        ItemStore paced = paced(items, () -> false).items();
        this.heads = new PartitionHeadStore(paced);
        this.queue = new MaintenanceQueue(paced);
        this.topics = new TopicCache(paced, environment.clock());
        // Requests that end transactions are not rate-limited, because readers wait for them.
        TransactionMarkerWriter markers = new TransactionMarkerWriter(
                topics, new TailWriter(new PartitionHeadStore(items), environment), environment);
        this.endTransactions =
                new EndTransactionsStep(queue, new TransactionCoordinator(items, markers, environment).expiry());
        this.globalSteps = new PurgeAndSweepRunner(environment, settings);
        this.lastRun = new LastMaintenanceRun(items);
    }

    /** Does one maintenance run. It ends when the requested steps have no more work, or when its time is over. */
    public MaintenanceReport run(MaintenanceRequest request) {
        return run(request, MaintenanceHelpers.NONE);
    }

    /**
     * Does one maintenance run. It starts helpers only if the run is scheduled and the DynamoDB table has on-demand
     * capacity. With provisioned capacity, each helper would take another quarter of it away from the clients.
     */
    public MaintenanceReport run(MaintenanceRequest request, MaintenanceHelpers helpers) {
        if (settings.isOnlyProcess()) {
            synchronized (this) {
                return runNow(request, MaintenanceHelpers.NONE);
            }
        }
        boolean allowsHelpers = request.isScheduled() && settings.writeCapacity() == 0 && settings.readCapacity() == 0;
        return runNow(request, allowsHelpers ? helpers : MaintenanceHelpers.NONE);
    }

    /** Does the run of a helper, which only processes due partitions. It sends no request after the deadline. */
    public MaintenanceReport help(Instant deadline) {
        if (settings.isOnlyProcess()) {
            throw new IllegalArgumentException("Helper runs are not available for a data directory.");
        }
        Duration budget = Duration.between(environment.clock().instant(), deadline);
        MaintenanceTimeLimits time =
                new MaintenanceTimeLimits(environment.clock(), budget, /* reservesForSweep= */ false);
        MaintenanceReportBuilder report = new MaintenanceReportBuilder();
        MaintenanceStores stores = paced(items, time::isOver);
        PauseWatch pause = new PauseWatch(stores.items(), environment.clock(), time, report.failures());
        MaintenanceRequest request = MaintenanceRequest.due(budget);
        if (!time.isOver() && !waitsForCopy(stores, report) && mayWork(request, stores, pause, report)) {
            PartitionMaintenanceRunner runner = partitionRunner(request, time, pause, report);
            DueEntries due = queue.due(time.start(), report.failures());
            while (due.hasNextPortion() && !time.isOver()) {
                List<PartitionMaintenanceTask> entries = toVisit(due.nextPortion(), request, time, report);
                runner.run(QueuedPartition.of(queue.within(time), entries), () -> {});
            }
        }
        return report.build(time, Optional.empty());
    }

    private MaintenanceReport runNow(MaintenanceRequest request, MaintenanceHelpers helpers) {
        MaintenanceTimeLimits time = new MaintenanceTimeLimits(environment.clock(), request);
        MaintenanceReportBuilder report = new MaintenanceReportBuilder();
        Optional<Duration> sinceLastRun = Optional.empty();
        if (request.isScheduled()) {
            sinceLastRun = lastRun.replace(time.start());
        }
        MaintenanceStores stores = paced(items, time::isOver);
        PauseWatch pause = new PauseWatch(stores.items(), environment.clock(), time, report.failures());
        PartitionMaintenanceRunner runner = partitionRunner(request, time, pause, report);
        Consumer<List<PartitionMaintenanceTask>> visit = entries -> runner.run(
                QueuedPartition.of(queue.within(time), entries), () -> globalSteps.freeSpace(stores, time, report));
        DueEntries due = queue.due(time.start(), report.failures());
        boolean usesQueue = request.topics().isEmpty() || request.includes(MaintenanceStepName.END_TRANSACTIONS);
        List<MaintenanceQueueEntry> first = usesQueue ? due.nextPortion() : List.of();
        boolean isIdle = request.isScheduled() && first.isEmpty() && !due.hasNextPortion();
        if (!isIdle && waitsForCopy(stores, report)) {
            return report.build(time, sinceLastRun);
        }
        if (usesQueue) {
            beginQueue(due, first, request, time, report);
        }
        if (!(isIdle && ownedBucket) && !mayWork(request, stores, pause, report)) {
            return report.build(time, sinceLastRun);
        }
        if (request.topics().isEmpty()) {
            List<PartitionMaintenanceTask> partitions = toVisit(first, request, time, report);
            // Helpers do not sweep, and the sweep of a large log needs more than the last fifth of a run. So if helpers
            // are working on the partitions, this run sweeps first.
            boolean sweepsFirst = helpers.startFor(partitions, time);
            if (sweepsFirst) {
                globalSteps.run(request, stores, time, pause, report);
            }
            visit.accept(partitions);
            while (due.hasNextPortion() && !time.isOverForPartitions()) {
                List<MaintenanceQueueEntry> portion = due.nextPortion();
                if (due.canLookAhead()) {
                    // The look-ahead for transactions has not covered the whole queue, so this portion may still
                    // contain some.
                    runTransactions(portion, request, time, report);
                }
                visit.accept(toVisit(portion, request, time, report));
            }
            due.waitingPartitions().forEach(report::leftDue);
            if (!sweepsFirst) {
                globalSteps.run(request, stores, time, pause, report);
            }
        } else {
            visit.accept(request.topics().stream()
                    .flatMap(topic -> partitionsOf(topic, time, report))
                    .toList());
        }
        return report.build(time, sinceLastRun);
    }

    private List<PartitionMaintenanceTask> toVisit(
            List<MaintenanceQueueEntry> portion,
            MaintenanceRequest request,
            MaintenanceTimeLimits time,
            MaintenanceReportBuilder report) {
        List<PartitionMaintenanceTask> due = DueEntries.only(PartitionMaintenanceTask.class, portion);
        return usesClaims(request)
                ? GroupClaimer.unclaimed(due, queue, environment.executor(), time, report.failures())
                : due;
    }

    private boolean usesClaims(MaintenanceRequest request) {
        return request.isScheduled() && !settings.isOnlyProcess();
    }

    private static boolean waitsForCopy(MaintenanceStores stores, MaintenanceReportBuilder report) {
        try {
            boolean waits = UnfinishedCopy.isIn(stores.items());
            if (waits) {
                report.failures().skippedAll(UnfinishedCopy.MESSAGE);
            }
            return waits;
        } catch (RuntimeException e) {
            report.failures().failed(Optional.empty(), "marker of an unfinished copy", e);
            return true;
        }
    }

    /**
     * Returns whether maintenance is not paused and the DynamoDB table owns the bucket. The pause is checked first.
     * During a restore, the new table adopts the bucket, and the paused runs on the old table must not fail because of
     * that.
     */
    private boolean mayWork(
            MaintenanceRequest request, MaintenanceStores stores, PauseWatch pause, MaintenanceReportBuilder report) {
        return pause.allowsWork() && checkOwnership(request, stores, report);
    }

    private boolean checkOwnership(
            MaintenanceRequest request, MaintenanceStores stores, MaintenanceReportBuilder report) {
        try {
            BucketOwnership ownership = new BucketOwnership(stores.objects(), stores.items());
            if (request.steps().equals(Set.of(MaintenanceStepName.END_TRANSACTIONS))) {
                // Operators run this step on a restored table. Marking the bucket would take it away from the live
                // table.
                ownership.requireNoOtherOwner();
            } else {
                ownership.require(environment.random());
                ownedBucket = true;
            }
            return true;
        } catch (RuntimeException e) {
            ownedBucket = false;
            report.failures().failed(Optional.empty(), "owner of the bucket", e);
            return false;
        }
    }

    /**
     * Ends the due transactions in the whole queue before any partition is processed, because they block READ_COMMITTED
     * readers. The search for them gets only half of the time. Otherwise a very long queue would never get shorter.
     */
    private void beginQueue(
            DueEntries due,
            List<MaintenanceQueueEntry> first,
            MaintenanceRequest request,
            MaintenanceTimeLimits time,
            MaintenanceReportBuilder report) {
        first.stream().map(MaintenanceQueueEntry::at).min(Instant::compareTo).ifPresent(report::dueSince);
        due.beginLookAhead();
        runTransactions(Stream.concat(first.stream(), due.lookAhead().stream()).toList(), request, time, report);
        while (due.canLookAhead() && !time.isHalfOver()) {
            runTransactions(due.lookAhead(), request, time, report);
        }
    }

    private MaintenanceStores paced(ItemStore store, BooleanSupplier isOver) {
        return MaintenanceStores.paced(objects, store, environment, budget, isOver);
    }

    /** Begins with the newest entry, so that a transaction does not wait for a backlog of unused transactional ids. */
    private void runTransactions(
            List<MaintenanceQueueEntry> due,
            MaintenanceRequest request,
            MaintenanceTimeLimits time,
            MaintenanceReportBuilder report) {
        if (!request.includes(MaintenanceStepName.END_TRANSACTIONS)) {
            return;
        }
        List<TransactionMaintenanceTask> transactions =
                new ArrayList<>(DueEntries.only(TransactionMaintenanceTask.class, due));
        transactions.sort(Comparator.comparing(TransactionMaintenanceTask::at).reversed());
        for (TransactionMaintenanceTask transaction : transactions) {
            if (time.isOverForPartitions()) {
                report.leftDue();
            } else {
                endTransactions.run(transaction, time.start(), report);
            }
        }
    }

    /** Returns entries that make all partitions of a topic due now, regardless of their schedule. */
    private Stream<PartitionMaintenanceTask> partitionsOf(
            TopicName name, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        try {
            Topic topic = topics.fresh(name).orElseThrow(() -> new IllegalArgumentException("there is no such topic"));
            return IntStream.range(0, topic.partitionCount())
                    .mapToObj(partition ->
                            PartitionMaintenanceTask.exactly(name, topic.partition(partition), time.start()));
        } catch (RuntimeException e) {
            report.failures().failed(name, -1, e);
            return Stream.empty();
        }
    }

    private PartitionMaintenanceRunner partitionRunner(
            MaintenanceRequest request, MaintenanceTimeLimits time, PauseWatch pause, MaintenanceReportBuilder report) {
        Optional<Instant> claimUntil = usesClaims(request)
                ? Optional.of(time.start()
                        .plus(MAX_RUN_TIME)
                        .plusMillis(environment.random().nextInt(GroupClaimer.SPREAD_MS)))
                : Optional.empty();
        long bytesBetweenSweeps = settings.isOnlyProcess() ? mergeLimits.bytesBetweenSweeps() : Long.MAX_VALUE;
        return new PartitionMaintenanceRunner(
                heads,
                topics,
                steps(request, time, pause, report),
                new ParallelLoop(environment.executor(), settings.parallel()),
                new PartitionMaintenanceRunner.Rules(request.steps().isEmpty(), claimUntil, bytesBetweenSweeps),
                time,
                pause,
                report);
    }

    private MaintenanceSteps steps(
            MaintenanceRequest request, MaintenanceTimeLimits time, PauseWatch pause, MaintenanceReportBuilder report) {
        // The rate limiter wraps the deadline check, so the deadline is checked after any wait, right before the
        // request.
        MaintenanceStores stores = paced(
                new DeadlineEnforcingItemStore(items, environment.clock(), time.writeDeadline()),
                time::isOverForPartitions);
        ItemStore limited = stores.items();
        boolean isRebuildRequested =
                !request.topics().isEmpty() && request.steps().contains(MaintenanceStepName.REBUILD_INDEX);
        return new MaintenanceSteps(
                        List.of(
                                new SealTailStep(
                                        new TailSealer(new PartitionHeadStore(limited), environment.executor()),
                                        new TailKeyReader(
                                                stores.objects(), environment.clock(), /* usesBucket= */ true),
                                        !request.topics().isEmpty()),
                                new RetentionStep(limited, stores.objects()),
                                new RebuildTimeIndexStep(limited, environment.clock(), isRebuildRequested),
                                new DeleteObsoletePagesAndSegmentsStep(limited)),
                        Optional.of(new MergePagesStep(
                                limited, stores.objects(), environment, settings.mergeMaxAge(), mergeLimits)),
                        List.of(
                                new EraseKeysStep(limited, stores.objects(), environment, report::dueSince),
                                new CompactLogStep(new LogCompactor(
                                        limited, stores.objects(), environment, settings.compactionMapBytes())),
                                new JoinSegmentsStep(
                                        limited,
                                        stores.objects(),
                                        environment,
                                        request.steps().contains(MaintenanceStepName.JOIN)),
                                new IndexKeysStep(
                                        limited,
                                        stores.objects(),
                                        environment,
                                        settings.keyIndexBytes(),
                                        request.steps().contains(MaintenanceStepName.INDEX_KEYS),
                                        pause::isPaused),
                                new MoveIdleProducersOutOfHeadStep(limited, environment, nextReadsOfOffloaded),
                                new AddBatchLocationsStep(
                                        limited,
                                        stores.objects(),
                                        time,
                                        request.steps().contains(MaintenanceStepName.ADD_PLACES)),
                                new RecountSizeStep(limited, environment.clock())))
                .only(request.steps());
    }
}
