package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SharedWindowsTest {
    private static final int WINDOW_STEP = 64 << 10;

    private final ObjectStore objects = EmbeddedStore.inMemory().objects();
    private final FaultInjector calls = new FaultInjector();
    private final MemoryBudget memory = new MemoryBudget("test", 200_000);
    private final SharedWindows windows =
            new SharedWindows(new InterceptedObjectStore(objects, calls), _ -> {}, memory);

    @Test
    void smallRangeOverTheBeginOfTheNextWindowNeedsNoSecondGet() {
        store("data/a", 2 * WINDOW_STEP);

        assertRead(List.of(new ObjectRange("data/a", 0, 10)));
        assertRead(List.of(new ObjectRange("data/a", WINDOW_STEP - 1, 4_095)));

        assertThat(calls.count()).isEqualTo(1);
    }

    @Test
    void largeRangesAndSegmentsAreReadAlone() {
        store("data/a", 10_000);
        store("segments/a", 10_000);

        assertRead(List.of(new ObjectRange("data/a", 5, 4_096), new ObjectRange("segments/a", 5, 10)));

        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void manyShortObjectsAreSharedThoughFewFullWindowsFit() {
        IntStream.range(0, 20).forEach(number -> store("data/" + number, 4_100));

        for (int partition = 0; partition < 3; partition++) {
            int position = 100 * partition;
            assertRead(IntStream.range(0, 20)
                    .mapToObj(number -> new ObjectRange("data/" + number, position, 100))
                    .toList());
        }

        assertThat(calls.count()).isEqualTo(20);
    }

    @Test
    void rangesWithoutMemoryForAWindowAreReadAlone() {
        store("data/a", 10 * WINDOW_STEP);

        assertRead(IntStream.range(0, 10)
                .mapToObj(window -> new ObjectRange("data/a", (long) window * WINDOW_STEP + 7, 100))
                .toList());

        assertThat(memory.usedBytes()).isBetween(1L, memory.limitBytes());
        windows.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void missingObjectGivesNoContent() {
        assertThat(windows.getAll(List.of(new ObjectRange("data/a", 0, 1)))).containsExactly(Optional.empty());
    }

    @Test
    void failedWindowIsDownloadedAgain() {
        store("data/a", 100);
        List<ObjectRange> range = List.of(new ObjectRange("data/a", 5, 10));
        calls.fail(_ -> true);

        assertThatThrownBy(() -> windows.getAll(range)).isInstanceOf(StoreUnavailableException.class);
        assertThat(memory.usedBytes()).isZero();

        calls.heal();
        assertRead(range);
    }

    private void store(String key, int sizeBytes) {
        byte[] content = new byte[sizeBytes];
        new Random(key.hashCode()).nextBytes(content);
        objects.putIfAbsent(key, Bytes.wrap(content));
    }

    private void assertRead(List<ObjectRange> ranges) {
        assertThat(windows.getAll(ranges)).isEqualTo(objects.getAll(ranges));
    }
}
