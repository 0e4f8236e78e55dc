package io.tidemark.queue;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.queue.Correction.Reason;
import io.tidemark.queue.ReadWindow.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Collects the batches for the leases that one request has acquired, and notes the held offsets that it cannot send.
 * Not thread-safe.
 */
final class BatchCollector {
    private final BatchReader reader;
    private final JoinedUpdates.Changed changed;
    private final SortedMap<Long, ByteBuffer> batches = new TreeMap<>();
    private final List<BatchDelivery.Range> ranges = new ArrayList<>();
    private final List<Correction> corrections = new ArrayList<>();
    private Optional<KafkaErrorDetails> failure = Optional.empty();
    private long usedBytes;

    BatchCollector(BatchReader reader, JoinedUpdates.Changed changed) {
        this.reader = reader;
        this.changed = changed;
    }

    void collect(BatchDemand demand) {
        failure = changed.ahead().failure();
        for (LeaseToken token : changed.acquired()) {
            changed.partition().share().lease(token).ifPresent(lease -> collect(token, lease, demand));
        }
    }

    private void collect(LeaseToken token, Lease lease, BatchDemand demand) {
        List<Long> held = lease.offsets(Mark.State.HELD);
        if (held.isEmpty()) {
            return;
        }
        ReadWindow window = window(new OffsetRange(held.get(0), held.getLast() + 1), demand);
        failure = failure.or(window::failure);
        BitSet sent = new BitSet();
        long reached = window.passed().to();
        for (Batch batch : window.batches()) {
            BitSet inBatch = heldIn(lease, batch);
            if (inBatch.isEmpty()) {
                continue;
            }
            if (!add(batch, demand)) {
                reached = batch.offsets().from();
                break;
            }
            sent.or(inBatch);
        }
        long end = reached;
        note(token, Reason.NO_RECORD, held, offset -> offset < end && !sent.get((int) (offset - lease.first())));
        note(token, Reason.NOT_SENT, held, offset -> offset >= end);
        if (!sent.isEmpty()) {
            addRanges(token, lease, sent);
        }
    }

    private ReadWindow window(OffsetRange wanted, BatchDemand demand) {
        SharedPartition partition = changed.partition();
        return changed.ahead().hasPassed(wanted.from()) && changed.ahead().hasPassed(wanted.to() - 1)
                ? changed.ahead()
                : reader.read(
                        partition.queue(),
                        partition.number(),
                        wanted,
                        (int) Math.max(1, demand.maxBytes() - usedBytes),
                        demand.buffers());
    }

    /** Returns the positions in the lease of the held offsets that have a record in this batch. */
    private static BitSet heldIn(Lease lease, Batch batch) {
        OffsetRange range = batch.offsets();
        BitSet held = new BitSet();
        long end = Math.min(range.to(), lease.end());
        for (long offset = Math.max(range.from(), lease.first()); offset < end; offset++) {
            held.set(
                    (int) (offset - lease.first()),
                    lease.mark(offset).is(Mark.State.HELD) && batch.hasRecord().test(offset));
        }
        return held;
    }

    /** Returns false if the response is full. Two leases can lie in the same batch. */
    private boolean add(Batch batch, BatchDemand demand) {
        if (batches.containsKey(batch.offsets().from())) {
            return true;
        }
        if (usedBytes > 0 && usedBytes + batch.bytes().remaining() > demand.maxBytes()) {
            return false;
        }
        batches.put(batch.offsets().from(), batch.bytes().duplicate());
        usedBytes += batch.bytes().remaining();
        return true;
    }

    private void note(LeaseToken token, Reason reason, List<Long> held, LongPredicate applies) {
        List<Long> offsets = held.stream().filter(applies::test).toList();
        if (!offsets.isEmpty()) {
            corrections.add(new Correction(token, reason, offsets));
        }
    }

    private void addRanges(LeaseToken token, Lease lease, BitSet sent) {
        SharedPartition partition = changed.partition();
        long first = lease.first();
        RecordLock lock = new RecordLock(
                partition.number(),
                partition.share().epoch(),
                token,
                first + sent.nextSetBit(0),
                first + sent.length() - 1);
        for (int from = sent.nextSetBit(0); from >= 0; ) {
            Mark mark = lease.marks().get(from);
            int to = from + 1;
            while (sent.get(to) && lease.marks().get(to).equals(mark)) {
                to++;
            }
            ranges.add(new BatchDelivery.Range(lock, first + from, first + to - 1, mark.deliveries()));
            from = sent.nextSetBit(to);
        }
    }

    List<Correction> corrections() {
        return corrections;
    }

    BatchDelivery delivery() {
        OffsetRange jumped = changed.ahead().emptyStart();
        boolean hasPassedOffsets =
                jumped.from() < jumped.to() || corrections.stream().anyMatch(each -> each.reason() == Reason.NO_RECORD);
        return new BatchDelivery(
                changed.isAcknowledged(), List.copyOf(batches.values()), ranges, hasPassedOffsets, failure);
    }
}
