package io.tidemark.record;

import static io.tidemark.record.HandmadeBatchBuilder.COUNT;
import static io.tidemark.record.HandmadeBatchBuilder.LAST_OFFSET_DELTA;
import static io.tidemark.record.HandmadeBatchBuilder.LEADER_EPOCH;
import static io.tidemark.record.HandmadeBatchBuilder.LENGTH;
import static io.tidemark.record.HandmadeBatchBuilder.MAGIC;
import static io.tidemark.record.HandmadeBatchBuilder.MAX_TIMESTAMP;
import static io.tidemark.record.HandmadeBatchBuilder.PAYLOAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.record.HandmadeBatchBuilder.ForgedRecord;
import io.tidemark.store.SeededTestRunner;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredBatchTest {
    private static final CompressionCodec RAW = CompressionCodec.UNCOMPRESSED;

    @Test
    void storedBatchGetsItsBaseOffsetWhenItIsRead() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 100, 300, 200)
                .set(0, 7L)
                .producer(9, 2, 40)
                .orAttributes(0x10)
                .build();

        StoredBatch batch = StoredBatch.at(5000, raw);

        assertThat(batch.baseOffset()).isEqualTo(5000);
        assertThat(batch.lastOffset()).isEqualTo(5002);
        assertThat(batch.offsetCount()).isEqualTo(3);
        assertThat(batch.maxTimestampMs()).isEqualTo(300);
        assertThat(batch.timestampType()).isEqualTo(TimestampType.CREATE_TIME);
        assertThat(batch.isControl()).isFalse();
        assertThat(batch.isTransactional()).isTrue();
        assertThat(batch.producer()).contains(new ProducerIdAndSequence(9, (short) 2, 40));
        assertThat(batch.sizeBytes()).isEqualTo(raw.size());
    }

    @Test
    void bytesAfterTheStoredBatchAreIgnored() {
        Bytes first = HandmadeBatchBuilder.at(CompressionCodec.ZSTD, 100).build();
        Bytes joined = Bytes.concat(List.of(first, Bytes.wrap(new byte[30])));

        StoredBatch batch = StoredBatch.at(1, joined).verified();

        assertThat(batch.sizeBytes()).isEqualTo(first.size());
        assertThat(batch.records()).extracting(StoredRecord::timestampMs).containsExactly(100L);
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void storedBatchInsideALargerObjectCanBeRead(CompressionCodec codec) {
        Bytes batch = HandmadeBatchBuilder.at(codec, 100, 200).build();
        Bytes object = Bytes.concat(List.of(Bytes.utf8("before"), batch, Bytes.utf8("after")));

        StoredBatch read = StoredBatch.at(3, object.slice(6, batch.size() + 5)).verified();

        assertThat(read.records()).isEqualTo(StoredBatch.at(3, batch).records());
    }

    @Test
    void truncatedBatchIsReportedAsCorrupt() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 100).build();

        for (int size = 0; size < raw.size(); size++) {
            assertCorrupt(raw.slice(0, size));
        }
    }

    @Test
    void batchWithInvalidHeaderIsReportedAsCorrupt() {
        for (int length : List.of(Integer.MIN_VALUE, -5, 13, 14, 48, Integer.MAX_VALUE)) {
            assertCorrupt(HandmadeBatchBuilder.at(RAW, 100).set(LENGTH, length).build());
        }
        for (byte magic = -1; magic < 4; magic++) {
            if (magic != 2) {
                assertCorrupt(
                        HandmadeBatchBuilder.at(RAW, 100).set(MAGIC, magic).build());
            }
        }
        assertCorrupt(HandmadeBatchBuilder.at(RAW, 100).set(COUNT, -1).build());
        assertCorrupt(HandmadeBatchBuilder.at(RAW, 100).set(COUNT, 2).build());
        assertCorrupt(
                HandmadeBatchBuilder.at(RAW, 100).set(LAST_OFFSET_DELTA, -1).build());
        assertCorrupt(HandmadeBatchBuilder.at(RAW, 100)
                .set(COUNT, Integer.MIN_VALUE)
                .set(LAST_OFFSET_DELTA, 0)
                .build());
    }

    private static void assertCorrupt(Bytes bytes) {
        assertThatThrownBy(() -> StoredBatch.at(0, bytes))
                .isInstanceOfSatisfying(
                        CorruptBatchException.class, e -> assertThat(e.error()).isEqualTo(KafkaError.CORRUPT_MESSAGE));
    }

    @Test
    void wrongChecksumIsDetectedByVerifyingButNotByParsing() {
        StoredBatch damaged = StoredBatch.at(
                0,
                HandmadeBatchBuilder.of(HandmadeBatchBuilder.at(RAW, 100).build())
                        .flip(70, 1)
                        .bytes());

        assertThat(damaged.maxTimestampMs()).isEqualTo(100);
        assertThatThrownBy(damaged::verified)
                .isInstanceOfSatisfying(
                        CorruptBatchException.class,
                        e -> assertThat(e.details().error()).isEqualTo(KafkaError.CORRUPT_MESSAGE));
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void damagedRecordsAreReportedAsInvalidRecord(CompressionCodec codec) {
        Bytes raw = HandmadeBatchBuilder.at(codec, 100, 200).build();
        StoredBatch damaged = StoredBatch.at(
                0,
                HandmadeBatchBuilder.of(raw)
                        .set(PAYLOAD, 0x7f7f7f7f)
                        .set(PAYLOAD + 4, 0x7f7f7f7f)
                        .build());

        assertThatThrownBy(damaged::records)
                .isInstanceOfSatisfying(
                        CorruptBatchException.class, e -> assertThat(e.error()).isEqualTo(KafkaError.INVALID_RECORD));
        assertThatThrownBy(() -> damaged.firstAtOrAfter(150, 0)).isInstanceOf(CorruptBatchException.class);
    }

    @Test
    void outOfRangeOffsetDeltaIsReportedAsCorrupt() {
        for (int delta : List.of(-1, 1)) {
            StoredBatch batch = StoredBatch.at(
                    0,
                    HandmadeBatchBuilder.of(RAW, List.of(ForgedRecord.of(delta, 1)))
                            .build());

            assertThatThrownBy(batch::records).isInstanceOf(CorruptBatchException.class);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void searchByTimestampReturnsFirstMatchInOffsetOrder(CompressionCodec codec) {
        StoredBatch batch = StoredBatch.at(
                10, HandmadeBatchBuilder.at(codec, 100, 300, 200, 300).build());

        assertThat(batch.firstAtOrAfter(101, 0)).contains(new OffsetAndTimestamp(11, 300));
        assertThat(batch.firstAtOrAfter(300, 0)).contains(new OffsetAndTimestamp(11, 300));
        assertThat(batch.firstAtOrAfter(0, 12)).contains(new OffsetAndTimestamp(12, 200));
        assertThat(batch.firstAtOrAfter(201, 12)).contains(new OffsetAndTimestamp(13, 300));
        assertThat(batch.firstAtOrAfter(301, 0)).isEmpty();
        assertThat(batch.firstAtOrAfter(0, 14)).isEmpty();
    }

    @Test
    void searchByTimestampInAPlainBatchMakesNoObjectForASkippedRecord() {
        List<NewRecord> records = LongStream.range(0, 10_000)
                .mapToObj(timeMs -> new NewRecord(timeMs, Optional.empty(), Optional.of(Bytes.utf8("v")), List.of()))
                .toList();
        StoredBatch batch = StoredBatch.at(0, BatchWriter.write(records, RAW, Optional.empty(), false));
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The first search loads the classes.
        assertThat(batch.firstAtOrAfter(1, 0)).isPresent();
        long before = thread.getCurrentThreadAllocatedBytes();

        Optional<OffsetAndTimestamp> found = batch.firstAtOrAfter(9_999, 0);

        assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000);
        assertThat(found).contains(new OffsetAndTimestamp(9_999, 9_999));
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void searchForMaxTimestampReturnsTheFirstRecordWithThatTimestamp(CompressionCodec codec) {
        StoredBatch batch = StoredBatch.at(
                10, HandmadeBatchBuilder.at(codec, 400, 100, 300, 300, -1).build());

        assertThat(batch.firstWithMaxTimestamp(0)).contains(new OffsetAndTimestamp(10, 400));
        assertThat(batch.firstWithMaxTimestamp(11)).contains(new OffsetAndTimestamp(12, 300));
        assertThat(batch.firstWithMaxTimestamp(13)).contains(new OffsetAndTimestamp(13, 300));
        assertThat(batch.firstWithMaxTimestamp(14)).contains(new OffsetAndTimestamp(14, -1));
        assertThat(batch.firstWithMaxTimestamp(15)).isEmpty();
        assertThat(StoredBatch.at(0, HandmadeBatchBuilder.at(RAW, -2).build()).firstWithMaxTimestamp(0))
                .isEmpty();
    }

    @Test
    void searchByTimestampInAnUncompressedBatchEqualsAScanOfItsRecords() throws InterruptedException {
        SeededTestRunner.forEach(50, 2_000, seed -> {
            Random random = new Random(seed);
            long[] timesMs = random.longs(1 + random.nextInt(300), 0, 1L << random.nextInt(45))
                    .toArray();
            StoredBatch batch =
                    StoredBatch.at(10, HandmadeBatchBuilder.at(RAW, timesMs).build());
            long askedMs = timesMs[random.nextInt(timesMs.length)] + random.nextInt(3) - 1;
            long from = random.nextBoolean() ? 0 : 10 + random.nextInt(timesMs.length);

            assertThat(batch.firstAtOrAfter(askedMs, from))
                    .isEqualTo(batch.records().stream()
                            .filter(record -> record.timestampMs() >= askedMs && record.offset() >= from)
                            .map(record -> new OffsetAndTimestamp(record.offset(), record.timestampMs()))
                            .findFirst());
        });
    }

    @Test
    void searchByTimestampReadsNoRecordsAfterTheMatch() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 100, 200).build();
        int secondLength = SerializedBatch.HEADER_SIZE_BYTES + 1 + raw.at(SerializedBatch.HEADER_SIZE_BYTES) / 2;
        StoredBatch endDamaged = StoredBatch.at(
                0, HandmadeBatchBuilder.of(raw).set(secondLength, (byte) 0x7e).build());

        assertThat(endDamaged.firstAtOrAfter(50, 0)).contains(new OffsetAndTimestamp(0, 100));
        assertThat(endDamaged.firstAtOrAfter(201, 0)).isEmpty();
        assertThatThrownBy(() -> endDamaged.firstAtOrAfter(150, 0)).isInstanceOf(CorruptBatchException.class);
    }

    @Test
    void logAppendTimeOverridesRecordTimestamps() {
        StoredBatch batch = StoredBatch.at(
                20,
                HandmadeBatchBuilder.at(CompressionCodec.LZ4, 100, 200)
                        .orAttributes(0x08)
                        .set(MAX_TIMESTAMP, 777L)
                        .build());

        assertThat(batch.timestampType()).isEqualTo(TimestampType.LOG_APPEND_TIME);
        assertThat(batch.records()).extracting(StoredRecord::timestampMs).containsExactly(777L, 777L);
        assertThat(batch.firstAtOrAfter(500, 21)).contains(new OffsetAndTimestamp(21, 777));
    }

    @Test
    void compactedBatchWithGapsOrWithoutRecordsCanBeRead() {
        List<ForgedRecord> kept = List.of(ForgedRecord.of(1, 100), ForgedRecord.of(3, 300));
        StoredBatch gaps = StoredBatch.at(
                40, HandmadeBatchBuilder.of(RAW, kept).set(LAST_OFFSET_DELTA, 4).build());
        StoredBatch empty = StoredBatch.at(
                40,
                HandmadeBatchBuilder.of(ByteBuffer.allocate(0))
                        .set(COUNT, 0)
                        .set(LAST_OFFSET_DELTA, 4)
                        .build());

        assertThat(gaps.records()).extracting(StoredRecord::offset).containsExactly(41L, 43L);
        assertThat(gaps.lastOffset()).isEqualTo(44);
        assertThat(empty.records()).isEmpty();
        assertThat(empty.lastOffset()).isEqualTo(44);
    }

    @Test
    void transactionMarkerIsAControlBatchWithoutSequence() {
        Bytes marker = Bytes.copyOf(MemoryRecords.withEndTransactionMarker(
                        0L, 1234L, 0, 9L, (short) 2, new EndTransactionMarker(ControlRecordType.COMMIT, 0))
                .buffer());

        StoredBatch batch = StoredBatch.at(60, marker).verified();

        assertThat(batch.isControl()).isTrue();
        assertThat(batch.isTransactional()).isTrue();
        assertThat(batch.producer()).isEmpty();
        assertThat(batch.firstAtOrAfter(1000, 0)).contains(new OffsetAndTimestamp(60, 1234));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5000, 1L << 40})
    void bytesForClientDifferOnlyInBaseOffsetAndLeaderEpoch(long baseOffset) {
        Bytes raw = HandmadeBatchBuilder.at(CompressionCodec.GZIP, 100, 200)
                .set(LEADER_EPOCH, 8)
                .build();
        Bytes before = Bytes.copyOf(raw.toByteArray());

        Bytes stamped = StoredBatch.at(baseOffset, raw).bytesWithOffset();

        assertThat(stamped)
                .isEqualTo(HandmadeBatchBuilder.of(raw)
                        .set(0, baseOffset)
                        .set(LEADER_EPOCH, 0)
                        .bytes());
        assertThat(StoredBatch.at(baseOffset, stamped).verified().bytesWithOffset())
                .isEqualTo(stamped);
        assertThat(raw).isEqualTo(before);
    }

    @Test
    void duplicateAndNullValuedHeadersAreKept() {
        List<RecordHeader> headers =
                List.of(new RecordHeader("a", Optional.empty()), new RecordHeader("a", Optional.of(Bytes.EMPTY)));
        Bytes raw = BatchWriter.write(
                List.of(new NewRecord(1, Optional.empty(), Optional.empty(), headers)), RAW, Optional.empty(), false);

        assertThat(StoredBatch.at(0, raw).records().get(0).headers()).isEqualTo(headers);
    }
}
