package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.Mark.State;
import io.tidemark.queue.group.GroupId;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShareItemTest {
    private static final TopicId TOPIC = TopicId.parse("00000000-0000-4000-8000-000000000001");
    private static final GroupId GROUP = new GroupId("billing");

    private final StoredItemExample golden = StoredItemExample.read("share-item.txt");

    @Test
    void encodingMatchesGoldenFile() {
        List<Mark> mixed = List.of(
                new Mark(State.HELD, 2), Mark.DONE, Mark.DONE, new Mark(State.FREE, 1), new Mark(State.DEAD, 10));
        Map<LeaseToken, Lease> leases = Map.of(
                new LeaseToken(0x010203040506L),
                new Lease(40, 1_700_000_000_789L, mixed),
                new LeaseToken(0xffffffffffffL),
                new Lease(100, Lease.DUE, Collections.nCopies(200, new Mark(State.FREE, 1))));
        ShareItem item = new ShareItem(-9, 77, 500, leases, 2, 205, 6, 1_700_000_000_000L);

        assertThat(new StoredItemExample(ShareItem.key(new PartitionId(TOPIC, 3), GROUP), item.encode()))
                .isEqualTo(golden);
        assertThat(ShareItem.decode(golden.key(), golden.item())).isEqualTo(item);
    }

    @Test
    void encodingOfTheBoardMatchesGoldenFile() {
        StoredItemExample example = StoredItemExample.read("queue-board.txt");
        QueueBoard board = new QueueBoard(1_700_000_000_789L, 2_000, List.of(0, 3, 9));

        assertThat(new StoredItemExample(QueueBoard.key(TOPIC, GROUP), board.encode()))
                .isEqualTo(example);
        assertThat(QueueBoard.decode(example.key(), example.item())).isEqualTo(board);
    }

    @Test
    void largestItemStaysWithinItsLimit() {
        int each = Lease.MAX_OFFSETS / ShareItem.MAX_LEASES;
        List<Mark> withoutRuns = IntStream.range(0, each)
                .mapToObj(i -> new Mark(State.HELD, 1 + i % 2))
                .toList();
        Map<LeaseToken, Lease> leases = new HashMap<>();
        for (int i = 0; i < ShareItem.MAX_LEASES; i++) {
            leases.put(
                    new LeaseToken(i),
                    new Lease(Long.MAX_VALUE - 5_000 + (long) i * each, 4_000_000_000_001L, withoutRuns));
        }
        long most = Long.MAX_VALUE;
        ShareItem item = new ShareItem(-most, -most, most, leases, ShareItem.MAX_LEASES, Lease.MAX_OFFSETS, most, most);
        ItemKey key = ShareItem.key(new PartitionId(TOPIC, 999), new GroupId("g".repeat(GroupId.MAX_SIZE_BYTES)));

        assertThat(ItemSize.bytes(key, item.encode())).isLessThanOrEqualTo(ShareItem.MAX_SIZE_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v", "queue", "epoch", "next", "at", "lease", "count", "span", "skipped", "time"})
    void damagedAttributeIsReported(String attribute) {
        assertUnreadable(golden.without(attribute));
        assertUnreadable(golden.with(attribute, ItemValue.of("text")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"80", "00", "0081", "0041", "0081ff7f", "000101", "008101", "008100"})
    void damagedLeaseIsReported(String hex) {
        ItemValue damaged = ItemValue.of(StoredItemExample.bytes(hex));

        assertUnreadable(
                golden.with("lease", new ItemValue.Dictionary(Map.of("AQIDBAUG", damaged, "________", damaged))));
    }

    @Test
    void firstOffsetWithoutALeaseIsReported() {
        assertUnreadable(golden.with("lease", ItemValue.Dictionary.EMPTY));
    }

    private void assertUnreadable(Item item) {
        assertThatThrownBy(() -> ShareItem.decode(golden.key(), item))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("Q#billing");
    }
}
