package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.Item;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OrphanObjectSweepTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration MILLI = Duration.ofMillis(1);

    private final SweepEnvironment env = new SweepEnvironment(31);

    @Test
    void orphanObjectOlderThanAnHourIsNotedAndDeletedADayLater() {
        String older = env.garbage(HOUR.plus(MILLI));
        String asOld = env.garbage(HOUR);
        String younger = env.garbage(HOUR.minus(MILLI));
        env.noteOrphans();

        OrphanSweepResult swept = env.swept();

        assertThat(env.exists(older)).isFalse();
        assertThat(env.exists(asOld)).isTrue();
        assertThat(env.exists(younger)).isTrue();
        assertThat(swept.finished()).isTrue();
        assertThat(swept.objectsListed()).isEqualTo(3);
        assertThat(swept.objectsDeleted()).isEqualTo(1);
        assertThat(swept.bytesDeleted()).isEqualTo("garbage".length());
        assertThat(swept.cursor().done()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 64, 65, 129})
    void sweepScansAllTopicsAndDeletesOnlyTheUnusedObject(int topics) {
        for (int i = 0; i < topics; i++) {
            env.append(env.create("t" + i, 1), 0, 5);
        }
        env.passes(DAY);
        env.garbage(DAY);
        env.noteOrphans();

        OrphanSweepResult swept = env.swept();

        assertThat(swept.partitionsRead()).isEqualTo(topics);
        assertThat(swept.objectsDeleted()).isEqualTo(1);
    }

    @Test
    void orphanSegmentIsKeptForMoreThanADayAndAnHour() {
        Topic topic = env.create("orders", 1, Map.of("cleanup.policy", "compact"));
        String older = env.segmentGarbage(topic.partition(0), HOUR.plus(MILLI));
        String asOld = env.segmentGarbage(topic.partition(0), HOUR);
        env.noteOrphans();

        assertThat(env.swept().objectsDeleted()).isEqualTo(1);

        assertThat(env.exists(older)).isFalse();
        assertThat(env.exists(asOld)).isTrue();
    }

    @Test
    void sweepKeepsObjectsThatTheLogStillReferences() {
        Topic topic = env.create("orders", 2);
        for (int i = 0; i < 40; i++) {
            env.append(topic, 0, i);
        }
        env.mergeAll();
        for (int i = 0; i < 20; i++) {
            env.append(topic, 0, 100 + i);
            env.append(topic, 1, 200 + i);
        }
        PartitionHead head = env.head(topic.partition(0));
        assertThat(head.offsets().merged()).isEqualTo(40);
        assertThat(head.offsets().sealed()).isEqualTo(56);
        assertThat(head.tail()).hasSize(4);
        env.passes(DAY.multipliedBy(7));

        OrphanSweepResult swept = env.swept();

        assertThat(swept.objectsDeleted()).as("batch objects that were merged").isEqualTo(40);
        assertThat(env.readAll(topic, 0)).isEqualTo(60);
        assertThat(env.readAll(topic, 1)).isEqualTo(20);
        env.assertAuditedAfterSweep("swept");
        assertThat(env.audit().orphanObjects()).isZero();
    }

    @Test
    void slowAppendUploadsAgainIfItsObjectWasGarbageCollected() {
        Topic topic = env.create("orders", 1);
        ResultOrError<?> late = appendSlowly(topic, HOUR.plus(MILLI));

        assertThat(late).isInstanceOf(ResultOrError.Success.class);
        assertThat(env.readAll(topic, 0)).isEqualTo(1);
        env.assertAuditedAfterSweep("appended late");
    }

    @Test
    void slowAppendSucceedsIfTheSweepHasNotDeletedItsObject() {
        Topic topic = env.create("orders", 1);
        ResultOrError<?> late = appendSlowly(topic, HOUR);

        assertThat(late).isInstanceOf(ResultOrError.Success.class);
        assertThat(env.readAll(topic, 0)).isEqualTo(1);
        env.assertAuditedAfterSweep("appended late");
    }

    /**
     * Simulates an append that pauses between writing its object and updating the head. During the pause, the given
     * time passes and a sweep runs.
     */
    private ResultOrError<?> appendSlowly(Topic topic, Duration time) {
        FaultInjector stalling = new FaultInjector();
        stalling.beforeEach((_, _) -> {
            boolean stored = !env.keys("data/").isEmpty();
            if (stored && env.now().equals(SweepEnvironment.START)) {
                env.passes(time);
                env.swept();
            }
        });
        TestProcess tidemark = env.process(stalling);
        return SweepEnvironment.produce(tidemark, topic, 0, 5);
    }

    @Test
    void sweepKeepsObjectsThatTidemarkDidNotWrite() {
        for (String key : List.of("data/00/readme", "data/zz", "segments/a/b", "other/x")) {
            env.objects().putIfAbsent(key, Bytes.utf8("x"));
        }

        env.sweepAllOrphans();
        assertThat(env.keys("")).hasSize(4);
    }

    @Test
    void nextSweepWaitsOneDayUnlessForced() {
        OrphanObjectSweep sweep = env.sweep();
        assertThat(sweep.run(env.now(), false, () -> false)).isPresent();
        Instant begun = env.now();

        assertThat(sweep.run(begun.plus(DAY).minus(MILLI), false, () -> false)).isEmpty();
        assertThat(sweep.run(begun.plus(DAY), false, () -> false)).isPresent();
        assertThat(sweep.run(begun.plus(DAY).plus(HOUR), true, () -> false)).isPresent();
    }

    @Test
    void sweepGracePeriodBelowOneHourIsRejected() {
        assertThatThrownBy(
                        () -> new OrphanObjectSweep(env.objects(), env.items(), env.environment(), HOUR.minus(MILLI)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least PT1H");
        OrphanObjectSweep patient =
                new OrphanObjectSweep(env.objects(), env.items(), env.environment(), HOUR.plus(MILLI));
        String kept = env.smallGarbage(HOUR.plus(MILLI));
        String swept = env.smallGarbage(HOUR.plus(MILLI).plus(MILLI));

        patient.run(env.now(), false, () -> false);

        assertThat(env.exists(kept)).isTrue();
        assertThat(env.exists(swept)).isFalse();
    }

    @Test
    void nextMaintenanceRunContinuesUnfinishedSweep() {
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, 5);
        env.passes(DAY);
        IntStream.range(0, 2_500).forEach(_ -> env.garbage(HOUR.plus(MILLI)));
        env.noteOrphans();
        int runs = 0;
        long deleted = 0;
        boolean finished = false;
        while (!finished) {
            int[] left = {3};
            OrphanSweepResult swept =
                    env.sweep().run(env.now(), false, () -> left[0]-- <= 0).orElseThrow();
            deleted += swept.objectsDeleted();
            finished = swept.finished();
            runs++;
            env.passes(MILLI);
        }

        assertThat(runs).isBetween(3, 10);
        assertThat(deleted).isEqualTo(2_500);
        assertThat(env.readAll(topic, 0)).isEqualTo(1);
        env.assertAuditedAfterSweep("swept in several runs");
        assertThat(env.sweep().run(env.now(), false, () -> false)).isEmpty();
    }

    @Test
    void sweepDeletesNothingIfItsPartitionScanTimesOut() {
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, 5);
        env.passes(DAY);
        env.smallGarbage(DAY);
        int[] asked = {0};

        OrphanSweepResult swept = env.sweep()
                .run(env.now(), false, () -> {
                    asked[0]++;
                    return asked[0] == 2;
                })
                .orElseThrow();

        assertThat(swept.finished()).isFalse();
        assertThat(swept.objectsListed()).isZero();
        assertThat(swept.cursor().isAtBeginning()).isTrue();
        assertThat(env.readAll(topic, 0)).isEqualTo(1);
        assertThat(env.swept().objectsDeleted()).isEqualTo(1);
    }

    /** The scan reads 64 partitions at once, and asks for the time before each group. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void sweepDeletesNothingIfTimeRunsOutBetweenTwoGroupsOfPartitions(int question) {
        Topic topic = env.create("orders", 130);
        env.append(topic, 129, 5);
        env.passes(DAY);
        int[] asked = {0};

        OrphanSweepResult swept =
                env.sweep().run(env.now(), false, () -> ++asked[0] == question).orElseThrow();

        assertThat(swept.partitionsRead()).isEqualTo(64L * (question - 2));
        assertThat(swept.objectsListed()).isZero();
        assertThat(env.readAll(topic, 129)).isOne();
    }

    @Test
    void objectOutsideTheRangeOfTheCollectedIdsIsNoOrphan() {
        String key = env.smallGarbage(DAY);
        int prefix = Integer.parseInt(key.substring(5, 7), 16);
        int other = (prefix + 1) % ObjectId.PREFIX_COUNT;
        List<StoredObject> page = env.objects().list("data/", "", 10);
        OrphanDeleter deleter = new OrphanDeleter(
                env.objects(),
                env.items(),
                env.environment(),
                new OrphanDeleter.Rules(HOUR, HOUR, Optional.empty()),
                env.now());

        assertThat(deleter.sweep("", key, page, new ReferencedObjectIds(10, other, other + 1), env.now())
                        .orElseThrow())
                .isEmpty();
        assertThat(deleter.sweep("", key, page, new ReferencedObjectIds(10, prefix, prefix + 1), env.now())
                        .orElseThrow())
                .hasSize(1);
    }

    /** Releases before 0.8.0 would delete the object of a swap, and only this cursor stops their sweep. */
    @Test
    void cursorHasLayout5() {
        env.create("orders", 1);

        env.swept();

        assertThat(env.items().get(OrphanSweepCursor.key()).orElseThrow().attribute("v"))
                .contains(ItemValue.of(5));
    }

    @Test
    void sweepWithLittleMemoryDeletesAllOrphanObjects() {
        Topic topic = env.create("orders", 1);
        IntStream.range(0, 300).forEach(i -> env.append(topic, 0, i));
        env.passes(DAY);
        IntStream.range(0, 400).forEach(_ -> env.garbage(HOUR.plus(MILLI)));
        List<String> segments = new ArrayList<>();
        IntStream.range(0, 50).forEach(_ -> segments.add(env.segmentGarbage(topic.partition(0), DAY.multipliedBy(2))));
        OrphanObjectSweep narrow = new OrphanObjectSweep(env.objects(), env.items(), env.environment(), HOUR, 100);
        assertThat(narrow.run(env.now(), false, () -> false).orElseThrow().objectsDeleted())
                .isZero();
        env.passes(DAY.multipliedBy(36));

        OrphanSweepResult swept = narrow.run(env.now(), false, () -> false).orElseThrow();

        assertThat(swept.finished()).isTrue();
        assertThat(swept.objectsDeleted()).isEqualTo(450);
        assertThat(env.keys("segments/")).isEmpty();
        assertThat(env.readAll(topic, 0)).isEqualTo(300);
    }

    @Test
    void sweepFailsIfPartitionHeadIsMissing() {
        Topic topic = env.create("orders", 2);
        String garbage = env.garbage(DAY);
        env.noteOrphans();
        env.items().delete(PartitionHead.key(topic.partition(1)), List.of());

        assertThatThrownBy(env::swept).isInstanceOf(IllegalStateException.class).hasMessageContaining("no head");
        assertThat(env.exists(garbage)).isTrue();
    }

    @Test
    void sweepPassesOverATopicWithoutAnyItemAndKeepsTheObjectsOfOthers() {
        Topic empty = env.create("empty", 70);
        Topic live = env.create("live", 1);
        env.append(live, 0, 5);
        String garbage = env.garbage(DAY);
        env.noteOrphans();
        IntStream.range(0, 70).forEach(i -> env.items().delete(PartitionHead.key(empty.partition(i)), List.of()));
        FaultInjector calls = new FaultInjector();

        new OrphanObjectSweep(env.objects(), env.items(calls), env.environment(), HOUR)
                .run(env.now(), true, () -> false);

        assertThat(env.exists(garbage)).isFalse();
        assertThat(env.readAll(live, 0)).isOne();
        assertThat(calls.calls())
                .as("an update of the head, and one query, for each partition")
                .filteredOn(call -> call.key().contains(empty.id().toString()))
                .hasSize(2 * 70);
    }

    /** The page names objects, which other topics can share. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void sweepFailsIfATopicWithoutHeadsHasAPage(int partition) {
        Topic topic = env.create("orders", 2);
        IntStream.range(0, 17).forEach(i -> env.append(topic, partition, i));
        String garbage = env.garbage(DAY);
        env.noteOrphans();
        env.items().delete(PartitionHead.key(topic.partition(0)), List.of());
        env.items().delete(PartitionHead.key(topic.partition(1)), List.of());

        assertThatThrownBy(env::swept).hasMessageContainingAll("no head", "delete it again");
        assertThat(env.exists(garbage)).isTrue();
    }

    @Test
    void sweepContinuesIfTopicIsDeletedDuringTheSweep() {
        Topic topic = env.create("orders", 2);
        env.append(topic, 1, 5);
        env.passes(DAY);
        FaultInjector watched = new FaultInjector();
        watched.beforeCall(5, () -> {
            env.process().topics().delete(topic.name());
        });
        OrphanObjectSweep sweep =
                new OrphanObjectSweep(env.objects(watched), env.items(watched), env.environment(), HOUR);

        assertThat(sweep.run(env.now(), true, () -> false).orElseThrow().finished())
                .isTrue();
        assertThat(env.keys("data/")).as("objects that no item refers to").isEmpty();
    }

    @Test
    void sweepRestoresMissingMaintenanceQueueEntry() {
        Topic topic = env.create("orders", 3, Map.of());
        env.append(topic, 0, 5);
        env.append(topic, 1, 6);
        PartitionMaintenanceTask lost = onlyEntry(topic, 0);
        env.items().delete(lost.key(), List.of());
        PartitionMaintenanceTask kept = onlyEntry(topic, 1);
        env.passes(HOUR);

        assertThat(env.swept().queueEntriesRestored()).isEqualTo(1);

        assertThat(entries(topic, 0))
                .containsExactly(PartitionMaintenanceTask.notBefore(topic.name(), topic.partition(0), env.now()));
        assertThat(entries(topic, 1)).containsExactly(kept);
        assertThat(entries(topic, 2)).as("nothing was written").isEmpty();
        assertThat(env.swept().queueEntriesRestored())
                .as("the second sweep restores nothing")
                .isZero();
    }

    @Test
    void sweepDeletesNothingIfItsSavedProgressHasANewerFormatVersion() {
        String garbage = env.garbage(DAY);
        env.noteOrphans();
        env.items().put(OrphanSweepCursor.key(), new Item(Map.of("v", ItemValue.of(6))), List.of());

        assertThatThrownBy(env::swept).hasMessageContaining("layout version 6");
        assertThat(env.exists(garbage)).isTrue();
    }

    private PartitionMaintenanceTask onlyEntry(Topic topic, int partition) {
        List<PartitionMaintenanceTask> entries = entries(topic, partition);
        assertThat(entries).hasSize(1);
        return entries.get(0);
    }

    private List<PartitionMaintenanceTask> entries(Topic topic, int partition) {
        List<PartitionMaintenanceTask> entries = new ArrayList<>();
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            for (ItemQueryResult.ItemWithKey entry : env.items()
                    .query(PartitionMaintenanceTask.due(shard, env.now().plus(DAY), 1_000))
                    .entries()) {
                Optional.of(PartitionMaintenanceTask.decode(entry.key(), entry.item()))
                        .filter(found -> found.partition().equals(topic.partition(partition)))
                        .ifPresent(entries::add);
            }
        }
        return entries;
    }

    @Test
    void sweepDeletesOrphansUnderEveryKeyPrefix() {
        List<String> all =
                IntStream.range(0, 2_000).mapToObj(_ -> env.garbage(DAY)).toList();
        assertThat(all.stream().map(key -> key.substring(5, 7)).distinct()).contains("00", "ff");
        assertThat(all).isNotEmpty().allMatch(key -> ObjectId.ofKey(key).isPresent());
        env.noteOrphans();

        assertThat(env.swept().objectsDeleted()).isEqualTo(2_000);
        assertThat(env.keys("data/")).isEmpty();
    }
}
