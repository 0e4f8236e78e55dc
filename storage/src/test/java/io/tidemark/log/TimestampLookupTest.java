package io.tidemark.log;

import static io.tidemark.log.LookupTestTopic.MAX_TIMESTAMP;
import static io.tidemark.log.LookupTestTopic.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.store.ItemKey;
import io.tidemark.store.SilencedLogger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests lookups by timestamp in difficult cases: unordered timestamps, deleted records, missing index entries and
 * damaged batches.
 */
class TimestampLookupTest {
    private static final int MAX_TIMESTAMP_POSITION = 35;
    private static final int CRC_POSITION = 17;
    private static final int ATTRIBUTES_POSITION = 21;
    private static final int RECORDS_POSITION = 61;
    private static final int BATCHES_OF_A_PAGE = 16;

    /** Turns off log messages about damaged batches, because these tests damage batches on purpose. */
    @RegisterExtension
    static final SilencedLogger EDGE = SilencedLogger.of("io.tidemark.partition.PartitionErrorConverter");

    private final LookupTestTopic log = new LookupTestTopic();

    /**
     * Appends five batches of ten records with out-of-order timestamps. The caller chooses whether the batches end up
     * in the tail, a page or a segment.
     */
    private void appendFiveBatches(TailPageOrSegment location) {
        log.append(times(1000, 1));
        log.append(times(1005, 1));
        log.append(times(900, 1));
        log.append(times(1020, -1));
        log.append(times(1015, 0));
        moveTo(location);
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupReturnsLowestMatchingOffsetIfTimestampsAreUnordered(TailPageOrSegment location) {
        appendFiveBatches(location);
        assertThat(log.at(1)).contains(new OffsetAndTimestamp(0, 1000));
        assertThat(log.at(905)).contains(new OffsetAndTimestamp(0, 1000));
        assertThat(log.at(1000)).contains(new OffsetAndTimestamp(0, 1000));
        assertThat(log.at(1009)).contains(new OffsetAndTimestamp(9, 1009));
        assertThat(log.at(1010)).contains(new OffsetAndTimestamp(15, 1010));
        assertThat(log.at(1014)).contains(new OffsetAndTimestamp(19, 1014));
        assertThat(log.at(1015)).contains(new OffsetAndTimestamp(30, 1020));
        assertThat(log.at(1020)).contains(new OffsetAndTimestamp(30, 1020));
        assertThat(log.at(1021)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(30, 1020));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupAfterDeleteRecordsIgnoresDeletedRecords(TailPageOrSegment location) {
        appendFiveBatches(location);
        log.deleteUpTo(12);
        assertThat(log.at(1)).contains(new OffsetAndTimestamp(12, 1007));
        assertThat(log.at(1000)).contains(new OffsetAndTimestamp(12, 1007));
        assertThat(log.at(1009)).contains(new OffsetAndTimestamp(14, 1009));
        assertThat(log.at(1015)).contains(new OffsetAndTimestamp(30, 1020));
        log.deleteUpTo(31);
        assertThat(log.at(1)).contains(new OffsetAndTimestamp(31, 1019));
        assertThat(log.at(1012)).contains(new OffsetAndTimestamp(31, 1019));
        assertThat(log.at(1020)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(31, 1019));
        log.deleteUpTo(36);
        assertThat(log.at(1012)).contains(new OffsetAndTimestamp(36, 1014));
        assertThat(log.at(1015)).contains(new OffsetAndTimestamp(40, 1015));
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(40, 1015));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupReturnsLowerOffsetIfTimestampsAreEqual(TailPageOrSegment location) {
        log.append(100, 300);
        log.append(300, 200);
        moveTo(location);
        assertThat(log.at(300)).contains(new OffsetAndTimestamp(1, 300));
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(1, 300));
        log.deleteUpTo(2);
        assertThat(log.at(250)).contains(new OffsetAndTimestamp(2, 300));
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(2, 300));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupFindsRecordInTheMiddleOfABatch(TailPageOrSegment location) {
        log.append(50);
        log.append(100, 199, 200, 150);
        log.append(250);
        moveTo(location);
        assertThat(log.at(150)).contains(new OffsetAndTimestamp(2, 199));
        assertThat(log.at(200)).contains(new OffsetAndTimestamp(3, 200));
        assertThat(log.at(201)).contains(new OffsetAndTimestamp(5, 250));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupReturnsFirstRecordAtOrAfterTimestamp(TailPageOrSegment location) {
        log.append(100, 0);
        log.append(150, 0, 0);
        log.append(200);
        moveTo(location);
        assertThat(log.offsetAt(99)).isZero();
        assertThat(log.offsetAt(100)).isZero();
        assertThat(log.offsetAt(101)).isEqualTo(2);
        assertThat(log.offsetAt(149)).isEqualTo(2);
        assertThat(log.offsetAt(150)).isEqualTo(2);
        assertThat(log.offsetAt(151)).isEqualTo(5);
        assertThat(log.offsetAt(200)).isEqualTo(5);
        assertThat(log.offsetAt(201)).isEqualTo(-1);
    }

    @Test
    void lookupInSeveralPagesReturnsFirstRecordAtOrAfterTimestamp() {
        pages(100, 150, 200);
        assertThat(log.indexEntries()).hasSize(3);
        assertThat(log.offsetAt(1)).isZero();
        assertThat(log.offsetAt(100)).isZero();
        assertThat(log.offsetAt(101)).isEqualTo(16);
        assertThat(log.offsetAt(150)).isEqualTo(16);
        assertThat(log.offsetAt(151)).isEqualTo(32);
        assertThat(log.offsetAt(200)).isEqualTo(32);
        assertThat(log.offsetAt(201)).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void missingTimeIndexEntryDoesNotChangeLookupResults(int pruned) {
        pages(100, 150, 200);
        List<ItemKey> entries = log.indexEntries();
        log.prune(entries.get(pruned));
        assertThat(log.indexEntries()).hasSize(2);
        assertThat(log.offsetAt(100)).isZero();
        assertThat(log.offsetAt(101)).isEqualTo(16);
        assertThat(log.offsetAt(150)).isEqualTo(16);
        assertThat(log.offsetAt(151)).isEqualTo(32);
        assertThat(log.offsetAt(201)).isEqualTo(-1);
    }

    @Test
    void lookupSkipsDeletedRecordsEvenIfTimeIndexIsEmpty() {
        pages(100, 150, 200);
        log.indexEntries().forEach(log::prune);
        log.deleteUpTo(1);
        assertThat(log.offsetAt(100)).isEqualTo(16);
        assertThat(log.offsetAt(151)).isEqualTo(32);
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(32, 200));
    }

    @Test
    void lookupIsCorrectIfLaterPagesHaveLowerTimestamps() {
        pages(300, 200, 100);
        assertThat(log.indexEntries()).hasSize(1);
        assertThat(log.offsetAt(100)).isZero();
        log.deleteUpTo(1);
        assertThat(log.offsetAt(100)).isEqualTo(16);
        assertThat(log.offsetAt(200)).isEqualTo(16);
        assertThat(log.offsetAt(201)).isEqualTo(-1);
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(16, 200));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupIgnoresRecordsBelowLogStartInTheSameBatch(TailPageOrSegment location) {
        log.append(500, 400, 300, 200);
        log.append(450);
        moveTo(location);
        log.deleteUpTo(1);
        assertThat(log.at(250)).contains(new OffsetAndTimestamp(1, 400));
        assertThat(log.at(401)).contains(new OffsetAndTimestamp(4, 450));
        assertThat(log.at(451)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(4, 450));
        log.deleteUpTo(3);
        assertThat(log.at(1)).contains(new OffsetAndTimestamp(3, 200));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupAfterDeletingAllRecordsFindsOnlyRecordsAppendedLater(TailPageOrSegment location) {
        log.append(1000, 2000);
        moveTo(location);
        long end = log.append(0, batch(CompressionCodec.UNCOMPRESSED, 3000)) + 1;
        log.deleteUpTo(end);
        assertThat(log.at(0)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).isEmpty();
        log.append(10, 30);
        log.append(20);
        assertThat(log.at(1)).contains(new OffsetAndTimestamp(end, 10));
        assertThat(log.at(15)).contains(new OffsetAndTimestamp(end + 1, 30));
        assertThat(log.at(31)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(end + 1, 30));
        moveTo(location);
        assertThat(log.at(15)).contains(new OffsetAndTimestamp(end + 1, 30));
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(end + 1, 30));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupIsCorrectIfBatchHeaderOverstatesMaxTimestamp(TailPageOrSegment location) {
        log.append(0, withMaximum(batch(CompressionCodec.UNCOMPRESSED, 100, 200), 999));
        log.append(300);
        moveTo(location);
        assertThat(log.at(201)).contains(new OffsetAndTimestamp(2, 300));
        assertThat(log.at(301)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(2, 300));
    }

    @ParameterizedTest
    @EnumSource(names = {"TAIL", "PAGE"})
    void lookupIsCorrectIfBatchHeaderUnderstatesMaxTimestamp(TailPageOrSegment location) {
        log.append(0, withMaximum(batch(CompressionCodec.GZIP, 500, 600), 1));
        moveTo(location);
        assertThat(log.at(550)).contains(new OffsetAndTimestamp(1, 600));
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(1, 600));
    }

    @Test
    void maxTimestampLookupReturnsFirstRecordIfNoRecordHasATimestamp() {
        log.append(-1, -1);
        log.append(-1);
        assertThat(log.at(0)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(0, -1));
        log.append(-1, 7, -1);
        assertThat(log.at(0)).contains(new OffsetAndTimestamp(4, 7));
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(4, 7));
        log.deleteUpTo(5);
        assertThat(log.at(0)).isEmpty();
        assertThat(log.at(MAX_TIMESTAMP)).contains(new OffsetAndTimestamp(5, -1));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNCOMPRESSED", "GZIP"})
    void damagedBatchCausesErrorOnlyForItsPartition(CompressionCodec codec) {
        Bytes victim = batch(codec, 300, 200);
        log.append(100);
        log.append(0, victim);
        log.append(400);
        log.append(1, batch(codec, 250));
        log.damage(victim, bytes -> {
            bytes[RECORDS_POSITION + 2] ^= 0x55;
            return bytes;
        });
        assertThat(log.bothAt(150)).containsExactly("CORRUPT_MESSAGE", "0");
        assertThat(log.bothAt(100)).containsExactly("0", "0");
        assertThat(log.bothAt(301)).containsExactly("3", "-1");
        assertThat(log.bothAt(MAX_TIMESTAMP)).containsExactly("3", "0");
    }

    @Test
    void truncatedObjectCausesErrorOnlyForItsPartition() {
        Bytes victim = batch(CompressionCodec.UNCOMPRESSED, 300, 200);
        log.append(0, victim);
        log.append(1, batch(CompressionCodec.UNCOMPRESSED, 250));
        log.damage(victim, bytes -> Arrays.copyOf(bytes, bytes.length - 1));
        assertThat(log.bothAt(150)).containsExactly("CORRUPT_MESSAGE", "0");
    }

    /**
     * Fills one page for each timestamp. The first record of the page has this timestamp, and the other records have
     * the timestamp 0.
     */
    private void pages(long... timestampsMs) {
        for (long timestampMs : timestampsMs) {
            log.append(timestampMs);
            for (int i = 1; i < BATCHES_OF_A_PAGE; i++) {
                log.append(0);
            }
        }
    }

    private void moveTo(TailPageOrSegment location) {
        if (location == TailPageOrSegment.PAGE) {
            log.sealAll();
        }
    }

    private static long[] times(long firstMs, long stepMs) {
        return LongStream.range(0, 10).map(i -> firstMs + i * stepMs).toArray();
    }

    private static Bytes withMaximum(Bytes batch, long maximumMs) {
        byte[] bytes = batch.toByteArray();
        ByteBuffer.wrap(bytes).putLong(MAX_TIMESTAMP_POSITION, maximumMs);
        long crc = Crc32C.compute(bytes, ATTRIBUTES_POSITION, bytes.length - ATTRIBUTES_POSITION);
        ByteBuffer.wrap(bytes).putInt(CRC_POSITION, (int) crc);
        return Bytes.wrap(bytes);
    }
}
