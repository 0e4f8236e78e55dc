package io.tidemark.log;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.topic.SegmentCompression.NONE;
import static io.tidemark.topic.SegmentCompression.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.management.ThreadMXBean;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.FrameCodec;
import io.tidemark.simulation.EventLog;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ObjectRange;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches and lookups in compressed segments, sound and damaged. */
final class CompressedReadTest {
    private final List<ObjectRange> gets = new ArrayList<>();

    private static FetchResult fetch(TestProcess reader, EventLog log, long offset, int maxBytes) {
        return TestEnvironment.fetch(reader, log.events, offset, maxBytes, IsolationLevel.READ_UNCOMMITTED);
    }

    private static Bytes fetchBytes(TestProcess reader, EventLog log, long offset, int maxBytes) {
        return Bytes.copyOf(((FetchedBatches) fetch(reader, log, offset, maxBytes)).bytes());
    }

    /** Most of these limits cut a block, at the beginning, inside or at the end of a frame. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fetchWithAnyLimitGivesTheBytesOfAPlainSegment(boolean isLocal) {
        EventLog plain = new EventLog().configure(NONE).append(200, 25).merge();
        EventLog compressed = new EventLog().append(200, 25).merge();
        plain.onlySegment(NONE);
        assertThat(compressed.onlySegment(ZSTD).blocks()).hasSizeGreaterThan(3);
        TestProcess expected = plain.reader(isLocal, gets);
        TestProcess reader = compressed.reader(isLocal, gets);

        for (long offset : List.of(0, 1_290, 2_500, 4_999)) {
            for (int limit : List.of(0, 1, 7, 5_000, 65_536, 70_000, 262_144, 300_000, 600_000, 9_000_000)) {
                assertThat(fetchBytes(reader, compressed, offset, limit))
                        .as("%d bytes from offset %d", limit, offset)
                        .isEqualTo(fetchBytes(expected, plain, offset, limit));
            }
        }
        assertThat(fetchBytes(reader, compressed, 0, 9_000_000)).isEqualTo(Bytes.concat(compressed.sent()));
    }

    @Test
    void fetchOfAWholeSegmentDownloadsItsStoredBytesWithOneGet() {
        EventLog log = new EventLog().append(100, 100).merge();
        LogSegment segment = log.onlySegment(ZSTD);

        fetchBytes(log.reader(false, gets), log, 0, 9_000_000);

        assertThat(segment.sizeBytes()).isGreaterThan(1_500_000);
        assertThat(gets)
                .containsExactly(new ObjectRange(segment.objectKey(log.partition), 0, (int) segment.storedBytes()));
    }

    /** A merge knows its frames. After a join and a rebuild, the index finds them in the object. */
    @ParameterizedTest
    @ValueSource(strings = {"merge", "join", "rebuild"})
    void lookupOfEachSmallBatchNeedsOneGetOfOneFrame(String lastStep) {
        EventLog log = new EventLog();
        for (int day = 0; day < 4; day++) {
            log.append(80, 7);
            if (lastStep.equals("join") || day == 3) {
                log.merge();
            }
        }
        switch (lastStep) {
            case "join" -> log.joinAndTrim();
            case "rebuild" -> log.run(MaintenanceStepName.REBUILD_INDEX).run(MaintenanceStepName.ADD_PLACES);
            default -> {}
        }
        assertThat(log.onlySegment(ZSTD).blocks()).hasSize(2);
        TestProcess reader = log.reader(false, gets);

        for (long offset = 0; offset < 4 * 80 * 7; offset += 6) {
            gets.clear();

            assertThat(value(TestEnvironment.list(reader, log.events, EventLog.timeOf(offset)))
                            .offset())
                    .contains(offset);
            assertThat(gets).singleElement().matches(get -> get.length() <= 25_000);
        }
        log.assertAudited(lastStep);
    }

    /** Ways to damage the second block of a segment. */
    enum Damage {
        MAGIC_NUMBER,
        CONTENT,
        CHECKSUM,
        SHORT_OBJECT,
        /** A sound frame with fewer bytes than the item says. */
        TOO_LITTLE_CONTENT,
        /** A sound frame that decompresses to 32 MiB. */
        TOO_MUCH_CONTENT;

        Bytes apply(Bytes object, Frames block) {
            byte[] bytes = object.toByteArray();
            int start = block.storedPosition();
            switch (this) {
                case MAGIC_NUMBER -> bytes[start] ^= 1;
                case CONTENT -> bytes[start + 5_000] ^= 1;
                case CHECKSUM -> bytes[start + FrameCodec.storedBytesOfFirst(object.part(start, 1 << 20)) - 1] ^= 1;
                case SHORT_OBJECT -> {
                    return object.slice(0, start + 100);
                }
                case TOO_LITTLE_CONTENT -> overwrite(bytes, block, 1_000);
                case TOO_MUCH_CONTENT -> overwrite(bytes, block, 32 << 20);
            }
            return Bytes.wrap(bytes);
        }

        /** Fills the rest of the block with a skippable frame, so that only the size of the content is wrong. */
        private static void overwrite(byte[] object, Frames block, int zeros) {
            ByteBuffer target = ByteBuffer.wrap(object, block.storedPosition(), block.storedBytes())
                    .order(ByteOrder.LITTLE_ENDIAN);
            target.put(FrameCodec.compress(Bytes.wrap(new byte[zeros])).asByteBuffer());
            target.putInt(0x184D2A50).putInt(target.remaining() - Integer.BYTES);
        }
    }

    @ParameterizedTest
    @EnumSource
    void damagedFrameFailsOnlyItsBlockAndNamesItsOffset(Damage damage) {
        EventLog log = new EventLog().append(120, 25).merge();
        LogSegment segment = log.onlySegment(ZSTD);
        log.replace(
                segment,
                object -> damage.apply(
                        object, segment.blockRanges().get(1).frames().orElseThrow()));
        List<BatchByteRange> blocks = BatchByteRange.of(log.partition, segment);
        long offset = blocks.get(1).baseOffset();
        BatchLoader loader = new BatchLoader(log.objects());

        assertThatExceptionOfType(CorruptBatchException.class)
                .isThrownBy(() -> loader.load(blocks))
                .withMessageContaining("The batch at offset " + offset + " is damaged")
                .withMessageContaining("tidemark repair")
                .matches(e -> e.firstOffset() == offset);
        assertThat(loader.load(blocks.subList(0, 1))).isNotEmpty();
        assertThat(fetch(log.process(), log, offset, 1_000))
                .isInstanceOfSatisfying(
                        FetchResult.FailedFetch.class,
                        failed -> assertThat(failed.details().error()).isEqualTo(KafkaError.CORRUPT_MESSAGE));
        assertThat(TestEnvironment.list(log.process(), log.events, EventLog.timeOf(offset)))
                .isInstanceOf(ResultOrError.Failure.class);
        assertThat(log.audit().findings())
                .isNotEmpty()
                .allMatch(finding -> finding.detail().contains(segment.objectKey(log.partition)));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, Integer.MAX_VALUE})
    void frameWithTooMuchContentAllocatesOnlyWhatTheItemSays(int cutBytes) {
        EventLog log = new EventLog().append(40, 25).merge();
        LogSegment segment = log.onlySegment(ZSTD);
        log.replace(
                segment,
                object -> Damage.TOO_MUCH_CONTENT.apply(
                        object, segment.blockRanges().getFirst().frames().orElseThrow()));
        List<BatchByteRange> block =
                List.of(BatchByteRange.of(log.partition, segment).getFirst().cutTo(cutBytes));
        BatchLoader loader = new BatchLoader(log.objects());
        Runnable load =
                () -> assertThatExceptionOfType(CorruptBatchException.class).isThrownBy(() -> loader.load(block));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The first call also loads classes.
        load.run();

        long before = threads.getCurrentThreadAllocatedBytes();
        load.run();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2 * segment.sizeBytes());
    }

    @Test
    void memoryAndChunksCountPlainBytes() {
        EventLog log = new EventLog().append(120, 25).merge();
        LogSegment segment = log.onlySegment(ZSTD);

        List<BatchByteRange> blocks = BatchByteRange.of(log.partition, segment);

        assertThat(BatchLoader.sizeBytes(blocks))
                .isEqualTo(Bytes.concat(log.sent()).size());
        assertThat(BatchLoader.memoryBytes(blocks))
                .isEqualTo(segment.sizeBytes() + log.stored(segment).size());
    }
}
