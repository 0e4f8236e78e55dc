package io.tidemark.maintenance.compaction;

import static io.tidemark.topic.SegmentCompression.NONE;
import static io.tidemark.topic.SegmentCompression.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.common.Bytes;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.FrameCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.TopicId;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SegmentWriterTest {
    private final Random random = new Random(1);
    private final PartitionId partition = new PartitionId(TopicId.random(random), 0);
    private final ObjectId object = ObjectId.create(TestEnvironment.START, random);
    private final ObjectStore objects = EmbeddedStore.inMemory().objects();
    private final List<StoredBatch> batches = new ArrayList<>();
    private List<Frames> frames = List.of();

    /** Adds batches with one value each. Only the zeros at the end of a value can be compressed. */
    private void add(int count, int randomBytes, int zeros, CompressionCodec codec) {
        for (int i = 0; i < count; i++) {
            byte[] noise = new byte[randomBytes];
            random.nextBytes(noise);
            Bytes value = Bytes.concat(List.of(Bytes.wrap(noise), Bytes.wrap(new byte[zeros])));
            NewRecord record = new NewRecord(batches.size(), Optional.empty(), Optional.of(value), List.of());
            batches.add(
                    StoredBatch.at(batches.size(), BatchWriter.write(List.of(record), codec, Optional.empty(), false)));
        }
    }

    private void add(int count, int randomBytes, int zeros) {
        add(count, randomBytes, zeros, CompressionCodec.UNCOMPRESSED);
    }

    private LogSegment write(ObjectStore store, SegmentCompression compression) {
        try (SegmentWriter writer = new SegmentWriter(store, partition, 0, 0, object, compression)) {
            batches.forEach(batch -> writer.add(batch, 0));
            LogSegment segment = writer.commit(batches.size() - 1, 0);
            frames = writer.frames();
            assertThat(PlainObjects.read(store, segment.objectKey(partition)))
                    .as("the Kafka log file")
                    .isEqualTo(Bytes.concat(
                            batches.stream().map(StoredBatch::bytesWithOffset).toList()));
            assertThat(store.list("", "", 9))
                    .singleElement()
                    .matches(stored -> stored.sizeBytes() == segment.storedBytes());
            return segment;
        }
    }

    private LogSegment writePlain() {
        return write(EmbeddedStore.inMemory().objects(), NONE);
    }

    @ParameterizedTest
    @CsvSource({"1, 500", "3000, 400", "70, 30000", "5, 400000"})
    void compressedSegmentHasTheBlocksAndTheSizeOfThePlainOne(int count, int zeros) {
        add(count, 100, zeros);

        LogSegment segment = write(objects, ZSTD);

        LogSegment plain = writePlain();
        assertThat(segment.layout()).isEqualTo(6);
        assertThat(segment.storedBytes()).isLessThan(plain.sizeBytes() / 2);
        assertThat(segment.sizeBytes()).isEqualTo(plain.sizeBytes());
        assertThat(segment.blocks())
                .usingRecursiveComparison()
                .ignoringFields("storedBytes")
                .isEqualTo(plain.blocks());
    }

    @Test
    void frameEndsWithTheBatchThatFillsItOrItsBlock() {
        add(140, 100, 10_000);
        int batchBytes = batches.getFirst().sizeBytes();

        LogSegment segment = write(objects, ZSTD);

        assertThat(frames.subList(0, 8))
                .extracting(frame -> frame.sizeBytes() / (double) batchBytes)
                .containsExactly(7.0, 7.0, 7.0, 5.0, 7.0, 7.0, 7.0, 5.0);
        Bytes stored =
                objects.get(segment.objectKey(partition), 0, Integer.MAX_VALUE).orElseThrow();
        assertThat(segment.blockRanges().stream()
                        .map(range -> range.frames().orElseThrow())
                        .flatMap(block ->
                                block.split(stored.slice(block.storedPosition(), block.storedBytes())).stream()))
                .containsExactlyElementsOf(frames);
    }

    @Test
    void batchOfABlocksSizeHasAFrameOfItsOwn() {
        add(2, 100, 1_000);
        add(1, 100, LogSegment.BLOCK_SIZE_BYTES);

        write(objects, ZSTD);

        assertThat(frames)
                .extracting(Frames::sizeBytes)
                .containsExactly(
                        2 * batches.getFirst().sizeBytes(), batches.getLast().sizeBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 1_500})
    void largeBatchIsCompressedWithoutACopy(int smallBatchesBefore) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Bytes large = Bytes.wrap(new byte[8 << 20]);
        try (SegmentOutput output = new SegmentOutput(ZSTD, _ -> objects.write("segment"))) {
            for (int i = 0; i < smallBatchesBefore; i++) {
                output.append(large.slice(0, 1_000), false, false);
            }
            long before = threads.getCurrentThreadAllocatedBytes();

            output.append(large, false, true);

            assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                    .as("only zstd's buffer has the full size")
                    .isLessThan(large.size() * 3L / 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 300})
    void segmentThatShrinksByLessThanATenthIsThePlainOne(int count) {
        add(count, 9_200, 800);

        assertThat(write(objects, ZSTD)).isEqualTo(writePlain());
    }

    @Test
    void segmentThatShrinksByMoreThanATenthIsCompressed() {
        add(300, 8_800, 1_200);

        assertThat(write(objects, ZSTD).compression()).isEqualTo(ZSTD);
    }

    @Test
    void incompressibleFirstMibKeepsTheSegmentPlain() {
        add(110, 10_000, 0);
        add(200, 0, 10_000);

        assertThat(write(objects, ZSTD).compression()).isEqualTo(NONE);
    }

    @Test
    void compressibleFirstMibCompressesTheWholeSegment() {
        add(110, 0, 10_000);
        add(200, 10_000, 0);

        assertThat(write(objects, ZSTD).compression()).isEqualTo(ZSTD);
    }

    @Test
    void batchesThatAreCompressedAlreadyAreNotTried() {
        add(200, 0, 50, CompressionCodec.LZ4);

        LogSegment segment = write(objects, ZSTD);

        assertThat(segment.compression()).isEqualTo(NONE);
        Bytes file = PlainObjects.read(objects, segment.objectKey(partition));
        assertThat(FrameCodec.compress(file).size())
                .as("a try would have succeeded")
                .isLessThan(file.size() / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200})
    void writerThatIsClosedEarlyLeavesNoObject(int count) {
        add(count, 0, 10_000);

        try (SegmentWriter writer = new SegmentWriter(objects, partition, 0, 0, object, ZSTD)) {
            batches.forEach(batch -> writer.add(batch, 0));
        }

        assertThat(objects.list("", "", 9)).isEmpty();
    }
}
