package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SweepClaim;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One partition has more segments than three listings give. Each 100th has left an orphan. */
final class SweepOfManySegmentsTest {

    private static final int SEGMENTS = 3_300;

    private final SweepEnvironment env = new SweepEnvironment(1);
    private final PartitionId partition = env.create("old", 1).partition(0);
    private final List<String> live = new ArrayList<>();
    private final List<String> orphans = new ArrayList<>();
    private int itemsRead;

    private final ItemStore counted = new ForwardingItemStore(env.items()) {
        @Override
        public ItemQueryResult query(ItemRangeQuery range) {
            ItemQueryResult result = super.query(range);
            itemsRead += range.from().startsWith("S#") ? result.entries().size() : 0;
            return result;
        }
    };

    @BeforeEach
    void fill() {
        for (int i = 0; i < SEGMENTS; i++) {
            // The first segment was trimmed, so it is listed last.
            long offset = (i + 1L) % SEGMENTS;
            if (i % 100 == 0) {
                orphans.add(store(offset));
            }
            live.add(store(offset));
        }
        env.passes(Duration.ofDays(2));
        env.swept();
        env.passes(Duration.ofDays(36));
    }

    private String store(long offset) {
        env.passes(Duration.ofSeconds(1));
        LogSegment segment = new LogSegment(
                offset,
                offset,
                ObjectId.create(env.now(), env.environment().random()),
                1,
                0,
                List.of(new LogSegment.Block(offset, 0, 0)));
        env.items().put(LogSegment.key(partition, offset), segment.encode(), List.of());
        env.objects().putIfAbsent(segment.objectKey(partition), Bytes.utf8("x"));
        return segment.objectKey(partition);
    }

    private Optional<OrphanSweepResult> run(BooleanSupplier isOver) {
        return new OrphanObjectSweep(env.objects(), counted, env.environment(), OrphanObjectSweep.MIN_GRACE)
                .run(env.now(), false, isOver);
    }

    @Test
    void eachShortRunDeletesOrphansAndReadsOnlyTheItemsOfItsObjects() {
        for (int run = 0; run < 4; run++) {
            itemsRead = 0;
            assertThat(run(() -> itemsRead > 0).orElseThrow().objectsDeleted()).isPositive();
            assertThat(itemsRead).isLessThan(1_100);
        }

        assertThat(run(() -> false).orElseThrow().finished()).isTrue();
        assertThat(orphans).isNotEmpty().noneMatch(env::exists);
        assertThat(live).isNotEmpty().allMatch(env::exists);
    }

    @Test
    void overlappingRunsLeaveTheSweepToTheFirst() {
        List<Optional<OrphanSweepResult>> others = new ArrayList<>();

        run(() -> {
            env.passes(Duration.ofMinutes(1));
            return !others.add(run(() -> false));
        });

        assertThat(others).hasSizeGreaterThan(4).allMatch(Optional::isEmpty);
        assertThat(itemsRead).isLessThan(SEGMENTS * 5 / 4);
        assertThat(orphans).isNotEmpty().noneMatch(env::exists);
    }

    @Test
    void claimOfACrashedRunEnds() {
        SweepClaim.take(env.items(), env.now());
        assertThat(run(() -> false)).isEmpty();

        env.passes(SweepClaim.TIME);
        assertThat(run(() -> false).orElseThrow().finished()).isTrue();
    }
}
