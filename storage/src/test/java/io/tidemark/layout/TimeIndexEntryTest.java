package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemRangeQuery.Direction;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TimeIndexEntryTest {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final TimeIndexEntry ENTRY = new TimeIndexEntry(1_700_000_005_456L, 43, -1, 40);
    private static final StoredItemExample GOLDEN = StoredItemExample.read("index-entry.txt");

    @Test
    void encodingMatchesGoldenFile() {
        assertThat(new StoredItemExample(TimeIndexEntry.key(PARTITION, 3, ENTRY.timestampMs()), ENTRY.encode()))
                .isEqualTo(GOLDEN);
        assertThat(TimeIndexEntry.decode(GOLDEN.key(), GOLDEN.item())).isEqualTo(ENTRY);
    }

    @Test
    void entryWithSpansMatchesGoldenFile() {
        ObjectId object = new ObjectId(StoredItemExample.bytes("018bcfe5687b0102030405060708090a"));
        List<Span> spans = List.of(
                new Span(43, 58, 0, 16_214, 1_700_000_005_000L), new Span(75, 90, 32_428, 16_214, ENTRY.timestampMs()));

        assertGolden("index-entry-with-spans.txt", new BatchLocations.InSegment(40, 43, object, spans));
    }

    @Test
    void entryWithReferencesMatchesGoldenFile() {
        ObjectId object = new ObjectId(StoredItemExample.bytes("018bcfe569c8f6f7f8f9fafbfcfdfeff"));
        BatchReference run =
                new BatchReference.Run(object, true, 300, 20_000, 999, 1_700_000_000_156L, ENTRY.timestampMs());

        assertGolden("index-entry-with-references.txt", new BatchLocations.InPage(List.of(run)));
    }

    @Test
    void lookupDecodesNoSpanAfterTheFirstThatReachesItsTime() {
        StoredItemExample golden = StoredItemExample.read("index-entry-with-spans.txt");

        assertThat(List.of(1_700_000_005_000L, 1_700_000_005_001L))
                .map(time -> TimeIndexEntry.decodeUpTo(golden.key(), golden.item(), time))
                .map(entry -> ((BatchLocations.InSegment) entry.locations().orElseThrow())
                        .last()
                        .baseOffset())
                .containsExactly(43L, 75L);
    }

    private static void assertGolden(String file, BatchLocations locations) {
        StoredItemExample golden = StoredItemExample.read(file);
        TimeIndexEntry entry = new TimeIndexEntry(ENTRY.timestampMs(), 43, -1, 40, Optional.of(locations));

        assertThat(entry.encode()).isEqualTo(golden.item());
        assertThat(TimeIndexEntry.decode(golden.key(), golden.item())).isEqualTo(entry);
        assertThat(golden.item().attributes())
                .as("what earlier releases read")
                .containsAllEntriesOf(GOLDEN.item().attributes());
    }

    @Test
    void locationsCursorMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("places-cursor.txt");
        BatchLocationsCursor cursor = new BatchLocationsCursor(3, 1_043);

        assertThat(new StoredItemExample(BatchLocationsCursor.key(PARTITION), cursor.encode()))
                .isEqualTo(golden);
        assertThat(BatchLocationsCursor.decode(golden.key(), golden.item())).isEqualTo(cursor);
    }

    @Test
    void damagedSpansAreUnreadable() {
        StoredItemExample golden = StoredItemExample.read("index-entry-with-spans.txt");

        for (String hex : List.of("", "2b0f00", "2b0f000005", "2b0fffffffff070205")) {
            assertThatThrownBy(() -> TimeIndexEntry.decode(
                            golden.key(), golden.with("spans", ItemValue.of(StoredItemExample.bytes(hex)))))
                    .as(hex)
                    .isInstanceOf(UnreadableItemException.class);
        }
    }

    @Test
    void entryOfAFullPageWithTheLargestNumbersCostsOneWriteUnit() {
        ObjectId object = new ObjectId(StoredItemExample.bytes("018bcfe569c8f6f7f8f9fafbfcfdfeff"));
        BatchReference run = new BatchReference.Run(object, false, 0, 1, 0, 0, Long.MAX_VALUE);
        long large = Long.MAX_VALUE / 2;
        BatchReferencePage page =
                new BatchReferencePage(large, Collections.nCopies(BatchReferencePage.MAX_REFERENCES, run));

        TimeIndexEntry entry = TimeIndexEntry.of(page, large, large).orElseThrow();

        assertThat(((BatchLocations.InPage) entry.locations().orElseThrow()).references())
                .hasSizeGreaterThan(16);
        assertThat(ItemSize.bytes(TimeIndexEntry.key(PARTITION, large, entry.timestampMs()), entry.encode()))
                .isLessThanOrEqualTo(1_024);
    }

    @Test
    void indexEntryLetsASearchSkipRecordsOnlyIfAllHaveLowerTimestamps() {
        TimeIndexEntry entry = new TimeIndexEntry(1_000, 70, 500, 20);

        assertThat(entry.allowsSearchFromOffset(500, 30)).isFalse();
        assertThat(entry.allowsSearchFromOffset(501, 30)).isTrue();
        assertThat(entry.allowsSearchFromOffset(501, 20)).isTrue();
        assertThat(entry.allowsSearchFromOffset(501, 19)).isFalse();
    }

    @Test
    void queryByTimestampIgnoresEntriesOfOtherIndexVersions() {
        ItemRangeQuery range = TimeIndexEntry.atOrAbove(PARTITION, 3, 1_000);

        assertThat(range.direction()).isEqualTo(Direction.ASCENDING);
        assertThat(range.limit()).isEqualTo(1);
        assertThat(sort(3, 1_000)).isBetween(range.from(), range.to());
        assertThat(sort(3, Long.MAX_VALUE)).isBetween(range.from(), range.to());
        assertThat(List.of(sort(3, 999), sort(2, 1_000), sort(4, 1_000), sort(30, 1_000), sort(31, 5)))
                .noneMatch(other -> other.compareTo(range.from()) >= 0 && other.compareTo(range.to()) <= 0);
        assertThatThrownBy(() -> sort(3, -1)).hasMessageContaining("-1");
    }

    @Test
    void descendingQueryExcludesLaterTimestampsAndOtherIndexVersions() {
        ItemRangeQuery range = TimeIndexEntry.atOrBelow(PARTITION, 3, 1_000, 7);

        assertThat(range.direction()).isEqualTo(Direction.DESCENDING);
        assertThat(range.limit()).isEqualTo(7);
        assertThat(List.of(sort(3, 0), sort(3, 1_000))).allMatch(sort -> isIn(range, sort));
        assertThat(List.of(sort(3, 1_001), sort(2, 1_000), sort(4, 0), sort(30, 5)))
                .noneMatch(sort -> isIn(range, sort));
    }

    @Test
    void queriesForOtherVersionsCoverAllIndexVersionsExceptTheGivenOne() {
        List<ItemRangeQuery> ranges = TimeIndexEntry.ofOtherVersions(PARTITION, 10, 7);

        for (long other : List.of(0L, 1L, 2L, 9L, 11L, 19L, 100L, 101L, 1_000L, Long.MAX_VALUE)) {
            for (long timestampMs : List.of(0L, 1_000L, Long.MAX_VALUE)) {
                assertThat(ranges)
                        .as("version %d", other)
                        .filteredOn(range -> isIn(range, sort(other, timestampMs)))
                        .hasSize(1);
            }
        }
        for (String sort : List.of(sort(10, 0), sort(10, Long.MAX_VALUE), "H", "B#1", "S#1", "A#1", "J1#1")) {
            assertThat(ranges).isNotEmpty().noneMatch(range -> isIn(range, sort));
        }
    }

    @Test
    void timeIndexVersionIsReadFromItemKey() {
        for (long version : List.of(0L, 3L, 10L, Long.MAX_VALUE)) {
            assertThat(TimeIndexEntry.version(TimeIndexEntry.key(PARTITION, version, 1_000)))
                    .isEqualTo(version);
        }
    }

    @Test
    void decodingRejectsDamagedItemsAndNewerFormats() {
        assertThatThrownBy(() -> TimeIndexEntry.decode(GOLDEN.key(), GOLDEN.with("v", ItemValue.of(3))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("layout version 3");
        for (String attribute : List.of("v", "offset", "prev", "since")) {
            assertThatThrownBy(() -> TimeIndexEntry.decode(GOLDEN.key(), GOLDEN.without(attribute)))
                    .isInstanceOf(UnreadableItemException.class)
                    .hasMessageContaining(attribute + " is missing");
            assertThatThrownBy(() -> TimeIndexEntry.decode(GOLDEN.key(), GOLDEN.with(attribute, ItemValue.of("x"))))
                    .isInstanceOf(UnreadableItemException.class)
                    .hasMessageContaining(attribute + " is not a number");
        }
    }

    private static boolean isIn(ItemRangeQuery range, String sort) {
        return sort.compareTo(range.from()) >= 0 && sort.compareTo(range.to()) <= 0;
    }

    private static String sort(long version, long timestampMs) {
        return TimeIndexEntry.key(PARTITION, version, timestampMs).sortKey();
    }
}
