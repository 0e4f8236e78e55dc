package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SwapItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A frozen process makes an item refer to an old object, while the sweep looks at that object. */
final class SegmentOrphanFinderTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final SweepEnvironment env = new SweepEnvironment(1);
    private final PartitionId partition = env.create("orders", 1).partition(0);
    private final ObjectId object =
            LogSegment.objectOfKey(env.segmentGarbage(partition, DAY)).orElseThrow();
    private final LogSegment segment = new LogSegment(7, 7, object, 0, 0, List.of());

    private List<SegmentOrphanFinder.Listed> orphans(StoreInterceptor calls) {
        List<SegmentOrphanFinder.Listed> listed = env.objects().list(LogSegment.KEY_PREFIX, "", 10).stream()
                .flatMap(stored -> SegmentOrphanFinder.Listed.of(stored).stream())
                .toList();
        assertThat(listed).hasSize(1);
        return new SegmentOrphanFinder(env.items(calls), partition, env.now().toEpochMilli())
                .orphansAmong(listed, env.environment().random());
    }

    private ObjectId oldId() {
        return ObjectId.create(env.now().minus(DAY), env.environment().random());
    }

    private void storeSwap(Optional<SwapItem.Swap> swap) {
        assertThat(SwapItem.read(env.items(), partition)
                        .withSwap(swap)
                        .write(env.items(), partition, env.environment().random()))
                .isPresent();
    }

    @Test
    void swapThatCommitsJustBeforeTheSweepStopsItKeepsItsObject() {
        storeSwap(Optional.empty());
        assertThat(orphans(StoreInterceptor.NONE)).hasSize(1);
        SwapItem.Swap swap = new SwapItem.Swap(segment, List.of(new SwapItem.Replaced(7, oldId())));

        assertThat(orphans(new FaultInjector().beforeFirst(StoreCall::isWrite, () -> storeSwap(Optional.of(swap)))))
                .isEmpty();
    }

    @Test
    void mergeThatReplacesItsReservationJustBeforeTheSweepEndsItKeepsItsObject() {
        ItemKey key = LogSegment.key(partition, 7);
        env.items().put(key, LogSegment.reservation(7, oldId()).encode(), List.of());
        FaultInjector calls = new FaultInjector()
                .beforeFirst(StoreCall::isWrite, () -> env.items().put(key, segment.encode(), List.of()));

        assertThat(orphans(calls)).isEmpty();
        assertThat(env.items().get(key)).contains(segment.encode());
    }
}
