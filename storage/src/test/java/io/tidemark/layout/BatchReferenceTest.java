package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference.SingleBatch;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.TimestampType;
import io.tidemark.record.TransactionMarker;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.SeededTestRunner;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BatchReferenceTest {
    static final SingleBatch SMALL = new SingleBatch(
            new ObjectId(StoredItemExample.bytes("018bcfe5687b0102030405060708090a")),
            false,
            0,
            71,
            0,
            1_700_000_000_100L);

    static final SingleBatch LARGE = new SingleBatch(
            new ObjectId(StoredItemExample.bytes("018bcfe569c8f6f7f8f9fafbfcfdfeff")),
            true,
            300,
            20_000,
            999,
            1_700_000_005_456L);

    static final SingleBatch TIMELESS = new SingleBatch(LARGE.object(), false, 20_300, 70, 2, -1);

    @Test
    void batchReferenceEncodingMatchesGoldenFile() {
        List<Bytes> golden = StoredItemExample.text("reference.txt")
                .lines()
                .map(StoredItemExample::bytes)
                .toList();

        assertThat(List.of(SMALL.packed(), LARGE.packed(), TIMELESS.packed())).isEqualTo(golden);
        assertThat(golden.stream().map(BatchReference::unpack)).containsExactly(SMALL, LARGE, TIMELESS);
    }

    @Test
    void markerReferenceEncodingMatchesGoldenFile() {
        List<Bytes> golden = StoredItemExample.text("markers.txt")
                .lines()
                .map(StoredItemExample::bytes)
                .toList();
        ProducerEpoch transaction = new ProducerEpoch(0x0102030405060708L, (short) 0x090a);
        List<BatchReference> markers = new ArrayList<>();
        for (TimestampType type : TimestampType.values()) {
            for (TransactionResult result : TransactionResult.values()) {
                markers.add(new BatchReference.Marker(transaction, result, type, 1_700_000_000_123L));
            }
        }

        assertThat(markers.stream().map(BatchReference::packed)).isEqualTo(golden);
        assertThat(golden.stream().map(BatchReference::unpack)).isEqualTo(markers);
    }

    @Test
    void transactionMarkerCanBeRebuiltFromItsReference() {
        ProducerEpoch transaction = new ProducerEpoch(77, (short) 9);
        for (TimestampType type : TimestampType.values()) {
            for (TransactionResult result : TransactionResult.values()) {
                BatchReference.Marker marker = new BatchReference.Marker(transaction, result, type, 1_700L);

                assertThat(marker.content()).isEqualTo(new TransactionMarker(77, (short) 9, result, type, 1_700L));
                assertThat(marker.sizeBytes())
                        .isEqualTo(marker.content().bytes().size());
            }
        }
    }

    @Test
    void encodedBatchReferenceListKeepsTheOrder() {
        Bytes packed = BatchReference.packAll(List.of(TIMELESS, SMALL, LARGE));

        assertThat(packed).isEqualTo(Bytes.concat(List.of(TIMELESS.packed(), SMALL.packed(), LARGE.packed())));
        assertThat(BatchReference.unpackAll(packed)).containsExactly(TIMELESS, SMALL, LARGE);
        assertThat(BatchReference.unpackAll(Bytes.EMPTY)).isEmpty();
        assertThatThrownBy(() -> BatchReference.unpack(packed)).isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void randomBatchReferenceSurvivesEncodingRoundTrip() {
        Random random = new Random(SeededTestRunner.firstSeed(19));
        for (int i = 0; i < 5_000; i++) {
            BatchReference reference = new SingleBatch(
                    ObjectId.create(Instant.ofEpochMilli(random.nextLong() >>> 16), random),
                    random.nextBoolean(),
                    random.nextInt() >>> (1 + random.nextInt(30)),
                    1 + (random.nextInt() >>> (2 + random.nextInt(30))),
                    random.nextInt() >>> (1 + random.nextInt(30)),
                    random.nextLong() >> random.nextInt(63));

            assertThat(BatchReference.unpack(reference.packed())).isEqualTo(reference);
        }
    }

    @Test
    void typicalBatchReferenceHasAtMost30Bytes() {
        ObjectId id = ObjectId.create(Instant.ofEpochMilli(1_790_000_000_000L), new Random(1));
        // A typical batch: 1 MiB, 10,000 records, and stored one hour after its largest timestamp.
        BatchReference usual = new SingleBatch(id, false, 0, 1 << 20, 9_999, id.timeMs() - 3_600_000);

        assertThat(usual.packed().size()).isLessThanOrEqualTo(30);
    }

    @Test
    void encodedSizeOfLargestBatchReferenceEqualsTheDeclaredMaximum() {
        ObjectId newest = new ObjectId(StoredItemExample.bytes("ffffffffffff00000000000000000000"));
        BatchReference largest = new BatchReference.Run(
                newest, true, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, -1, Long.MAX_VALUE);

        assertThat(largest.packed().size()).isEqualTo(BatchReference.MAX_PACKED_SIZE_BYTES);
        assertThat(BatchReference.unpack(largest.packed())).isEqualTo(largest);
    }

    @Test
    void batchReferenceRejectsOutOfRangeValues() {
        assertThatThrownBy(() -> reference(-1, 1, 0)).hasMessageContaining("position -1");
        assertThatThrownBy(() -> reference(0, 0, 0)).hasMessageContaining("size 0");
        assertThatThrownBy(() -> reference(0, 1, -1)).hasMessageContaining("last offset delta -1");
    }

    @Test
    void damagedBatchReferenceIsRejected() {
        Bytes packed = LARGE.packed();
        List<Bytes> damaged = new ArrayList<>();
        for (int size = 1; size < packed.size(); size++) {
            damaged.add(packed.slice(0, size));
        }
        damaged.add(Bytes.concat(List.of(packed.slice(0, 16), StoredItemExample.bytes("08"), packed.slice(17, 9))));
        damaged.add(Bytes.concat(List.of(packed, StoredItemExample.bytes("00"))));
        damaged.add(Bytes.concat(List.of(packed.slice(0, 17), StoredItemExample.bytes("00000000"))));

        for (Bytes bytes : damaged) {
            assertThatThrownBy(() -> BatchReference.unpackAll(bytes))
                    .as(bytes.toString())
                    .isInstanceOf(UnreadableItemException.class);
        }
    }

    private static SingleBatch reference(int position, int sizeBytes, int lastOffsetDelta) {
        return new SingleBatch(LARGE.object(), false, position, sizeBytes, lastOffsetDelta, 5);
    }
}
