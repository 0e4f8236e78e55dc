package io.tidemark.ops.copy;

import io.tidemark.common.ResultOrError;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stops in the copy whatever acts by itself, because the source may go on doing it. Does no I/O. */
final class Arrival {
    private Arrival() {}

    /** Returns the item for the target. */
    static ItemWithKey of(ItemWithKey entry) {
        ItemKey key = entry.key();
        if (key.equals(StoreLayout.key())) {
            // The first write of the copy has raised the target.
            return with(entry, StoreLayout.encode(StoreLayout.NEWEST));
        }
        return switch (kindOf(key)) {
            case "V" -> {
                Subscription old = Subscription.decode(key, entry.item());
                yield with(
                        entry,
                        new Subscription(
                                        old.topic(),
                                        old.topicId(),
                                        old.name(),
                                        old.settings(),
                                        old.deadLetters(),
                                        true,
                                        old.incarnationId(),
                                        old.replay())
                                .encode());
            }
            case "V#" -> {
                SubscriptionCursor old = SubscriptionCursor.decode(key, entry.item());
                yield new ItemWithKey(
                        key,
                        old.with(SubscriptionCursor.State.PAUSED, old.attempts())
                                .with(Optional.empty())
                                .encode());
            }
            case "F" -> {
                QueueFunctionItem old = QueueFunctionItem.decode(key, entry.item());
                QueueFunction paused =
                        old.function().with(QueueFunction.Stop.ALL).with(QueueFunction.Runs.NONE);
                yield with(entry, old.next(paused, old.revision()).encode());
            }
            case "T" -> {
                TopicItem old = TopicItem.decode(key, entry.item());
                yield old.topic().config().isTableEnabled()
                        ? with(entry, withoutTable(old).encode())
                        : entry;
            }
            default -> entry;
        };
    }

    /** Returns the command that starts again what {@link #of} has stopped. */
    static Optional<LogCopy.NextCommand> nextCommand(ItemWithKey entry) {
        return switch (kindOf(entry.key())) {
            // A redrive or a replay is resumed with its subscription.
            case "V" ->
                Optional.of(Subscription.decode(entry.key(), entry.item()))
                        .filter(old -> !old.isRedrive() && !old.isReplay())
                        .map(old -> new LogCopy.NextCommand(
                                List.of(
                                        "subscriptions",
                                        "resume",
                                        old.topic().value(),
                                        old.name().value()),
                                old.paused() && !isStoppedByCopy(entry)));
            case "F" ->
                Optional.of(QueueFunctionItem.decode(entry.key(), entry.item()))
                        .map(old -> new LogCopy.NextCommand(
                                List.of(
                                        "queues",
                                        "resume",
                                        old.topic().value(),
                                        old.group().value()),
                                old.function().isStopped() && !isStoppedByCopy(entry)));
            case "T" ->
                Optional.of(TopicItem.decode(entry.key(), entry.item()).topic())
                        .filter(old -> (old.config().isTableEnabled() || isStoppedByCopy(entry)) && !old.deleting())
                        .map(old -> new LogCopy.NextCommand(
                                List.of("tables", "enable", old.name().value()), false));
            default -> Optional.empty();
        };
    }

    private static boolean isStoppedByCopy(ItemWithKey entry) {
        return entry.item().attribute(UnfinishedCopy.STOPPED_BY_COPY).equals(Optional.of(revisionOf(entry)));
    }

    private static ItemValue revisionOf(ItemWithKey entry) {
        return ItemValue.of(
                switch (kindOf(entry.key())) {
                    case "T" -> TopicItem.decode(entry.key(), entry.item()).revision();
                    case "F" ->
                        QueueFunctionItem.decode(entry.key(), entry.item()).revision();
                    default -> 0;
                });
    }

    private static String kindOf(ItemKey key) {
        return key.partitionKey().startsWith("P#") && key.sortKey().startsWith("V#") ? "V#" : key.partitionKey();
    }

    private static TopicItem withoutTable(TopicItem old) {
        ResultOrError<TopicConfig> disabled = old.topic().config().with(TopicConfig.TABLE_ENABLE, "false");
        if (disabled instanceof ResultOrError.Success<TopicConfig> config) {
            return new TopicItem(old.topic().withConfig(config.value()), old.revision());
        }
        throw new CopyException(
                "The Iceberg table of the topic " + old.topic().name() + " cannot be disabled: " + disabled);
    }

    /** Keeps the attributes that a later release has added. */
    private static ItemWithKey with(ItemWithKey entry, Item changed) {
        Map<String, ItemValue> attributes = new HashMap<>(entry.item().attributes());
        attributes.putAll(changed.attributes());
        if (nextCommand(entry).filter(command -> !command.isPausedInSource()).isPresent()) {
            attributes.put(UnfinishedCopy.STOPPED_BY_COPY, revisionOf(entry));
        }
        return new ItemWithKey(entry.key(), new Item(attributes));
    }
}
