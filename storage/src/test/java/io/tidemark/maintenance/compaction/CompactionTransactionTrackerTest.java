package io.tidemark.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.AbortedTransaction;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TimestampType;
import io.tidemark.record.TransactionMarker;
import io.tidemark.record.TransactionResult;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactionTransactionTrackerTest {
    /** Tracker with three aborted transactions: offsets 10-20 and 40-50 (producer 7), and 15-45 (producer 8). */
    private final CompactionTransactionTracker tracker = new CompactionTransactionTracker(
            List.of(
                    new AbortedTransaction(20, 7, 10, 0),
                    new AbortedTransaction(45, 8, 15, 0),
                    new AbortedTransaction(50, 7, 40, 0)),
            Set.of(6L));

    @ParameterizedTest(name = "producer {0} at {1}, transactional {2}: aborted {3}")
    @CsvSource({
        "7, 9, true, false",
        "7, 10, true, true",
        "7, 19, true, true",
        "7, 21, true, false",
        "7, 39, true, false",
        "7, 40, true, true",
        "7, 51, true, false",
        "7, 12, false, false",
        "8, 14, true, false",
        "8, 30, true, true",
        "9, 30, true, false",
    })
    void compactionRecognizesBatchesOfAbortedTransactions(
            long producer, long offset, boolean transactional, boolean aborted) {
        assertThat(tracker.isAborted(data(producer, offset, transactional))).isEqualTo(aborted);
    }

    @Test
    void compactionKeepsMarkerWhileItsTransactionHasBatches() {
        tracker.addBatch(data(7, 1, true));
        tracker.addBatch(data(8, 2, true));
        tracker.addBatch(data(9, 3, false));

        assertThat(tracker.endWithMarker(marker(7, 4))).isTrue();
        assertThat(tracker.endWithMarker(marker(7, 5)))
                .as("another transaction without batches")
                .isFalse();
        assertThat(tracker.endWithMarker(marker(9, 6)))
                .as("no transactional batch")
                .isFalse();
        assertThat(tracker.openProducers()).containsExactlyInAnyOrder(6L, 8L);
        assertThat(tracker.endWithMarker(marker(8, 7))).isTrue();
        assertThat(tracker.endWithMarker(marker(6, 8)))
                .as("batch seen by an earlier run")
                .isTrue();
        assertThat(tracker.endWithMarker(marker(6, 9))).isFalse();
        assertThat(tracker.openProducers()).isEmpty();
    }

    private static StoredBatch data(long producer, long offset, boolean transactional) {
        return StoredBatch.at(
                offset,
                BatchWriter.write(
                        List.of(new NewRecord(5, Optional.of(Bytes.utf8("k")), Optional.empty(), List.of())),
                        CompressionCodec.UNCOMPRESSED,
                        Optional.of(new ProducerIdAndSequence(producer, (short) 0, 0)),
                        transactional));
    }

    private static StoredBatch marker(long producer, long offset) {
        return StoredBatch.at(
                offset,
                new TransactionMarker(producer, (short) 1, TransactionResult.COMMIT, TimestampType.CREATE_TIME, 5)
                        .bytes());
    }
}
