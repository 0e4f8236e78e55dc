package io.tidemark.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NewestPerKeyFilterTest {
    private static final long SCAN_END = 100;
    private static final long NEWEST = 50;

    private static StoredBatch tombstoneAt(long offset) {
        NewRecord tombstone = new NewRecord(1, Optional.of(Bytes.utf8("k")), Optional.empty(), List.of());
        return StoredBatch.at(offset, BatchWriter.plain(List.of(tombstone), Optional.empty()));
    }

    private static NewestPerKeyFilter filterOf(StoredBatch batch, long nowMs) {
        return NewestPerKeyFilter.of(new KeyOffsetTable(5, 1 << 10), SCAN_END, batch, Instant.ofEpochMilli(nowMs));
    }

    @Test
    void tombstoneExpiresAtItsHorizonAndNotBefore() {
        StoredBatch marked = BatchCompactor.compact(tombstoneAt(NEWEST), filterOf(tombstoneAt(NEWEST), 0), 1_000)
                .orElseThrow();

        assertThat(filterOf(marked, 999).horizonHasPassed()).isFalse();
        assertThat(filterOf(marked, 1_000).horizonHasPassed()).isTrue();
    }

    @Test
    void batchThatReachesTheEndOfTheScanIsNotFullyScanned() {
        assertThat(filterOf(tombstoneAt(SCAN_END - 1), 0).isFullyScanned()).isTrue();
        assertThat(filterOf(tombstoneAt(SCAN_END), 0).isFullyScanned()).isFalse();
    }

    @ParameterizedTest(name = "offset {0} of key {1}, {2}: {3}")
    @CsvSource({
        // Setup: compaction has scanned offsets 0 to 99. It found the newest record of the key "known" at offset 50. It
        // did not find the key "other".
        // Columns: offset of a record; its key (empty: no key); description; expected decision.
        // A batch is "fully scanned" if all its offsets are below 100.
        // The "horizon" of a batch is the time when its tombstones expire.
        "49, known, value in a fully scanned batch, DROP",
        "50, known, value in a fully scanned batch, KEEP",
        "51, known, value in a fully scanned batch, KEEP",
        "49, known, tombstone in a fully scanned batch, DROP",
        "50, known, tombstone in a fully scanned batch, KEEP_UNTIL_HORIZON",
        "50, known, tombstone in a fully scanned batch whose horizon is over, DROP",
        "50, known, tombstone in a batch, KEEP",
        "50, known, value in a fully scanned batch whose horizon is over, KEEP",
        "10, other, value in a fully scanned batch, KEEP",
        "10, other, tombstone in a fully scanned batch, KEEP_UNTIL_HORIZON",
        "10, other, tombstone in a fully scanned batch whose horizon is over, DROP",
        "10, , value in a fully scanned batch, DROP",
        "10, , tombstone in a fully scanned batch, DROP",
        "99, , value in a batch, DROP",
        "100, , value in a batch, KEEP",
        "100, known, value in a batch, KEEP",
        "100, known, tombstone in a batch whose horizon is over, KEEP",
    })
    void compactionRemovesOutdatedRecordsAndExpiredTombstones(
            long offset, String key, String what, CompactionDecision expected) {
        KeyOffsetTable keys = new KeyOffsetTable(5, 1 << 10);
        keys.put(Bytes.utf8("known"), NEWEST);
        NewestPerKeyFilter rules =
                new NewestPerKeyFilter(keys, SCAN_END, what.contains("fully scanned batch"), what.contains("over"));
        assertThat(rules.decide(offset, Optional.ofNullable(key).map(Bytes::utf8), what.startsWith("value")))
                .isEqualTo(expected);
    }
}
