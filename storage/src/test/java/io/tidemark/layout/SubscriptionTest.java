package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor.Attempts;
import io.tidemark.layout.SubscriptionCursor.Lease;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.SubscriptionCursor.Totals;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the stored items of subscriptions: {@link Subscription} and {@link SubscriptionCursor}. */
final class SubscriptionTest {
    private static final TopicId TOPIC = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
    private static final SubscriptionAndPartition PARTITION =
            new SubscriptionAndPartition(new PartitionId(TOPIC, 17), new SubscriptionName("billing"));
    private static final Subscription SUBSCRIPTION = new Subscription(
            new TopicName("orders"),
            TOPIC,
            PARTITION.subscription(),
            new Settings("arn:aws:lambda:eu-central-1:123456789012:function:bill", Settings.EARLIEST, 100, 5, false),
            Optional.of(new TopicName("orders.billing.dead")),
            false,
            4_711);
    private static final SubscriptionCursor CURSOR = new SubscriptionCursor(
            4_711,
            1_042,
            State.WAITING,
            Optional.of(new Lease(-9, Instant.ofEpochMilli(1_700_000_330_000L))),
            new Attempts(1, 6, 2, Instant.ofEpochMilli(1_700_000_900_000L), 10, "no such account"),
            new Totals(3, 12),
            Optional.of(2_000L),
            815);

    @Test
    void subscriptionEncodingMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("subscription.txt");

        assertThat(new StoredItemExample(SUBSCRIPTION.key(), SUBSCRIPTION.encode()))
                .isEqualTo(golden);
        assertThat(Subscription.decode(golden.key(), golden.item())).isEqualTo(SUBSCRIPTION);
    }

    @Test
    void subscriptionThatDecodesHasOneMoreAttribute() {
        Subscription decoding = new Subscription(
                SUBSCRIPTION.topic(),
                TOPIC,
                SUBSCRIPTION.name(),
                new Settings("f", 0, 1, 1, true),
                Optional.empty(),
                false,
                1);

        assertThat(decoding.encode().attribute("decode")).contains(ItemValue.of(1));
        assertThat(Subscription.decode(decoding.key(), decoding.encode())).isEqualTo(decoding);
    }

    @Test
    void subscriptionCursorEncodingMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("subscription-cursor.txt");

        assertThat(new StoredItemExample(SubscriptionCursor.key(PARTITION), CURSOR.encode()))
                .isEqualTo(golden);
        assertThat(SubscriptionCursor.decode(golden.key(), golden.item())).isEqualTo(CURSOR);
        assertThat(SubscriptionCursor.subscriptionOf(golden.key())).isEqualTo(PARTITION.subscription());
    }

    @Test
    void initialDeliveryPositionIsEncodedAsInGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("subscription-cursor-new.txt");
        SubscriptionCursor first = SubscriptionCursor.first(SUBSCRIPTION, 7);

        assertThat(new StoredItemExample(SubscriptionCursor.key(PARTITION), first.encode()))
                .isEqualTo(golden);
        assertThat(SubscriptionCursor.decode(golden.key(), golden.item())).isEqualTo(first);
    }

    @Test
    void storedCursorWithMissingOrInvalidAttributeIsRejected() {
        StoredItemExample golden = StoredItemExample.read("subscription-cursor.txt");
        for (String attribute : List.of(
                "v",
                "sub",
                "next",
                "state",
                "lease",
                "batch",
                "tries",
                "refusals",
                "after",
                "row",
                "error",
                "skipped",
                "dead",
                "rev")) {
            assertThatThrownBy(() -> SubscriptionCursor.decode(golden.key(), golden.without(attribute)))
                    .isInstanceOf(UnreadableItemException.class)
                    .hasMessageContaining("attribute " + attribute);
        }
        assertThatThrownBy(() -> SubscriptionCursor.decode(golden.key(), golden.with("state", ItemValue.of("asleep"))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("a known state");
    }

    @Test
    void keysOfSubscriptionsAndCursorsAreNotMistakenForKeysOfHeads() {
        assertThat(PartitionHead.partitionOf(PartitionHead.key(PARTITION.partition())))
                .contains(PARTITION.partition());
        assertThat(PartitionHead.partitionOf(SubscriptionCursor.key(PARTITION))).isEmpty();
        assertThat(PartitionHead.partitionOf(SUBSCRIPTION.key())).isEmpty();
    }

    @Test
    void subscriptionWithFiltersMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(5, "subscription.txt");
        Subscription filtered = with(List.of("{\"value\":{\"type\":[\"paid\"]}}", "{\"key\":[\"k\"]}"));

        assertThat(new StoredItemExample(filtered.key(), filtered.encode())).isEqualTo(golden);
        assertThat(Subscription.decode(golden.key(), golden.item())).isEqualTo(filtered);
    }

    @Test
    void replayMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(6, "subscription-replay.txt");
        Replay.Selection selection = new Replay.Selection(1_000, 2_000, "{\"where\":\"city=Oslo\"}");
        Subscription replay = with(List.of("{\"key\":[\"k\"]}")).replayWith(new Replay(3_000, selection), 4_712);

        assertThat(new StoredItemExample(replay.key(), replay.encode())).isEqualTo(golden);
        assertThat(Subscription.decode(golden.key(), golden.item())).isEqualTo(replay);
    }

    /** Earlier releases read a subscription only if it has version 2. */
    @Test
    void versionFollowsTheFiltersInEachUpdate() {
        try (EmbeddedStore store = EmbeddedStore.inMemory()) {
            store.items().put(SUBSCRIPTION.key(), SUBSCRIPTION.encode(), List.of());
            for (Subscription next : List.of(with(List.of("{}")), with(List.of()), SUBSCRIPTION)) {
                store.items().update(next.key(), next.settingsUpdate());

                Item stored = store.items().get(next.key()).orElseThrow();
                assertThat(stored).isEqualTo(next.encode());
                assertThat(stored.attribute("v"))
                        .contains(ItemValue.of(next.settings().filters().isEmpty() ? 2 : 5));
            }
        }
    }

    private static Subscription with(List<String> filters) {
        Settings settings = new Settings(
                SUBSCRIPTION.settings().function(),
                Settings.EARLIEST,
                100,
                5,
                false,
                filters,
                Duration.ofMillis(1_500));
        return new Subscription(
                SUBSCRIPTION.topic(), TOPIC, SUBSCRIPTION.name(), settings, SUBSCRIPTION.deadLetters(), false, 4_711);
    }
}
