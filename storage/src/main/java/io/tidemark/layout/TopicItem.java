package io.tidemark.layout;

import static java.util.stream.Collectors.toMap;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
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

/**
 * A topic, as stored in its item. The partition key is {@code T}. The sort key is the topic name, with '_' instead of
 * each '.'. Kafka does not allow two topics whose names differ only in these characters. Such topics have the same item
 * key, so only one of them can be created.
 *
 * @param revision how often the configs or the partition count were changed
 */
public record TopicItem(Topic topic, long revision) {
    public static final AttributePath CONFIGS = AttributePath.of("configs");
    public static final AttributePath REPLICAS = AttributePath.of("replicas");
    public static final AttributePath REVISION = AttributePath.of("revision");
    public static final AttributePath DELETING = AttributePath.of("deleting");
    public static final AttributePath PARTITIONS = AttributePath.of("partitions");
    public static final AttributePath GROWN = AttributePath.of("grown");

    private static final AttributePath ID = AttributePath.of("id");
    private static final AttributePath DEFAULTS = AttributePath.of("defaults");
    private static final AttributePath INHERITED = AttributePath.of("inherited");
    private static final String PARTITION_KEY = "T";
    private static final String HIGHEST_SORT_KEY = "~";
    private static final String NAME = "name";
    private static final String CREATED = "created";

    /** Returns the item of a new topic. */
    public static TopicItem first(Topic topic) {
        return new TopicItem(topic, 0);
    }

    /** Returns the key of the topic. Names that differ only in '.' and '_' have the same key. */
    public static ItemKey key(TopicName name) {
        return new ItemKey(PARTITION_KEY, name.value().replace('.', '_'));
    }

    /**
     * Returns the query for all topics, in the order of their keys.
     *
     * @param after the last sort key of the previous query; empty for the first query
     */
    public static ItemRangeQuery range(Optional<String> after, int limit) {
        ItemRangeQuery all = ItemRangeQuery.ascending(PARTITION_KEY, "!", HIGHEST_SORT_KEY, limit);
        return after.map(all::continuedAfter).orElse(all);
    }

    /** Returns conditions that are true while the topic exists with this id, even if it is marked as deleting. */
    public static List<ItemCondition> sameTopicConditions(TopicId id) {
        return List.of(ItemFormatVersion.currentCondition(), ItemCondition.equal(ID, value(id)));
    }

    /**
     * Returns conditions that are true only if the topic is unchanged since it was read, and is not marked as deleting.
     */
    public List<ItemCondition> unchangedConditions() {
        return List.of(
                ItemFormatVersion.currentCondition(),
                ItemCondition.equal(ID, value(topic.id())),
                ItemCondition.equal(REVISION, ItemValue.of(revision)),
                ItemCondition.absent(DELETING));
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .set(NAME, ItemValue.of(topic.name().value()))
                .set(ID, value(topic.id()))
                .set(PARTITIONS, ItemValue.of(topic.partitionCount()))
                .set(CREATED, ItemValue.of(topic.createdAt().toEpochMilli()))
                .set(REVISION, ItemValue.of(revision));
        configAttributes(topic.config()).forEach(item::set);
        topic.requestedReplicas().ifPresent(factor -> item.set(REPLICAS, ItemValue.of(factor)));
        if (topic.hasGrown()) {
            item.set(GROWN, ItemValue.of(1));
        }
        return topic.deleting() ? item.set(DELETING, ItemValue.of(1)).build() : item.build();
    }

    /** Adds the actions that store these configs to an update of the topic item. */
    public static void setConfig(ItemUpdate.Builder update, TopicConfig config) {
        configAttributes(config).forEach(update::set);
    }

    /**
     * Encodes the configs. Kafka's default values are not stored.
     *
     * <p>{@link #CONFIGS} has every value that applies, also one that comes from {@link #DEFAULTS}. So a release that
     * reads only this attribute keeps records equally long. {@link #INHERITED} has the values that no client has set.
     */
    private static Map<AttributePath, ItemValue> configAttributes(TopicConfig config) {
        if (config.defaults().isEmpty()) {
            return Map.of(CONFIGS, texts(config.overrides()));
        }
        Map<String, String> inherited = new HashMap<>(config.defaults());
        inherited.keySet().removeAll(config.overrides().keySet());
        Map<String, String> applied = new HashMap<>(inherited);
        applied.putAll(config.overrides());
        return Map.of(CONFIGS, texts(applied), DEFAULTS, texts(config.defaults()), INHERITED, texts(inherited));
    }

    static ItemValue texts(Map<String, String> values) {
        return new ItemValue.Dictionary(
                values.entrySet().stream().collect(toMap(Map.Entry::getKey, e -> ItemValue.of(e.getValue()))));
    }

    public static TopicItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("topic " + key.sortKey(), item);
        Topic topic = new Topic(
                new TopicName(attributes.text(NAME)),
                TopicId.parse(attributes.text(ID.attribute())),
                Math.toIntExact(attributes.number(PARTITIONS.attribute())),
                decodeConfig(attributes),
                Instant.ofEpochMilli(attributes.number(CREATED)),
                item.attribute(DELETING.attribute()).isPresent(),
                item.attribute(REPLICAS.attribute()).map(_ -> Math.toIntExact(attributes.number(REPLICAS))),
                item.attribute(GROWN.attribute()).isPresent());
        return new TopicItem(topic, attributes.number(REVISION));
    }

    private static TopicConfig decodeConfig(AttributeReader attributes) {
        Map<String, String> overrides = decodeTexts(attributes, CONFIGS);
        Map<String, String> defaults = Map.of();
        if (attributes.item().attribute(DEFAULTS.attribute()).isPresent()) {
            defaults = decodeTexts(attributes, DEFAULTS);
            overrides.entrySet().removeAll(decodeTexts(attributes, INHERITED).entrySet());
        }
        return TopicConfig.ofStored(overrides, defaults)
                .orElseThrow(refusal -> attributes.damaged(CONFIGS.attribute(), "valid: " + refusal.message()));
    }

    static Map<String, String> decodeTexts(AttributeReader attributes, AttributePath path) {
        Map<String, String> texts = new HashMap<>();
        attributes.map(path.attribute()).forEach((name, value) -> {
            if (!(value instanceof ItemValue.Text text)) {
                throw attributes.damaged(path.attribute(), "a map of strings");
            }
            texts.put(name, text.value());
        });
        return texts;
    }

    private static ItemValue value(TopicId id) {
        return ItemValue.of(id.toString());
    }

    /** Returns all stored topics in the order of their names, also those that are being deleted. Reads as the caller goes on. */
    public static Iterable<Topic> topics(ItemStore items, int itemsPerQuery) {
        return ItemIterator.each(
                items,
                range(Optional.empty(), itemsPerQuery),
                (key, item) -> decode(key, item).topic());
    }
}
