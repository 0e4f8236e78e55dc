package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A subscription, which makes Tidemark deliver the records of a topic to a user's function. For each partition, a
 * {@link SubscriptionCursor} stores the progress of delivery.
 *
 * <p>The subscription's DynamoDB item has the partition key {@code V} and the sort key {@code <topic id>#<name>}.
 * While it has filters, it has a version that earlier releases refuse, because they would deliver every record.
 * So has a replay, which they would deliver without its mark.
 *
 * @param deadLetters the topic for records that the function cannot handle. If there is none, such a record blocks the
 *     delivery of its partition.
 * @param paused whether delivery is paused; each cursor has a copy of this flag
 * @param incarnationId a random id, so that a recreated subscription ignores the cursors of the deleted subscription
 */
public record Subscription(
        TopicName topic,
        TopicId topicId,
        SubscriptionName name,
        Settings settings,
        Optional<TopicName> deadLetters,
        boolean paused,
        long incarnationId,
        Optional<Replay> replay) {
    private static final String PARTITION_KEY = "V";
    private static final String SEPARATOR = "#";
    private static final String LOWEST = "!";
    private static final String HIGHEST = "~";
    private static final AttributePath INCARNATION_ID = AttributePath.of("stamp");
    private static final String TOPIC = "topic";
    private static final AttributePath FUNCTION = AttributePath.of("function");
    private static final String START = "start";
    private static final AttributePath BATCH_SIZE = AttributePath.of("batch");
    private static final AttributePath TRIES = AttributePath.of("tries");
    private static final AttributePath DEAD_LETTERS = AttributePath.of("dead");
    private static final AttributePath DECODES = AttributePath.of("decode");
    private static final AttributePath PAUSED = AttributePath.of("paused");
    private static final AttributePath FILTERS = AttributePath.of("filters");
    private static final AttributePath BATCH_WINDOW = AttributePath.of("window");
    private static final String REPLAY = "replay";
    private static final String TO = "to";
    private static final AttributePath CONDITIONS = AttributePath.of("where");
    private static final long VERSION_WITH_FILTERS = 5;
    private static final long VERSION_OF_REPLAY = 6;

    /** Creates a subscription that is no replay. */
    public Subscription(
            TopicName topic,
            TopicId topicId,
            SubscriptionName name,
            Settings settings,
            Optional<TopicName> deadLetters,
            boolean paused,
            long incarnationId) {
        this(topic, topicId, name, settings, deadLetters, paused, incarnationId, Optional.empty());
    }

    /**
     * What makes a subscription the replay of another one, its <em>owner</em>. Only their names connect the two.
     *
     * @param mark when the replay was started, in epoch milliseconds. Each of its records has this in a header.
     */
    public record Replay(long mark, Selection selection) {
        public static final String HEADER = "tidemark-replay";

        private static final String SUFFIX = "-replay";
        private static final String DROPPED = "conditions that are not kept";

        /** The records with {@code fromMs <= timestamp < toMs} that meet these parameters of a read, in JSON or empty. */
        public record Selection(long fromMs, long toMs, String conditions) {}

        /** Conditions can name a key, which an erasure does not find here. So they must not stay for ever. */
        public boolean hasOldConditions(long nowMs) {
            return nowMs - mark > Duration.ofHours(1).toMillis()
                    && selection.conditions().startsWith("{");
        }

        /** Returns empty if the name would be too long. */
        public static Optional<SubscriptionName> nameFor(SubscriptionName owner) {
            return SubscriptionName.parse(owner + SUFFIX).toOptional();
        }

        public static SubscriptionName ownerOf(SubscriptionName replay) {
            return new SubscriptionName(replay.value().replaceFirst(SUFFIX + "$", ""));
        }
    }

    /**
     * What a user chooses for a subscription.
     *
     * @param function the ARN of a Lambda function; on the local server a URL
     * @param start where delivery begins, as in Kafka's ListOffsets: a time in epoch milliseconds, -1 for the end of
     *     the log, or -2 for its beginning
     * @param batchSize maximum number of records in one invocation of the function
     * @param tries maximum number of tries for a failing record
     * @param decodes whether the function gets JSON for each key and value that has a schema
     * @param filters patterns as JSON. If there are any, the function gets only the records that match one.
     * @param batchWindow how long a delivery waits for a full batch, in whole milliseconds
     */
    public record Settings(
            String function,
            long start,
            int batchSize,
            int tries,
            boolean decodes,
            List<String> filters,
            Duration batchWindow) {
        public static final long LATEST = -1;
        public static final long EARLIEST = -2;

        public Settings {
            filters = List.copyOf(filters);
        }

        /** Creates the settings of a subscription that gets each record at once. */
        public Settings(String function, long start, int batchSize, int tries, boolean decodes) {
            this(function, start, batchSize, tries, decodes, List.of(), Duration.ZERO);
        }
    }

    public static ItemKey key(TopicId topic, SubscriptionName name) {
        return new ItemKey(PARTITION_KEY, topic + SEPARATOR + name);
    }

    public ItemKey key() {
        return key(topicId, name);
    }

    /** Returns the name of the subscription with this key. */
    public static SubscriptionName nameOf(ItemKey key) {
        return new SubscriptionName(key.sortKey().split(SEPARATOR, 2)[1]);
    }

    /** Returns the query for the subscriptions of a topic. If no topic is given, the query covers all topics. */
    public static ItemRangeQuery range(Optional<TopicId> topic, int limit) {
        String prefix = topic.map(id -> id + SEPARATOR).orElse("");
        return ItemRangeQuery.ascending(PARTITION_KEY, prefix + LOWEST, prefix + HIGHEST, limit);
    }

    /**
     * Returns whether this subscription redelivers dead letters: records that the function could not handle. Such a
     * subscription reads the dead-letter topic. If a record fails again, it goes back to that same topic.
     */
    public boolean isRedrive() {
        return deadLetters.equals(Optional.of(topic));
    }

    public boolean isReplay() {
        return replay.isPresent();
    }

    /** Returns the replay that has the settings of this subscription. It is not paused. Stores nothing. */
    public Subscription replayWith(Replay wanted, long replayId) {
        Settings own = new Settings(
                settings.function(),
                wanted.selection().fromMs(),
                settings.batchSize(),
                settings.tries(),
                settings.decodes(),
                settings.filters(),
                Duration.ZERO);
        return new Subscription(
                topic,
                topicId,
                Replay.nameFor(name).orElseThrow(),
                own,
                deadLetters,
                false,
                replayId,
                Optional.of(wanted));
    }

    /** Returns conditions that fail if the subscription was deleted, even if a new one has the same name. */
    public List<ItemCondition> sameSubscriptionConditions() {
        return List.of(
                ItemCondition.atMost(ItemFormatVersion.PATH, VERSION_OF_REPLAY),
                ItemCondition.equal(INCARNATION_ID, ItemValue.of(incarnationId)));
    }

    /**
     * Returns the DynamoDB update that saves the editable settings of this subscription. The update does not write the
     * {@code paused} flag, so it cannot undo a concurrent pause or resume.
     */
    public ItemUpdate settingsUpdate() {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .set(FUNCTION, ItemValue.of(settings.function()))
                .set(BATCH_SIZE, ItemValue.of(settings.batchSize()))
                .set(TRIES, ItemValue.of(settings.tries()))
                .set(ItemFormatVersion.PATH, ItemValue.of(version()));
        sameSubscriptionConditions().forEach(update::when);
        Item item = encode();
        for (AttributePath optional : List.of(DECODES, DEAD_LETTERS, FILTERS, BATCH_WINDOW)) {
            item.attribute(optional.attribute())
                    .ifPresentOrElse(value -> update.set(optional, value), () -> update.remove(optional));
        }
        return update.build();
    }

    private long version() {
        if (isReplay()) {
            return VERSION_OF_REPLAY;
        }
        return settings.filters().isEmpty() ? ItemFormatVersion.CURRENT : VERSION_WITH_FILTERS;
    }

    /** Returns the update that pauses or resumes the stored subscription, and changes nothing else. */
    public ItemUpdate pausedUpdate(boolean isPaused) {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .set(PAUSED, ItemValue.of(isPaused ? 1 : 0))
                .remove(AttributePath.of(UnfinishedCopy.STOPPED_BY_COPY));
        sameSubscriptionConditions().forEach(update::when);
        return update.build();
    }

    /** The new text is no JSON, so that no delivery can take it for a selection of all records. */
    public ItemUpdate droppedConditionsUpdate() {
        ItemUpdate.Builder update = ItemUpdate.builder().set(CONDITIONS, ItemValue.of(Replay.DROPPED));
        sameSubscriptionConditions().forEach(update::when);
        return update.build();
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .version(version())
                .set(TOPIC, ItemValue.of(topic.value()))
                .set(FUNCTION, ItemValue.of(settings.function()))
                .set(START, ItemValue.of(settings.start()))
                .set(BATCH_SIZE, ItemValue.of(settings.batchSize()))
                .set(TRIES, ItemValue.of(settings.tries()))
                .set(PAUSED, ItemValue.of(paused ? 1 : 0))
                .set(INCARNATION_ID, ItemValue.of(incarnationId));
        deadLetters.ifPresent(name -> item.set(DEAD_LETTERS, ItemValue.of(name.value())));
        if (settings.decodes()) {
            item.set(DECODES, ItemValue.of(1));
        }
        if (!settings.filters().isEmpty()) {
            item.set(
                    FILTERS,
                    new ItemValue.Sequence(
                            settings.filters().stream().map(ItemValue::of).toList()));
        }
        if (!settings.batchWindow().isZero()) {
            item.set(BATCH_WINDOW, ItemValue.of(settings.batchWindow().toMillis()));
        }
        replay.ifPresent(own -> item.set(REPLAY, ItemValue.of(own.mark()))
                .set(TO, ItemValue.of(own.selection().toMs()))
                .set(CONDITIONS, ItemValue.of(own.selection().conditions())));
        return item.build();
    }

    public static Subscription decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("subscription " + key.sortKey(), item, VERSION_OF_REPLAY);
        boolean isReplay = attributes.version() == VERSION_OF_REPLAY;
        boolean hasFilters = attributes.version() == VERSION_WITH_FILTERS
                || (isReplay && item.attribute(FILTERS.attribute()).isPresent());
        return new Subscription(
                new TopicName(attributes.text(TOPIC)),
                TopicId.parse(key.sortKey().split(SEPARATOR, 2)[0]),
                nameOf(key),
                new Settings(
                        attributes.text(FUNCTION.attribute()),
                        attributes.number(START),
                        Math.toIntExact(attributes.number(BATCH_SIZE)),
                        Math.toIntExact(attributes.number(TRIES)),
                        item.attribute(DECODES.attribute()).isPresent(),
                        hasFilters ? filters(attributes) : List.of(),
                        item.attribute(BATCH_WINDOW.attribute())
                                .map(_ -> Duration.ofMillis(attributes.number(BATCH_WINDOW)))
                                .orElse(Duration.ZERO)),
                item.attribute(DEAD_LETTERS.attribute())
                        .map(_ -> new TopicName(attributes.text(DEAD_LETTERS.attribute()))),
                attributes.number(PAUSED) != 0,
                attributes.number(INCARNATION_ID),
                isReplay ? Optional.of(replay(attributes)) : Optional.empty());
    }

    private static Replay replay(AttributeReader attributes) {
        String conditions = attributes.text(CONDITIONS.attribute());
        return new Replay(
                attributes.number(REPLAY),
                new Replay.Selection(attributes.number(START), attributes.number(TO), conditions));
    }

    private static List<String> filters(AttributeReader attributes) {
        return attributes.list(FILTERS.attribute()).stream()
                .map(value -> {
                    if (value instanceof ItemValue.Text pattern) {
                        return pattern.value();
                    }
                    throw attributes.damaged(FILTERS.attribute(), "a list of strings");
                })
                .toList();
    }
}
