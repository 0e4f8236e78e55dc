package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference.Run;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.TimestampType;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the stored bytes of everything that layout 3 adds. */
final class Layout3Test {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final BatchReference OLD = BatchReferenceTest.SMALL;
    private static final ObjectId FIRST = BatchReferenceTest.SMALL.object();
    private static final ObjectId SECOND = BatchReferenceTest.LARGE.object();
    private static final Run ONE = new Run(FIRST, false, 71, 71, 0, 1_700_000_000_100L, 1_700_000_000_100L);
    private static final Run MANY = new Run(SECOND, true, 300, 20_000, 999, 1_700_000_000_156L, 1_700_000_005_456L);
    private static final Run PARTLY_TIMELESS = new Run(SECOND, true, 20_300, 140, 1, -1, 1_700_000_000_400L);

    @Test
    void runsMatchGoldenFile() {
        List<Bytes> golden = StoredItemExample.text(3, "runs.txt")
                .lines()
                .map(StoredItemExample::bytes)
                .toList();

        assertThat(List.of(ONE.packed(), MANY.packed(), PARTLY_TIMELESS.packed()))
                .isEqualTo(golden);
        assertThat(golden.stream().map(BatchReference::unpack)).containsExactly(ONE, MANY, PARTLY_TIMELESS);
    }

    @Test
    void pageWithRunsMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(3, "page.txt");
        BatchReferencePage page = new BatchReferencePage(42, List.of(OLD, ONE, MANY));

        assertThat(new StoredItemExample(BatchReferencePage.key(PARTITION, 42), page.encode()))
                .isEqualTo(golden);
        assertThat(BatchReferencePage.decode(golden.key(), golden.item())).isEqualTo(page);
    }

    @Test
    void headWithRunMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(3, "head.txt");
        PartitionHead head = new PartitionHead(
                new PartitionHead.Offsets(40, 1_043, 42, 41, 39, 0, DroppedOffsets.NONE),
                List.of(OLD, MANY),
                new PartitionHead.TimeIndexState(1_699_999_999_999L, 2, 38),
                new PartitionHead.Fencing(1_700_000_000_001L, 3, 6),
                123_456,
                Map.of(),
                OpenTransactions.NONE);

        assertThat(new StoredItemExample(PartitionHead.key(PARTITION), head.encode()))
                .isEqualTo(golden);
        assertThat(PartitionHead.decode(golden.key(), golden.item())).isEqualTo(head);
    }

    @Test
    void segmentMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(3, "segment.txt");
        RecordSummary timed = new RecordSummary(650, 1_700_000_000_000L, 1_700_000_005_000L);
        List<Block> blocks = List.of(
                new Block(42, 0, 1_700_000_005_456L, Optional.of(timed)),
                new Block(700, 262_200, 1_700_000_006_000L, Optional.of(RecordSummary.NONE)),
                new Block(1_000, 282_200, -1, Optional.of(new RecordSummary(46, -1, -1))));
        LogSegment segment = new LogSegment(40, 1_045, FIRST, 300_000, 1_700_000_000_456L, blocks);

        assertThat(new StoredItemExample(LogSegment.key(PARTITION, 40), segment.encode()))
                .isEqualTo(golden);
        assertThat(LogSegment.decode(golden.key(), golden.item())).isEqualTo(segment);
        assertThat(segment.blocks().stream()
                        .flatMap(block -> block.records().stream())
                        .reduce(RecordSummary::plus))
                .contains(new RecordSummary(696, -1, 1_700_000_005_000L));
        assertThatThrownBy(() -> LogSegment.decode(golden.key(), golden.with("v", ItemValue.of(7))))
                .hasMessageContaining("has layout version 7; this release reads version 6");
    }

    @Test
    void itemThatNamesTheLayoutMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(3, "store-layout.txt");

        assertThat(new StoredItemExample(StoreLayout.key(), StoreLayout.encode(3)))
                .isEqualTo(golden);
        assertThat(StoreLayout.decode(golden.item())).isEqualTo(3);
    }

    @Test
    void runInAnItemOfVersion2IsDamage() {
        StoredItemExample head = StoredItemExample.read(3, "head.txt");
        StoredItemExample page = StoredItemExample.read(3, "page.txt");

        assertThatThrownBy(() -> PartitionHead.decode(head.key(), head.with("v", ItemValue.of(2))))
                .hasMessageContaining("tail is not a list of references of layout 2");
        assertThatThrownBy(() -> BatchReferencePage.decode(page.key(), page.with("v", ItemValue.of(2))))
                .hasMessageContaining("refs is not a list of references of layout 2");
    }

    @Test
    void summaryOfAPageLeavesOutMarkersAndStartsAtMinusOneForLayout2() {
        BatchReference marker = new BatchReference.Marker(
                new ProducerEpoch(1, (short) 0),
                TransactionResult.COMMIT,
                TimestampType.CREATE_TIME,
                1_800_000_000_000L);
        StoredItemExample oldSegment = StoredItemExample.read("segment.txt");

        assertThat(Stream.of(marker, ONE, MANY).map(BatchReference::records).reduce(RecordSummary::plus))
                .contains(new RecordSummary(1_001, 1_700_000_000_100L, 1_700_000_005_456L));
        assertThat(OLD.records().plus(MANY.records())).isEqualTo(new RecordSummary(1_001, -1, 1_700_000_005_456L));
        assertThat(LogSegment.decode(oldSegment.key(), oldSegment.item()).blocks())
                .isNotEmpty()
                .allMatch(block -> block.records().isEmpty());
    }

    @Test
    void onlyNeighboursJoinAndOnlyUpTo256KiB() {
        int capacity = Run.MAX_SIZE_BYTES - MANY.sizeBytes();

        assertThat(MANY.join(PARTLY_TIMELESS))
                .contains(new Run(SECOND, true, 300, 20_140, 1_001, -1, 1_700_000_005_456L));
        assertThat(MANY.join(new Run(SECOND, false, 20_300, capacity, 0, 5, 5))).isPresent();
        assertThat(MANY.join(new Run(SECOND, false, 20_300, capacity + 1, 0, 5, 5)))
                .isEmpty();
        assertThat(MANY.join(new Run(SECOND, false, 20_301, 70, 0, 5, 5))).isEmpty();
        assertThat(MANY.join(new Run(FIRST, false, 20_300, 70, 0, 5, 5))).isEmpty();
        assertThat(PARTLY_TIMELESS.join(MANY)).isEmpty();
    }

    @Test
    void randomRunAndBlockSurviveEncoding() {
        Random random = new Random(SeededTestRunner.firstSeed(3));
        for (int i = 0; i < 5_000; i++) {
            long[] times = random.longs(3)
                    .map(n -> (n >>> (1 + random.nextInt(63))) - 1)
                    .sorted()
                    .toArray();
            ObjectId object = ObjectId.create(Instant.ofEpochMilli(random.nextLong() >>> 16), random);
            Run run = new Run(object, random.nextBoolean(), i, 1 + i, i, times[0], times[2]);
            Block block = new Block(0, 0, times[2], Optional.of(new RecordSummary(1 + i, times[0], times[1])));
            LogSegment segment = new LogSegment(0, i, object, 1, 1, List.of(block));

            assertThat(BatchReference.unpack(run.packed())).isEqualTo(run);
            assertThat(LogSegment.decode(LogSegment.key(PARTITION, 0), segment.encode()))
                    .isEqualTo(segment);
        }
    }

    @Test
    void truncatedRunOrSmallestTimestampBelowMinusOneIsDamage() {
        Bytes cut = ONE.packed().slice(0, ONE.packed().size() - 1);

        assertThatThrownBy(() -> BatchReference.unpack(cut)).isInstanceOf(UnreadableItemException.class);
        assertThatThrownBy(() ->
                        BatchReference.unpack(Bytes.concat(List.of(cut, StoredItemExample.bytes("ffffffffffffff01")))))
                .isInstanceOf(UnreadableItemException.class);
    }
}
