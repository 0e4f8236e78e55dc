package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CompactionOfTransactionsTest {
    private static final int A_LOT = 1 << 20;
    private static final ProducerEpoch FIRST = new ProducerEpoch(7, (short) 0);
    private static final ProducerEpoch SECOND = new ProducerEpoch(8, (short) 0);

    @Test
    void markerIsNoNewerRecordOfAKeyWithTheSameBytes() {
        CompactedTopicEnvironment topic = new CompactedTopicEnvironment(1);
        ProducerEpoch producer = new ProducerEpoch(7, (short) 0);
        topic.appendIn(producer, "\0\0\0\1=v@1");
        topic.end(producer, true);
        topic.merge();

        topic.compact();

        assertThat(topic.offsets().cleaned()).isEqualTo(2);
        assertThat(topic.existingOffsets()).containsExactly(0L);
    }

    @Test
    void abortedRecordDoesNotReplaceOlderRecordWithSameKey() {
        CompactedTopicEnvironment compacted = env(1);
        compacted.append("k=a@100");
        compacted.append("j=b@101");
        compacted.appendIn(FIRST, "k=undone@102");
        compacted.end(FIRST, false);
        compacted.merge();
        compacted.compact();

        assertThat(compacted.existingOffsets()).containsExactly(0L, 1L);
        compacted.assertConsistent("compacted");
    }

    /**
     * A segment contains an aborted record. The abort marker comes later in the log, and is not in a segment yet.
     * Compaction must still remove the record.
     */
    @Test
    void abortedRecordIsRemovedEvenIfItsMarkerIsNotMergedYet() {
        CompactedTopicEnvironment compacted = env(2);
        compacted.append("k=a@100");
        compacted.appendIn(FIRST, "k=undone@102");
        compacted.merge();
        compacted.appendIn(SECOND, "j=undone@103");
        compacted.end(SECOND, false);
        compacted.end(FIRST, false);
        compacted.compact();

        assertThat(compacted.offsets().merged()).isEqualTo(2);
        assertThat(compacted.offsets().cleaned()).isEqualTo(2);
        assertThat(compacted.existingOffsets()).containsExactly(0L, 2L);
        compacted.assertConsistent("compacted");
        assertThat(consumeCommitted(compacted, A_LOT))
                .extracting(StoredRecord::offset)
                .containsExactly(0L);
    }

    @Test
    void segmentWithOpenTransactionIsNotCompacted() {
        CompactedTopicEnvironment compacted = env(3);
        compacted.append("k=a@100");
        compacted.append("k=b@101");
        compacted.merge();
        compacted.append("k=c@102");
        compacted.appendIn(FIRST, "j=open@103");
        compacted.merge();
        compacted.append("k=d@104");
        compacted.merge();

        compacted.compact();
        assertThat(compacted.existingOffsets()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(compacted.offsets().cleaned()).isEqualTo(2);

        compacted.end(FIRST, true);
        compacted.compact();
        assertThat(compacted.existingOffsets()).containsExactly(3L, 4L);
        compacted.assertConsistent("committed");
    }

    @Test
    void markerIsRemovedOnlyAfterAllRecordsOfItsTransactionAreGone() {
        CompactedTopicEnvironment compacted = env(4);
        compacted.append("k=a@100");
        compacted.appendIn(FIRST, "k=undone@101");
        long abort = compacted.end(FIRST, false);
        compacted.appendIn(SECOND, "j=b@102");
        long commit = compacted.end(SECOND, true);

        appendAndCompact(compacted, "x=1@103");
        assertThat(markers(compacted)).containsExactly(abort + " unstamped", commit + " unstamped");
        assertThat(abortedEntries(compacted)).isNotEmpty();
        assertThat(abortedAt(compacted, 0)).isNotEmpty();

        appendAndCompact(compacted, "x=2@104");
        assertThat(markers(compacted)).containsExactly(abort + " stamped", commit + " unstamped");
        assertThat(abortedEntries(compacted))
                .as("the marker is kept, and so is the entry")
                .isNotEmpty();

        appendAndCompact(compacted, "x=3@105");
        assertThat(markers(compacted)).containsExactly(commit + " unstamped");
        assertThat(abortedEntries(compacted)).as("marker and entry are deleted").isEmpty();

        appendAndCompact(compacted, "j=c@106");
        appendAndCompact(compacted, "x=4@107");
        assertThat(markers(compacted)).containsExactly(commit + " stamped");
        appendAndCompact(compacted, "x=5@108");
        assertThat(markers(compacted)).isEmpty();
        compacted.assertConsistent("no marker is left");
        assertThat(consumeCommitted(compacted, 0)).extracting(StoredRecord::key).doesNotHaveDuplicates();
    }

    @Test
    @Exhaustive
    void compactionKeepsNewestCommittedRecordsInRandomWorkload() throws InterruptedException {
        SeededTestRunner.forEach(3, 8, CompactionOfTransactionsTest::compactRandomWorkload);
    }

    private static void compactRandomWorkload(long seed) {
        Random random = new Random(seed);
        CompactedTopicEnvironment compacted = env(seed);
        short[] epochs = new short[4];
        for (int i = 0; i < 120; i++) {
            String record =
                    "k" + random.nextInt(8) + (random.nextInt(5) == 0 ? "" : "=v" + i) + "@" + random.nextInt(500);
            int producer = random.nextInt(epochs.length);
            ProducerEpoch transaction = new ProducerEpoch(producer, epochs[producer]);
            switch (random.nextInt(14)) {
                case 12 ->
                    compacted.deleteBefore(compacted.offsets().low()
                            + random.nextInt(1 + (int) compacted.offsets().high() / 10));
                case 13 ->
                    compacted.run(EnumSet.of(
                            MaintenanceStepName.REMOVE,
                            MaintenanceStepName.REBUILD_INDEX,
                            MaintenanceStepName.RETENTION));
                case 0 -> compacted.merge();
                case 1 -> {
                    compacted.merge();
                    compacted.compact();
                    check(compacted, "seed " + seed + ", step " + i);
                }
                case 2, 3 -> {
                    if (compacted.open().contains(transaction)) {
                        compacted.end(transaction, random.nextBoolean());
                        epochs[producer]++;
                    }
                }
                case 4, 5, 6, 7 -> compacted.appendIn(transaction, record);
                default -> compacted.append(record);
            }
        }
        check(compacted, "seed " + seed + ", in the end");
    }

    /**
     * Checks that no data is missing or damaged. Below the last stable offset, a READ_COMMITTED consumer must get the
     * newest committed record of each key. It must get no aborted records.
     */
    static void check(CompactedTopicEnvironment compacted, String where) {
        compacted.assertConsistent(where);
        long stable = compacted.head(compacted.partition).lastStableOffset();
        for (int sizeBytes : new int[] {0, 200, A_LOT}) {
            List<StoredRecord> consumed = consumeCommitted(compacted, sizeBytes);
            assertThat(consumed).as(where).noneMatch(compacted::wasAborted);
            assertThat(consumed)
                    .as(where)
                    .containsAll(compacted.requiredRecords().stream()
                            .filter(record -> record.offset() < stable)
                            .toList());
        }
    }

    /**
     * Returns the records that a READ_COMMITTED consumer shows to its application: all records up to the last stable
     * offset, except those of aborted transactions.
     */
    private static List<StoredRecord> consumeCommitted(CompactedTopicEnvironment compacted, int sizeBytes) {
        List<StoredRecord> records = new ArrayList<>();
        long stable = compacted.head(compacted.partition).lastStableOffset();
        for (long next = compacted.offsets().low(); next < stable; ) {
            FetchedBatches fetched = compacted.fetch(next, sizeBytes, IsolationLevel.READ_COMMITTED);
            records.addAll(ReadCommittedFilter.shown(fetched, next));
            assertThat(fetched.nextOffset()).isGreaterThan(next);
            next = fetched.nextOffset();
        }
        return records.stream()
                .filter(record -> record.offset() >= compacted.offsets().low())
                .toList();
    }

    private static CompactedTopicEnvironment env(long seed) {
        return new CompactedTopicEnvironment(seed, "min.cleanable.dirty.ratio", "0", "delete.retention.ms", "1000");
    }

    private static void appendAndCompact(CompactedTopicEnvironment compacted, String record) {
        compacted.append(record);
        compacted.merge();
        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 1);
    }

    private static List<String> markers(CompactedTopicEnvironment compacted) {
        return compacted.fetch(0, A_LOT).batches().stream()
                .filter(StoredBatch::isControl)
                .map(marker -> marker.baseOffset()
                        + marker.deleteHorizonMs().map(_ -> " stamped").orElse(" unstamped"))
                .toList();
    }

    private static List<String> abortedEntries(CompactedTopicEnvironment compacted) {
        return compacted.itemsOf(compacted.partition).stream()
                .map(entry -> entry.key().sortKey())
                .filter(sort -> sort.startsWith("A#"))
                .toList();
    }

    private static List<FetchedBatches.AbortedRecords> abortedAt(CompactedTopicEnvironment compacted, long offset) {
        return compacted.fetch(offset, A_LOT, IsolationLevel.READ_COMMITTED).abortedTransactions();
    }
}
