package io.tidemark.server.kafka.records;

import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.BatchDelivery;
import io.tidemark.queue.RecordLock;
import io.tidemark.server.kafka.records.ShareRequest.OffsetBatch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The locks that a share session has in one partition. Clients acknowledge only offsets, and this class finds their
 * locks. Not thread-safe.
 */
final class SessionLocks {
    private static final int LOCK_BYTES = 250;

    /** By their first offsets. They never overlap. */
    private final NavigableMap<Long, Held> locks = new TreeMap<>();

    /** @param open the offsets that are not settled yet, counted from the first one of the lock */
    private record Held(RecordLock lock, BitSet open, long endNanos) {}

    void add(List<BatchDelivery.Range> ranges, long endNanos) {
        for (BatchDelivery.Range range : ranges) {
            RecordLock lock = range.lock();
            if (find(lock).isEmpty()) {
                // If an offset is delivered again, the whole lease of its old lock was taken.
                locks.headMap(lock.last(), true)
                        .values()
                        .removeIf(old -> old.lock().last() >= lock.first());
                locks.put(lock.first(), new Held(lock, new BitSet(), endNanos));
            }
            find(lock).orElseThrow().open().set(position(lock, range.first()), position(lock, range.last()) + 1);
        }
    }

    private Optional<Held> find(RecordLock lock) {
        return Optional.ofNullable(locks.get(lock.first()))
                .filter(held -> held.lock().equals(lock));
    }

    private static int position(RecordLock lock, long offset) {
        return (int) (offset - lock.first());
    }

    /** Returns empty if the session does not hold one of the offsets. So the work is limited by what it holds. */
    Optional<List<Acknowledgement>> translate(List<OffsetBatch> batches) {
        Map<Long, Map<Acknowledgement.Type, BitSet>> named = new HashMap<>();
        for (OffsetBatch batch : batches) {
            for (long offset = batch.first(); offset <= batch.last(); ) {
                Map.Entry<Long, Held> entry = locks.floorEntry(offset);
                if (entry == null || !entry.getValue().lock().covers(offset)) {
                    return Optional.empty();
                }
                RecordLock lock = entry.getValue().lock();
                Map<Acknowledgement.Type, BitSet> ofLock =
                        named.computeIfAbsent(lock.first(), _ -> new EnumMap<>(Acknowledgement.Type.class));
                for (; offset <= Math.min(batch.last(), lock.last()); offset++) {
                    if (!entry.getValue().open().get(position(lock, offset))) {
                        return Optional.empty();
                    }
                    ofLock.computeIfAbsent(batch.type(offset), _ -> new BitSet())
                            .set(position(lock, offset));
                }
            }
        }
        List<Acknowledgement> all = new ArrayList<>();
        locks.forEach((first, held) -> named.getOrDefault(first, Map.of())
                .forEach((type, positions) ->
                        all.add(new Acknowledgement(held.lock(), type, offsets(held, positions)))));
        return Optional.of(all);
    }

    /** Returns empty for all that the lock holds. That is the usual case, and needs no object for each offset. */
    private static Optional<Set<Long>> offsets(Held held, BitSet positions) {
        return positions.equals(held.open())
                ? Optional.empty()
                : Optional.of(positions.stream()
                        .mapToObj(position -> held.lock().first() + position)
                        .collect(Collectors.toSet()));
    }

    /** Takes note of acknowledgements that have applied. */
    void settle(List<Acknowledgement> applied, long renewedEndNanos) {
        for (Acknowledgement each : applied) {
            RecordLock lock = each.lock();
            BitSet open = find(lock).orElseThrow().open();
            if (each.type() == Acknowledgement.Type.RENEW) {
                locks.put(lock.first(), new Held(lock, open, renewedEndNanos));
            } else {
                each.offsets()
                        .ifPresentOrElse(
                                named -> named.forEach(offset -> open.clear(position(lock, offset))), open::clear);
            }
        }
        locks.values().removeIf(held -> held.open().isEmpty());
    }

    void dropExpired(long nowNanos) {
        locks.values().removeIf(held -> nowNanos - held.endNanos() > 0);
    }

    List<Acknowledgement> releaseOfAll() {
        return locks.values().stream()
                .map(held -> new Acknowledgement(held.lock(), Acknowledgement.Type.ABANDON, Optional.empty()))
                .toList();
    }

    boolean isEmpty() {
        return locks.isEmpty();
    }

    long sizeBytes() {
        return locks.values().stream()
                .mapToLong(held -> LOCK_BYTES + held.open().size() / Byte.SIZE)
                .sum();
    }
}
