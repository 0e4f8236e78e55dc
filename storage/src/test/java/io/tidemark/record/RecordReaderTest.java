package io.tidemark.record;

import static io.tidemark.record.HandmadeBatchBuilder.COUNT;
import static io.tidemark.record.HandmadeBatchBuilder.LAST_OFFSET_DELTA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tidemark.common.Bytes;
import io.tidemark.record.HandmadeBatchBuilder.ForgedRecord;
import io.tidemark.store.SeededTestRunner;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordReaderTest {
    private static final int LARGE_SIZE_BYTES = 32 << 20;
    private static final int LITTLE_MEMORY_BYTES = 8 << 20;

    @Test
    void changedRecordsGiveTheSameContentOrErrorAsWithKafkasParser() throws InterruptedException {
        // Two records: one with a key, a value and two headers, and one with nothing.
        byte[] sound = HexFormat.of().parseHex("2200d00f00026b0476760402680274026901" + "0c000102010100");
        assertThat(outcome(sound, StoredBatch::records))
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .hasSize(2);
        SeededTestRunner.forEach(1, 100, seed -> {
            Random random = new Random(seed);
            for (int i = 0; i < 3_000; i++) {
                byte[] changed = sound.clone();
                for (int left = random.nextInt(3); left >= 0; left--) {
                    changed[random.nextInt(changed.length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
                }
                assertThat(outcome(changed, batch -> {
                            List<StoredRecord> records = new ArrayList<>();
                            batch.visit(Integer.MAX_VALUE, (record, _) -> records.add(record));
                            return records;
                        }))
                        .isEqualTo(outcome(changed, StoredBatch::records));
            }
        });
    }

    private static Object outcome(byte[] records, Function<StoredBatch, List<StoredRecord>> read) {
        try {
            return read.apply(StoredBatch.at(
                    7,
                    HandmadeBatchBuilder.of(ByteBuffer.wrap(records))
                            .set(COUNT, 2)
                            .set(LAST_OFFSET_DELTA, 2)
                            .build()));
        } catch (CorruptBatchException e) {
            return e.error() + " " + e.getMessage();
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void readerReturnsOffsetTimestampAndSizeWhenSkippingKeyAndValue(CompressionCodec codec) {
        SerializedBatch batch = SerializedBatch.parseFirst(
                HandmadeBatchBuilder.at(codec, 100, 300, 200).build().sharedWritableBuffer());
        try (RecordReader whole = open(batch);
                RecordReader outlines = open(batch)) {
            while (whole.hasNext()) {
                DefaultRecord expected = whole.next();
                DefaultRecord outline = outlines.nextOutline();
                assertThat(outline.offset()).isEqualTo(expected.offset());
                assertThat(outline.timestamp()).isEqualTo(expected.timestamp());
                assertThat(outline.sizeInBytes()).isEqualTo(expected.sizeInBytes());
                assertThat(outline.hasKey()).isEqualTo(expected.hasKey());
            }
            assertThat(outlines.hasNext()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"0a 00 00 00 01 00 00", "0e 00 00 00 01 00 00 00", "0b 00 00 00 01 00 00", "8c 00 00 00 01 00 00"
            })
    void recordWithWrongLengthIsRejected(String hex) {
        ByteBuffer payload = ByteBuffer.allocate(hex.split(" ", -1).length);
        for (String octet : hex.split(" ", -1)) {
            payload.put((byte) Integer.parseInt(octet, 16));
        }
        SerializedBatch batch = SerializedBatch.parseFirst(
                HandmadeBatchBuilder.of(payload.flip()).set(COUNT, 1).build().sharedWritableBuffer());

        try (RecordReader reader = open(batch)) {
            assertThatThrownBy(reader::nextOutline).isInstanceOf(CorruptBatchException.class);
        }
        try (RecordReader reader = open(batch)) {
            assertThatThrownBy(reader::next).isInstanceOf(CorruptBatchException.class);
        }
    }

    @Test
    void largeRecordIsReadWithLittleMemory() {
        Bytes value = Bytes.wrap(new byte[LARGE_SIZE_BYTES]);
        NewRecord large = new NewRecord(100, Optional.empty(), Optional.of(value), List.of());
        Bytes raw = BatchWriter.write(List.of(large), CompressionCodec.GZIP, Optional.empty(), false);
        SerializedBatch batch = SerializedBatch.parseFirst(raw.sharedWritableBuffer());

        long before = allocatedBytes();
        try (RecordReader reader = open(batch)) {
            assertThat(reader.nextOutline().offset()).isZero();
        }
        assertThat(StoredBatch.at(0, raw).firstAtOrAfter(50, 0)).contains(new OffsetAndTimestamp(0, 100));
        assertThat(StoredBatch.at(0, raw).firstWithMaxTimestamp(0)).contains(new OffsetAndTimestamp(0, 100));
        List<String> seen = new ArrayList<>();
        StoredBatch.at(0, raw).read(LARGE_SIZE_BYTES, new OffsetSink(seen));
        assertThat(seen).containsExactly("too large 0");
        assertThat(allocatedBytes() - before).isLessThan(LITTLE_MEMORY_BYTES);
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void recordReaderStopsWhenTheCallbackReturnsFalse(CompressionCodec codec) {
        List<ForgedRecord> records =
                List.of(ForgedRecord.of(0, 1), ForgedRecord.of(1, 20), ForgedRecord.of(2, 1), ForgedRecord.of(3, 1));
        StoredBatch batch =
                StoredBatch.at(10, HandmadeBatchBuilder.of(codec, records).build());
        int sizeBytes = 6 + "k0".length() + "value-1".length();

        List<String> seen = new ArrayList<>();
        batch.read(sizeBytes, new OffsetSink(seen));
        assertThat(seen).containsExactly("10", "too large 11", "12");

        seen.clear();
        batch.read(sizeBytes + 1, new OffsetSink(seen));
        assertThat(seen).containsExactly("10", "11", "12");

        seen.clear();
        batch.read(sizeBytes - 1, new OffsetSink(seen));
        assertThat(seen).containsExactly("too large 10", "too large 11", "too large 12", "too large 13");
    }

    /** Collects the offsets of the records that the reader finds, and stops the reader at offset 12. */
    private record OffsetSink(List<String> seen) implements StoredBatch.RecordSink {
        @Override
        public boolean take(StoredRecord record) {
            seen.add(String.valueOf(record.offset()));
            return record.offset() < 12;
        }

        @Override
        public boolean tooLarge(long offset) {
            return seen.add("too large " + offset);
        }
    }

    private static RecordReader open(SerializedBatch batch) {
        return RecordReader.open(batch, 0, 2 * LARGE_SIZE_BYTES, BufferSupplier.NO_CACHING);
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }
}
