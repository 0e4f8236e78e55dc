package io.tidemark.range;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.layout.Varints;
import io.tidemark.topic.Topic;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far a histogram has come. Its page token holds this. Only a few partitions are begun at a time, so the token of a
 * wide topic fits into a URL too.
 *
 * @param counted the records that the pages so far have passed
 * @param begun the cursors of the partitions that are counted in part
 * @param nextPartition the partitions from this number on are not begun
 */
record CountProgress(BucketCounts counted, List<PartitionCursor> begun, int nextPartition, Uncompared uncompared) {
    /** Begins a token with uncompared records. Any other begins with its times, and none goes from 1 to 0. */
    private static final short HAS_UNCOMPARED = 0x0100;

    private static final int UNCOMPARED_NUMBERS = 3 + 3 * (1 + Uncompared.Example.MAX_CHARS);

    /** Returns those of the selected partitions that are left to count. */
    List<PartitionTurn> turns(List<Integer> partitions) {
        return Stream.concat(
                        begun.stream().map(PartitionTurn::of),
                        partitions.stream()
                                .filter(partition -> partition >= nextPartition)
                                .map(partition -> new PartitionTurn(partition, Optional.empty())))
                .toList();
    }

    /** Returns how many numbers {@link #write} writes at most. */
    int numbers() {
        return UNCOMPARED_NUMBERS + 3 + 2 * counted.buckets().size() + PartitionCursor.NUMBERS * begun.size();
    }

    void write(ByteBuffer buffer) {
        if (uncompared.count() > 0) {
            Varints.putUnsigned(buffer.putShort(HAS_UNCOMPARED), uncompared.count());
            Varints.putUnsigned(buffer, uncompared.example().isPresent() ? 1 : 0);
            uncompared.example().stream()
                    .flatMap(example -> Stream.of(example.field(), example.value(), example.expected()))
                    .map(text -> text.getBytes(UTF_8))
                    .forEach(text -> buffer.put((byte) text.length).put(text));
        }
        Varints.putUnsigned(buffer, counted.times().fromMs().orElseThrow());
        Varints.putUnsigned(buffer, counted.times().toMs().orElseThrow());
        for (Histogram.Bucket bucket : counted.buckets()) {
            Varints.putUnsigned(buffer, bucket.atLeast());
            Varints.putUnsigned(buffer, bucket.atMost() - bucket.atLeast());
        }
        Varints.putUnsigned(buffer, nextPartition);
        PartitionCursor.writeAll(begun, buffer);
    }

    /** @throws IllegalArgumentException if the numbers make no sense */
    static CountProgress read(Topic topic, Bucketing bucketing, ByteBuffer buffer) {
        Uncompared uncompared = Uncompared.NONE;
        if (buffer.mark().getShort() == HAS_UNCOMPARED) {
            uncompared = new Uncompared(
                    Varints.getUnsigned(buffer),
                    Varints.getUnsigned(buffer) == 0
                            ? Optional.empty()
                            : Optional.of(
                                    new Uncompared.Example(readText(buffer), readText(buffer), readText(buffer))));
        } else {
            buffer.reset();
        }
        TimeRange times = TimeRange.between(Varints.getUnsigned(buffer), Varints.getUnsigned(buffer));
        BucketCounts counted = bucketing
                .divide(times.fromMs().orElseThrow(), times.toMs().orElseThrow())
                .orElseThrow(_ -> new IllegalArgumentException("too many buckets"));
        for (Histogram.Bucket bucket : counted.buckets()) {
            counted.add(bucket.fromMs(), Varints.getUnsigned(buffer));
            counted.addPossible(bucket.fromMs(), bucket.fromMs(), Varints.getUnsigned(buffer));
        }
        int nextPartition = Varints.getUnsignedInt(buffer);
        return new CountProgress(counted, PartitionCursor.readAll(topic, buffer), nextPartition, uncompared);
    }

    private static String readText(ByteBuffer buffer) {
        byte[] text = new byte[Byte.toUnsignedInt(buffer.get())];
        buffer.get(text);
        return new String(text, UTF_8);
    }
}
