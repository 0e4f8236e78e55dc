package io.tidemark.layout;

import static io.tidemark.layout.BatchReferenceTest.LARGE;
import static io.tidemark.layout.BatchReferenceTest.SMALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PartitionHeadTest {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final BatchReference TIMELESS =
            new BatchReference.SingleBatch(LARGE.object(), false, 20_300, 70, 1, -1);
    private static final ProducerState ONE_BATCH = new ProducerState((short) 3, 2, 77, List.of(new Batch(2, 1_043)));
    private static final ProducerState THREE_BATCHES = new ProducerState(
            (short) 0, Integer.MAX_VALUE, 255, List.of(new Batch(7, 1_005), new Batch(5, 1_000), new Batch(300, 700)));
    private static final PartitionHead HEAD = new PartitionHead(
            new PartitionHead.Offsets(40, 1_045, 42, 41, 39, 0, DroppedOffsets.NONE),
            List.of(SMALL, LARGE, TIMELESS),
            new PartitionHead.TimeIndexState(1_699_999_999_999L, 2, 38),
            new PartitionHead.Fencing(1_700_000_000_001L, 3, 1_006),
            123_456,
            Map.of(5L, ONE_BATCH, 900L, THREE_BATCHES),
            OpenTransactions.NONE);
    private static final StoredItemExample GOLDEN = StoredItemExample.read("head.txt");

    @Test
    void encodingMatchesGoldenFile() {
        assertThat(new StoredItemExample(PartitionHead.key(PARTITION), HEAD.encode()))
                .isEqualTo(GOLDEN);
        assertThat(PartitionHead.decode(GOLDEN.key(), GOLDEN.item())).isEqualTo(HEAD);
    }

    @Test
    void droppedOffsetsAreOneListOfBounds() {
        Item item = GOLDEN.with(
                "void",
                new ItemValue.Sequence(
                        Stream.of(2L, 6L, 20L, 30L).map(ItemValue::of).toList()));

        PartitionHead head = PartitionHead.decode(GOLDEN.key(), item);

        assertThat(head.offsets().dropped())
                .isEqualTo(DroppedOffsets.NONE.plus(2, 6).plus(20, 30));
        assertThat(head.encode()).isEqualTo(item);
    }

    @Test
    void emptyHeadMatchesItsGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("head-new.txt");
        PartitionHead empty = PartitionHead.empty(1_700_000_000_123L);

        assertThat(new StoredItemExample(PartitionHead.key(PARTITION), empty.encode()))
                .isEqualTo(golden);
        assertThat(PartitionHead.decode(golden.key(), golden.item())).isEqualTo(empty);
        assertThat(empty.maxTimestampMs()).isEqualTo(-1);
    }

    @Test
    void batchesInTheHeadGetConsecutiveOffsets() {
        assertThat(HEAD.tailWithOffsets())
                .containsExactly(
                        new BatchReferenceWithOffset(42, SMALL),
                        new BatchReferenceWithOffset(43, LARGE),
                        new BatchReferenceWithOffset(1_043, TIMELESS));
    }

    @Test
    void maximumTimestampIncludesBatchesInHeadAndInPages() {
        assertThat(HEAD.maxTimestampMs()).isEqualTo(1_700_000_005_456L);
        assertThat(PartitionHead.decode(GOLDEN.key(), GOLDEN.with("maxTs", ItemValue.of(1_800_000_000_000L)))
                        .maxTimestampMs())
                .isEqualTo(1_800_000_000_000L);
    }

    @Test
    void headReturnsStateOfAKnownProducerAndEmptyForAnUnknownOne() {
        assertThat(HEAD.knownProducer(900)).contains(THREE_BATCHES);
        assertThat(HEAD.knownProducer(901)).isEmpty();
        assertThat(PartitionHead.producer(900)).isEqualTo(AttributePath.of("px", "A4Q"));
        assertThat(PartitionHead.producerOffset(900)).isEqualTo(AttributePath.of("po", "A4Q"));
    }

    @Test
    void headCanBeDecodedIfAProducerHasNoBatches() {
        Item item = GOLDEN.with(
                "px", new ItemValue.Dictionary(Map.of("Bg", ItemValue.of(StoredItemExample.bytes("04004d")))));

        assertThat(PartitionHead.decode(GOLDEN.key(), item).producers())
                .isEqualTo(Map.of(6L, new ProducerState((short) 4, 0, 77, List.of())));
    }

    @Test
    void storedItemInNewerFormatVersionIsRejected() {
        assertThatThrownBy(() -> PartitionHead.decode(GOLDEN.key(), GOLDEN.with("v", ItemValue.of(4))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("head of P#0f8fad5b-d9cb-469f-a165-70867728950e#17 has layout version 4")
                .hasMessageContaining("Run the release that wrote it");
    }

    @Test
    void headWithOldFormatVersion1IsRejected() {
        assertThatThrownBy(() -> PartitionHead.decode(GOLDEN.key(), GOLDEN.with("v", ItemValue.of(1))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("from an earlier release")
                .hasMessageContaining("run `tidemark migrate`");
    }

    @Test
    void storedItemWithMissingOrInvalidAttributeIsRejected() {
        for (String attribute : List.of(
                "v", "low", "high", "sealed", "merged", "cleaned", "tail", "maxTs", "index", "since", "floor", "bytes",
                "turn", "parked", "px", "po", "tx", "ab")) {
            assertUnreadable(GOLDEN.without(attribute), attribute);
            assertUnreadable(GOLDEN.with(attribute, ItemValue.of("text")), attribute);
        }
    }

    @Test
    void partitionHeadWithDamagedTailOrProducerIsRejected() {
        assertUnreadable(GOLDEN.with("tail", new ItemValue.Sequence(List.of(ItemValue.of(5)))), "tail");
        assertUnreadable(GOLDEN.with("px", producer(ItemValue.of(5))), "px");
        assertUnreadable(GOLDEN.with("px", producer(blob("0302"))), "px.A4Q");
        assertUnreadable(GOLDEN.with("px", producer(blob("03024d02e8"))), "px.A4Q");
        assertUnreadable(GOLDEN.with("px", producer(blob("8080024d0d02"))), "px.A4Q");
        assertUnreadable(GOLDEN.with("px", producer(blob("00004d" + "01".repeat(11)))), "px.A4Q");
        assertUnreadable(GOLDEN.with("px", new ItemValue.Dictionary(Map.of("!", blob("03024d02")))), "px.!");
        assertUnreadable(GOLDEN.with("po", ItemValue.Dictionary.EMPTY), "px");
    }

    @Test
    void headIsRejectedIfItsTailContradictsItsOffsets() {
        assertUnreadable(GOLDEN.with("high", ItemValue.of(1_046)), "tail");
        assertUnreadable(GOLDEN.with("sealed", ItemValue.of(41)), "tail");
        assertUnreadable(GOLDEN.with("tail", ItemValue.Sequence.EMPTY), "tail");
    }

    private static ItemValue producer(ItemValue state) {
        return new ItemValue.Dictionary(Map.of("A4Q", state));
    }

    private static ItemValue blob(String hex) {
        Bytes bytes = StoredItemExample.bytes(hex);
        return ItemValue.of(bytes);
    }

    private static void assertUnreadable(Item item, String attribute) {
        assertThatThrownBy(() -> PartitionHead.decode(GOLDEN.key(), item))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("attribute " + attribute);
    }
}
