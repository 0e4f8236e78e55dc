package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class Layout5Test {

    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final LogSegment SEGMENT = new LogSegment(
                    40,
                    99,
                    id("a"),
                    300,
                    11,
                    List.of(new LogSegment.Block(42, 0, 9, Optional.of(new RecordSummary(5, 7, 9)))))
            .with(new LogSegment.Swapped(43, 8));

    private static ObjectId id(String lastDigit) {
        return new ObjectId(StoredItemExample.bytes("018bcfe5687b0102030405060708090" + lastDigit));
    }

    @Test
    void swappedSegmentMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(5, "segment.txt");

        assertThat(new StoredItemExample(LogSegment.key(PARTITION, 40), SEGMENT.encode()))
                .isEqualTo(golden);
        assertThat(LogSegment.decode(golden.key(), golden.item())).isEqualTo(SEGMENT);
    }

    @Test
    void erasureRequestsMatchGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(5, "erasure-orders.txt");
        ErasureRequests item = new ErasureRequests(
                1,
                List.of(
                        new ErasureRequests.ErasureRequest(2, 3, -1, 4),
                        new ErasureRequests.ErasureRequest(5, 6, 7, 8)),
                9,
                10);

        assertThat(new StoredItemExample(ErasureRequests.key(PARTITION), item.encode()))
                .isEqualTo(golden);
        assertThat(ErasureRequests.decode(PARTITION, golden.item())).isEqualTo(item);
        assertThatThrownBy(() ->
                        ErasureRequests.decode(PARTITION, golden.with("orders", ItemValue.of(Bytes.utf8("short")))))
                .isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void headStoresErasedOnlyAfterAnErasureRequest() {
        Item plain = PartitionHead.empty(0).encode();
        Item erased = new StoredItemExample(PartitionHead.key(PARTITION), plain).with("erased", ItemValue.of(7));

        PartitionHead head = PartitionHead.decode(PartitionHead.key(PARTITION), erased);

        assertThat(plain.attribute("erased")).isEmpty();
        assertThat(head.offsets().erased()).isEqualTo(7);
        assertThat(head.encode()).isEqualTo(erased);
    }

    @Test
    void rowRemovalMatchesGoldenFileAndLiesOutsideTheTables() {
        StoredItemExample golden = StoredItemExample.read(5, "row-removal.txt");
        RowRemoval removal = RowRemoval.of(new PartitionId(PARTITION.topic(), 1), StoredItemExample.bytes("0102"), 3, 9)
                .at("00000000000000000004/a.parquet", 5);

        assertThat(new StoredItemExample(removal.key(), removal.encode())).isEqualTo(golden);
        assertThat(RowRemoval.decode(PARTITION.topic(), golden.item())).isEqualTo(removal);
        assertThat(removal.key().sortKey()).isLessThan("0");
    }

    @Test
    void rowRemovalWithAnOriginKeepsItsKey() {
        StoredItemExample golden = StoredItemExample.read(5, "row-removal-with-origin.txt");
        RowRemoval removal = RowRemoval.decode(PARTITION.topic(), golden.item());

        assertThat(removal.origin()).contains("");
        assertThat(removal.onlyFrom()).isEmpty();
        assertThat(new StoredItemExample(removal.key(), removal.encode())).isEqualTo(golden);
    }

    @Test
    void swapMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(5, "swap.txt");
        SwapItem item = new SwapItem(
                1,
                Optional.of(new SwapItem.Swap(
                        SEGMENT, List.of(new SwapItem.Replaced(40, id("b")), new SwapItem.Replaced(50, id("c"))))),
                new SwapItem.Passes(Optional.of(new CompactionCursor(13, 14, 15, Set.of(7L))), 2, 3),
                new SwapItem.Settling(4, 5, 6),
                new SwapItem.Search(7, 8, 9),
                new SwapItem.FollowUp(10, 11, 12));

        assertThat(new StoredItemExample(CompactionCursor.key(PARTITION), item.encode()))
                .isEqualTo(golden);
        assertThat(SwapItem.decode(PARTITION, golden.item())).isEqualTo(item);
        assertThatThrownBy(() -> SwapItem.decode(PARTITION, golden.with("replaced", ItemValue.of(Bytes.utf8("short")))))
                .isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void claimOfTheSweepHasItsEndInMilliseconds() {
        assertThat(new SweepClaim(Instant.ofEpochMilli(7)).encode())
                .isEqualTo(new Item(Map.of("v", ItemValue.of(2), "until", ItemValue.of(7))));
    }
}
