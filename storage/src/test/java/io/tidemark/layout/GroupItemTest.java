package io.tidemark.layout;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.ResultOrError;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigs;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.store.Item;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupItemTest {
    private static final TopicId FIRST = TopicId.parse("00000000-0000-4000-8000-000000000001");
    private static final TopicId SECOND = TopicId.parse("00000000-0000-4000-8000-000000000002");

    private final StoredItemExample golden = StoredItemExample.read("group.txt");

    @Test
    void encodingMatchesGoldenFile() {
        Group group = new Group(
                new GroupId("billing"),
                value(GroupConfigs.of(
                        Map.of("share.delivery.count.limit", "3", "errors.deadletterqueue.topic.name", "dlq.billing"))),
                Map.of(
                        FIRST,
                        new QueueEntry(FIRST, new TopicName("orders"), 0x0102030405060708L, QueueEntry.EARLIEST, true),
                        SECOND,
                        new QueueEntry(SECOND, new TopicName("a.b"), -9, 1_700_000_000_789L, false)),
                /* separatesDeadLetters= */ false,
                Set.of());
        GroupItem item = new GroupItem(group, 7);

        assertThat(new StoredItemExample(GroupItem.key(group.id()), item.encode()))
                .isEqualTo(golden);
        assertThat(GroupItem.decode(golden.key(), golden.item())).isEqualTo(item);
    }

    @Test
    void firstQueuesAreStoredAmongTheConfigsButAreNoConfig() {
        Item item = golden.with(
                "configs",
                new ItemValue.Dictionary(Map.of(
                        "errors.deadletterqueue.topic.name", ItemValue.of("dlq.billing"),
                        "tidemark.internal.first.queues", ItemValue.of("b50de6c3"))));

        GroupItem decoded = GroupItem.decode(golden.key(), item);

        assertThat(decoded.encode()).isEqualTo(item);
        assertThat(decoded.group().config().overrides()).containsOnlyKeys("errors.deadletterqueue.topic.name");
        assertThat(decoded.group().deadLetterTopicOf(new TopicName("orders"))).contains(new TopicName("dlq.billing"));
        assertThat(decoded.group().deadLetterTopicOf(new TopicName("a.b")))
                .contains(new TopicName("dlq.billing.a.b-9523f56a"));
    }

    @Test
    void groupThatSeparatesDeadLettersButHasNoFurtherQueueYetStoresAnEmptyList() {
        Item item = golden.with(
                "configs", new ItemValue.Dictionary(Map.of("tidemark.internal.first.queues", ItemValue.of(""))));

        GroupItem decoded = GroupItem.decode(golden.key(), item);

        assertThat(decoded.encode()).isEqualTo(item);
        assertThat(decoded.group().separatesDeadLetters()).isTrue();
        assertThat(decoded.group().firstQueues()).isEmpty();
    }

    @Test
    void configOfALaterReleaseSurvivesAChange() {
        Item item = golden.with("configs", new ItemValue.Dictionary(Map.of("share.later", ItemValue.of("x"))));
        GroupConfig stored = GroupItem.decode(golden.key(), item).group().config();

        GroupConfig changed = value(stored.altered(List.of(TopicConfigChange.set("share.delivery.count.limit", "2"))));

        assertThat(changed.overrides()).isEqualTo(Map.of("share.later", "x", "share.delivery.count.limit", "2"));
    }

    @Test
    void groupWithTheMostQueuesFitsIntoAnItemAndTakesNoMore() {
        Group group = Group.unused(new GroupId("g".repeat(GroupId.MAX_SIZE_BYTES)));
        for (int i = 0; i < Group.MAX_QUEUES; i++) {
            group = value(group.withQueue(longQueue(i)));
        }

        assertThat(ItemSize.bytes(GroupItem.key(group.id()), new GroupItem(group, 1).encode()))
                .as("with room for configs")
                .isLessThan(ItemSize.MAX_ITEM_BYTES - 65_536);
        assertThat(group.withQueue(longQueue(0).asReady())).isInstanceOf(ResultOrError.Success.class);
        assertThat(group.withQueue(longQueue(-1))).isInstanceOf(ResultOrError.Failure.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v", "revision", "configs", "queues"})
    void damagedAttributeIsReported(String attribute) {
        assertUnreadable(golden.with(attribute, ItemValue.of("?")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"01", "0102030405060708fffffffffffffffe01", "0102030405060708fffffffffffffffd016f7264657273"})
    void damagedQueueIsReported(String hex) {
        ItemValue queue = ItemValue.of(StoredItemExample.bytes(hex));

        assertUnreadable(golden.with("queues", new ItemValue.Dictionary(Map.of(FIRST.toString(), queue))));
    }

    @Test
    void invalidConfigIsReported() {
        assertUnreadable(golden.with(
                "configs", new ItemValue.Dictionary(Map.of("share.delivery.count.limit", ItemValue.of("many")))));
    }

    private void assertUnreadable(Item item) {
        assertThatThrownBy(() -> GroupItem.decode(golden.key(), item))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("group billing");
    }

    private static QueueEntry longQueue(int number) {
        TopicName name = new TopicName("t".repeat(TopicName.MAX_LENGTH));
        return new QueueEntry(new TopicId(new UUID(1, number)), name, number, QueueEntry.LATEST, false);
    }
}
