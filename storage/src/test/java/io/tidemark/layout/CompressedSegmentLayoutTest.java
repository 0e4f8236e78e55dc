package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.layout.LogSegment.Block;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CompressedSegmentLayoutTest {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final ObjectId OBJECT = new ObjectId(StoredItemExample.bytes("018bcfe5687b0102030405060708090a"));
    private static final LogSegment MERGED = new LogSegment(
            40,
            99,
            OBJECT,
            300_000,
            11,
            List.of(
                    new Block(42, 0, 9, Optional.of(new RecordSummary(5, 7, 9))).compressedTo(70_000),
                    new Block(70, 262_200, 12, Optional.of(new RecordSummary(3, 10, 12))).compressedTo(9_000)));
    private static final Frames FIRST = new Frames(0, 66_000, 0, 17_000);
    private static final Frames LAST = new Frames(262_200, 37_800, 70_000, 9_000);
    private static final TimeIndexEntry ENTRY = TimeIndexEntry.ofSpans(
                    MERGED,
                    List.of(
                            new Span(42, 43, 0, 8_000, 7).in(FIRST),
                            new Span(44, 44, 8_000, 7_000, 9).in(FIRST),
                            new Span(70, 72, 262_200, 5_000, 12).in(LAST)),
                    -1,
                    40)
            .getFirst();

    @Test
    void mergedSegmentMatchesGoldenFileAndCoversNoNeighbour() {
        StoredItemExample golden = StoredItemExample.read(6, "segment.txt");

        LogSegment decoded = LogSegment.decode(golden.key(), golden.item());

        assertThat(new StoredItemExample(LogSegment.key(PARTITION, 40), MERGED.encode()))
                .isEqualTo(golden);
        assertThat(decoded).isEqualTo(MERGED);
        assertThat(decoded.covers(LogSegment.reservation(50, OBJECT))).isFalse();
    }

    @Test
    void swappedSegmentMatchesGoldenFileAndCoversItsNeighbour() {
        StoredItemExample golden = StoredItemExample.read(6, "segment-swapped.txt");
        LogSegment swapped = MERGED.with(new LogSegment.Swapped(43, 8));

        LogSegment decoded = LogSegment.decode(golden.key(), golden.item());

        assertThat(new StoredItemExample(LogSegment.key(PARTITION, 40), swapped.encode()))
                .isEqualTo(golden);
        assertThat(decoded).isEqualTo(swapped);
        assertThat(decoded.covers(LogSegment.reservation(50, OBJECT))).isTrue();
    }

    @Test
    void segmentKnowsItsObjectAndTheFramesOfEachBlock() {
        assertThat(MERGED.objectKey(PARTITION)).endsWith("/00000000000000000042.log.zst");
        assertThat(MERGED.sizeBytes()).isEqualTo(300_000);
        assertThat(MERGED.storedBytes()).isEqualTo(79_000);
        assertThat(MERGED.blockRanges())
                .extracting(LogSegment.BlockRange::frames)
                .containsExactly(Optional.of(new Frames(0, 262_200, 0, 70_000)), Optional.of(LAST));
    }

    /** The last block lacks its stored size, or has the size 0. */
    @ParameterizedTest
    @ValueSource(strings = {"020012050002", "02001205000200"})
    void blockWithoutAStoredSizeIsRefused(String blocks) {
        StoredItemExample golden = StoredItemExample.read(6, "segment.txt");
        Item damaged = golden.with("blocks", ItemValue.of(StoredItemExample.bytes(blocks)));

        assertThatThrownBy(() -> LogSegment.decode(golden.key(), damaged)).isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void indexEntryMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(6, "index-entry-with-frames.txt");

        assertThat(new StoredItemExample(TimeIndexEntry.key(PARTITION, 3, 12), ENTRY.encode()))
                .isEqualTo(golden);
        assertThat(TimeIndexEntry.decode(golden.key(), golden.item())).isEqualTo(ENTRY);
        assertThat(((BatchLocations.InSegment) ENTRY.locations().orElseThrow()).objectKey(PARTITION))
                .isEqualTo(MERGED.objectKey(PARTITION));
    }

    /** No frame; a frame that ends inside the first span; one without stored bytes; none for the last span. */
    @ParameterizedTest
    @ValueSource(strings = {"", "007f0010", "00d083040000", "00d083040010"})
    void entryWithASpanOutsideItsFramesIsRefused(String frames) {
        StoredItemExample golden = StoredItemExample.read(6, "index-entry-with-frames.txt");
        Item damaged = golden.with("frames", ItemValue.of(StoredItemExample.bytes(frames)));

        assertThatThrownBy(() -> TimeIndexEntry.decode(golden.key(), damaged))
                .isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void entryWithAFrameForEachSpanCostsOneWriteUnit() {
        List<Span> spans = new ArrayList<>();
        Frames frame = Frames.NONE;
        for (int i = 0; i < 300; i++) {
            frame = frame.next(70_000, 20_000);
            spans.add(new Span(i, i, frame.position(), frame.sizeBytes(), 1_700_000_000_000L + i).in(frame));
        }

        List<TimeIndexEntry> entries = TimeIndexEntry.ofSpans(MERGED, spans, -1, 0);

        assertThat(entries)
                .hasSizeGreaterThan(3)
                .allSatisfy(entry -> assertThat(
                                ItemSize.bytes(TimeIndexEntry.key(PARTITION, 1, entry.timestampMs()), entry.encode()))
                        .isLessThanOrEqualTo(1_024));
        assertThat(entries.stream()
                        .flatMap(entry ->
                                ((BatchLocations.InSegment) entry.locations().orElseThrow()).spans().stream()))
                .containsExactlyElementsOf(spans);
    }

    @Test
    void headStoresSavedBytesOnlyAfterACompressedMerge() {
        Item plain = PartitionHead.empty(0).encode();
        Item saved = new StoredItemExample(PartitionHead.key(PARTITION), plain).with("saved", ItemValue.of(7));

        PartitionHead head = PartitionHead.decode(PartitionHead.key(PARTITION), saved);

        assertThat(plain.attribute("saved")).isEmpty();
        assertThat(head.savedBytes()).isEqualTo(7);
        assertThat(head.encode()).isEqualTo(saved);
    }

    @Test
    void headStoresItsLastRecountInTwoOptionalAttributes() {
        ItemKey key = PartitionHead.key(PARTITION);
        Item plain = PartitionHead.empty(0).encode();
        Item small = new StoredItemExample(key, plain).with("counted", ItemValue.of(7));
        Item large = new StoredItemExample(key, small).with("countedAt", ItemValue.of(9));

        assertThat(Stream.of(plain, small, large).map(item -> PartitionHead.decode(key, item)))
                .extracting(PartitionHead::sizeCount, PartitionHead::encode)
                .containsExactly(
                        tuple(SizeCount.NONE, plain),
                        tuple(new SizeCount(7, 0), small),
                        tuple(new SizeCount(7, 9), large));
    }
}
