package io.tidemark.delivery;

import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.delivery.DeliveryRetryPolicy.Decision;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.subscription.RedriveStore;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.Lease;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.SubscriptionCursor.Totals;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.HeldBatches;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the records of one partition to the function of a subscription. Concurrent delivery runs for the same
 * partition are safe, because only the run that has the lease calls the function. Thread-safe.
 */
record PartitionDeliveryWorker(
        SubscriptionStore subscriptions,
        DeadLetterTopics deadLetters,
        Reader reader,
        DeliveryMemory memory,
        DeliveryMemory recordMemory,
        RuntimeEnvironment environment) {
    /**
     * Duration of a lease: a lock that lets only one worker deliver a partition's records to a subscriber. The lease
     * lasts longer than the subscribed function may run, so it cannot expire during an invocation.
     */
    static final Duration LEASE = SubscriberInvoker.CALL_LIMIT.plusSeconds(30);

    /**
     * Longest time that the worker sleeps before it retries a failed delivery. For a longer backoff, it stops, and
     * the check of each minute starts it again.
     */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    private static final Duration STORE_RETRY = Duration.ofSeconds(1);

    /** Fetched records serve for this long, so that a slow function does not get them long after their erasure. */
    private static final Duration FETCH_LIFE = Duration.ofMinutes(1);

    private static final int QUICK_RETRIES = 3;
    private static final int FETCH_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionDeliveryWorker.class);

    record Reader(
            TopicAndPartitionFinder partitions,
            PartitionHeadStore heads,
            PartitionFetcher fetch,
            Supplier<UnaryOperator<DeliveredRecord>> decoders,
            DeliveryFilter.Compiler filters) {}

    /**
     * Delivers records until none are left, a failure requires a long backoff, or the deadline passes.
     *
     * @param deadline no invocation of the subscribed function starts after this time
     * @param counts gets what each stored step adds to the totals
     */
    void run(
            SubscriptionAndPartition id, SubscriberInvoker invoker, RequestDeadline deadline, Consumer<Totals> counts) {
        // Read the cursor (the stored delivery position) first, and the subscription second. A subscription is created
        // before its cursors, so a cursor without a subscription is then safe to delete. With the reads swapped, a new
        // subscription could appear between them, and we would delete its valid cursor.
        Optional<SubscriptionCursor> cursor = subscriptions.cursor(id);
        if (cursor.isEmpty()) {
            return;
        }
        Optional<Subscription> subscription = subscriptions
                .find(id.partition().topic(), id.subscription())
                .filter(found -> found.incarnationId() == cursor.get().subscription());
        if (subscription.isEmpty()) {
            subscriptions.deleteCursor(id, cursor.get().subscription());
            return;
        }
        if (subscriptions.deleteIfOrphan(subscription.get())) {
            return;
        }
        if (subscription.get().paused()) {
            // This cursor may not be PAUSED yet: a pause request can miss a partition that is added concurrently.
            SubscriptionCursor paused =
                    cursor.get().with(State.PAUSED, cursor.get().attempts());
            subscriptions.replace(id, cursor, paused);
            return;
        }
        Optional<ResolvedPartition> partition = partition(subscription.get(), id);
        if (partition.isPresent()
                && sourceOf(subscription.get(), partition.get()) instanceof ResultOrError.Success<Topic> source) {
            new DeliveryRun(id, subscription.get(), partition.get(), source.value(), invoker, deadline, counts)
                    .from(cursor);
        }
    }

    private ResultOrError<Topic> sourceOf(Subscription subscription, ResolvedPartition partition) {
        return subscription.isRedrive()
                ? reader.partitions().topicNow(RedriveStore.sourceOf(subscription), List.of())
                : ResultOrError.of(partition.topic());
    }

    private Optional<ResolvedPartition> partition(Subscription subscription, SubscriptionAndPartition id) {
        TopicPartition name =
                new TopicPartition(subscription.topic(), id.partition().partition());
        ResultOrError<ResolvedPartition> found = reader.partitions().find(name);
        return found.toOptional().filter(partition -> partition.id().equals(id.partition()));
    }

    /** The state of one execution of {@link PartitionDeliveryWorker#run}. Used by one thread. */
    private final class DeliveryRun {
        private final SubscriptionAndPartition id;
        private final ResolvedPartition partition;
        private final Topic source;
        private final SubscriberInvoker invoker;
        private final RequestDeadline deadline;
        private final Consumer<Totals> counts;
        private final BatchWindow window;
        private final long holder = environment.random().nextLong();
        private final DeliveryMemory.Reservation reserved = memory.reservation();
        private final KeptRecords kept = new KeptRecords(recordMemory);
        private Subscription subscription;
        private DeliveryRetryPolicy rules;
        private int ownFailures;
        private long lastWritten;
        private Optional<HeldBatches> ahead = Optional.empty();
        private Instant aheadEnd = Instant.EPOCH;

        /** The settings were read after this revision of the cursor. Whoever changes them then changes the cursor. */
        private long settingsRevision;

        /** The last stable offset at the time of the last fetch. */
        private long fetchedStable;

        /** The offset of the last fetch; empty before the first. */
        private Optional<Long> fetchedFrom = Optional.empty();

        /** Present if the next step is to wait for a full batch: the last stable offset at which it can be full. */
        private Optional<Long> fullAt = Optional.empty();

        /** Until when the store may have a lease of this run that guards no call. */
        private Instant idleLeaseEnd = Instant.EPOCH;

        DeliveryRun(
                SubscriptionAndPartition id,
                Subscription subscription,
                ResolvedPartition partition,
                Topic source,
                SubscriberInvoker invoker,
                RequestDeadline deadline,
                Consumer<Totals> counts) {
            this.id = id;
            this.subscription = subscription;
            this.partition = partition;
            this.source = source;
            this.invoker = invoker;
            this.deadline = deadline;
            this.counts = counts;
            this.window = new BatchWindow(environment, deadline);
            this.rules = new DeliveryRetryPolicy(subscription);
        }

        void from(Optional<SubscriptionCursor> first) {
            Optional<SubscriptionCursor> cursor = first;
            settingsRevision = first.orElseThrow().revision();
            try (reserved;
                    kept) {
                while (cursor.isPresent()) {
                    cursor = fullAt.isPresent() ? awaitRecords(cursor.get(), fullAt.get()) : deliverNext(cursor.get());
                }
            } catch (StoreUnavailableException e) {
                releaseLeaseAfterOutage();
                throw e;
            }
        }

        /** Waits for the store. The next check of all partitions then starts a run, and need not wait for the lease. */
        private void releaseLeaseAfterOutage() {
            while (now().isBefore(idleLeaseEnd) && deadline.isWanted().getAsBoolean()) {
                try {
                    if (subscriptions.cursor(id).flatMap(this::releaseLease).isEmpty()) {
                        return;
                    }
                } catch (StoreUnavailableException e) {
                    LOG.debug(
                            "cannot release a lease yet, subscription={} reason={}", subscription.name(), e.toString());
                }
                environment.sleeper().sleep(STORE_RETRY);
            }
        }

        /**
         * Sends the next records to the subscribed function, and returns the new delivery position (cursor). Returns
         * empty if delivery must stop for now.
         *
         * @param cursor the cursor as it was last read; another process may have changed it since
         */
        private Optional<SubscriptionCursor> deliverNext(SubscriptionCursor cursor) {
            Instant now = now();
            if (cursor.subscription() != subscription.incarnationId() || cursor.isLeasedToOther(holder, now)) {
                return Optional.empty();
            }
            Instant notBefore = cursor.attempts().notBefore();
            if (cursor.state() == State.PAUSED
                    || notBefore.isAfter(now.plus(MAX_PAUSE))
                    || cursor.next() >= cursor.until().orElse(Long.MAX_VALUE)
                    || deadline.hasPassed(environment.clock())) {
                return releaseLease(cursor);
            }
            if (notBefore.isAfter(now)) {
                environment.sleeper().sleep(Duration.between(now, notBefore));
                // A worker that has kept its lease writes nothing before the retry, so it must look for a pause or a
                // seek that came during the sleep.
                Optional<SubscriptionCursor> current = subscriptions.cursor(id);
                if (!current.equals(Optional.of(cursor))) {
                    return current;
                }
            }
            boolean isCurrent = cursor.revision() == settingsRevision && !notBefore.isAfter(now);
            settingsRevision = cursor.revision();
            if (!isCurrent && !readSettings()) {
                return Optional.empty();
            }
            return deliver(cursor);
        }

        private Optional<SubscriptionCursor> deliver(SubscriptionCursor cursor) {
            TopicPartition name =
                    new TopicPartition(subscription.topic(), id.partition().partition());
            kept.dropIfChanged(subscription, cursor);
            long from = kept.unreadFrom(cursor);
            if (ahead.filter(fetched -> fetched.contains(from)).isEmpty() || now().isAfter(aheadEnd)) {
                ahead = Optional.empty();
                reserved.renew(FETCH_BYTES);
                if (deadline.hasPassed(environment.clock())) {
                    // The wait for memory has taken too long. The next round stops the delivery.
                    return Optional.of(cursor);
                }
                FetchResult fetched = fetch(partition.topic(), name.partition(), from, FETCH_BYTES);
                reserved.shrinkTo(fetched instanceof FetchedBatches batches ? batches.sizeBytes() : 0);
                FetchedBatches found;
                switch (fetched) {
                    case FetchResult.OutOfRange outOfRange -> {
                        return skipTo(outOfRange.logStartOffset(), cursor);
                    }
                    case FetchResult.FailedFetch failed -> {
                        return tryLater(
                                cursor,
                                "cannot read the records: " + failed.details().message());
                    }
                    case FetchedBatches batches -> found = batches;
                }
                ahead = Optional.of(new HeldBatches(
                        from,
                        found.nextOffset(),
                        found.visibleBatches(IsolationLevel.READ_COMMITTED),
                        found.sizeBytes()));
                aheadEnd = now().plus(FETCH_LIFE);
                fetchedStable = found.lastStableOffset();
                // A change of the settings can stop before it has reached the cursor.
                if (fetchedFrom.isPresent() && !found.batches().isEmpty() && !readSettings()) {
                    return Optional.empty();
                }
                fetchedFrom = Optional.of(from);
                kept.dropIfChanged(subscription, cursor);
                if (kept.unreadFrom(cursor) != from) {
                    // The new settings apply to the kept records too.
                    return Optional.of(cursor);
                }
            }
            if (ahead.orElseThrow().countRead(from)) {
                ahead = Optional.of(ahead.get().split(from, reserved.growIfFree(FETCH_BYTES)));
                reserved.shrinkTo(ahead.get().sizeBytes());
            }
            ResultOrError<DeliveryFilter> filter = reader.filters()
                    .of(
                            subscription.settings().filters(),
                            subscription
                                    .replay()
                                    .map(replay -> replay.selection().conditions())
                                    .orElse(""));
            return switch (filter) {
                case ResultOrError.Failure(var refusal) ->
                    tryLater(
                            cursor,
                            refusal.name()
                                    .map(known -> known.before(refusal.message()))
                                    .orElse(refusal.message()));
                case ResultOrError.Success(var compiled) -> deliver(name, cursor, compiled);
            };
        }

        /** If the subscription was deleted, deletes the cursor and returns false. */
        private boolean readSettings() {
            Optional<Subscription> current = subscriptions
                    .find(id.partition().topic(), id.subscription())
                    .filter(found -> found.incarnationId() == subscription.incarnationId());
            current.ifPresentOrElse(
                    found -> subscription = found, () -> subscriptions.deleteCursor(id, subscription.incarnationId()));
            rules = new DeliveryRetryPolicy(subscription);
            return current.isPresent();
        }

        private Optional<SubscriptionCursor> deliver(
                TopicPartition name, SubscriptionCursor cursor, DeliveryFilter filter) {
            try (DeliveryMemory.Reservation forRecords = recordMemory.reservation()) {
                Optional<RecordsToDeliver> unpacked;
                try {
                    unpacked = unpack(name, cursor, filter, forRecords);
                } catch (StoreUnavailableException e) {
                    return tryLater(
                            cursor,
                            "cannot read a schema or an erasure request: "
                                    + e.kind().advice());
                } catch (DeliveryFilter.UndecidedException e) {
                    return tryLater(cursor, String.valueOf(e.getMessage()));
                }
                // The wait for memory can take too long. The next round then stops the delivery.
                return unpacked.isPresent() ? deliver(cursor, unpacked.get()) : Optional.of(cursor);
            }
        }

        /** Pauses after a failure that is not the fault of the function. A new one is first tried again a few times. */
        private Optional<SubscriptionCursor> tryLater(SubscriptionCursor cursor, String error) {
            SubscriptionCursor later = DeliveryRetryPolicy.afterOwnFailure(cursor, error, now());
            if (later.attempts().lastError().equals(cursor.attempts().lastError())) {
                return save(cursor, later, true);
            }
            ownFailures++;
            if (ownFailures > QUICK_RETRIES) {
                return save(cursor, later, true);
            }
            environment.sleeper().sleep(STORE_RETRY);
            return subscriptions.cursor(id);
        }

        /** Returns the next records; empty after the deadline. A small batch can become a large event. */
        private Optional<RecordsToDeliver> unpack(
                TopicPartition name,
                SubscriptionCursor cursor,
                DeliveryFilter filter,
                DeliveryMemory.Reservation forRecords) {
            Supplier<RecordsToDeliver> records = () -> CpuLimit.UNSHARED.call(() -> RecordsToDeliver.of(
                    subscription,
                    name,
                    cursor,
                    kept.records(),
                    ahead.orElseThrow(),
                    fetchedStable,
                    reader.decoders().get(),
                    filter,
                    leftOut(deadLetters.erasedValues(name))));
            Optional<RecordsToDeliver> next = Optional.of(records.get());
            // A call that needed all the memory would wait for ever while small calls overlap.
            long sizeBytes = Math.min(next.get().sizeBytes(), HeapShare.DELIVERED_RECORDS.bytes() / 2);
            if (forRecords.tryRenew(sizeBytes)) {
                return next;
            }
            // The records must not stay in memory during the wait.
            next = Optional.empty();
            forRecords.renew(sizeBytes);
            return deadline.hasPassed(environment.clock()) ? next : Optional.of(records.get());
        }

        /** Live delivery needs no test for erasures, because the tombstone follows. */
        private BiPredicate<StoredRecord, DeliveredRecord> leftOut(Predicate<DeliveredRecord> isErased) {
            return (record, sent) -> subscription
                    .replay()
                    .map(Subscription.Replay::selection)
                    .map(range -> record.timestampMs() < range.fromMs()
                            || record.timestampMs() >= range.toMs()
                            || isErased.test(sent))
                    .orElseGet(() -> subscription.isRedrive()
                            && (DeadLetterTopics.isOfDeletedTopic(record, partition.topic(), source, this::hasNeverHad)
                                    || isErased.test(sent)));
        }

        /**
         * Returns whether the live topic ends before the position that this dead letter names, or has another record
         * there.
         */
        private boolean hasNeverHad(DeliveredRecord deadLetter) {
            StoredRecord copy = deadLetter.record();
            long offset = deadLetter.sourceOffset();
            return switch (fetch(source, deadLetter.source().partition(), offset, 1)) {
                case FetchResult.FailedFetch failed ->
                    throw new DeliveryFilter.UndecidedException(
                            "cannot read the records: " + failed.details().message());
                case FetchResult.OutOfRange outOfRange -> offset > outOfRange.highWatermark();
                case FetchedBatches found -> {
                    AtomicBoolean differs = new AtomicBoolean(offset >= found.lastStableOffset());
                    found.batches()
                            .forEach(batch -> batch.visit(HeapShare.LARGEST_PIECE_BYTES, (record, _) -> {
                                boolean isSame = record.timestampMs() == copy.timestampMs()
                                        && record.value().equals(copy.value());
                                differs.set(record.offset() == offset && !isSame);
                                return record.offset() < offset;
                            }));
                    yield differs.get();
                }
            };
        }

        private Optional<SubscriptionCursor> deliver(SubscriptionCursor cursor, RecordsToDeliver next) {
            if (next.records().isEmpty()) {
                window.close();
                return next.end() > cursor.next() ? passOver(cursor, next) : releaseLease(cursor);
            }
            boolean mayWait = next.capacity() > 0
                    && cursor.attempts().lastError().isEmpty()
                    && !batchWindow().isZero();
            if (mayWait && !fetchedFrom.equals(Optional.of(kept.unreadFrom(cursor)))) {
                // These records are the rest of an earlier fetch. The log may have more.
                kept.keep(subscription, cursor, next);
                ahead = Optional.empty();
                return Optional.of(cursor);
            }
            return send(cursor, next, mayWait && next.end() == next.stable() && window.isOpen(batchWindow()));
        }

        /**
         * Stores the progress over records that need no call. That takes no lease, so several runs can do it at once.
         * One that finds the cursor changed stops, because whoever has changed it goes on, or starts a new run.
         */
        private Optional<SubscriptionCursor> passOver(SubscriptionCursor cursor, RecordsToDeliver next) {
            SubscriptionCursor moved =
                    next.counted(cursor, rules.passOver(cursor, next.end())).with(Optional.empty());
            return replace(cursor, moved)
                    .filter(current -> isHolder(current) || current.equals(moved.withRevision(current.revision())));
        }

        /**
         * Sleeps until the batch can be full, the window ends, or a user changes something. Holds the lease and the
         * selected records, but no batches. Returns the cursor as it is then.
         */
        private Optional<SubscriptionCursor> awaitRecords(SubscriptionCursor leased, long stable) {
            fullAt = Optional.empty();
            ahead = Optional.empty();
            reserved.close();
            Subscription before = subscription;
            Optional<SubscriptionCursor> cursor;
            do {
                window.pause(batchWindow());
                cursor = subscriptions.cursor(id);
            } while (cursor.equals(Optional.of(leased))
                    && window.isOpen(batchWindow())
                    && reader.heads()
                            .read(id.partition())
                            .filter(head -> head.lastStableOffset() < stable)
                            .isPresent()
                    && readSettings()
                    && subscription.equals(before));
            return cursor;
        }

        private Duration batchWindow() {
            return subscription.settings().batchWindow();
        }

        private FetchResult fetch(Topic topic, int number, long offset, int maxBytes) {
            TopicPartition name = new TopicPartition(topic.name(), number);
            FetchRequest request = new FetchRequest(
                    name, offset, maxBytes, IsolationLevel.READ_COMMITTED, Duration.ZERO, Optional.empty());
            return reader.fetch().fetch(request, new ResolvedPartition(topic, topic.partition(number)));
        }

        /** Skips records that were deleted before their delivery: moves the delivery position to the log start. */
        private Optional<SubscriptionCursor> skipTo(long logStart, SubscriptionCursor cursor) {
            long skipped = reader.heads()
                    .cachedOrRead(id.partition())
                    .map(seen -> seen.head().offsets().dropped())
                    .orElse(DroppedOffsets.NONE)
                    .keptBetween(
                            cursor.next(), Math.min(logStart, cursor.until().orElse(logStart)));
            LOG.warn(
                    "records were deleted before they were delivered, topic={} partition={} subscription={} offsets={}",
                    subscription.topic(),
                    id.partition().partition(),
                    subscription.name(),
                    skipped);
            return replace(cursor, cursor.at(logStart).with(cursor.totals().plus(skipped, 0, 0)));
        }

        /** Takes the lease, and then calls the function, or first waits for more records. */
        private Optional<SubscriptionCursor> send(SubscriptionCursor cursor, RecordsToDeliver next, boolean waits) {
            SubscriptionCursor leased = next.counted(cursor, rules.passOver(cursor, next.start()));
            if (!isLeasedForACall(cursor) || (waits && !leased.equals(cursor))) {
                Optional<SubscriptionCursor> taken = replace(cursor, leased.with(newLease()));
                if (!isOwnWrite(taken)) {
                    return taken;
                }
                leased = taken.orElseThrow();
            }
            if (waits) {
                kept.keep(subscription, leased, next);
                fullAt = Optional.of(next.stable() + next.capacity());
                return Optional.of(leased);
            }
            window.close();
            kept.close();
            if (next.isTooLarge()) {
                return store(
                        leased, next, rules.forTooLarge(leased, next.records().get(0), now()));
            }
            Response response = invoker.call(subscription.settings().function(), next.records());
            Decision decision = rules.afterCall(leased, next, response, now());
            if (response instanceof Response.Unavailable && response.mayRun()) {
                // The lease stays until it expires, so that a pause waits for this call.
                idleLeaseEnd = Instant.EPOCH;
                replace(leased, next.counted(leased, decision.cursor()));
                return Optional.empty();
            }
            return store(leased, next, decision);
        }

        private Optional<SubscriptionCursor> store(
                SubscriptionCursor leased, RecordsToDeliver sent, Decision decision) {
            SubscriptionCursor after = sent.counted(leased, decision.cursor());
            if (decision.deadLetter().isPresent()) {
                ResultOrError<?> stored = deadLetters.append(
                        subscription.deadLetters().orElseThrow(),
                        source,
                        partition,
                        decision.deadLetter().get(),
                        after.attempts().lastError());
                if (stored instanceof ResultOrError.Failure<?> refused) {
                    return tryLater(
                            leased,
                            "cannot store a dead letter: " + refused.details().message());
                }
            }
            ownFailures = 0;
            long passed = sent.records().stream()
                    .filter(each -> each.record().offset() < after.next())
                    .count();
            long handled = subscription.isReplay()
                    ? passed - decision.deadLetter().stream().count()
                    : 0;
            return save(leased, after.with(after.totals().plus(0, 0, handled)), after.next() < sent.stable());
        }

        /**
         * Stores the delivery progress, and returns the stored cursor. Keeps the lease only if records remain and this
         * worker can deliver them within {@link #MAX_PAUSE}. The progress outlasts a pause and a change of the settings,
         * but not a seek, which changes the lease.
         */
        private Optional<SubscriptionCursor> save(
                SubscriptionCursor expected, SubscriptionCursor next, boolean hasMore) {
            boolean mustWait = next.attempts().notBefore().isAfter(now().plus(MAX_PAUSE));
            Optional<SubscriptionCursor> current =
                    replace(expected, next.with(hasMore && !mustWait ? newLease() : Optional.empty()));
            if (isOwnWrite(current) || next.next() == expected.next()) {
                return current;
            }
            return current.flatMap(found -> {
                if (found.next() == expected.next() && found.lease().equals(expected.lease())) {
                    return save(found, found.withProgressOf(next), true);
                }
                return current;
            });
        }

        /**
         * Releases this worker's lease, if it has one, so that another worker can deliver the partition's records. The
         * lease is stored in the cursor, together with the delivery position.
         *
         * @return empty if this worker can stop. If another process has changed the cursor meanwhile, returns that
         *     cursor, so that this worker checks again for records.
         */
        private Optional<SubscriptionCursor> releaseLease(SubscriptionCursor cursor) {
            if (!isHolder(cursor)) {
                return Optional.empty();
            }
            return replace(cursor, cursor.with(Optional.empty()))
                    .filter(current ->
                            !current.equals(cursor.with(Optional.empty()).withRevision(current.revision())));
        }

        /**
         * Stores a new delivery position (cursor) with compare-and-set. Stores nothing if the cursor has changed, for
         * example because a user has moved the subscription to another offset.
         *
         * @return the stored cursor: {@code next} if the write succeeded, otherwise the cursor that the other process
         *     wrote. Empty if the cursor was deleted.
         */
        private Optional<SubscriptionCursor> replace(SubscriptionCursor expected, SubscriptionCursor next) {
            return switch (subscriptions.replace(id, Optional.of(expected), next)) {
                case ConditionalWriteResult.Applied<SubscriptionCursor> applied -> {
                    counts.accept(new Totals(
                            next.totals().skipped() - expected.totals().skipped(),
                            next.totals().deadLetters() - expected.totals().deadLetters()));
                    lastWritten = applied.item().revision();
                    if (expected.revision() == settingsRevision) {
                        settingsRevision = lastWritten;
                    }
                    yield Optional.of(applied.item());
                }
                case ConditionalWriteResult.ConditionFailed<SubscriptionCursor> failed -> failed.current();
            };
        }

        private boolean isOwnWrite(Optional<SubscriptionCursor> cursor) {
            return cursor.filter(found -> found.revision() == lastWritten).isPresent();
        }

        private boolean isHolder(SubscriptionCursor cursor) {
            return cursor.lease().filter(held -> held.holder() == holder).isPresent();
        }

        private boolean isLeasedForACall(SubscriptionCursor cursor) {
            Instant needed = now().plus(SubscriberInvoker.CALL_TIMEOUT);
            return cursor.lease()
                    .filter(held -> held.holder() == holder && !held.end().isBefore(needed))
                    .isPresent();
        }

        private Optional<Lease> newLease() {
            idleLeaseEnd = now().plus(LEASE);
            return Optional.of(new Lease(holder, idleLeaseEnd));
        }

        private Instant now() {
            return Instant.ofEpochMilli(environment.clock().millis());
        }
    }
}
