package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.maintenance.compaction.LogCompactor;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CompactLogStepTest {
    private static final int A_LOT = 1 << 20;

    @Test
    void compactionKeepsNewestRecordOfEachKey() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(1);
        compacted.append("k1=a@100", "k2=b@900", "k3=c@200");
        compacted.append("k2=d@300");
        compacted.append(CompressionCodec.GZIP, "k1=e@400", "k4=f@950");
        compacted.append("k4=g@350");
        compacted.merge();

        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 1);
        compacted.append("k1=h@500");

        assertThat(compacted.existingOffsets()).containsExactly(2L, 3L, 4L, 6L, 7L);
        assertThat(compacted.fetch(0, A_LOT).batches())
                .extracting(batch -> batch.baseOffset() + ".." + batch.lastOffset())
                .containsExactly("0..2", "3..3", "4..5", "6..6", "7..7");
        assertThat(compacted.offsetAt(250)).contains(3L);
        assertThat(compacted.offsetAt(401)).contains(7L);
        assertThat(compacted.offsetAt(900)).isEmpty();
        assertThat(compacted.offsetAt(-3)).contains(7L);
        assertThat(compacted.offsetAt(-2)).contains(0L);
        assertThat(compacted.offsets().cleaned()).isEqualTo(7);
        compacted.assertConsistent("compacted");
        assertThat(compacted.compact().done())
                .as("a second compaction has nothing to do")
                .isEmpty();
    }

    @Test
    void compactionRemovesTombstoneAfterDeleteRetentionTime() {
        CompactedTopicEnvironment compacted =
                new CompactedTopicEnvironment(2, "delete.retention.ms", "1500", "min.cleanable.dirty.ratio", "0");
        compacted.append("k=a@100");
        compacted.append("other=b@100");
        compacted.append("k@101");
        compacted.merge();
        compacted.compact();
        assertThat(compacted.existingOffsets()).containsExactly(1L, 2L);
        assertThat(compacted.fetch(2, A_LOT).batches().get(0).deleteHorizonMs())
                .contains(compacted.now().toEpochMilli() + 1500);

        compacted.append("other=c@102");
        compacted.append("other=d@103");
        compacted.merge();
        compacted.compact();

        assertThat(compacted.existingOffsets()).containsExactly(4L);
        assertThat(compacted.fetch(0, A_LOT).nextOffset()).isEqualTo(5);
        compacted.assertConsistent("the tombstone is gone");
    }

    @Test
    void readsAndAppendsWorkAfterCompactionRemovedAllRecords() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(3, "delete.retention.ms", "0");
        compacted.append("k=a@100");
        compacted.append("k@101");
        compacted.merge();
        compacted.compact();
        compacted.append("k@102");
        compacted.merge();
        compacted.compact();
        compacted.append("k@103");
        compacted.merge();
        compacted.compact();

        assertThat(compacted.segments().get(0).blocks()).isEmpty();
        assertThat(compacted.segments().get(1).blocks()).isEmpty();
        assertThat(compacted.existingOffsets()).containsExactly(3L);
        assertThat(compacted.fetch(0, 0).batches())
                .singleElement()
                .satisfies(batch -> assertThat(batch.baseOffset()).isEqualTo(3));
        compacted.assertConsistent("emptied");
        compacted.deleteBefore(1);
        compacted.assertConsistent("log start within an emptied segment");
        compacted.append("k=z@1");
        compacted.assertConsistent("filled again");
    }

    @Test
    void fetchReachesLogEndAfterCompactionRemovedTheLastBatch() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(4, "cleanup.policy", "delete");
        compacted.append("a=1@100");
        compacted.append("=keyless@101");
        compacted.merge();
        compacted.setPolicy("compact");
        compacted.compact();

        assertThat(compacted.existingOffsets()).containsExactly(0L);
        assertThat(compacted.fetch(0, 0).nextOffset()).isEqualTo(1);
        assertThat(compacted.fetch(1, 0).nextOffset()).isEqualTo(2);
        assertThat(compacted.fetch(2, 0).nextOffset()).isEqualTo(2);
    }

    @Test
    void compactionRemovesRecordsWithoutKeyAfterPolicyChangesToCompact() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(5, "cleanup.policy", "delete");
        compacted.append("=keyless@100", "k=a@101");
        compacted.append("k=b@102");
        compacted.setPolicy("compact");
        compacted.merge();
        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 1);
        assertThat(compacted.existingOffsets()).containsExactly(2L);

        compacted.setPolicy("delete");
        compacted.append("k=c@103");
        compacted.merge();
        assertThat(compacted.compact().done())
                .as("the topic is not compacted any more")
                .isEmpty();
        assertThat(compacted.existingOffsets()).containsExactly(2L, 3L);
    }

    @Test
    void segmentWithoutOutdatedRecordsIsNotRewritten() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(6, "min.cleanable.dirty.ratio", "0");
        compacted.append("a=1@100");
        compacted.merge();
        compacted.append("b=2@101");
        compacted.merge();
        compacted.compact();
        List<LogSegment> before = compacted.segments();

        compacted.append("b=3@102");
        compacted.merge();
        compacted.compact();

        assertThat(compacted.segments().get(0)).isEqualTo(before.get(0));
        assertThat(compacted.segments().get(1).object())
                .isNotEqualTo(before.get(1).object());
        assertThat(compacted.segments().get(1).blocks()).isEmpty();
        assertThat(compacted.segments().get(1).newestObjectMs())
                .isEqualTo(before.get(1).newestObjectMs());
        assertThat(compacted.existingOffsets()).containsExactly(0L, 2L);
    }

    @Test
    void compactionWaitsUntilDirtyRatioExceedsMinimum() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(7);
        compacted.append("a=1@100", "b=2@101", "c=3@102", "d=4@103");
        compacted.merge();
        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 1);
        compacted.append("a=5@104");
        compacted.merge();
        assertThat(compacted.compact().done()).isEmpty();
        compacted.append("b=6@105", "c=7@106");
        compacted.merge();
        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 1);
        assertThat(compacted.existingOffsets()).containsExactly(3L, 4L, 5L, 6L);
    }

    @Test
    void recordsAreCompactedOnlyAfterMinimumCompactionLag() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(8, "min.compaction.lag.ms", "172800000");
        long now = compacted.now().toEpochMilli();
        compacted.append("a=1@" + now);
        compacted.append("a=2@" + now);
        compacted.merge();
        assertThat(compacted.compact().done()).isEmpty();
        compacted.passes(Duration.ofHours(23));
        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 1);
        assertThat(compacted.existingOffsets()).containsExactly(1L);
    }

    @Test
    void logWithLowDirtyRatioIsCompactedAfterMaxCompactionLag() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(9, "max.compaction.lag.ms", "7200000");
        for (int i = 0; i < 20; i++) {
            compacted.append("a" + i + "=1@" + compacted.now().toEpochMilli());
        }
        compacted.merge();
        compacted.compact();
        compacted.append("a0=2@" + compacted.now().toEpochMilli());
        compacted.passes(Duration.ofMinutes(100));
        compacted.run(Set.of());
        assertThat(compacted.existingOffsets()).hasSize(21);

        compacted.passes(Duration.ofMinutes(21));
        MaintenanceReport report = compacted.run(Set.of());

        assertThat(report.done())
                .containsEntry(MaintenanceStepName.MERGE, 1)
                .containsEntry(MaintenanceStepName.COMPACT, 1);
        assertThat(compacted.existingOffsets()).hasSize(20).doesNotContain(0L);
    }

    /** Compaction keeps the newest offset of each key in memory. If not all keys fit, it needs several passes. */
    @ParameterizedTest
    @ValueSource(ints = {48, 100, 1_000, 10_000})
    @Exhaustive
    void compactionKeepsOneRecordPerKeyEvenWithLittleMemory(int mapSizeBytes) {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(10, "min.cleanable.dirty.ratio", "0");
        Random random = new Random(10);
        for (int i = 0; i < 40; i++) {
            List<String> records = new ArrayList<>();
            for (int j = 0; j <= random.nextInt(6); j++) {
                String value = random.nextInt(4) == 0 ? "" : "=v" + i;
                records.add("k" + random.nextInt(25) + value + "@" + random.nextInt(1_000));
            }
            compacted.append(
                    i % 3 == 0 ? CompressionCodec.ZSTD : CompressionCodec.UNCOMPRESSED, records.toArray(String[]::new));
            if (i % 15 == 14) {
                compacted.merge();
            }
        }
        compacted.merge();
        int passes = new CompactWithMap(compacted, mapSizeBytes).all();

        compacted.assertConsistent("map of " + mapSizeBytes);
        assertThat(passes > 1).isEqualTo(mapSizeBytes < 1_000);
        List<StoredRecord> there = compacted.fetchAll(0, A_LOT);
        assertThat(there).extracting(StoredRecord::key).doesNotHaveDuplicates();
        assertThat(compacted.offsets().cleaned()).isEqualTo(compacted.offsets().merged());
    }

    @Test
    void producerRetryIsNotAppendedAgainAfterCompactionRemovedTheOriginalBatch() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(11);
        List<Bytes> batches = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            batches.add(BatchWriter.write(
                    List.of(new NewRecord(
                            100 + i, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.utf8("v" + i)), List.of())),
                    CompressionCodec.UNCOMPRESSED,
                    Optional.of(new ProducerIdAndSequence(7, (short) 0, i)),
                    false));
            compacted.appendRaw(batches.get(i), i);
        }
        compacted.merge();
        compacted.compact();
        assertThat(compacted.existingOffsets()).containsExactly(4L);
        assertThat(compacted.offsetAt(0)).contains(4L);

        for (int i = 0; i < 5; i++) {
            compacted.appendRaw(batches.get(i), i);
        }
        assertThat(compacted.offsets().high()).isEqualTo(5);
    }

    @Test
    void retentionBytesLimitAppliesToTheLogSizeAfterCompaction() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(12, "retention.bytes", "1000");
        for (int i = 0; i < 30; i++) {
            compacted.append("k" + i % 2 + "=" + i + "@" + (100 + i));
        }
        compacted.merge();
        compacted.compact();
        long believed = compacted.head(compacted.partition).sizeBytes();
        assertThat(believed).isGreaterThan(1_000);

        compacted.run(Set.of(MaintenanceStepName.RETENTION));

        assertThat(compacted.offsets().low())
                .as("two records are below the limit")
                .isZero();
        assertThat(compacted.head(compacted.partition).sizeBytes())
                .isEqualTo(compacted.segments().get(0).sizeBytes());
        compacted.assertConsistent("retention");
    }

    /** Runs compaction with a limit on the memory that it may use for record keys. */
    private record CompactWithMap(CompactedTopicEnvironment compacted, int mapSizeBytes) {
        MaintenanceStepResult again() {
            CompactLogStep step = new CompactLogStep(
                    new LogCompactor(compacted.items(), compacted.objects(), compacted.environment(), mapSizeBytes));
            return step.run(new MaintenanceStepInput(
                    compacted.topic,
                    compacted.partition,
                    compacted.head(compacted.partition),
                    compacted.now(),
                    compacted.now().plus(MaintenanceRunner.MAX_RUN_TIME)));
        }

        int all() {
            int passes = 0;
            while (again() instanceof MaintenanceStepResult.Done done) {
                passes++;
                if (passes % 10 == 1) {
                    compacted.assertConsistent("pass " + passes);
                }
                assertThat(done.more()
                                || compacted.offsets().cleaned()
                                        == compacted.offsets().merged())
                        .isTrue();
            }
            return passes;
        }
    }
}
