package io.tidemark.maintenance;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.maintenance.compaction.LogCompactor;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.producer.ProducerState;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Races between a maintenance step and another process. Each constant defines the test data for the step, and the
 * conflicting operation.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
enum MaintenanceStepConflict {
    /** Test case: a producer seals the tail just before maintenance does. */
    SEAL(
            MaintenanceStepName.SEAL,
            (env, partition) -> env.append(partition, 5, 1),
            Duration.ofMinutes(21),
            env -> env.append(ConcurrentChangeEnvironment.CONTESTED, 11, 0),
            head -> head.tail().isEmpty()),
    /** Test case: a client calls DeleteRecords on records that retention is about to delete. */
    RETENTION(
            MaintenanceStepName.RETENTION,
            (env, partition) -> {
                env.append(partition, ConcurrentChangeEnvironment.PAGE, 11);
                env.append(partition, ConcurrentChangeEnvironment.PAGE, 1);
            },
            Duration.ofMinutes(21),
            env -> env.deleteBefore(ConcurrentChangeEnvironment.CONTESTED, 5),
            head -> head.offsets().low() == ConcurrentChangeEnvironment.PAGE),
    /**
     * Test case: maintenance rebuilds the index for lookups by timestamp. Meanwhile, a client deletes all records and
     * appends a page of new ones.
     */
    REBUILD_INDEX(
            MaintenanceStepName.REBUILD_INDEX,
            (env, partition) -> {
                env.append(partition, ConcurrentChangeEnvironment.PAGE, 1);
                env.append(partition, ConcurrentChangeEnvironment.PAGE, 2);
                env.deleteBefore(partition, ConcurrentChangeEnvironment.PAGE);
            },
            Duration.ofMinutes(21),
            env -> {
                env.deleteBefore(
                        ConcurrentChangeEnvironment.CONTESTED,
                        env.head().offsets().high());
                env.append(ConcurrentChangeEnvironment.CONTESTED, ConcurrentChangeEnvironment.PAGE, 3);
            },
            head -> head.timeIndex().fromOffset() > 0),
    /** Test case: one process compacts a segment that another process is about to delete. */
    REMOVE(
            MaintenanceStepName.REMOVE,
            (env, partition) -> {
                mergePage(env, partition);
                env.deleteBefore(partition, ConcurrentChangeEnvironment.PAGE);
            },
            Duration.ofMinutes(21),
            MaintenanceStepConflict::rewriteSegment,
            _ -> true),
    /** Test case: two processes race to merge the same page. After the winner commits, a producer appends. */
    MERGE(
            MaintenanceStepName.MERGE,
            (env, partition) -> env.append(partition, ConcurrentChangeEnvironment.PAGE, 1),
            Duration.ofHours(25),
            env -> {
                merge(env).run(env.job());
                env.append(ConcurrentChangeEnvironment.CONTESTED, ConcurrentChangeEnvironment.PAGE, 1);
            },
            head -> head.offsets().merged() == head.offsets().high()),
    /** Test case: two processes race to compact the same segment. After the winner commits, a producer appends. */
    COMPACT(
            MaintenanceStepName.COMPACT,
            MaintenanceStepConflict::mergePage,
            Duration.ofMinutes(21),
            env -> {
                new CompactLogStep(compaction(env)).run(env.job());
                env.append(ConcurrentChangeEnvironment.CONTESTED, ConcurrentChangeEnvironment.PAGE, 1);
            },
            MaintenanceStepConflict::isCompacted),
    /** Test case: while maintenance compacts a segment, another process deletes it and appends new records. */
    COMPACT_REMOVED_DATA(
            MaintenanceStepName.COMPACT,
            MaintenanceStepConflict::mergePage,
            Duration.ofMinutes(21),
            env -> {
                env.deleteBefore(
                        ConcurrentChangeEnvironment.CONTESTED,
                        env.head().offsets().high());
                new DeleteObsoletePagesAndSegmentsStep(env.items()).run(env.job());
                env.append(ConcurrentChangeEnvironment.CONTESTED, ConcurrentChangeEnvironment.PAGE, 1);
            },
            MaintenanceStepConflict::isCompacted),
    /**
     * Test case: maintenance moves the state of idle producers out of the head, to keep the head small. Just before it
     * commits, one such producer becomes active again.
     */
    OFFLOAD_PRODUCERS(
            MaintenanceStepName.OFFLOAD_PRODUCERS,
            (env, partition) -> {
                env.append(partition, ConcurrentChangeEnvironment.PAGE, 1);
                for (int id = 0; id < IdleProducerStore.OFFLOAD_IDLE_ABOVE; id++) {
                    setProducer(env, partition, 1 + id, env.now().plus(Duration.ofMinutes(21)));
                }
                setProducer(env, partition, 0, env.now());
            },
            Duration.ofMinutes(21),
            env -> setProducer(env, ConcurrentChangeEnvironment.CONTESTED, 0, env.now()),
            head -> head.producers().size() <= IdleProducerStore.OFFLOAD_IDLE_ABOVE);

    final MaintenanceStepName step;
    private final BiConsumer<ConcurrentChangeEnvironment, Integer> work;
    private final Duration untilDue;
    private final Consumer<ConcurrentChangeEnvironment> other;
    private final Predicate<PartitionHead> done;

    MaintenanceStepConflict(
            MaintenanceStepName step,
            BiConsumer<ConcurrentChangeEnvironment, Integer> work,
            Duration untilDue,
            Consumer<ConcurrentChangeEnvironment> other,
            Predicate<PartitionHead> done) {
        this.step = step;
        this.work = work;
        this.untilDue = untilDue;
        this.other = other;
        this.done = done;
    }

    /**
     * Creates three partitions that all need the maintenance step under test, such as a merge. Earlier steps have
     * nothing to do. Tests cause a conflict in one partition, and check that the other two are still maintained.
     */
    ConcurrentChangeEnvironment prepared() {
        ConcurrentChangeEnvironment env =
                new ConcurrentChangeEnvironment(step == MaintenanceStepName.COMPACT ? "compact,delete" : "delete");
        env.swept();
        for (int partition = 0; partition < ConcurrentChangeEnvironment.PARTITIONS; partition++) {
            work.accept(env, partition);
        }
        env.passes(untilDue);
        return env;
    }

    void runOther(ConcurrentChangeEnvironment env) {
        other.accept(env);
    }

    /**
     * Returns whether the maintenance step under test, such as a merge, has finished. Checks only the partition that
     * the test changes concurrently.
     */
    boolean isDone(ConcurrentChangeEnvironment env) {
        boolean removed = step != MaintenanceStepName.REMOVE
                || env.items().get(LogSegment.key(env.contested, 0)).isEmpty();
        boolean compacted = step != MaintenanceStepName.COMPACT
                || env.existingOffsets(ConcurrentChangeEnvironment.CONTESTED).size()
                        == ConcurrentChangeEnvironment.KEYS;
        return removed && compacted && done.test(env.head());
    }

    /**
     * Returns whether this store call commits the maintenance step under test, such as a merge. Matches only calls for
     * the partition that the test changes concurrently.
     */
    boolean isCommit(StoreCall call, ConcurrentChangeEnvironment env) {
        String key = PartitionHead.key(env.contested).partitionKey();
        if (this == COMPACT_REMOVED_DATA) {
            return call.kind() == StoreCall.CallType.PUT && call.key().startsWith(key + " S#");
        }
        return step == MaintenanceStepName.REMOVE
                ? call.kind() == StoreCall.CallType.DELETE && call.key().startsWith(key + " S#")
                : call.isHeadUpdate() && call.key().startsWith(key + " ");
    }

    /**
     * Returns whether this store call reads the input of the maintenance step under test. REMOVE reads the list of
     * segments; all other steps read the head. Matches only calls for the partition that the test changes concurrently.
     */
    boolean isRead(StoreCall call, ConcurrentChangeEnvironment env) {
        String key = PartitionHead.key(env.contested).partitionKey();
        return step == MaintenanceStepName.REMOVE
                ? call.kind() == StoreCall.CallType.QUERY && call.key().startsWith(key + " S#")
                : call.kind() == StoreCall.CallType.GET && call.key().equals(key + " H");
    }

    private static boolean isCompacted(PartitionHead head) {
        return head.offsets().cleaned() == head.offsets().high();
    }

    private static void mergePage(ConcurrentChangeEnvironment env, int partition) {
        env.append(partition, ConcurrentChangeEnvironment.PAGE, 1);
        merge(env)
                .run(new MaintenanceStepInput(
                        env.topic,
                        env.topic.partition(partition),
                        env.head(partition),
                        env.now().plus(MaintenanceSettings.USUAL.mergeMaxAge()),
                        Instant.MAX));
    }

    private static LogCompactor compaction(ConcurrentChangeEnvironment env) {
        return new LogCompactor(
                env.items(), env.objects(), env.environment(), MaintenanceSettings.USUAL.compactionMapBytes());
    }

    private static MaintenanceStep merge(ConcurrentChangeEnvironment env) {
        return new SinglePartitionMerge(env);
    }

    private static void rewriteSegment(ConcurrentChangeEnvironment env) {
        ItemKey key = LogSegment.key(env.contested, 0);
        LogSegment old = LogSegment.decode(key, env.items().get(key).orElseThrow());
        ObjectId object = ObjectId.create(env.now(), new Random(54));
        LogSegment rewritten = new LogSegment(
                old.beginOffset(), old.lastOffset(), object, old.sizeBytes(), old.newestObjectMs(), old.blocks());
        Bytes content = env.objects()
                .get(old.objectKey(env.contested), 0, Integer.MAX_VALUE)
                .orElseThrow();
        env.objects().putIfAbsent(rewritten.objectKey(env.contested), content);
        env.items().put(key, rewritten.encode(), List.of(old.unchangedCondition()));
    }

    private static void setProducer(ConcurrentChangeEnvironment env, int partition, long id, Instant lastAppend) {
        ProducerState state = new ProducerState(
                (short) 3, 7, ProducerState.minuteOf(lastAppend), List.of(new ProducerState.Batch(7, 0)));
        env.update(
                partition,
                ItemUpdate.builder()
                        .set(PartitionHead.producer(id), ItemValue.of(ProducerStateCodec.pack(state)))
                        .set(PartitionHead.producerOffset(id), ItemValue.of(0)));
    }
}
