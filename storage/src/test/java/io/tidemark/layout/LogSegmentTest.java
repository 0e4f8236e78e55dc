package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogSegmentTest {
    private static final PartitionId PARTITION =
            new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
    private static final ObjectId OBJECT = new ObjectId(StoredItemExample.bytes("018bcfe5687b0102030405060708090a"));
    private static final Block FIRST = new Block(42, 0, 1_700_000_005_456L);
    private static final LogSegment SEGMENT =
            new LogSegment(40, 1_045, OBJECT, 300_000, 1_700_000_000_456L, List.of(FIRST, new Block(700, 262_200, -1)));
    private static final StoredItemExample GOLDEN = StoredItemExample.read("segment.txt");

    @Test
    void encodedSegmentMatchesGoldenFile() {
        assertThat(new StoredItemExample(LogSegment.key(PARTITION, 40), SEGMENT.encode()))
                .isEqualTo(GOLDEN);
        assertThat(LogSegment.decode(GOLDEN.key(), GOLDEN.item())).isEqualTo(SEGMENT);
    }

    @Test
    void segmentWithExtremeTimestampsIsDecodedUnchanged() {
        LogSegment extreme = new LogSegment(
                0,
                9,
                OBJECT,
                30,
                1,
                List.of(new Block(0, 0, Long.MAX_VALUE), new Block(5, 10, -1), new Block(6, 20, Long.MAX_VALUE)));

        assertThat(LogSegment.decode(LogSegment.key(PARTITION, 0), extreme.encode()))
                .isEqualTo(extreme);
        assertThat(extreme.maxTimestampMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void objectKeyContainsTopicIdPartitionObjectIdAndBaseOffset() {
        String key = SEGMENT.objectKey(PARTITION);

        assertThat(key)
                .isEqualTo("segments/0f8fad5b-d9cb-469f-a165-70867728950e/17/" + OBJECT.ulid()
                        + "/00000000000000000042.log");
        assertThat(LogSegment.objectOfKey(key)).contains(OBJECT);
        assertThat(LogSegment.objectOfKey("data/" + OBJECT.ulid())).isEmpty();
    }

    @Test
    void segmentAbove2GiBIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LogSegment(0, 9, OBJECT, 1, 1, List.of(new Block(0, 0, 1), new Block(5, -1, 1))))
                .withMessageContaining("larger than 2 GiB");
        assertThatIllegalArgumentException().isThrownBy(() -> new LogSegment(0, 9, OBJECT, -1, 1, List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> new LogSegment(10, 9, OBJECT, 1, 1, List.of()));
    }

    @Test
    void segmentWithInvalidAttributeIsRejected() {
        for (String blocks :
                List.of("02", "0200ffffffffffffffffffff01", "000000" + "01ffffffff0700" + "01ffffffff0700")) {
            assertThatThrownBy(() -> LogSegment.decode(
                            GOLDEN.key(), GOLDEN.with("blocks", ItemValue.of(StoredItemExample.bytes(blocks)))))
                    .as(blocks)
                    .isInstanceOf(UnreadableItemException.class);
        }
        assertThatThrownBy(() -> LogSegment.decode(GOLDEN.key(), GOLDEN.with("last", ItemValue.of(39))))
                .isInstanceOf(UnreadableItemException.class);
        assertThatThrownBy(
                        () -> LogSegment.decode(GOLDEN.key(), GOLDEN.with("object", ItemValue.of(Bytes.utf8("short")))))
                .isInstanceOf(UnreadableItemException.class);
    }
}
