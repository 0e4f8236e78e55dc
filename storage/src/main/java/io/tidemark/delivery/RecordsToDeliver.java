package io.tidemark.delivery;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.delivery.DeliveryFilter.Verdict;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.record.HeldBatches;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/**
 * The records for one invocation of a subscriber function.
 *
 * @param records the committed records to send; may be empty
 * @param end the offset at which the next delivery starts
 * @param stable only records below this offset may be delivered. It is the last stable offset, or
 *     {@link SubscriptionCursor#until} if that is lower.
 * @param capacity how many more records the call could take
 * @param isTooLarge true if the only record is too large for the function or the filter. If it is also too large to
 *     copy, it has no key and value, and one header that says so.
 * @param uncompared the offsets of the records that are left out as {@link Verdict#UNCOMPARED}
 */
record RecordsToDeliver(
        List<DeliveredRecord> records, long end, long stable, int capacity, boolean isTooLarge, List<Long> uncompared) {
    /** Bytes of the function's JSON payload that are reserved for everything except the records. */
    private static final int ENVELOPE_BYTES = 1_000;

    private static final long OFFSET_BYTES = 32;

    RecordsToDeliver {
        records = List.copyOf(records);
        uncompared = List.copyOf(uncompared);
    }

    /**
     * Selects the fetched records that the subscriber function gets in its next invocation. Stops at the subscription's
     * batch size, when the function's payload is full, or when the {@link CpuBudget} is used up.
     *
     * @param before the records that were selected from earlier fetches, if any. They come first.
     * @param decoder is used if the subscription has filters, or asks for JSON. It throws if the store fails.
     * @param isLeftOut sees each record as it is stored and as it would be sent, before the decoder and the filter
     */
    static RecordsToDeliver of(
            Subscription subscription,
            TopicPartition partition,
            SubscriptionCursor cursor,
            Optional<RecordsToDeliver> before,
            HeldBatches fetched,
            long lastStableOffset,
            UnaryOperator<DeliveredRecord> decoder,
            DeliveryFilter filter,
            BiPredicate<StoredRecord, DeliveredRecord> isLeftOut) {
        long stable = Math.min(lastStableOffset, cursor.until().orElse(Long.MAX_VALUE));
        int limit = cursor.attempts().batchSize() == 0
                ? subscription.settings().batchSize()
                : cursor.attempts().batchSize();
        long from = before.map(RecordsToDeliver::end).orElse(cursor.next());
        Collector collector = new Collector(subscription, decoder, filter, isLeftOut, partition, from, limit);
        before.ifPresent(collector::beginWith);
        try (collector.memory) {
            for (StoredBatch batch : fetched.from(from)) {
                if (collector.cutAt.isPresent() || batch.baseOffset() >= stable) {
                    break;
                }
                collector.read(batch);
            }
        }
        long end = Math.min(stable, collector.cutAt.orElse(fetched.end()));
        int capacity = collector.cutAt.isPresent() ? 0 : limit - collector.records.size();
        return new RecordsToDeliver(
                collector.records, end, stable, capacity, collector.isTooLarge, collector.uncompared);
    }

    /** Returns the first offset that needs a call, or {@link #end}. */
    long start() {
        return records.isEmpty() ? end : records.get(0).record().offset();
    }

    /** Returns the later cursor, with the uncompared records that it has passed since the earlier one in its totals. */
    SubscriptionCursor counted(SubscriptionCursor before, SubscriptionCursor after) {
        long passed = uncompared.stream()
                .filter(offset -> offset >= before.next() && offset < after.next())
                .count();
        return after.with(after.totals().plusUncompared(passed));
    }

    /** Returns about how much memory the records need. */
    long sizeBytes() {
        return records.stream().mapToLong(DeliveredRecord::maxJsonBytes).sum() + OFFSET_BYTES * uncompared.size();
    }

    /** Collects records until the invocation payload is full. */
    private static final class Collector implements StoredBatch.RecordSink {
        private final boolean restoresSource;
        private final Optional<Replay> replay;
        private final boolean sendsJson;
        private final UnaryOperator<DeliveredRecord> decoder;
        private final DeliveryFilter filter;
        private final BiPredicate<StoredRecord, DeliveredRecord> isLeftOut;
        private final TopicPartition partition;
        private final long next;
        private final int limit;
        private final List<DeliveredRecord> records = new ArrayList<>();
        private final List<Long> uncompared = new ArrayList<>();
        private final WorkMemory.Share memory = WorkMemory.PROCESS.newShare();
        private Optional<StoredBatch> batch = Optional.empty();
        private long sizeBytes = ENVELOPE_BYTES;
        private Optional<Long> cutAt = Optional.empty();
        private boolean isTooLarge;

        Collector(
                Subscription subscription,
                UnaryOperator<DeliveredRecord> decoder,
                DeliveryFilter filter,
                BiPredicate<StoredRecord, DeliveredRecord> isLeftOut,
                TopicPartition partition,
                long next,
                int limit) {
            this.restoresSource = subscription.isRedrive();
            this.replay = subscription.replay();
            this.sendsJson = subscription.settings().decodes();
            this.decoder =
                    sendsJson || !subscription.settings().filters().isEmpty() ? decoder : UnaryOperator.identity();
            this.filter = filter;
            this.isLeftOut = isLeftOut;
            this.partition = partition;
            this.next = next;
            this.limit = limit;
        }

        void beginWith(RecordsToDeliver selected) {
            records.addAll(selected.records());
            uncompared.addAll(selected.uncompared());
            selected.records().forEach(record -> sizeBytes += record.maxJsonBytes());
        }

        void read(StoredBatch current) {
            batch = Optional.of(current);
            current.read(SubscriberInvoker.MAX_EVENT_BYTES, this);
        }

        @Override
        public boolean take(StoredRecord record) {
            if (record.offset() < next) {
                return true;
            }
            DeliveredRecord stored = delivered(record);
            if (isLeftOut.test(record, stored)) {
                return goOnAfter(record);
            }
            DeliveredRecord decoded = decoder.apply(stored);
            Verdict verdict = test(decoded);
            if (verdict == Verdict.PASSED_OVER) {
                return goOnAfter(record);
            }
            DeliveredRecord delivered = sendsJson && fitsAlone(decoded) ? decoded : stored;
            sizeBytes += delivered.maxJsonBytes();
            boolean isTooMuch = sizeBytes > SubscriberInvoker.MAX_EVENT_BYTES
                    || verdict == Verdict.TOO_COSTLY
                    || (restoresSource && DeadLetterTopics.lacksContent(record));
            if (isTooMuch && records.isEmpty()) {
                return takeTooLarge(delivered);
            }
            if (isTooMuch || records.size() == limit) {
                return cut(record.offset());
            }
            memory.growTo(sizeBytes);
            records.add(delivered);
            return goOnAfter(record);
        }

        /** Notes an uncompared record, and then treats it like any other that does not match. */
        private Verdict test(DeliveredRecord record) {
            Verdict verdict = filter.test(record);
            if (verdict != Verdict.UNCOMPARED) {
                return verdict;
            }
            uncompared.add(record.record().offset());
            return Verdict.PASSED_OVER;
        }

        private boolean goOnAfter(StoredRecord record) {
            return !(filter.isExhausted() || CpuBudget.isUsedUp()) || cut(record.offset() + 1);
        }

        private static boolean fitsAlone(DeliveredRecord decoded) {
            return ENVELOPE_BYTES + decoded.maxJsonBytes() <= SubscriberInvoker.MAX_EVENT_BYTES;
        }

        @Override
        public boolean tooLarge(long offset) {
            if (offset < next) {
                return true;
            }
            if (!records.isEmpty()) {
                return cut(offset);
            }
            batch.orElseThrow()
                    .visit(
                            HeapShare.LARGEST_PIECE_BYTES,
                            (record, hasNoContent) ->
                                    record.offset() < offset || takeUnlessPassedOver(record, hasNoContent));
            return false;
        }

        private boolean takeUnlessPassedOver(StoredRecord tooLarge, boolean hasNoContent) {
            DeliveredRecord stored = delivered(tooLarge);
            // A replay needs only the timestamp to leave a record out.
            if (hasNoContent && !(replay.isPresent() && isLeftOut.test(tooLarge, stored))) {
                return takeTooLarge(delivered(DeadLetterTopics.withoutContent(tooLarge)));
            }
            if (isLeftOut.test(tooLarge, stored) || test(stored) == Verdict.PASSED_OVER) {
                return cut(tooLarge.offset() + 1);
            }
            return takeTooLarge(stored);
        }

        private boolean takeTooLarge(DeliveredRecord delivered) {
            records.add(delivered);
            isTooLarge = true;
            return cut(delivered.record().offset() + 1);
        }

        private boolean cut(long offset) {
            cutAt = Optional.of(offset);
            return false;
        }

        /** Drops a mark that the record has, for example because a handler has passed its headers on. A replay adds its own. */
        private StoredRecord marked(StoredRecord record) {
            List<RecordHeader> headers = new ArrayList<>(record.headers());
            headers.removeIf(header -> header.name().equals(Replay.HEADER));
            replay.map(own -> Bytes.utf8(Long.toString(own.mark())))
                    .ifPresent(mark -> headers.add(new RecordHeader(Replay.HEADER, Optional.of(mark))));
            return new StoredRecord(record.offset(), record.timestampMs(), record.key(), record.value(), headers);
        }

        private DeliveredRecord delivered(StoredRecord stored) {
            StoredRecord record = restoresSource ? stored : marked(stored);
            DeliveredRecord delivered = new DeliveredRecord(
                    partition, record.offset(), batch.orElseThrow().timestampType(), record);
            return restoresSource ? DeadLetterTopics.restored(delivered) : delivered;
        }
    }
}
