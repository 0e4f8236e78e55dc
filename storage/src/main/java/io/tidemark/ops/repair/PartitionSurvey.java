package io.tidemark.ops.repair;

import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.maintenance.MergeCommit;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reads every byte of one partition, and plans its repair. Writes nothing. Used once, by one thread. */
final class PartitionSurvey {
    /** Further losses extend the last one. */
    static final int MAX_LOSSES = 1_000;

    private static final int MAX_OBJECTS = 10;

    private final LogRepair.Stores stores;
    private final Topic topic;
    private final PartitionId partition;
    private final PartitionHead.Offsets offsets;
    private final LogWalk walk;
    private final Supplier<OldLog> oldFromStart;
    private final OldLog old;
    private final MarkerPlanner markers;
    private final Set<RepairPlan.DamagedSegment> segments = new LinkedHashSet<>();
    private final NavigableMap<Long, Long> fingerprints = new TreeMap<>();
    private final Deque<RepairPlan.Loss> losses = new ArrayDeque<>();
    private final Set<String> lostObjects = new LinkedHashSet<>();
    private Optional<ObjectId> lastSegment = Optional.empty();
    private long mergeTo = -1;
    private long recoveredRecords;
    private long lostRecords;

    PartitionSurvey(LogRepair.Stores stores, Optional<LogRepair.Stores> oldStores, Topic topic, PartitionId partition) {
        PartitionHead head = stores.head(partition);
        this.stores = stores;
        this.topic = topic;
        this.partition = partition;
        this.offsets = head.offsets();
        this.walk = new LogWalk(stores, partition, head);
        this.oldFromStart =
                () -> new OldLog(oldStores, topic, partition, head.offsets().high());
        this.old = oldFromStart.get();
        this.markers = new MarkerPlanner(stores.items(), partition, head);
    }

    RepairPlan plan() {
        for (long next = offsets.low(); next < offsets.high(); ) {
            Optional<LogWalk.Piece> piece =
                    walk.at(next).filter(any -> any.range().baseOffset() < offsets.high());
            if (piece.isEmpty()) {
                break;
            }
            add(piece.get(), next);
            next = piece.get().range().lastOffset() + 1;
        }
        fingerprints.put(offsets.high(), Remains.WHOLE);
        // The next merge would commit this segment without reading it.
        MergeCommit.findUncommitted(stores.items(), partition, offsets.merged())
                .filter(ahead -> ahead.lastOffset() >= offsets.low() && !walk.isSound(ahead, Long.MAX_VALUE))
                .ifPresent(ahead -> mergeTo = Math.max(mergeTo, ahead.lastOffset()));
        List<Long> failed = new ArrayList<>(lostTombstones());
        List<Long> finished = failed.stream().filter(this::isFinishedElsewhere).toList();
        failed.removeAll(finished);
        return new RepairPlan(
                topic,
                partition,
                recoveredRecords,
                lostRecords,
                List.copyOf(losses),
                List.copyOf(lostObjects),
                failed,
                new RepairPlan.Steps(
                        List.copyOf(segments),
                        offsets.merged(),
                        mergeTo,
                        markers.finish(),
                        fingerprints,
                        finished,
                        needsSwap()));
    }

    /** The walk skips the items that a stopped join has yet to delete, but a reader that begins in one of them finds it. */
    private boolean needsSwap() {
        return SwapItem.read(stores.items(), partition).swap().stream()
                .flatMap(swap -> swap.replaced().stream().skip(1))
                .flatMap(covered -> {
                    ItemKey key = LogSegment.key(partition, covered.beginOffset());
                    return stores.items().get(key).stream()
                            .filter(item -> LogSegment.refersTo(item, covered.object()))
                            .map(item -> LogSegment.decode(key, item));
                })
                .anyMatch(segment -> segment.lastOffset() >= offsets.low() && !walk.isSound(segment, 0));
    }

    /** An erasure request at offset 0 has nothing to remove. */
    private List<Long> lostTombstones() {
        ErasureRequests requests =
                offsets.erased() == 0 ? ErasureRequests.NONE : ErasureRequests.read(stores.items(), partition);
        return requests.where(ErasureRequests.ErasureRequest::needsPass).stream()
                .map(ErasureRequests.ErasureRequest::offset)
                .filter(offset -> offset > 0
                        && losses.stream()
                                .anyMatch(loss -> loss.firstOffset() <= offset && offset <= loss.lastOffset()))
                .toList();
    }

    /** A hole gets what the old table's pass has left. So only a sound piece that this pass has changed can have the key. */
    private boolean isFinishedElsewhere(long tombstone) {
        OldLog other = oldFromStart.get();
        if (!other.hasErased(tombstone)) {
            return false;
        }
        LogWalk again = new LogWalk(stores, partition, walk.head());
        long next = offsets.low();
        while (next < tombstone) {
            Optional<LogWalk.Piece> piece = again.at(next);
            if (piece.isEmpty()) {
                return false;
            }
            LogWalk.Piece found = piece.get();
            if (found.batches().isPresent() && !other.hasAllOf(found.range())) {
                return false;
            }
            next = found.range().lastOffset() + 1;
        }
        return true;
    }

    /** @param from the offsets below it are deleted, or were seen before maintenance moved them */
    private void add(LogWalk.Piece piece, long from) {
        BatchByteRange range = piece.range();
        Remains remains = old.remainsOf(piece);
        if (fingerprints.isEmpty() || fingerprints.lastEntry().getValue() != remains.fingerprint()) {
            fingerprints.put(range.baseOffset(), remains.fingerprint());
        }
        noteDamage(piece);
        recoveredRecords += remains.records().count();
        if (!remains.isWhole()) {
            noteLosses(range, remains, from);
        }
        boolean mayLackMarkers = range.isBlock() && !remains.isWhole();
        long next = Math.max(from, range.baseOffset());
        for (StoredBatch batch : remains.batches()) {
            if (batch.lastOffset() < from || batch.baseOffset() >= offsets.high()) {
                continue;
            }
            if (mayLackMarkers && next < batch.baseOffset()) {
                markers.addGap(next, batch.baseOffset() - 1);
            }
            next = batch.lastOffset() + 1;
            markers.add(batch);
        }
        if (mayLackMarkers && next <= range.lastOffset()) {
            markers.addGap(next, range.lastOffset());
        }
    }

    private void noteDamage(LogWalk.Piece piece) {
        if (piece.part() instanceof LogSegment segment) {
            boolean isNew = !lastSegment.equals(Optional.of(segment.object()));
            lastSegment = Optional.of(segment.object());
            if (piece.batches().isEmpty() || (isNew && !walk.isSound(segment, offsets.low()))) {
                segments.add(
                        new RepairPlan.DamagedSegment(segment.beginOffset(), segment.lastOffset(), segment.object()));
            }
        } else if (piece.batches().isEmpty()) {
            mergeTo = piece.range().lastOffset();
        }
    }

    private void noteLosses(BatchByteRange range, Remains remains, long from) {
        List<RepairPlan.Loss> missing = remains.missing().stream()
                .filter(gap -> gap.last() >= from)
                .map(gap -> new RepairPlan.Loss(
                        Math.max(from, gap.first()), gap.last(), range.minTimestampMs(), range.maxRecordTimestampMs()))
                .toList();
        long count = Math.min(
                range.maxRecordCount() - remains.records().count(),
                missing.stream()
                        .mapToLong(loss -> loss.lastOffset() - loss.firstOffset() + 1)
                        .sum());
        if (count == 0) {
            return;
        }
        lostRecords += count;
        if (lostObjects.size() < MAX_OBJECTS) {
            range.inObject().ifPresent(in -> lostObjects.add(in.key()));
        }
        for (RepairPlan.Loss loss : missing) {
            boolean joins = losses.size() == MAX_LOSSES
                    || (!losses.isEmpty() && losses.getLast().lastOffset() + 1 == loss.firstOffset());
            if (joins) {
                losses.add(losses.removeLast().through(loss));
            } else {
                losses.add(loss);
            }
        }
    }
}
