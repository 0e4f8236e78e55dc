package io.tidemark.layout;

import static io.tidemark.layout.BatchReferenceTest.LARGE;
import static io.tidemark.layout.BatchReferenceTest.SMALL;
import static io.tidemark.layout.BatchReferenceTest.TIMELESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemRangeQuery.Direction;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BatchReferencePageTest {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final BatchReferencePage PAGE = new BatchReferencePage(42, List.of(SMALL, LARGE, TIMELESS));
    private static final StoredItemExample GOLDEN = StoredItemExample.read("page.txt");

    @Test
    void pageEncodingMatchesGoldenFile() {
        assertThat(new StoredItemExample(BatchReferencePage.key(PARTITION, 42), PAGE.encode()))
                .isEqualTo(GOLDEN);
        assertThat(BatchReferencePage.decode(GOLDEN.key(), GOLDEN.item())).isEqualTo(PAGE);
    }

    @Test
    void batchesInAPageHaveContiguousOffsets() {
        assertThat(PAGE.referencesWithOffsets())
                .containsExactly(
                        new BatchReferenceWithOffset(42, SMALL),
                        new BatchReferenceWithOffset(43, LARGE),
                        new BatchReferenceWithOffset(1_043, TIMELESS));
        assertThat(PAGE.referencesWithOffsets().stream().map(BatchReferenceWithOffset::lastOffset))
                .containsExactly(42L, 1_042L, 1_045L);
        assertThat(PAGE.lastOffset()).isEqualTo(1_045);
    }

    @Test
    void emptyOrOversizedPageIsRejected() {
        assertThat(new BatchReferencePage(0, Collections.nCopies(128, SMALL)).lastOffset())
                .isEqualTo(127);
        assertThatThrownBy(() -> new BatchReferencePage(0, Collections.nCopies(129, SMALL)))
                .hasMessageContaining("129");
        assertThatThrownBy(() -> new BatchReferencePage(0, List.of()))
                .hasMessageContaining("1 to 128 references, not 0");
    }

    @Test
    void pagesAreQueriedByBaseOffset() {
        String own = BatchReferencePage.key(PARTITION, 42).sortKey();
        String next = BatchReferencePage.key(PARTITION, 43).sortKey();
        ItemRangeQuery below = BatchReferencePage.atOrBelow(PARTITION, 42);
        ItemRangeQuery between = BatchReferencePage.between(PARTITION, 42, 43, 5);

        assertThat(below.direction()).isEqualTo(Direction.DESCENDING);
        assertThat(own).isBetween(below.from(), below.to());
        assertThat(next).isGreaterThan(below.to());
        assertThat(own).isBetween(between.from(), between.to());
        assertThat(next).isGreaterThan(between.to());
        assertThat(BatchReferencePage.below(PARTITION, 43, 5).to()).isEqualTo(own);
        assertThat(BatchReferencePage.key(PARTITION, Long.MAX_VALUE).sortKey())
                .isGreaterThan(BatchReferencePage.key(PARTITION, 9).sortKey());
    }

    @Test
    void storedItemInNewerFormatVersionIsRejected() {
        assertThatThrownBy(() -> BatchReferencePage.decode(GOLDEN.key(), GOLDEN.with("v", ItemValue.of(4))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("page B#00000000000000000042 of P#0f8fad5b-d9cb-469f-a165-70867728950e#17")
                .hasMessageContaining("layout version 4")
                .hasMessageContaining("Run the release that wrote it");
    }

    @Test
    void damagedPageIsRejected() {
        Bytes tooMany = BatchReference.packAll(Collections.nCopies(129, SMALL));
        List<Item> damaged = List.of(
                GOLDEN.without("v"),
                GOLDEN.without("refs"),
                GOLDEN.without("last"),
                GOLDEN.with("v", ItemValue.of(0)),
                GOLDEN.with("v", ItemValue.of("1")),
                GOLDEN.with("last", ItemValue.of(1_044)),
                GOLDEN.with("refs", ItemValue.of("text")),
                GOLDEN.with("refs", ItemValue.of(Bytes.EMPTY)),
                GOLDEN.with("refs", ItemValue.of(SMALL.packed())),
                new StoredItemExample(GOLDEN.key(), GOLDEN.with("refs", ItemValue.of(tooMany)))
                        .with("last", ItemValue.of(42 + 128)));

        for (Item item : damaged) {
            assertThatThrownBy(() -> BatchReferencePage.decode(GOLDEN.key(), item))
                    .as(item.toString())
                    .isInstanceOf(UnreadableItemException.class);
        }
    }
}
