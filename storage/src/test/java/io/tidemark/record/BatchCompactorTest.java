package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.SeededTestRunner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchCompactorTest {
    private static final long HORIZON = 9_000;
    private static final long BASE = 40;
    private static final List<CompressionCodec> CODECS = List.of(CompressionCodec.values());

    @Test
    void compactionDoesNotChangeABatchIfAllItsRecordsAreKept() {
        StoredBatch batch = batch(CompressionCodec.UNCOMPRESSED, 5, 7);
        assertThat(BatchCompactor.compact(batch, (_, _, _) -> CompactionDecision.KEEP, HORIZON))
                .hasValueSatisfying(kept -> assertThat(kept).isSameAs(batch));
    }

    @Test
    void compactionRemovesABatchIfNoneOfItsRecordsIsKept() {
        assertThat(BatchCompactor.compact(batch(CompressionCodec.GZIP, 5, 7), keeping(), HORIZON))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void compactionRemovesRecordsButKeepsOffsetsProducerAndCodec(CompressionCodec codec) {
        StoredBatch batch = batch(codec, 100, 900, 200, 150);

        StoredBatch kept =
                BatchCompactor.compact(batch, keeping(BASE, BASE + 2), HORIZON).orElseThrow();

        assertThat(kept.verified().records())
                .isEqualTo(List.of(batch.records().get(0), batch.records().get(2)));
        assertThat(kept.baseOffset()).isEqualTo(BASE);
        assertThat(kept.lastOffset()).isEqualTo(BASE + 3);
        assertThat(kept.maxTimestampMs()).isEqualTo(200);
        assertThat(kept.producer()).contains(new ProducerIdAndSequence(7, (short) 3, 11));
        assertThat(kept.view().codec()).contains(codec);
        assertThat(kept.deleteHorizonMs()).isEmpty();
    }

    @Test
    void secondCompactionDoesNotChangeTheDeleteHorizon() {
        StoredBatch batch = batch(CompressionCodec.UNCOMPRESSED, 100, 50);

        StoredBatch stamped = BatchCompactor.compact(batch, (_, _, _) -> CompactionDecision.KEEP_UNTIL_HORIZON, HORIZON)
                .orElseThrow();

        assertThat(stamped.deleteHorizonMs()).contains(HORIZON);
        assertThat(stamped.verified().records()).isEqualTo(batch.records());
        assertThat(stamped.maxTimestampMs()).isEqualTo(100);
        assertThat(BatchCompactor.compact(stamped, (_, _, _) -> CompactionDecision.KEEP_UNTIL_HORIZON, HORIZON + 1))
                .hasValueSatisfying(kept -> assertThat(kept).isSameAs(stamped));
        assertThat(BatchCompactor.compact(stamped, keeping(BASE + 1), HORIZON + 1)
                        .orElseThrow()
                        .deleteHorizonMs())
                .contains(HORIZON);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, -5, Long.MIN_VALUE, Long.MAX_VALUE})
    void compactionKeepsVeryLargeAndVerySmallTimestamps(long timestampMs) {
        StoredBatch batch = StoredBatch.at(
                BASE,
                HandmadeBatchBuilder.at(CompressionCodec.UNCOMPRESSED, timestampMs, 5, timestampMs)
                        .build());

        StoredBatch kept =
                BatchCompactor.compact(batch, keeping(BASE, BASE + 2), HORIZON).orElseThrow();
        StoredBatch stamped = BatchCompactor.compact(
                        batch,
                        (offset, _, _) ->
                                offset == BASE ? CompactionDecision.DROP : CompactionDecision.KEEP_UNTIL_HORIZON,
                        HORIZON)
                .orElseThrow();

        assertThat(kept.records())
                .isEqualTo(List.of(batch.records().get(0), batch.records().get(2)));
        assertThat(kept.maxTimestampMs()).isEqualTo(Math.max(-1, timestampMs));
        assertThat(stamped.records()).isEqualTo(batch.records().subList(1, 3));
    }

    /**
     * Compacts random batches with Tidemark's code and with Kafka's own code. Both results must have the same records
     * and timestamps. Uncompressed batches must be equal byte by byte.
     */
    @Test
    void randomBatchesAreCompactedAsInKafka() {
        Random random = new Random(SeededTestRunner.firstSeed(7));
        for (int i = 0; i < 200; i++) {
            CompressionCodec codec = CODECS.get(random.nextInt(CODECS.size()));
            StoredBatch batch =
                    batch(codec, random.longs(1 + random.nextInt(9), -1, 1_000).toArray());
            Set<Long> kept = Set.copyOf(random.longs(4, BASE, BASE + 9).boxed().toList());
            boolean tombstones = random.nextBoolean();

            Optional<StoredBatch> ours = BatchCompactor.compact(
                    batch, (offset, _, hasValue) -> retention(kept.contains(offset), hasValue), HORIZON);

            MemoryRecords compactedByKafka = compactedByKafka(batch, kept, tombstones);
            assertThat(ours.isPresent()).isEqualTo(compactedByKafka.sizeInBytes() > 0);
            if (ours.isPresent()) {
                StoredBatch theirs = StoredBatch.at(BASE, Bytes.copyOf(compactedByKafka.buffer()));
                assertThat(ours.get().records()).isEqualTo(theirs.records());
                assertThat(ours.get().maxTimestampMs()).isEqualTo(theirs.maxTimestampMs());
                assertThat(ours.get().deleteHorizonMs()).isEqualTo(theirs.deleteHorizonMs());
                if (codec == CompressionCodec.UNCOMPRESSED) {
                    assertThat(ours.get().bytesWithOffset()).isEqualTo(theirs.bytesWithOffset());
                }
            }
        }
    }

    private static MemoryRecords compactedByKafka(StoredBatch batch, Set<Long> kept, boolean withTombstones) {
        RecordFilter filter = new RecordFilter(withTombstones ? 4_000 : 1_000, withTombstones ? 5_000 : 8_000) {
            @Override
            protected BatchRetentionResult checkBatchRetention(RecordBatch checked) {
                return new BatchRetentionResult(BatchRetention.DELETE_EMPTY, false);
            }

            @Override
            protected boolean shouldRetainRecord(RecordBatch checked, Record record) {
                return kept.contains(record.offset());
            }
        };
        Bytes stamped = batch.bytesWithOffset();
        ByteBuffer out = ByteBuffer.allocate(1 << 16);
        MemoryRecords.readableRecords(ByteBuffer.wrap(stamped.toByteArray()))
                .filterTo(filter, out, BufferSupplier.NO_CACHING, Integer.MAX_VALUE);
        return MemoryRecords.readableRecords(out.flip());
    }

    private static CompactionDecision retention(boolean kept, boolean hasValue) {
        if (!kept) {
            return CompactionDecision.DROP;
        }
        return hasValue ? CompactionDecision.KEEP : CompactionDecision.KEEP_UNTIL_HORIZON;
    }

    private static CompactionRecordFilter keeping(Long... offsets) {
        Set<Long> kept = Set.of(offsets);
        return (offset, _, _) -> kept.contains(offset) ? CompactionDecision.KEEP : CompactionDecision.DROP;
    }

    /**
     * Creates a batch with one record for each timestamp. The second, fifth, eighth record and so on are tombstones.
     */
    private static StoredBatch batch(CompressionCodec codec, long... timestampsMs) {
        List<NewRecord> records = new ArrayList<>();
        IntStream.range(0, timestampsMs.length)
                .forEach(i -> records.add(new NewRecord(
                        timestampsMs[i],
                        Optional.of(Bytes.utf8("key" + i)),
                        i % 3 == 1 ? Optional.empty() : Optional.of(Bytes.utf8("value" + i)),
                        List.of(new RecordHeader("h" + i, Optional.of(Bytes.utf8("x")))))));
        return StoredBatch.at(
                BASE,
                BatchWriter.write(records, codec, Optional.of(new ProducerIdAndSequence(7, (short) 3, 11)), false));
    }
}
