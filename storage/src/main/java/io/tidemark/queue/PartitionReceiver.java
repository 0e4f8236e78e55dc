package io.tidemark.queue;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.queue.Acknowledgement.Result;
import io.tidemark.queue.Correction.Reason;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangeRecord;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what one request wants in one partition. Thread-safe.
 *
 * <p>It writes first, and reads then: one update applies the acknowledgements and acquires offsets, and its reply says
 * which. If the read shows that a lease is not exactly what the worker gets, a second update corrects it. The worker's
 * lock ends at the last record that it was sent, so nothing is lost if that update fails.
 */
record PartitionReceiver(ShareStore shares, PartitionFetcher fetcher, BatchCache cache, DeadLetterWriter deadLetters) {
    /** How often a request acquires offsets that turn out to have no record. */
    private static final int MAX_ROUNDS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReceiver.class);

    /**
     * What a request has achieved.
     *
     * @param partition after the last update
     * @param results one for each acknowledgement
     * @param mayHaveMore whether the last round has acquired offsets and passed them all, so that another is worth a
     *     try
     * @param deadLetters how many dead offsets need no dead letter any more
     * @param unstored the corrections whose update has failed
     * @param failure why acquired records could not be read
     */
    record Outcome(
            SharedPartition partition,
            List<Result> results,
            List<ReceivedRecord> records,
            boolean mayHaveMore,
            long deadLetters,
            List<Correction> unstored,
            Optional<KafkaErrorDetails> failure) {}

    /** Adds the leases that a request acquires to a plan, and returns their tokens. */
    @FunctionalInterface
    interface Acquirer {
        List<LeaseToken> acquire(SharePlan plan, boolean hadConflict);
    }

    private record Planned(List<Result> results, List<LeaseToken> acquired) {}

    /** @param page how much to receive; empty to only acknowledge */
    Outcome exchange(
            SharedPartition partition,
            List<Acknowledgement> acknowledgements,
            Optional<PageLimits> page,
            Duration lockTime) {
        Acquirer onePage =
                (plan, hadConflict) -> plan.acquire(page.orElseThrow().maxRecords(), lockTime, hadConflict);
        return exchange(partition, acknowledgements, page, onePage, lockTime);
    }

    Outcome exchange(
            SharedPartition partition,
            List<Acknowledgement> acknowledgements,
            Optional<PageLimits> page,
            Acquirer acquirer,
            Duration lockTime) {
        Exchange exchange = new Exchange(partition, page, acquirer, lockTime);
        List<Result> results = exchange.round(acknowledgements);
        for (int round = 2; round <= MAX_ROUNDS && exchange.needsAnotherRound(); round++) {
            exchange.round(List.of());
        }
        exchange.correct();
        return new Outcome(
                exchange.partition,
                results,
                exchange.records,
                exchange.mayHaveMore,
                exchange.deadLetterCount,
                exchange.corrections,
                exchange.failure);
    }

    private final class Exchange {
        private final Optional<PageLimits> page;
        private final Acquirer acquirer;
        private final Duration lockTime;
        private final List<ReceivedRecord> records = new ArrayList<>();
        private final List<Correction> corrections = new ArrayList<>();
        private SharedPartition partition;
        private OffsetRange empty = OffsetRange.NONE;
        private boolean mayHaveMore;
        private long deadLetterCount;
        private Optional<KafkaErrorDetails> failure = Optional.empty();

        Exchange(SharedPartition partition, Optional<PageLimits> page, Acquirer acquirer, Duration lockTime) {
            this.partition = partition;
            this.page = page;
            this.acquirer = acquirer;
            this.lockTime = lockTime;
        }

        boolean needsAnotherRound() {
            return mayHaveMore && records.isEmpty();
        }

        List<Result> round(List<Acknowledgement> acknowledgements) {
            ShareStore.Updated<Planned> updated =
                    shares.update(partition, (plan, hadConflict) -> plan(plan, acknowledgements, hadConflict));
            partition = updated.partition();
            corrections.clear();
            List<LeaseToken> acquired = updated.result().acquired();
            mayHaveMore = !acquired.isEmpty();
            Stream.concat(acknowledgements.stream().map(each -> each.lock().token()), acquired.stream())
                    .distinct()
                    .forEach(token -> writeDeadLetters(token, acknowledgements));
            page.map(limits -> new LeaseReader(fetcher, cache, partition, limits, limits.maxBytes()))
                    .ifPresent(reader -> {
                        reader.expect(acquired.stream()
                                .flatMap(token -> partition.share().lease(token).stream())
                                .toList());
                        acquired.forEach(token -> read(reader, token));
                    });
            return updated.result().results();
        }

        private Planned plan(SharePlan plan, List<Acknowledgement> acknowledgements, boolean hadConflict) {
            corrections.forEach(plan::correct);
            List<Result> results = new ArrayList<>();
            acknowledgements.forEach(each -> results.add(plan.acknowledge(each, lockTime)));
            if (page.isEmpty()) {
                return new Planned(results, List.of());
            }
            plan.jumpOver(empty);
            return new Planned(results, acquirer.acquire(plan, hadConflict));
        }

        private void writeDeadLetters(LeaseToken token, List<Acknowledgement> acknowledgements) {
            partition
                    .share()
                    .lease(token)
                    .map(lease -> deadLetters.write(partition, token, lease, acknowledgements))
                    .ifPresent(copied -> {
                        deadLetterCount += copied.size();
                        note(token, Reason.COPIED, copied);
                    });
        }

        private void read(LeaseReader reader, LeaseToken token) {
            Optional<Lease> lease = partition.share().lease(token);
            List<Long> held = lease.map(own -> own.offsets(Mark.State.HELD)).orElse(List.of());
            if (held.isEmpty()) {
                return;
            }
            LeaseReader.Found found = reader.read(held);
            note(token, Reason.NO_RECORD, found.withoutRecord());
            note(token, Reason.NOT_SENT, found.notReached());
            mayHaveMore &= found.notReached().isEmpty();
            empty = found.emptyAfter();
            failure = failure.or(found::failure);
            if (!found.records().isEmpty()) {
                send(token, lease.orElseThrow(), found.records());
            }
        }

        private void send(LeaseToken token, Lease lease, List<RangeRecord> found) {
            RecordLock lock = new RecordLock(
                    partition.number(),
                    partition.share().epoch(),
                    token,
                    found.get(0).record().offset(),
                    found.getLast().record().offset());
            found.forEach(each -> records.add(
                    new ReceivedRecord(each, lease.mark(each.record().offset()).deliveries(), lock)));
        }

        private void note(LeaseToken token, Reason reason, List<Long> offsets) {
            if (!offsets.isEmpty()) {
                corrections.add(new Correction(token, reason, offsets));
            }
        }

        /** The worker gets its records and results even if this fails. */
        void correct() {
            if (corrections.isEmpty()) {
                return;
            }
            try {
                partition = shares.update(partition, (plan, _) -> {
                            corrections.forEach(plan::correct);
                            return corrections;
                        })
                        .partition();
                corrections.clear();
            } catch (StoreUnavailableException | StaleQueueException e) {
                LOG.warn(
                        "cannot correct a lease of the {}, reason={}",
                        partition.queue().name(),
                        e.toString());
            }
        }
    }
}
