package io.tidemark.simulation.queue;

import io.tidemark.layout.Lease;
import io.tidemark.layout.Mark;
import io.tidemark.layout.ShareItem;
import io.tidemark.simulation.queue.QueueModel.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Holds the function of a queue to the manual, once the faults have ended: if a call is free, a record that is due reaches
 * the function within two minutes, and within seven after a crash.
 *
 * <p>A record is due unless a running call has its lease, or it waits after a failure. So a lock without a call is no
 * excuse. A new record is also not due while its partition has as many unfinished records or locks as it may have.
 */
final class ProgressCheck {
    private static final long STEP_MS = 2_000;
    private static final long PROMISED_MS = 120_000;
    private static final long PROMISED_AFTER_CRASH_MS = 420_000;

    private final QueueSimulation simulation;
    private final SimulatedQueueFunction function;
    private final Troubles troubles;
    private final Map<Position, Long> waitedMs = new HashMap<>();

    ProgressCheck(QueueSimulation simulation, SimulatedQueueFunction function, Troubles troubles) {
        this.simulation = simulation;
        this.function = function;
        this.troubles = troubles;
    }

    void run() {
        while (!simulation.isOver()) {
            List<Position> due = new ArrayList<>();
            for (int partition = 0; partition < simulation.env().partitionCount(); partition++) {
                addDue(partition, due);
            }
            waitedMs.keySet().retainAll(due);
            waitedMs.keySet().removeAll(function.calledSinceLastAsked());
            if (function.hadFreeCallSinceLastAsked()
                    && simulation.nowMs() > troubles.lastCrashMs() + PROMISED_AFTER_CRASH_MS - PROMISED_MS) {
                due.forEach(this::waits);
            }
            // A read that misses a write for longer than a step is a fault too, and those have ended.
            simulation.catchUpReads();
            simulation.pause(STEP_MS);
        }
    }

    private void waits(Position record) {
        QueueModel.require(
                waitedMs.merge(record, STEP_MS, Long::sum) <= PROMISED_MS,
                record + " has been due for two minutes beside a free call");
    }

    private void addDue(int partition, List<Position> due) {
        Optional<ShareItem> share = simulation.model().currentShare(partition);
        Collection<Lease> leases = share.map(ShareItem::leases).orElse(Map.of()).values();
        long start = simulation.env().head(partition).offsets().low();
        long inWork = 0;
        for (Lease lease : leases) {
            List<Position> unfinished = positions(partition, Math.max(start, lease.first()), lease.end()).stream()
                    .filter(each -> !lease.mark(each.offset()).is(Mark.State.DONE))
                    .toList();
            boolean isInCall = unfinished.stream().anyMatch(function::isInCall);
            inWork += isInCall ? lease.marks().size() : unfinished.size();
            if (!isInCall && (lease.isBusy() || lease.deadlineMs() <= simulation.nowMs())) {
                due.addAll(unfinished);
            }
        }
        if (inWork < simulation.config().maxRecordLocks() && leases.size() < ShareItem.MAX_LEASES) {
            due.addAll(positions(
                    partition,
                    Math.max(start, share.map(ShareItem::next).orElse(0L)),
                    simulation.env().head(partition).lastStableOffset()));
        }
    }

    private static List<Position> positions(int partition, long from, long to) {
        return LongStream.range(from, to)
                .mapToObj(offset -> new Position(partition, offset))
                .toList();
    }
}
