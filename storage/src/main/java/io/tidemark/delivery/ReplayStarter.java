package io.tidemark.delivery;

import static io.tidemark.delivery.SubscriptionCreator.refused;

import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.log.IsolationLevel;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.TimeRangeService;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Starts a replay. A replay is a second subscription on the same topic as the subscription that owns it. Its cursors
 * end after the last record of a time range. Thread-safe.
 */
record ReplayStarter(
        SubscriptionStore store,
        SubscriptionCreator creation,
        SubscriptionStartOffsetLookup startFinder,
        TimeRangeService ranges,
        RuntimeEnvironment environment) {
    /** A page with only the offset of one record. Every record counts as too large, so it comes without its content. */
    private static final PageLimits ONE_OFFSET = new PageLimits(
            /* maxRecords= */ 1, /* maxBytes= */ 1, /* sizeOf= */ _ -> Integer.MAX_VALUE, RequestDeadline.NONE);

    /**
     * Starts a replay. A subscription has at most one, so the previous replay is deleted if it is replaceable. If it is
     * not, a request for the same records counts as a retry, and completes a start that may have been interrupted. A
     * request for other records is refused.
     *
     * @param isReplaceable whether the previous replay has finished, or the caller has asked to restart it
     */
    ResultOrError<Subscription> start(
            Topic topic, Subscription owner, Replay.Selection wanted, Predicate<Subscription> isReplaceable) {
        if (owner.isRedrive()
                || owner.isReplay()
                || Replay.nameFor(owner.name()).isEmpty()) {
            return refused("Cannot replay a redrive, a replay, or a subscription whose name is longer"
                    + " than 57 characters.");
        }
        Optional<Subscription> last =
                store.find(topic.id(), Replay.nameFor(owner.name()).orElseThrow());
        if (last.isPresent() && !last.get().isReplay()) {
            return refused(
                    "The replay needs the name " + last.get().name() + ", but another subscription already uses it.");
        }
        Optional<Subscription> running = last.filter(isReplaceable.negate());
        if (running.flatMap(Subscription::replay)
                .filter(replay -> !replay.selection().equals(wanted))
                .isPresent()) {
            return refused("A replay of different records has not finished."
                    + " Wait for it, or delete the subscription "
                    + running.get().name() + ".");
        }
        // Each replayed record carries this mark in a header, and a handler may ignore a mark that is not higher than
        // the last one. So the mark must increase even if the clock does not.
        long mark = Math.max(
                environment.clock().millis(),
                last.flatMap(Subscription::replay).map(Replay::mark).orElse(0L) + 1);
        Subscription replay = running.orElseGet(() ->
                owner.replayWith(new Replay(mark, wanted), environment.random().nextLong()));
        // Look up all offsets before the first write, because the lookups are the slow part.
        Map<Integer, SubscriptionCursor> cursors = new ConcurrentHashMap<>();
        creation.forEachPartition(topic, partition -> {
            long first = startFinder.find(topic, partition, wanted.fromMs());
            long end = endOfRange(topic, partition, wanted);
            cursors.put(
                    partition,
                    first < end ? SubscriptionCursor.first(replay, first).endingAt(end) : finishedCursor(replay));
        });
        if (last.isPresent() && running.isEmpty()) {
            store.delete(last.get());
        }
        return creation.complete(
                        running, replay, topic, partition -> cursors.getOrDefault(partition, finishedCursor(replay)))
                .map(started -> {
                    // If the owner was changed concurrently, that change did not see the new replay. So apply it to the
                    // replay now.
                    store.find(topic.id(), owner.name())
                            .filter(now -> !now.equals(owner))
                            .ifPresent(store::updateFollowersOf);
                    return started;
                });
    }

    /**
     * Returns the cursor for a partition without records in the range. It ends where it starts, so it sends nothing.
     */
    private static SubscriptionCursor finishedCursor(Subscription replay) {
        return SubscriptionCursor.first(replay, 0).endingAt(0);
    }

    /**
     * Returns the offset after the partition's last record in the time range, or 0 if it has none.
     *
     * <p>It reads one page backwards. If that read fails, or stops before it reaches the range, the result is the high
     * watermark. That is safe, because the replay skips records outside the range. The replay only has more to read.
     *
     * <p>The end can lie above the last stable offset. An open transaction holds back all later records, also committed
     * ones, so the replay must wait for it.
     */
    private long endOfRange(Topic topic, int partition, Replay.Selection wanted) {
        RangeQuery query = new RangeQuery(
                new RangeSelection(
                        topic.name(),
                        Set.of(partition),
                        Optional.of(wanted.fromMs()),
                        Optional.of(wanted.toMs()),
                        IsolationLevel.READ_UNCOMMITTED),
                Optional.empty(),
                RangeQuery.Order.NEWEST,
                /* follows= */ false);
        if (ranges.read(query, Optional.empty(), ONE_OFFSET, _ -> {}) instanceof ResultOrError.Success<RangePage> page
                && (!page.value().records().isEmpty()
                        || page.value().nextToken().isEmpty())) {
            return page.value().records().stream()
                    .mapToLong(last -> last.record().offset() + 1)
                    .max()
                    .orElse(0);
        }
        return startFinder.highWatermark(topic, partition);
    }
}
