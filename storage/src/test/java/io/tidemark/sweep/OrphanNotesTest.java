package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanNotesItem;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SweepItem;
import io.tidemark.layout.TableIdItem;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OrphanNotesTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final SweepEnvironment env = new SweepEnvironment(1);

    private Optional<OrphanSweepResult> sweep(StoreInterceptor calls, Duration grace) {
        return new OrphanObjectSweep(env.objects(calls), env.items(calls), env.environment(), grace)
                .run(env.now(), false, () -> false);
    }

    private List<ItemQueryResult.ItemWithKey> storedNotes() {
        return env.items().query(ItemRangeQuery.ascending("O", " ", "~", 100)).entries();
    }

    @Test
    void eachOrphanKeepsItsTimeAlthoughThePagesMove() {
        List<Integer> added = List.of(3_100, 700, 1, 1_300, 0, 0, 0);
        List<Long> deleted = new ArrayList<>();
        for (int count : added) {
            IntStream.range(0, count).forEach(_ -> env.garbage(DAY));
            FaultInjector calls = new FaultInjector();
            OrphanSweepResult swept = sweep(calls, DAY.multipliedBy(3)).orElseThrow();
            deleted.add(swept.objectsDeleted());
            assertThat(calls.calls())
                    .filteredOn(call -> call.key().startsWith("O "))
                    .hasSizeBetween(1, 4 * (2 + (int) swept.objectsListed() / 1_000));
            env.passes(DAY);
        }

        assertThat(deleted).containsExactly(0L, 0L, 0L, 3_100L, 700L, 1L, 1_300L);
        assertThat(storedNotes()).isEmpty();
    }

    @Test
    void graceThatIsRaisedAlsoKeepsWhatIsNoted() {
        String orphan = env.garbage(DAY);
        env.noteOrphans();

        assertThat(sweep(StoreInterceptor.NONE, DAY.multipliedBy(2))).isPresent();

        assertThat(env.exists(orphan)).isTrue();
    }

    @Test
    void dayOfAnObjectThatIsMergedDuringTheSweepBeginsAfterThat() {
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, LongStream.range(0, 999).toArray());
        env.passes(DAY);
        FaultInjector slow = new FaultInjector()
                .beforeFirst(call -> call.isFor(PartitionHead.key(topic.partition(0))), () -> {
                    env.passes(HOUR);
                    env.maintain();
                    env.maintain();
                });
        sweep(slow, HOUR);

        env.passes(DAY.minusMillis(1));
        assertThat(sweep(StoreInterceptor.NONE, HOUR))
                .as("the schedule waits for the notes")
                .isEmpty();
        assertThat(env.swept().objectsDeleted()).isZero();
        env.passes(Duration.ofMillis(1));
        assertThat(sweep(StoreInterceptor.NONE, HOUR).orElseThrow().objectsDeleted())
                .isEqualTo(1);
    }

    @Test
    void notedSegmentThatALateMergeCommitsStays() {
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, 5);
        env.mergeAll();
        ItemKey key = LogSegment.key(topic.partition(0), 0);
        Item segment = env.items().get(key).orElseThrow();
        env.items().delete(key, List.of());
        env.passes(HOUR.multipliedBy(2));
        env.swept();
        assertThat(storedNotes()).hasSize(1);

        env.items().put(key, segment, List.of());
        env.passes(DAY.multipliedBy(40));
        env.swept();

        assertThat(env.readAll(topic, 0)).isEqualTo(1);
        assertThat(storedNotes()).isEmpty();
    }

    @Test
    void sweepEndsTheReservationOfAFrozenMergeWhenItNotesItsSegment() {
        PartitionId partition = env.create("orders", 1).partition(0);
        ObjectId id = LogSegment.objectOfKey(env.segmentGarbage(partition, HOUR.multipliedBy(2)))
                .orElseThrow();
        LogSegment reservation = LogSegment.reservation(
                7,
                ObjectId.create(
                        Instant.ofEpochMilli(id.timeMs()), env.environment().random()));
        env.items().put(LogSegment.key(partition, 7), reservation.encode(), List.of());

        sweep(StoreInterceptor.NONE, DAY.multipliedBy(7));

        assertThat(storedNotes()).hasSize(1);
        assertThat(env.items().get(LogSegment.key(partition, 7))).isEmpty();
    }

    @Test
    void damagedNotesBeginAgain() {
        env.garbage(DAY);
        env.noteOrphans();
        env.items().put(storedNotes().get(0).key(), new Item(Map.of("v", ItemValue.of(2))), List.of());

        assertThat(env.swept().objectsDeleted()).isZero();
        env.passes(DAY);
        assertThat(env.swept().objectsDeleted()).isEqualTo(1);
    }

    @Test
    void directoryNeedsNoNotesAlsoWithTheUsualSettings(@TempDir Path directory) {
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            store.objects().putIfAbsent(env.garbage(DAY), Bytes.utf8("x"));

            new TestProcess(store.objects(), store.items(), env.environment()).maintain(MaintenanceRequest.due(HOUR));

            assertThat(store.objects().list("", "", 1)).isEmpty();
        }
    }

    @Test
    void storedFormsNeverChange() {
        ObjectId id = new ObjectId(Bytes.utf8("0123456789abcdef"));
        OrphanNotesItem notes = new OrphanNotesItem("t", List.of(new OrphanNotesItem.Note(id, 258, true)));
        Item golden = new Item(Map.of(
                "v",
                ItemValue.of(2),
                "table",
                ItemValue.of("t"),
                "notes",
                ItemValue.of(Bytes.utf8("0123456789abcdef\0\0\0\0\0\0\1\2\1"))));

        assertThat(notes.encode()).isEqualTo(golden);
        assertThat(OrphanNotesItem.decode(golden)).isEqualTo(notes);
        assertThat(TableIdItem.encode("t")).isEqualTo(new Item(Map.of("v", ItemValue.of(2), "id", ItemValue.of("t"))));
        assertThat(BucketMark.key(12)).isEqualTo("segments/owner/00000000000000000012");
        assertThat(new BucketMark("t", "orders").encode()).isEqualTo(Bytes.utf8("t\norders\n"));
        assertThat(new SweepItem(OrphanSweepCursor.begin(env.now()), Optional.of(7L))
                        .encode()
                        .attributes())
                .containsEntry("noted", ItemValue.of(7));
    }
}
