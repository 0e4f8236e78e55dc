package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.ResultOrError;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TopicItemTest {
    private static final TopicItem NEW = TopicItem.first(new Topic(
            new TopicName("a.b_c"),
            TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"),
            3,
            TopicConfig.DEFAULTS,
            Instant.ofEpochMilli(1_700_000_000_123L),
            false,
            Optional.empty()));

    private static final TopicItem DELETING = new TopicItem(
            new Topic(
                    new TopicName("orders"),
                    TopicId.parse("7c9e6679-7425-40de-944b-e07fc1f90ae7"),
                    1_000,
                    config(Map.of("cleanup.policy", "", "retention.ms", " +5 ")),
                    Instant.ofEpochMilli(1_700_000_000_456L),
                    true,
                    Optional.empty()),
            7);

    @Test
    void encodedItemsMatchGoldenFiles() {
        assertThat(encoded(NEW)).isEqualTo(StoredItemExample.read("topic-new.txt"));
        assertThat(encoded(DELETING)).isEqualTo(StoredItemExample.read("topic-deleting.txt"));
    }

    @Test
    void itemsInGoldenFilesAreDecoded() {
        assertThat(decoded(StoredItemExample.read("topic-new.txt"))).isEqualTo(NEW);
        assertThat(decoded(StoredItemExample.read("topic-deleting.txt"))).isEqualTo(DELETING);
    }

    @Test
    void replicationFactorAndDefaultsSurviveEncoding() {
        for (Map<String, String> set :
                List.of(Map.<String, String>of(), Map.of("retention.ms", "-1"), Map.of("retention.ms", "5"))) {
            TopicItem item = withUnlimitedDefaultRetention(set);

            assertThat(decoded(encoded(item))).isEqualTo(item);
        }
    }

    @Test
    void releaseThatReadsOnlyTheConfigsAppliesTheDefaultRetention() {
        StoredItemExample stored = encoded(withUnlimitedDefaultRetention(Map.of()));

        assertThat(stored.item().attribute("configs"))
                .contains(new ItemValue.Dictionary(Map.of("retention.ms", ItemValue.of("-1"))));
    }

    @Test
    void valueSetByAReleaseThatWritesOnlyTheConfigsIsAnOverride() {
        StoredItemExample stored = encoded(withUnlimitedDefaultRetention(Map.of()));
        Item changed = stored.with("configs", new ItemValue.Dictionary(Map.of("retention.ms", ItemValue.of("5"))));

        assertThat(TopicItem.decode(stored.key(), changed).topic().config().overrides())
                .isEqualTo(Map.of("retention.ms", "5"));
    }

    private static TopicItem withUnlimitedDefaultRetention(Map<String, String> overrides) {
        Topic plain = NEW.topic();
        TopicConfig config =
                ((ResultOrError.Success<TopicConfig>) TopicConfig.of(overrides, Map.of("retention.ms", "-1"))).value();
        return TopicItem.first(
                new Topic(plain.name(), plain.id(), 1, config, plain.createdAt(), false, Optional.of(3)));
    }

    @Test
    void topicNamesCollideIfTheyDifferOnlyInDotVersusUnderscore() {
        assertThat(TopicItem.key(new TopicName("a.b"))).isEqualTo(TopicItem.key(new TopicName("a_b")));
        assertThat(TopicItem.key(new TopicName("a.b"))).isNotEqualTo(TopicItem.key(new TopicName("a-b")));
    }

    @Test
    void storedItemInNewerFormatVersionIsRejected() {
        StoredItemExample golden = StoredItemExample.read("topic-new.txt");
        Item newer = golden.with("v", ItemValue.of(ItemFormatVersion.CURRENT + 1));

        assertThatThrownBy(() -> TopicItem.decode(golden.key(), newer))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("topic a_b_c has layout version 3");
    }

    @Test
    void topicItemWithInvalidConfigsIsRejected() {
        StoredItemExample golden = StoredItemExample.read("topic-new.txt");
        Item invalid = golden.with("configs", new ItemValue.Dictionary(Map.of("retention.ms", ItemValue.of("nope"))));
        Item noText = golden.with("configs", new ItemValue.Dictionary(Map.of("retention.ms", ItemValue.of(1))));

        assertThatThrownBy(() -> TopicItem.decode(golden.key(), invalid))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("'nope'");
        assertThatThrownBy(() -> TopicItem.decode(golden.key(), noText))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("a map of strings");
    }

    @Test
    void storedTopicWithMissingAttributeIsRejected() {
        StoredItemExample golden = StoredItemExample.read("topic-new.txt");
        for (String name : golden.item().attributes().keySet()) {
            Map<String, ItemValue> attributes = new HashMap<>(golden.item().attributes());
            attributes.remove(name);

            assertThatThrownBy(() -> TopicItem.decode(golden.key(), new Item(attributes)))
                    .isInstanceOf(UnreadableItemException.class)
                    .hasMessageContaining(name);
        }
    }

    private static StoredItemExample encoded(TopicItem topic) {
        return new StoredItemExample(TopicItem.key(topic.topic().name()), topic.encode());
    }

    private static TopicItem decoded(StoredItemExample golden) {
        return TopicItem.decode(golden.key(), golden.item());
    }

    private static TopicConfig config(Map<String, String> overrides) {
        return ((ResultOrError.Success<TopicConfig>) TopicConfig.of(overrides)).value();
    }
}
