package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The progress of a subscription in one partition. Every change replaces the whole item with compare-and-set.
 *
 * <p>The item has the same partition key as the {@link PartitionHead}, and the sort key {@code V#<name>}.
 *
 * @param subscription the {@link Subscription#incarnationId}, which distinguishes this subscription from a deleted one
 *     with the same name
 * @param next the offset at which delivery continues
 * @param lease the lease of the worker that is delivering records now, if any
 * @param until delivery ends before this offset; empty if it never ends
 * @param revision a new random number for each change
 */
public record SubscriptionCursor(
        long subscription,
        long next,
        State state,
        Optional<Lease> lease,
        Attempts attempts,
        Totals totals,
        Optional<Long> until,
        long revision) {
    private static final String PREFIX = "V#";
    private static final String HIGHEST = "~";
    private static final AttributePath REVISION = AttributePath.of("rev");
    private static final String SUBSCRIPTION = "sub";
    private static final String NEXT = "next";
    private static final String STATE = "state";
    private static final String HOLDER = "holder";
    private static final String LEASE_END = "lease";
    private static final String BATCH_SIZE = "batch";
    private static final String TRIES = "tries";
    private static final String REFUSALS = "refusals";
    private static final String NOT_BEFORE = "after";
    private static final String DEAD_IN_A_ROW = "row";
    private static final String ERROR = "error";
    private static final String SKIPPED = "skipped";
    private static final String DEAD = "dead";
    private static final String HANDLED = "handled";
    private static final String UNCOMPARED = "uncompared";
    private static final String UNTIL = "until";

    /** The delivery state. Stored as the constant's name in lower case. */
    public enum State {
        ACTIVE,
        /** A user has paused the subscription. */
        PAUSED,
        /**
         * Delivery is blocked, because the subscriber's function keeps failing on one record. The record is retried
         * every 15 minutes.
         */
        WAITING;

        private String stored() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A lock that expires. Only its holder may deliver the records of this subscription and partition.
     *
     * @param holder the random id of the delivery worker that holds the lease
     * @param end when the lease expires, with millisecond precision
     */
    public record Lease(long holder, Instant end) {}

    /**
     * Retry state for invoking the subscribed function.
     *
     * @param batchSize maximum number of records in the next invocation; 0 means the subscription's own limit. It is
     *     lowered after a failure, to find the record that fails.
     * @param tries how often the function has failed on the first undelivered record
     * @param refusals how often the function was unreachable since its last response
     * @param notBefore earliest time of the next invocation, with millisecond precision
     * @param deadInARow number of failing records sent to the dead-letter topic since the last successful delivery. If
     *     there are too many, the function is probably broken, and delivery blocks.
     * @param lastError why the last invocation failed; empty if it succeeded
     */
    public record Attempts(
            int batchSize, int tries, int refusals, Instant notBefore, int deadInARow, String lastError) {
        public static final Attempts NONE = new Attempts(0, 0, 0, Instant.EPOCH, 0, "");

        public Attempts withError(String error) {
            return new Attempts(batchSize, tries, refusals, notBefore, deadInARow, error);
        }
    }

    /**
     * Totals since the subscription was created.
     *
     * @param skipped number of offsets that were deleted before they were delivered
     * @param deadLetters number of records sent to the dead-letter topic
     * @param handled number of records that the function has handled; only a replay counts them
     * @param uncompared number of records that a replay has left out because its conditions could not read them
     */
    public record Totals(long skipped, long deadLetters, long handled, long uncompared) {
        public Totals(long skipped, long deadLetters) {
            this(skipped, deadLetters, 0, 0);
        }

        public Totals plus(long moreSkipped, long moreDeadLetters, long moreHandled) {
            return new Totals(skipped + moreSkipped, deadLetters + moreDeadLetters, handled + moreHandled, uncompared);
        }

        public Totals plusUncompared(long more) {
            return new Totals(skipped, deadLetters, handled, uncompared + more);
        }
    }

    /**
     * Returns the cursor of a new subscription.
     *
     * <p>A subscription that redelivers failed records ({@link Subscription#isRedrive}) must deliver nothing until a
     * user asks for it. So its end offset ({@link #until}) starts at {@code next}. Each redrive request raises the end
     * offset. A replay begins that way too, so it sends nothing from a partition that is added later.
     *
     * @param next the offset at which delivery starts
     */
    public static SubscriptionCursor first(Subscription subscription, long next) {
        return new SubscriptionCursor(
                subscription.incarnationId(),
                next,
                subscription.paused() ? State.PAUSED : State.ACTIVE,
                Optional.empty(),
                Attempts.NONE,
                new Totals(0, 0),
                subscription.isRedrive() || subscription.isReplay() ? Optional.of(next) : Optional.empty(),
                0);
    }

    public static ItemKey key(SubscriptionAndPartition id) {
        return new ItemKey(
                PartitionItemKeys.partitionKey(id.partition()),
                PREFIX + id.subscription().value());
    }

    /** Returns the query for the cursors of all subscriptions in a partition. */
    public static ItemRangeQuery range(PartitionId partition, int limit) {
        return ItemRangeQuery.ascending(PartitionItemKeys.partitionKey(partition), PREFIX, PREFIX + HIGHEST, limit);
    }

    /** Returns the name of the subscription to which the cursor with this key belongs. */
    public static SubscriptionName subscriptionOf(ItemKey key) {
        return new SubscriptionName(key.sortKey().substring(PREFIX.length()));
    }

    /**
     * Returns the offset at which delivery stops (exclusive). This is the last stable offset, or {@link #until} if that
     * is lower. {@code until} is set only for a redrive or a replay.
     */
    public long end(PartitionHead head) {
        return Math.min(head.lastStableOffset(), until.orElse(Long.MAX_VALUE));
    }

    public boolean isLeased(Instant now) {
        return lease.filter(held -> held.end().isAfter(now)).isPresent();
    }

    /** Returns whether a delivery worker other than {@code holder} has a lease that has not expired. */
    public boolean isLeasedToOther(long holder, Instant now) {
        return lease.filter(held -> held.holder() != holder && held.end().isAfter(now))
                .isPresent();
    }

    public SubscriptionCursor at(long offset) {
        return new SubscriptionCursor(subscription, offset, state, lease, attempts, totals, until, revision);
    }

    public SubscriptionCursor with(State newState, Attempts newAttempts) {
        return new SubscriptionCursor(subscription, next, newState, lease, newAttempts, totals, until, revision);
    }

    public SubscriptionCursor with(Totals newTotals) {
        return new SubscriptionCursor(subscription, next, state, lease, attempts, newTotals, until, revision);
    }

    public SubscriptionCursor with(Optional<Lease> newLease) {
        return new SubscriptionCursor(subscription, next, state, newLease, attempts, totals, until, revision);
    }

    /** Drops the failure counts and the retry delay, so that delivery can continue at once. Keeps a pause. */
    public SubscriptionCursor withoutFailures() {
        return with(state == State.PAUSED ? State.PAUSED : State.ACTIVE, Attempts.NONE);
    }

    /** Keeps a pause and the end of this cursor. */
    public SubscriptionCursor withProgressOf(SubscriptionCursor other) {
        return at(other.next)
                .with(state == State.PAUSED ? state : other.state, other.attempts)
                .with(other.totals);
    }

    /** Also changes the lease, so that its holder sees a seek to the offset of the running call. */
    public SubscriptionCursor soughtTo(long offset) {
        return at(offset).with(lease.map(held -> new Lease(held.holder, held.end.plusMillis(1))));
    }

    public SubscriptionCursor endingAt(long offset) {
        return new SubscriptionCursor(
                subscription, next, state, lease, attempts, totals, Optional.of(offset), revision);
    }

    public SubscriptionCursor withRevision(long newRevision) {
        return new SubscriptionCursor(subscription, next, state, lease, attempts, totals, until, newRevision);
    }

    /**
     * Returns the conditions for a compare-and-set write of the cursor. The write then fails if the stored cursor has
     * changed since this copy was read or written.
     */
    public List<ItemCondition> unchangedConditions() {
        return List.of(ItemFormatVersion.currentCondition(), ItemCondition.equal(REVISION, ItemValue.of(revision)));
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .set(SUBSCRIPTION, ItemValue.of(subscription))
                .set(NEXT, ItemValue.of(next))
                .set(STATE, ItemValue.of(state.stored()))
                .set(BATCH_SIZE, ItemValue.of(attempts.batchSize()))
                .set(TRIES, ItemValue.of(attempts.tries()))
                .set(REFUSALS, ItemValue.of(attempts.refusals()))
                .set(NOT_BEFORE, ItemValue.of(attempts.notBefore().toEpochMilli()))
                .set(DEAD_IN_A_ROW, ItemValue.of(attempts.deadInARow()))
                .set(ERROR, ItemValue.of(attempts.lastError()))
                .set(SKIPPED, ItemValue.of(totals.skipped()))
                .set(DEAD, ItemValue.of(totals.deadLetters()))
                .set(REVISION, ItemValue.of(revision));
        lease.ifPresent(held -> item.set(HOLDER, ItemValue.of(held.holder()))
                .set(LEASE_END, ItemValue.of(held.end().toEpochMilli())));
        until.ifPresent(offset -> item.set(UNTIL, ItemValue.of(offset)));
        if (totals.uncompared() > 0) {
            item.set(UNCOMPARED, ItemValue.of(totals.uncompared()));
        }
        return (totals.handled() == 0 ? item : item.set(HANDLED, ItemValue.of(totals.handled()))).build();
    }

    public static SubscriptionCursor decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("cursor " + key.partitionKey() + " " + key.sortKey(), item);
        return new SubscriptionCursor(
                attributes.number(SUBSCRIPTION),
                attributes.number(NEXT),
                state(attributes),
                item.attribute(HOLDER).map(_ -> new Lease(attributes.number(HOLDER), time(attributes, LEASE_END))),
                new Attempts(
                        Math.toIntExact(attributes.number(BATCH_SIZE)),
                        Math.toIntExact(attributes.number(TRIES)),
                        Math.toIntExact(attributes.number(REFUSALS)),
                        time(attributes, NOT_BEFORE),
                        Math.toIntExact(attributes.number(DEAD_IN_A_ROW)),
                        attributes.text(ERROR)),
                new Totals(
                        attributes.number(SKIPPED),
                        attributes.number(DEAD),
                        item.attribute(HANDLED).isPresent() ? attributes.number(HANDLED) : 0,
                        item.attribute(UNCOMPARED).isPresent() ? attributes.number(UNCOMPARED) : 0),
                item.attribute(UNTIL).map(_ -> attributes.number(UNTIL)),
                attributes.number(REVISION));
    }

    private static State state(AttributeReader attributes) {
        String stored = attributes.text(STATE);
        return Arrays.stream(State.values())
                .filter(candidate -> candidate.stored().equals(stored))
                .findFirst()
                .orElseThrow(() -> attributes.damaged(STATE, "a known state"));
    }

    private static Instant time(AttributeReader attributes, String name) {
        return Instant.ofEpochMilli(attributes.number(name));
    }
}
