package io.tidemark.maintenance;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.ErasureRequests.ErasureRequest;
import io.tidemark.layout.ErasureRequests.State;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.CompactionRecordFilter;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Maintenance step that carries out the {@link ErasureRequests} of a partition. Thread-safe.
 *
 * <p><b>What must hold.</b> A record goes only if it lies before the tombstone of a request, and has exactly its key.
 * Markers and aborts stay, so each transaction keeps its outcome. The oldest records go first, so no key falls back to
 * an earlier value.
 *
 * <p><b>The steps.</b>
 *
 * <ol>
 *   <li>A request waits until its tombstone is in a segment, and no transaction before it is open.
 *   <li>A pass reads the keys of its requests from their tombstones. It then swaps each segment that has one of them.
 *   <li>It notes in each request below which offset its key is gone. That stays true, so runs may overlap or come late.
 *   <li>After {@code delete.retention.ms}, a swap removes the tombstone. Only then does the request end.
 * </ol>
 *
 * @param overdue learns since when a request has waited, if the step could not advance it
 */
record EraseKeysStep(ItemStore items, ObjectStore objects, RuntimeEnvironment environment, Consumer<Instant> overdue)
        implements MaintenanceStep {
    /** A pass stores its progress after this much. A failed one reads no more than that again. */
    private static final long BYTES_BETWEEN_NOTES = 16 << 20;

    private static final MaintenanceStepResult OVERTAKEN = new MaintenanceStepResult.Skipped(
            "another run has changed the segments, the key files or the erasure requests");

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.ERASE;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        if (job.head().offsets().erased() == 0) {
            return MaintenanceStepResult.idle();
        }
        Work work = new Work(job);
        MaintenanceStepResult result = OVERTAKEN;
        try {
            result = work.next();
            return result;
        } finally {
            if (!(result instanceof MaintenanceStepResult.Done)) {
                work.firstDue().filter(job.now()::isAfter).ifPresent(overdue);
            }
        }
    }

    /** One call of {@link #run}. */
    private final class Work {
        private final MaintenanceStepInput job;
        private final PartitionId partition;
        private final long low;
        private ErasureRequests stored;
        private boolean hasSwapped;

        Work(MaintenanceStepInput job) {
            this.job = job;
            this.partition = job.partition();
            this.low = job.head().offsets().low();
            this.stored = ErasureRequests.read(items, partition);
        }

        MaintenanceStepResult next() {
            List<ErasureRequest> over = stored.where(
                    request -> request.offset() < low || (request.state() == State.FAILED && isDue(request)));
            if (!over.isEmpty()) {
                return end(over);
            }
            List<ErasureRequest> expired = ready(State.ERASED);
            if (!expired.isEmpty()) {
                return removeTombstones(expired);
            }
            List<ErasureRequest> pass = ready(stored.in(State.RUNNING).isEmpty() ? State.WAITING : State.RUNNING);
            if (!pass.isEmpty()) {
                return pass(pass);
            }
            Instant soon = job.now().plusMillis(1);
            return new MaintenanceStepResult.Idle(firstDue().map(due -> due.isBefore(soon) ? soon : due));
        }

        private List<ErasureRequest> ready(State state) {
            long end = Math.min(job.head().offsets().merged(), job.head().lastStableOffset());
            // The time of a running request only measures its lag.
            return stored.where(request ->
                    request.state() == state && request.offset() < end && (state == State.RUNNING || isDue(request)));
        }

        private MaintenanceStepResult pass(List<ErasureRequest> requests) {
            long sinceMs = nowMs();
            SegmentSwapper swapper = SegmentSwapper.open(
                    items, objects, environment, partition, job.topic().config().segmentCompression());
            Map<Bytes, Long> keys = new HashMap<>();
            List<ErasureRequest> missing = readKeys(requests, keys);
            if (!missing.isEmpty()) {
                return giveUp(missing);
            }
            // An earlier request for the same key still needs its tombstone, and removes it itself.
            Set<Long> tombstones = stored.where(request -> request.state() != State.FAILED).stream()
                    .map(ErasureRequest::offset)
                    .collect(Collectors.toSet());
            CompactionRecordFilter filter = (offset, key, hasValue) ->
                    offset < key.map(bytes -> keys.getOrDefault(bytes, 0L)).orElse(0L)
                                    && (hasValue || !tombstones.contains(offset))
                            ? CompactionDecision.DROP
                            : CompactionDecision.KEEP;
            long from = requests.stream().mapToLong(ErasureRequest::next).min().orElseThrow();
            LogIterator<LogSegment> segments = segments(Math.max(low, from), requests);
            for (long unnotedBytes = 0; segments.hasNext(); ) {
                LogSegment segment = segments.next();
                // The key of a marker has the bytes of a small integer.
                if (!rewrite(
                        swapper,
                        segment,
                        batch -> batch.isControl() ? Optional.of(batch) : BatchCompactor.compact(batch, filter, 0))) {
                    return OVERTAKEN;
                }
                unnotedBytes += segment.sizeBytes();
                long fromMs = sinceMs;
                long nowMs = nowMs();
                boolean isOver = nowMs >= job.end().toEpochMilli();
                if (isOver || !segments.hasNext() || unnotedBytes >= BYTES_BETWEEN_NOTES) {
                    if (!update(old -> old.worked(fromMs, nowMs)
                            .changing(requests, request -> request.cleanBelow(segment.lastOffset() + 1, nowMs)))) {
                        return OVERTAKEN;
                    }
                    unnotedBytes = 0;
                    sinceMs = nowMs;
                }
                if (isOver && segments.hasNext()) {
                    return MaintenanceStepResult.Unfinished.INSTANCE;
                }
            }
            return done();
        }

        /** Puts the offset of its last request at each key. Returns the requests whose tombstone is not there. */
        private List<ErasureRequest> readKeys(List<ErasureRequest> requests, Map<Bytes, Long> keys) {
            NavigableMap<Long, ErasureRequest> unread = new TreeMap<>();
            requests.forEach(request -> unread.put(request.offset(), request));
            Consumer<StoredBatch> read = batch -> {
                ErasureRequest request = unread.get(batch.baseOffset());
                if (request != null
                        && request.isTombstoneBatch(batch)
                        && batch.records().get(0).value().isEmpty()) {
                    BatchCompactor.readKeys(batch, (offset, key) -> {
                        key.ifPresent(bytes -> keys.put(Bytes.copyOf(bytes.asByteBuffer()), offset));
                        return key.isPresent() && unread.remove(offset) != null;
                    });
                }
            };
            segments(requests.get(0).offset(), requests).forEachRemaining(segment -> {
                for (BatchByteRange block : BatchByteRange.of(partition, segment)) {
                    if (!unread.subMap(block.baseOffset(), block.lastOffset() + 1)
                            .isEmpty()) {
                        new BatchLoader(objects).load(List.of(block)).forEach(read);
                    }
                }
            });
            return List.copyOf(unread.values());
        }

        /**
         * If a compaction has removed a tombstone, it has removed the earlier records too. Any other loss fails its
         * request.
         */
        private MaintenanceStepResult giveUp(List<ErasureRequest> missing) {
            // A compaction moves `cleaned` before it clears its cursor, so the head is read last.
            long compacted = Math.max(
                    SwapItem.read(items, partition)
                            .passes()
                            .unfinished()
                            .map(cursor -> cursor.scanEnd())
                            .orElse(0L),
                    currentHead().offsets().cleaned());
            long nowMs = nowMs();
            if (!update(old -> old.changing(
                    missing,
                    request -> request.offset() < compacted
                            ? request.cleanBelow(compacted, nowMs)
                            : request.failed(nowMs)))) {
                return OVERTAKEN;
            }
            List<Long> failed = missing.stream()
                    .filter(request -> stored.requests().contains(request.failed(nowMs)))
                    .map(ErasureRequest::offset)
                    .toList();
            if (!failed.isEmpty()) {
                throw new IllegalStateException(
                        "some erasures failed, because their tombstones are no longer at offsets " + failed
                                + ". Run `tidemark erase` again for their keys.");
            }
            return done();
        }

        /** Handles those that share the segment of the first. */
        private MaintenanceStepResult removeTombstones(List<ErasureRequest> expired) {
            SegmentSwapper swapper = SegmentSwapper.open(
                    items, objects, environment, partition, job.topic().config().segmentCompression());
            LogSegment segment = segments(expired.get(0).offset(), expired).next();
            Map<Long, ErasureRequest> inside = expired.stream()
                    .filter(request -> request.offset() <= segment.lastOffset())
                    .collect(Collectors.toMap(ErasureRequest::offset, request -> request));
            boolean isRemoved = rewrite(swapper, segment, batch -> {
                ErasureRequest request = inside.get(batch.baseOffset());
                return request != null && request.isTombstoneBatch(batch) ? Optional.empty() : Optional.of(batch);
            });
            return isRemoved && outdateKeyFiles(segment.lastOffset()) ? end(List.copyOf(inside.values())) : OVERTAKEN;
        }

        /**
         * Makes each release build the key files up to an offset again. Release 0.9.0 does not see that an erasure has made a file
         * stale. If it has joined such a file with new entries, the time of that file no longer shows it either.
         */
        private boolean outdateKeyFiles(long lastOffset) {
            KeyFileList list = KeyFileList.read(items, partition);
            List<KeyFile> files = list.files().stream()
                    .map(file -> file.hasObject() && file.from() <= lastOffset ? file.halfRebuiltTo(file.from()) : file)
                    .toList();
            return files.equals(list.files())
                    || new KeyFileList(list.topic(), list.merged(), files, list.stored())
                            .write(items, partition)
                            .isPresent();
        }

        private MaintenanceStepResult end(List<ErasureRequest> requests) {
            Set<Long> offsets = requests.stream().map(ErasureRequest::offset).collect(Collectors.toSet());
            boolean isUpdated = update(old -> old.with(old.where(request -> !offsets.contains(request.offset()))));
            return isUpdated ? done() : OVERTAKEN;
        }

        /** Returns false if another run has changed the segments since the swapper was opened. */
        private boolean rewrite(
                SegmentSwapper swapper, LogSegment segment, Function<StoredBatch, Optional<StoredBatch>> filter) {
            if (!swapper.prepare()) {
                return false;
            }
            Optional<LogSegment> result = swapper.filter(segment, filter);
            if (result.isPresent() && !hasSwapped) {
                hasSwapped = true;
                swapper.allowGaps();
                // The batch locations in the time index name the old objects. That only makes lookups slower.
                items.delete(BatchLocationsCursor.key(partition), List.of());
            }
            return result.isEmpty() || swapper.swap(List.of(segment), result.get(), swapper.state());
        }

        private boolean update(UnaryOperator<ErasureRequests> change) {
            Optional<ErasureRequests> written = ErasureRequests.update(items, partition, environment, change);
            stored = written.orElse(stored);
            return written.isPresent();
        }

        /** Returns the segments from an offset on, up to that of the last request. */
        private LogIterator<LogSegment> segments(long from, List<ErasureRequest> requests) {
            return LogIterator.ofSegments(
                    items, partition, from, requests.getLast().offset() + 1);
        }

        private MaintenanceStepResult done() {
            return new MaintenanceStepResult.Done(hasSwapped ? currentHead() : job.head(), true);
        }

        private PartitionHead currentHead() {
            return new PartitionHeadStore(items).read(partition).orElse(job.head());
        }

        Optional<Instant> firstDue() {
            return stored.requests().stream().map(this::dueOf).min(Instant::compareTo);
        }

        private boolean isDue(ErasureRequest request) {
            return dueOf(request).toEpochMilli() <= nowMs();
        }

        private Instant dueOf(ErasureRequest request) {
            return stored.dueOf(request, job.topic().config().deleteRetention());
        }

        private long nowMs() {
            return environment.clock().millis();
        }
    }
}
