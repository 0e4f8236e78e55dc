package io.tidemark.delivery.subscription;

import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.TopicItem;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;

/**
 * Finds the redrive of a subscription, and the other way round. A redrive is a second subscription, which sends the dead
 * letters to the function of its <em>owner</em>. It must not outlive the owner, although it belongs to another topic.
 * Only the name of that topic connects the two. Thread-safe.
 */
public final class RedriveStore {
    /** The name of each redrive. Users cannot choose it. */
    public static final SubscriptionName NAME = new SubscriptionName("redrive");

    private final ItemStore items;

    RedriveStore(ItemStore items) {
        this.items = items;
    }

    /** Returns the redrive that a subscription needs for this topic of dead letters. Stores nothing. */
    public static Subscription redrive(
            Subscription owner, TopicName deadLetters, TopicId deadLettersId, long incarnationId) {
        Settings own = owner.settings();
        Settings settings =
                new Settings(own.function(), Settings.EARLIEST, own.batchSize(), own.tries(), own.decodes());
        return new Subscription(
                deadLetters, deadLettersId, NAME, settings, Optional.of(deadLetters), false, incarnationId);
    }

    /** Returns the redrive of a subscription, also if the subscription has turned its dead letters off since. */
    Optional<Subscription> of(TopicName topic, SubscriptionName owner) {
        return liveTopic(DeadLetterNames.forSubscription(topic.value(), owner.value()))
                .flatMap(deadLetters -> find(deadLetters, NAME));
    }

    /** Returns the topic whose records a subscription sends. For a redrive, that is the topic of its owner. */
    public static TopicName sourceOf(Subscription subscription) {
        if (!subscription.isRedrive()) {
            return subscription.topic();
        }
        return DeadLetterNames.ownerOf(subscription.topic().value())
                .map(owner -> new TopicName(owner.topic()))
                .orElse(subscription.topic());
    }

    /** Returns empty if the owner or its topic was deleted. */
    Optional<Subscription> ownerOf(Subscription redrive) {
        return DeadLetterNames.ownerOf(redrive.topic().value())
                .flatMap(owner -> liveTopic(owner.topic())
                        .flatMap(topic -> find(topic, new SubscriptionName(owner.subscription()))));
    }

    /**
     * Deletes the redrive of a subscription, if it has one. The cursor goes first, because that stops a running
     * delivery. After a crash in between, the item still shows that the deletion is not complete.
     */
    void deleteOf(TopicName topic, SubscriptionName owner) {
        liveTopic(DeadLetterNames.forSubscription(topic.value(), owner.value()))
                .filter(deadLetters ->
                        items.get(Subscription.key(deadLetters, NAME)).isPresent())
                .ifPresent(this::delete);
    }

    /** Deletes the redrive that reads this topic. */
    void delete(TopicId deadLetters) {
        items.delete(
                SubscriptionCursor.key(new SubscriptionAndPartition(new PartitionId(deadLetters, 0), NAME)), List.of());
        items.delete(Subscription.key(deadLetters, NAME), List.of());
    }

    private Optional<Subscription> find(TopicId topic, SubscriptionName name) {
        ItemKey key = Subscription.key(topic, name);
        return items.get(key).map(item -> Subscription.decode(key, item));
    }

    private Optional<TopicId> liveTopic(String name) {
        if (name.length() > TopicName.MAX_LENGTH) {
            return Optional.empty();
        }
        ItemKey key = TopicItem.key(new TopicName(name));
        return items.get(key)
                .map(item -> TopicItem.decode(key, item).topic())
                .filter(topic -> topic.name().value().equals(name) && !topic.deleting())
                .map(Topic::id);
    }
}
