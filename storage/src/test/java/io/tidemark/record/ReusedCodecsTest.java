package io.tidemark.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ReusedCodecsTest {
    private static List<String> lines(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(n -> "{\"id\":" + n + ",\"note\":\"" + "leave it at the door ".repeat(13) + "\"}")
                .toList();
    }

    private static Bytes batch(CompressionCodec codec, List<String> values) {
        SimpleRecord[] records = values.stream()
                .map(value -> new SimpleRecord(0, value.getBytes(UTF_8)))
                .toArray(SimpleRecord[]::new);
        return Bytes.copyOf(
                MemoryRecords.withRecords(codec.compression(), records).buffer());
    }

    private static List<String> values(Bytes batch) {
        return StoredBatch.at(0, batch).records().stream()
                .map(record -> record.value().orElseThrow().utf8())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"ZSTD", "LZ4", "GZIP", "SNAPPY"})
    void visitOfASmallBatchAllocatesLittle(CompressionCodec codec) {
        StoredBatch batch = StoredBatch.at(0, batch(codec, lines(0, 4)));
        Runnable visits = () -> IntStream.range(0, 500).forEach(_ -> batch.visit(1 << 20, (_, _) -> true));
        visits.run();

        assertThat(ExpandingBatches.allocatedBy(visits) / 500).isLessThan(20_000);
    }

    /** 300 records are small when they are packed, but do not fit into the buffer. */
    @ParameterizedTest
    @CsvSource({"ZSTD, 1", "ZSTD, 200", "ZSTD, 300", "ZSTD, 6000", "LZ4, 1", "LZ4, 1000", "GZIP, 300", "SNAPPY, 300"})
    void batchOfAnySizeIsReadBetweenSmallOnes(CompressionCodec codec, int records) {
        for (List<String> values : List.of(lines(7, 4), lines(100, records), lines(3, 2))) {
            assertThat(values(batch(codec, values))).isEqualTo(values);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ZSTD", "LZ4", "GZIP", "SNAPPY"})
    void damagedBatchEndsAsWithANewCodecAndLeavesNoTrace(CompressionCodec codec) {
        Bytes other = batch(codec, List.of("secret ".repeat(200)));
        Bytes sound = batch(codec, lines(0, 4));
        Random random = new Random(1);
        int refused = 0;
        for (int position = SerializedBatch.HEADER_SIZE_BYTES; position < sound.size(); position++) {
            Bytes flipped = HandmadeBatchBuilder.of(sound)
                    .flip(position, 1 << random.nextInt(8))
                    .build();
            ByteBuffer cut = ByteBuffer.wrap(sound.slice(0, position).toByteArray());
            for (Bytes damaged : List.of(flipped, Bytes.copyOf(cut.putInt(8, position - 12)))) {
                SerializedBatch parsed = SerializedBatch.parseFirst(damaged.sharedWritableBuffer());
                // Each set of codecs first holds the bytes of another batch.
                IntStream.range(0, ReusedCodecs.idleCount()).forEach(_ -> values(other));

                String reused = outcome(() -> RecordReader.openStored(parsed, 0, 1 << 20));

                assertThat(reused)
                        .isEqualTo(outcome(() -> RecordReader.open(parsed, 0, 1 << 20, BufferSupplier.NO_CACHING)));
                refused += reused.equals("INVALID_RECORD") ? 1 : 0;
                IntStream.range(0, ReusedCodecs.idleCount())
                        .forEach(_ -> assertThat(values(sound)).isEqualTo(lines(0, 4)));
            }
        }
        assertThat(refused).isGreaterThan(50);
    }

    private static String outcome(Supplier<RecordReader> open) {
        List<StoredRecord> records = new ArrayList<>();
        try (RecordReader reader = open.get()) {
            while (reader.hasNext()) {
                records.add(StoredBatch.logRecord(reader.next()));
            }
            return records.stream()
                    .map(record -> record.value().map(Bytes::utf8))
                    .toList()
                    .toString();
        } catch (CorruptBatchException e) {
            return e.error().name();
        }
    }

    @ParameterizedTest
    @CsvSource({"ZSTD, 4", "ZSTD, 300", "LZ4, 4"})
    void batchThatExpandsBeyondTheLimitIsRefused(CompressionCodec codec, int records) {
        SerializedBatch parsed =
                StoredBatch.at(0, batch(codec, lines(0, records))).view();

        assertThat(outcome(() -> RecordReader.openStored(parsed, 0, 1_000))).isEqualTo("MESSAGE_TOO_LARGE");
    }

    @Test
    void openReadersShareNothingAndOnlySomeCodecsAreKept() {
        int count = 3 * ReusedCodecs.MAX_IDLE;
        // A reader that is closed twice must not give its codecs to two others.
        RecordReader closed =
                StoredBatch.at(0, batch(CompressionCodec.ZSTD, lines(0, 1))).open();
        Stream.of(closed, closed).forEach(RecordReader::close);
        List<RecordReader> readers = IntStream.range(0, count)
                .mapToObj(n -> StoredBatch.at(0, batch(CompressionCodec.ZSTD, lines(n, 1)))
                        .open())
                .toList();

        assertThat(readers.stream()
                        .map(reader -> Bytes.copyOf(reader.next().value()).utf8()))
                .containsExactlyElementsOf(lines(0, count));
        readers.forEach(RecordReader::close);
        assertThat(ReusedCodecs.idleCount()).isBetween(1, ReusedCodecs.MAX_IDLE);
    }
}
