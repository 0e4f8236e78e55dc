package io.tidemark.layout;

import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Calls;
import io.tidemark.queue.group.QueueFunction.Failure;
import io.tidemark.queue.group.QueueFunction.Pause;
import io.tidemark.queue.group.QueueFunction.Redrive;
import io.tidemark.queue.group.QueueFunction.Runs;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.queue.group.QueueFunction.Stop;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores a {@link QueueFunction}. The item has the partition key {@code F}, and the sort key {@code <topic id>#<group id>}.
 * Releases before 0.6.0 never read this partition key.
 *
 * <p>An empty text in "error" or "letters" means that there is no failure or no redrive. The maps "running" and "ends"
 * have the calls of earlier runs. "paused" is the end of the pause after a refusal, and "stopped" the pause of a user.
 * "stopped" and "narrowed" are left out while they are 0. Release 0.6.0 keeps them, but does not read them.
 *
 * @param revision random, and new with each write. So a write that arrives late cannot undo a later one.
 */
public record QueueFunctionItem(
        TopicId topicId, TopicName topic, GroupId group, QueueFunction function, long revision) {
    private static final String PARTITION_KEY = "F";
    private static final String SEPARATOR = "#";
    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final AttributePath QUEUE_ID = AttributePath.of("queue");
    private static final String CALL_COUNTS = "running";
    private static final String CALL_ENDS = "ends";
    private static final String STOP = "stopped";
    private static final String REDRIVE_BATCH = "narrowed";
    private static final List<Stop> STOP_BY_CODE = List.of(Stop.NONE, Stop.ALL, Stop.ALL_BUT_REDRIVE);

    public static ItemKey key(TopicId topic, GroupId group) {
        return new ItemKey(PARTITION_KEY, topic + SEPARATOR + group.value());
    }

    public ItemKey key() {
        return key(topicId, group);
    }

    /** Returns the query for the functions of all queues on a topic, or on all topics. */
    public static ItemRangeQuery range(Optional<TopicId> topic, int limit) {
        String prefix = topic.map(id -> id + SEPARATOR).orElse("");
        return ItemRangeQuery.ascending(
                PARTITION_KEY, prefix + GroupItem.LOWEST_SORT_KEY, prefix + GroupItem.HIGHEST_SORT_KEY, limit);
    }

    public QueueFunctionItem next(QueueFunction changed, long newRevision) {
        return new QueueFunctionItem(topicId, topic, group, changed, newRevision);
    }

    /** Returns the condition that nobody has written the item since it was read. */
    public ItemCondition unchangedCondition() {
        return ItemCondition.equal(REVISION, ItemValue.of(revision));
    }

    public ItemCondition sameQueueCondition() {
        return ItemCondition.equal(QUEUE_ID, ItemValue.of(function.queueId()));
    }

    /** Returns the write of this item. Unlike a put, it keeps the attributes that a later release has added. */
    public ItemUpdate updateWhen(ItemCondition condition) {
        ItemUpdate.Builder update = ItemUpdate.builder().when(condition);
        Map<String, ItemValue> attributes = new TreeMap<>(encode().attributes());
        attributes.forEach((name, value) -> update.set(AttributePath.of(name), value));
        Stream.of(STOP, REDRIVE_BATCH)
                .filter(name -> !attributes.containsKey(name))
                .forEach(name -> update.remove(AttributePath.of(name)));
        return update.build();
    }

    public Item encode() {
        Settings settings = function.settings();
        Optional<Failure> failure = function.lastFailure();
        Optional<Redrive> redrive = function.redrive();
        return new ItemBuilder()
                .set(REVISION, ItemValue.of(revision))
                .set("topic", ItemValue.of(topic.value()))
                .set(QUEUE_ID, ItemValue.of(function.queueId()))
                .set("function", ItemValue.of(settings.function()))
                .set("concurrency", ItemValue.of(settings.concurrency()))
                .set("batch", ItemValue.of(settings.batchSize()))
                .set("decode", ItemValue.of(settings.decodes() ? 1 : 0))
                .set("holder", ItemValue.of(function.runs().holder()))
                .set("leased", ItemValue.of(function.runs().leasedUntilMs()))
                .set(CALL_COUNTS, byRun(Calls::count))
                .set(CALL_ENDS, byRun(Calls::untilMs))
                .set("refusals", ItemValue.of(function.pause().refusals()))
                .set("paused", ItemValue.of(function.pause().untilMs()))
                .set("calls", ItemValue.of(function.pause().calls()))
                .set("error", ItemValue.of(failure.map(Failure::error).orElse("")))
                .set("failed", ItemValue.of(failure.map(Failure::atMs).orElse(0L)))
                .set(
                        "letters",
                        ItemValue.of(redrive.map(range -> range.deadLetters().toString())
                                .orElse("")))
                .set(
                        "dead",
                        ItemValue.of(redrive.map(range -> range.topic().value()).orElse("")))
                .set("next", ItemValue.of(redrive.map(Redrive::next).orElse(0L)))
                .set("end", ItemValue.of(redrive.map(Redrive::end).orElse(0L)))
                .setUnlessZero(REDRIVE_BATCH, redrive.map(Redrive::batchSize).orElse(0))
                .setUnlessZero(STOP, STOP_BY_CODE.indexOf(function.stop()))
                .build();
    }

    private ItemValue byRun(ToLongFunction<Calls> value) {
        return new ItemValue.Dictionary(function.runs().earlier().stream()
                .collect(Collectors.toMap(
                        calls -> Long.toString(calls.run()), calls -> ItemValue.of(value.applyAsLong(calls)))));
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static QueueFunctionItem decode(ItemKey key, Item item) {
        AttributeReader read = ItemFormatVersion.read("function of queue " + key.sortKey(), item);
        String[] ids = key.sortKey().split(SEPARATOR, 2);
        try {
            QueueFunction function = new QueueFunction(
                    read.number(QUEUE_ID),
                    new Settings(
                            read.text("function"),
                            Math.toIntExact(read.number("concurrency")),
                            Math.toIntExact(read.number("batch")),
                            read.number("decode") != 0),
                    new Runs(read.number("holder"), read.number("leased"), earlierCalls(read)),
                    new Pause(
                            Math.toIntExact(read.number("refusals")),
                            read.number("paused"),
                            Math.toIntExact(read.number("calls"))),
                    nonEmpty(read.text("error")).map(error -> new Failure(error, read.number("failed"))),
                    nonEmpty(read.text("letters"))
                            .map(id -> new Redrive(
                                    new TopicName(read.text("dead")),
                                    TopicId.parse(id),
                                    read.number("next"),
                                    read.number("end"),
                                    Math.toIntExact(read.numberOrZero(REDRIVE_BATCH)))),
                    STOP_BY_CODE.get(Math.toIntExact(read.numberOrZero(STOP))));
            return new QueueFunctionItem(
                    TopicId.parse(ids[0]),
                    new TopicName(read.text("topic")),
                    new GroupId(ids.length == 2 ? ids[1] : ""),
                    function,
                    read.number(REVISION));
        } catch (IllegalArgumentException | ArithmeticException | IndexOutOfBoundsException e) {
            throw new UnreadableItemException(read.name() + ": " + e.getMessage());
        }
    }

    private static List<Calls> earlierCalls(AttributeReader read) {
        AttributeReader counts = new AttributeReader(read.name(), new Item(read.map(CALL_COUNTS)));
        AttributeReader ends = new AttributeReader(read.name(), new Item(read.map(CALL_ENDS)));
        return read.map(CALL_COUNTS).keySet().stream()
                .sorted()
                .map(run -> new Calls(Long.parseLong(run), Math.toIntExact(counts.number(run)), ends.number(run)))
                .toList();
    }

    private static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(present -> !present.isEmpty());
    }
}
