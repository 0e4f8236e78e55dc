package io.tidemark.record;

import static io.tidemark.record.ExpandingBatches.allocatedBy;
import static io.tidemark.record.ExpandingBatches.withHeaders;
import static io.tidemark.record.ExpandingBatches.withValue;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.WorkMemory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Tests that the readers and writers of batches need little memory for a small batch that expands. */
final class ExpandingBatchTest {
    private static final int LARGE_BYTES = 8 << 20;
    private static final int LITTLE_BYTES = 4 << 20;

    @Test
    void recordWithTooManyHeadersIsTooLargeAndItsHeadersAreNeverBuilt() {
        StoredBatch batch = StoredBatch.at(0, withHeaders(RecordReader.MAX_HEADERS + 1));
        List<Boolean> tooLarge = new ArrayList<>();

        long allocated = allocatedBy(() -> batch.visit(LARGE_BYTES, (_, isTooLarge) -> tooLarge.add(isTooLarge)));

        assertThat(tooLarge).containsExactly(true);
        assertThat(allocated).isLessThan(LITTLE_BYTES);
        assertThat(batch.records().get(0).headers()).hasSize(RecordReader.MAX_HEADERS + 1);
    }

    @Test
    void recordWithTheMostHeadersIsReadWithCountedMemory() {
        List<Long> counted = new ArrayList<>();

        StoredBatch.at(0, withHeaders(RecordReader.MAX_HEADERS)).visit(LARGE_BYTES, (record, _) -> {
            assertThat(record.headers()).hasSize(RecordReader.MAX_HEADERS);
            return counted.add(WorkMemory.PROCESS.budget().usedBytes());
        });

        assertThat(counted).singleElement().matches(bytes -> bytes >= 400L * RecordReader.MAX_HEADERS);
    }

    @Test
    void windowOfZstdIsCountedWhileARecordIsSkipped() {
        Bytes batch = Bytes.copyOf(
                MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(0, new byte[LARGE_BYTES]))
                        .buffer());
        List<Long> counted = new ArrayList<>();

        StoredBatch.at(0, batch)
                .visit(1, (_, _) -> counted.add(WorkMemory.PROCESS.budget().usedBytes()));

        assertThat(counted).singleElement().matches(bytes -> bytes >= LARGE_BYTES);
    }

    @Test
    void batchThatOutgrowsItsTopicWithoutCompressionIsRefusedUnbuilt() {
        Bytes batch = withValue(LARGE_BYTES);
        BatchValidationSettings rules = new BatchValidationSettings(
                TimestampType.CREATE_TIME,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                false,
                Optional.of(CompressionCodec.UNCOMPRESSED),
                Optional.empty(),
                1 << 20,
                Integer.MAX_VALUE);
        BatchValidator validator = new BatchValidator(2 * LARGE_BYTES, /* collectsTimeEntries= */ true);

        long allocated = allocatedBy(() -> assertThat(validator.prepare(batch, rules, Optional.empty(), Instant.EPOCH))
                .isEqualTo(ResultOrError.failure(
                        KafkaError.MESSAGE_TOO_LARGE,
                        "the batch has 8388682 bytes, max.message.bytes allows 1048576")));

        assertThat(allocated).isLessThan(LITTLE_BYTES);
    }

    @Test
    @Exhaustive
    void compactionTellsLongKeysApartAndCopiesLargeRecordsWithLittleMemory() {
        byte[] key = new byte[LARGE_BYTES / 2];
        byte[] otherKey = key.clone();
        otherKey[otherKey.length - 1] = 1;
        StoredBatch batch = StoredBatch.at(
                0,
                ExpandingBatches.gzip(
                        new SimpleRecord(1, key, new byte[1]),
                        new SimpleRecord(2, otherKey, null),
                        new SimpleRecord(3, key, key)));
        Map<Optional<Bytes>, Long> newest = new HashMap<>();
        List<StoredBatch> compacted = new ArrayList<>();

        long allocated = allocatedBy(() -> {
            BatchCompactor.readKeys(batch, (offset, found) -> {
                newest.put(found, offset);
                return true;
            });
            BatchCompactor.compact(
                            batch,
                            (offset, found, hasValue) -> {
                                assertThat(hasValue).isEqualTo(offset != 1);
                                return newest.getOrDefault(found, -1L) == offset
                                        ? CompactionDecision.KEEP
                                        : CompactionDecision.DROP;
                            },
                            0)
                    .ifPresent(compacted::add);
        });

        assertThat(compacted.get(0).records()).isEqualTo(batch.records().subList(1, 3));
        assertThat(allocated).isLessThan(LITTLE_BYTES);
    }
}
