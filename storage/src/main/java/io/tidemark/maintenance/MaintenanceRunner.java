package io.tidemark.maintenance;

import io.tidemark.compaction.LogCompactor;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.LastMaintenanceRun;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.partition.ParallelTaskRunner;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.partition.TailSealer;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicCache;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs maintenance for the partitions and transactional ids whose scheduled time has come. Then removes the data of
 * deleted topics, and the objects that no partition uses.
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
    private final MaintenanceQueue queue;
    private final TopicCache topics;
    private final EndTransactionsStep endTransactions;
    private final PurgeAndSweepRunner globalSteps;
    private final LastMaintenanceRun lastRun;
    private final LruCache<PartitionId, Instant> nextReadsOfOffloaded = new LruCache<>(MAX_PARTITIONS_REMEMBERED);

    public MaintenanceRunner(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        this(objects, items, environment, MaintenanceSettings.USUAL);
    }

    public MaintenanceRunner(
            ObjectStore bucket, ItemStore items, RuntimeEnvironment environment, MaintenanceSettings settings) {
        this.objects = SizeRoutingObjectStore.of(bucket, items, environment.executor());
        this.items = items;
        this.environment = environment;
        this.settings = settings;
        this.queue = new MaintenanceQueue(items);
        this.topics = new TopicCache(items, environment.clock());
        TransactionMarkerWriter markers = new TransactionMarkerWriter(
                topics, new TailWriter(new PartitionHeadStore(items), environment), environment);
        this.endTransactions =
                new EndTransactionsStep(queue, new TransactionCoordinator(items, markers, environment).expiry());
        this.globalSteps = new PurgeAndSweepRunner(objects, items, environment, settings);
        this.lastRun = new LastMaintenanceRun(items);
    }

    /** Does one maintenance run. It ends when the requested steps have no more work, or when its time is over. */
    public MaintenanceReport run(MaintenanceRequest request) {
        if (settings.isOnlyProcess()) {
            synchronized (this) {
                return runNow(request);
            }
        }
        return runNow(request);
    }

    private MaintenanceReport runNow(MaintenanceRequest request) {
        MaintenanceTimeLimits time = new MaintenanceTimeLimits(environment.clock(), request);
        MaintenanceReportBuilder report = new MaintenanceReportBuilder();
        Optional<Duration> sinceLastRun = request.isScheduled() ? lastRun.replace(time.start()) : Optional.empty();
        PartitionMaintenanceRunner partitions =
                new PartitionMaintenanceRunner(items, topics, steps(time), request.steps(), time);
        if (request.topics().isEmpty()) {
            List<MaintenanceQueueEntry> due = queue.due(time.start(), report.failures());
            // handle transactions first, because open transactions block READ_COMMITTED readers
            runTransactions(due, request.steps(), time, report);
            runPartitions(due, partitions, report);
            globalSteps.run(request.steps(), time, report);
        } else {
            request.topics().forEach(topic -> runTopic(topic, partitions, time, report));
        }
        return report.build(time, sinceLastRun);
    }

    /** Creates the maintenance steps for partitions, in the order in which they run. */
    private List<MaintenanceStep> steps(MaintenanceTimeLimits time) {
        ItemStore limited = new DeadlineEnforcingItemStore(items, environment.clock(), time.writeDeadline());
        int mapSizeBytes = LogCompactor.MAX_MAP_SIZE_BYTES / settings.parallel();
        return List.of(
                new SealTailStep(new TailSealer(new PartitionHeadStore(limited), environment.executor())),
                new RetentionStep(limited),
                new RebuildTimeIndexStep(limited, environment.clock()),
                new DeleteObsoletePagesAndSegmentsStep(limited),
                new MergePagesStep(limited, objects, environment, settings.mergeMaxAge()),
                new CompactLogStep(new LogCompactor(limited, objects, environment, mapSizeBytes)),
                new MoveIdleProducersOutOfHeadStep(limited, environment, nextReadsOfOffloaded));
    }

    private void runTransactions(
            List<MaintenanceQueueEntry> due,
            Set<MaintenanceStepName> requested,
            MaintenanceTimeLimits time,
            MaintenanceReportBuilder report) {
        for (MaintenanceQueueEntry entry : due) {
            if (!(entry instanceof TransactionMaintenanceTask transaction)) {
                continue;
            }
            if (time.isOverForPartitions()) {
                report.leftDue();
            } else if (requested.isEmpty() || requested.contains(MaintenanceStepName.END_TRANSACTIONS)) {
                endTransactions.run(transaction, time.start(), report);
            }
        }
    }

    private void runPartitions(
            List<MaintenanceQueueEntry> due, PartitionMaintenanceRunner partitions, MaintenanceReportBuilder report) {
        ParallelTaskRunner.map(environment.executor(), groups(due), group -> {
            group.forEach(entry -> partitions.run(entry, report));
            return group.size();
        });
    }

    /**
     * Distributes the queued partitions over the threads, one list per thread. Queue entries for the same partition go
     * to the same thread.
     */
    private List<List<PartitionMaintenanceTask>> groups(List<MaintenanceQueueEntry> due) {
        Map<Integer, List<PartitionMaintenanceTask>> groups = new TreeMap<>();
        for (MaintenanceQueueEntry entry : due) {
            if (entry instanceof PartitionMaintenanceTask partition) {
                int group = Math.floorMod(partition.key().partitionKey().hashCode(), settings.parallel());
                groups.computeIfAbsent(group, any -> new ArrayList<>()).add(partition);
            }
        }
        return List.copyOf(groups.values());
    }

    /** Runs the requested maintenance steps on all partitions of a topic, regardless of their schedule. */
    private void runTopic(
            TopicName name,
            PartitionMaintenanceRunner partitions,
            MaintenanceTimeLimits time,
            MaintenanceReportBuilder report) {
        Topic topic;
        try {
            topic = topics.fresh(name).orElseThrow(() -> new IllegalArgumentException("there is no such topic"));
        } catch (RuntimeException e) {
            report.failures().failed(name, -1, e);
            return;
        }
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            partitions.run(new PartitionMaintenanceTask(name, topic.partition(partition), time.start()), report);
        }
    }
}
