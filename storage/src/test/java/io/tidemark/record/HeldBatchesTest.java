package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class HeldBatchesTest {
    @ParameterizedTest
    @EnumSource
    void readsInTensSkipABoundedNumberOfRecordsEach(CompressionCodec codec) {
        HeldBatches held = held(batch(0, 4_000, codec));
        long parsed = 0;

        for (long offset = 0; offset < 4_000; offset += 10) {
            boolean shouldSplit = held.countRead(offset);
            if (shouldSplit) {
                held = held.split(offset, 1 << 20);
            }
            StoredBatch first = held.from(offset).iterator().next();
            parsed += first.recordCount() - (first.lastOffset() + 1 - offset);
        }

        assertThat(parsed).isLessThan(400 * 128);
    }

    @Test
    void fewLargeReadsAskForNoSplit() {
        HeldBatches held = held(batch(0, 2_000, CompressionCodec.GZIP));

        assertThat(List.of(0L, 500L, 1_000L, 1_500L)).noneMatch(held::countRead);
    }

    @ParameterizedTest
    @EnumSource
    void splitsWithLittleMemoryGiveEachRecordUnchanged(CompressionCodec codec) {
        StoredBatch compacted = BatchCompactor.compact(
                        batch(2_010, 3_000, codec),
                        (offset, _, _) ->
                                offset % 3 == 0 ? CompactionDecision.KEEP_UNTIL_HORIZON : CompactionDecision.DROP,
                        99_000)
                .orElseThrow();
        StoredBatch withAppendTime = batch(6_000, 500, codec);
        withAppendTime.view().kafka().setMaxTimestamp(TimestampType.LOG_APPEND_TIME.kafka(), 77_000);
        HeldBatches whole = held(batch(0, 2_000, codec), batch(2_000, 10, codec), compacted, withAppendTime);
        List<StoredRecord> records = new ArrayList<>();

        for (long offset = 7; offset < whole.end(); ) {
            HeldBatches part = whole.split(offset, 6_000);
            assertThat(part.sizeBytes()).isLessThanOrEqualTo(6_000);
            records.addAll(recordsFrom(part, offset));
            offset = part.end();
        }

        assertThat(records).isEqualTo(recordsFrom(whole, 7));
    }

    @ParameterizedTest
    @EnumSource
    void splitWithoutRoomChangesNothing(CompressionCodec codec) {
        HeldBatches held = held(batch(0, 300, codec));

        assertThat(List.of(held.split(0, 0), held.split(0, 100))).containsOnly(held);
    }

    @Test
    void splitEndsBeforeARecordThatCannotBeRead() {
        StoredBatch batch = batch(0, 300, CompressionCodec.UNCOMPRESSED);
        batch.view().buffer().put(batch.sizeBytes() - 100, new byte[100]);

        assertThat(held(batch).split(0, 1 << 20).end()).isEqualTo(256);
    }

    private static List<StoredRecord> recordsFrom(HeldBatches held, long offset) {
        return held.from(offset).stream()
                .flatMap(batch -> batch.records().stream())
                .filter(record -> record.offset() >= offset)
                .toList();
    }

    private static HeldBatches held(StoredBatch... batches) {
        return new HeldBatches(0, batches[batches.length - 1].lastOffset() + 1, List.of(batches), 1 << 20);
    }

    private static StoredBatch batch(long baseOffset, int count, CompressionCodec codec) {
        List<NewRecord> records = IntStream.range(0, count)
                .mapToObj(i -> new NewRecord(
                        i * 37L % 1_000 - 1,
                        Optional.of(Bytes.utf8("k" + i)),
                        i % 5 > 0 ? Optional.of(Bytes.utf8("v" + i)) : Optional.empty(),
                        List.of(new RecordHeader("h", Optional.empty()))))
                .toList();
        return StoredBatch.at(baseOffset, BatchWriter.write(records, codec, Optional.empty(), false));
    }
}
