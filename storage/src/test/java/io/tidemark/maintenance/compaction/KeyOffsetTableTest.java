package io.tidemark.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.SeededTestRunner;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyOffsetTableTest {
    private static final int MIB = 1 << 20;

    @Test
    void keyTableRejectsNewKeysAtItsMemoryLimit() {
        KeyOffsetTable keys = new KeyOffsetTable(Long.MAX_VALUE, MIB);
        int count = 0;
        while (keys.put(key(count), count)) {
            count++;
        }
        assertThat(count).isEqualTo(39_321);
        assertThat(keys.size()).isEqualTo(39_321);
        assertThat(keys.newest(key(count))).isEqualTo(KeyOffsetTable.NONE);
        assertThat(keys.put(key(5), 1_000_000))
                .as("a known key needs no new slot")
                .isTrue();
        assertThat(keys.newest(key(5))).isEqualTo(1_000_000);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 3", "10, 10", "1000, 1000"})
    void keyTableHoldsAtLeastTheRequestedNumberOfKeys(int announced, int fit) {
        KeyOffsetTable keys = new KeyOffsetTable(announced, MIB);
        for (int i = 0; i < fit; i++) {
            assertThat(keys.put(key(i), i)).isTrue();
        }
    }

    @Test
    void keyTableKeepsHighestOffsetOfEachKey() {
        Random random = new Random(SeededTestRunner.firstSeed(3));
        Map<Integer, Long> model = new HashMap<>();
        KeyOffsetTable keys = new KeyOffsetTable(2_000, MIB);
        for (int i = 0; i < 10_000; i++) {
            int key = random.nextInt(2_000);
            long offset = random.nextInt(1_000_000);
            model.merge(key, offset, Math::max);
            assertThat(keys.put(key(key), offset)).isTrue();
        }
        assertThat(keys.size()).isEqualTo(model.size());
        model.forEach((key, offset) -> assertThat(keys.newest(key(key))).isEqualTo(offset));
    }

    @Test
    void emptyKeyIsFoundAfterPut() {
        KeyOffsetTable keys = new KeyOffsetTable(5, MIB);
        assertThat(keys.newest(Bytes.EMPTY)).isEqualTo(KeyOffsetTable.NONE);
        keys.put(Bytes.EMPTY, 0);
        assertThat(keys.newest(Bytes.EMPTY)).isZero();
    }

    @Test
    void tableHoldsOneKeyEvenIfItsMemoryLimitIsTiny() {
        KeyOffsetTable keys = new KeyOffsetTable(5, 1);
        assertThat(keys.put(key(1), 7)).isTrue();
        assertThat(keys.put(key(2), 8)).isFalse();
        assertThat(keys.newest(key(1))).isEqualTo(7);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-" + number);
    }
}
