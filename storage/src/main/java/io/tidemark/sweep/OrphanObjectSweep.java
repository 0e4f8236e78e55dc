package io.tidemark.sweep;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanNotesItem;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.SweepClaim;
import io.tidemark.layout.SweepItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoredObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes orphan objects, which are objects that no item refers to. The package documentation explains why this never
 * deletes an object that is still needed.
 *
 * <p>A sweep starts once a day. If a maintenance run reaches its deadline, the next run continues the sweep. Two runs
 * may sweep at the same time, but a {@link SweepClaim} usually prevents that. Thread-safe.
 */
public final class OrphanObjectSweep {
    /**
     * Minimum age at which an unreferenced object may be deleted, if several processes share the stores. A younger
     * object may belong to an append that another process has not committed yet.
     */
    public static final Duration MIN_GRACE = Duration.ofHours(1);

    /**
     * Extra time that the sweep keeps an unreferenced segment, because a slow merge may still add a reference to it.
     * Other objects need no extra time, because the partition rejects an append whose object is too old.
     */
    public static final Duration SEGMENT_GRACE = Duration.ofHours(24);

    /**
     * Minimum age at which an unreferenced object is deleted, if no other process shares the stores.
     *
     * <p>After uploading an object, an append has this long to add a reference to it. If the append takes longer, the
     * sweep may delete the object. The append must then upload it again.
     */
    static final Duration GRACE_OF_ONLY_PROCESS = Duration.ofSeconds(10);

    /** Time between the starts of two sweeps. */
    public static final Duration EVERY = Duration.ofDays(1);

    /** Maximum number of objects that the sweep lists, and then deletes, with one request. */
    static final int MAX_LISTED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(OrphanObjectSweep.class);

    private final ObjectStore objects;
    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final ReferencedObjectFinder finder;
    private final OrphanDeleter.Rules rules;
    private final boolean isOnlyProcess;
    private final int maxIds;

    /** @param grace how long the sweep keeps an object that no item refers to; at least {@link #MIN_GRACE} */
    public OrphanObjectSweep(ObjectStore objects, ItemStore items, RuntimeEnvironment environment, Duration grace) {
        this(objects, items, environment, grace, ReferencedObjectIds.MAX_IDS);
    }

    OrphanObjectSweep(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment, Duration grace, int maxIds) {
        if (grace.compareTo(MIN_GRACE) < 0) {
            throw new IllegalArgumentException(
                    "The sweep's grace period is " + grace + ", but must be at least " + MIN_GRACE + ".");
        }
        this.objects = objects;
        this.items = items;
        this.environment = environment;
        this.finder = new ReferencedObjectFinder(objects, items, environment.executor());
        this.rules = new OrphanDeleter.Rules(
                grace,
                grace.plus(SEGMENT_GRACE),
                items.isDirectory() ? Optional.empty() : Optional.of(RestoreWindow.of(grace)));
        this.isOnlyProcess = false;
        this.maxIds = maxIds;
    }

    private OrphanObjectSweep(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        this.objects = objects;
        this.items = items;
        this.environment = environment;
        this.finder = new ReferencedObjectFinder(objects, items, environment.executor());
        this.rules = new OrphanDeleter.Rules(GRACE_OF_ONLY_PROCESS, GRACE_OF_ONLY_PROCESS, Optional.empty());
        this.isOnlyProcess = true;
        this.maxIds = ReferencedObjectIds.MAX_IDS;
    }

    /**
     * Creates a sweep that deletes unreferenced objects once they are a few seconds old. Use it only if no other
     * process shares the stores.
     *
     * <p>Never run this sweep during a merge or compaction. They upload a new segment before any item refers to it, so
     * the sweep could delete that segment.
     */
    public static OrphanObjectSweep ofOnlyProcess(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        return new OrphanObjectSweep(objects, items, environment);
    }

    /**
     * Continues an unfinished sweep, or starts a new sweep if the last one began at least a day ago.
     *
     * @param atOnce if true, starts a new sweep even if the last one is recent, or another run has claimed it
     * @param isOver returns whether the maintenance run has reached its deadline
     * @return empty if there was nothing to do
     */
    public Optional<OrphanSweepResult> run(Instant now, boolean atOnce, BooleanSupplier isOver) {
        SweepRun run = new SweepRun(now, isOver);
        Optional<OrphanSweepCursor> begin = run.begin(atOnce);
        if (begin.isEmpty()) {
            return Optional.empty();
        }
        // The order matters. The deleter reads the id of the DynamoDB table before the check for an unfinished copy. A
        // copy that begins after the check changes that id, and so stops this sweep.
        OrphanDeleter deleter = new OrphanDeleter(objects, items, environment, rules, now);
        if (UnfinishedCopy.isIn(items)) {
            return Optional.empty();
        }
        if (atOnce || isOnlyProcess) {
            return Optional.of(run.sweep(begin.get(), deleter));
        }
        return SweepClaim.take(items, now).flatMap(claim -> {
            try {
                // The run that had the claim before may have moved the cursor meanwhile.
                SweepRun claimed = new SweepRun(now, isOver);
                return claimed.begin(false).map(cursor -> claimed.sweep(cursor, deleter));
            } finally {
                release(claim);
            }
        });
    }

    private void release(SweepClaim claim) {
        try {
            claim.release(items);
        } catch (StoreUnavailableException e) {
            LOG.warn("cannot release the claim on the sweep, until={} reason={}", claim.until(), e.getMessage());
        }
    }

    /**
     * Returns whether the last sweep started at least {@link #EVERY} ago. Also returns true if its start time is far in
     * the future, which indicates a wrong clock.
     */
    private static boolean isDue(Instant lastSweepStart, Instant now) {
        return !now.isBefore(lastSweepStart.plus(EVERY)) || lastSweepStart.isAfter(now.plus(EVERY));
    }

    /** The state of a sweep during one maintenance run. Used by one thread. */
    private final class SweepRun {
        private final Instant now;
        private final long objectCutoffMs;
        private final BooleanSupplier isOver;
        private Optional<OrphanSweepCursor> stored;

        /**
         * When the last note was written. The next sweep begins a day later, so that the waiting time of all notes is
         * over by then; see {@link SweepItem#notedMs}.
         */
        private long notedMs;

        private long partitionsRead;
        private long listed;
        private long deleted;
        private long bytesDeleted;
        private long restored;

        SweepRun(Instant now, BooleanSupplier isOver) {
            this.now = now;
            this.objectCutoffMs = now.minus(rules.commitTime()).toEpochMilli();
            Optional<SweepItem> item = SweepItem.read(items);
            this.stored = item.map(SweepItem::cursor);
            this.notedMs = item.flatMap(SweepItem::notedMs).orElse(0L);
            this.isOver = isOver;
        }

        /** Returns where this run begins; empty if no sweep is due. */
        Optional<OrphanSweepCursor> begin(boolean atOnce) {
            if (stored.isPresent() && !stored.get().done()) {
                return stored;
            }
            boolean isDue = stored.isEmpty()
                    || isDue(
                            notedMs > 0
                                    ? Instant.ofEpochMilli(notedMs)
                                    : stored.get().begunAt(),
                            now);
            if (isDue) {
                notedMs = 0;
            }
            return atOnce || isDue
                    ? Optional.of(OrphanSweepCursor.begin(now.truncatedTo(ChronoUnit.MILLIS)))
                    : Optional.empty();
        }

        /**
         * Deletes unreferenced objects. If the ids of all objects in use do not fit in memory, works in several rounds.
         * Each round handles one range of key prefixes.
         */
        OrphanSweepResult sweep(OrphanSweepCursor begin, OrphanDeleter deleter) {
            OrphanSweepCursor cursor = begin;
            try {
                cursor = sweepRanges(begin, deleter);
            } catch (StoreUnavailableException e) {
                if (e.kind() != StoreUnavailableException.Kind.THROTTLED) {
                    throw e;
                }
                LOG.warn("the sweep is throttled, and the next run continues it, reason={}", e.getMessage());
            }
            if (deleter.damage().isPresent()) {
                throw deleter.damage().get();
            }
            return new OrphanSweepResult(
                    cursor.done(), partitionsRead, listed, deleted, bytesDeleted, restored, stored.orElse(cursor));
        }

        private OrphanSweepCursor sweepRanges(OrphanSweepCursor begin, OrphanDeleter deleter) {
            OrphanSweepCursor cursor = begin;
            while (!cursor.done() && !isOver.getAsBoolean()) {
                ReferencedObjectIds referenced =
                        new ReferencedObjectIds(maxIds, cursor.fromPrefix(), cursor.toPrefix());
                if (!isInSegments(cursor) && !finder.findAll(objectCutoffMs, referenced, onChecked(cursor), isOver)) {
                    // Time ran out before all partitions were read, so it is unknown which objects are unused. The next
                    // maintenance run reads all partitions again.
                    LOG.warn(
                            "not enough time to read all partitions, so the sweep deletes nothing," + " partitions={}",
                            partitionsRead);
                    break;
                }
                cursor = cursor.narrowedTo(referenced.toPrefix());
                Optional<OrphanSweepCursor> next = deleteOrphans(cursor, referenced, deleter);
                if (next.isEmpty()) {
                    break;
                }
                cursor = next.get();
            }
            return cursor;
        }

        /**
         * Returns the callback to run after the sweep has read a partition. The callback counts the partitions.
         *
         * <p>A new sweep also restores missing entries of the maintenance queue. This method restores the entries for
         * transactional ids at once. The callback restores the entry for each partition. A new sweep also
         * runs {@link ErasedDataExpiry}.
         */
        private Consumer<ReferencedObjectFinder.CheckedPartition> onChecked(OrphanSweepCursor cursor) {
            if (!cursor.isAtBeginning()) {
                return _ -> partitionsRead++;
            }
            MaintenanceQueueRepair repair = new MaintenanceQueueRepair(items, now);
            repair.readQueue();
            repair.restoreTransactions();
            new ErasedDataExpiry(items, environment, now).run();
            return partition -> {
                partitionsRead++;
                repair.restorePartition(partition);
                restored = repair.restored();
            };
        }

        /**
         * Deletes the unreferenced objects in one range of key prefixes, starting at the position {@code begin}.
         *
         * @return the position after that range; empty if time runs out, if maintenance is paused, or if another
         *     process has taken over the sweep
         */
        private Optional<OrphanSweepCursor> deleteOrphans(
                OrphanSweepCursor begin, ReferencedObjectIds referenced, OrphanDeleter deleter) {
            OrphanSweepCursor cursor = begin;
            while (!isOver.getAsBoolean()) {
                List<StoredObject> found = list(cursor);
                String after = positionOf(cursor);
                cursor = found.isEmpty()
                        ? cursor.nextRange()
                        : cursor.listedTo(found.getLast().key());
                Optional<List<StoredObject>> gone =
                        deleter.sweep(after, positionOf(cursor), found, referenced, begin.begunAt());
                if (gone.isEmpty()) {
                    return Optional.empty();
                }
                listed += found.size();
                deleted += gone.get().size();
                bytesDeleted +=
                        gone.get().stream().mapToLong(StoredObject::sizeBytes).sum();
                // An extra sweep that an operator starts must not advance this time. That would postpone the next
                // scheduled sweep, which deletes the orphans that are already noted.
                if (notedMs == 0 || notedMs >= cursor.begunAt().toEpochMilli()) {
                    notedMs = Math.max(notedMs, deleter.lastNoteMs());
                }
                if (!save(cursor)) {
                    return Optional.empty();
                }
                if (found.isEmpty()) {
                    return Optional.of(cursor);
                }
            }
            return Optional.empty();
        }

        /** Lists the next objects to check: first those under {@code data/}, then those under {@code segments/}. */
        private List<StoredObject> list(OrphanSweepCursor cursor) {
            String after = positionOf(cursor);
            if (isInSegments(cursor)) {
                return listSegments(cursor, after);
            }
            List<StoredObject> batches = objects.list(ObjectId.KEY_PREFIX, after, MAX_LISTED).stream()
                    .filter(object -> isBefore(object.key(), cursor.toPrefix()))
                    .toList();
            return batches.isEmpty() ? listSegments(cursor, "") : batches;
        }

        /**
         * Lists the next segment objects. They are listed only once per sweep, after the last range of key prefixes.
         */
        private List<StoredObject> listSegments(OrphanSweepCursor cursor, String after) {
            return cursor.toPrefix() == ObjectId.PREFIX_COUNT
                    ? objects.list(LogSegment.KEY_PREFIX, after, MAX_LISTED)
                    : List.of();
        }

        private static boolean isInSegments(OrphanSweepCursor cursor) {
            return cursor.after().startsWith(LogSegment.KEY_PREFIX);
        }

        /** Returns the key up to which all objects are handled. */
        private static String positionOf(OrphanSweepCursor cursor) {
            if (cursor.done()) {
                return OrphanNotesItem.END;
            }
            return cursor.after().isEmpty() ? ObjectId.keyPrefix(cursor.fromPrefix()) : cursor.after();
        }

        private static boolean isBefore(String key, int toPrefix) {
            return toPrefix == ObjectId.PREFIX_COUNT || key.compareTo(ObjectId.keyPrefix(toPrefix)) < 0;
        }

        /**
         * Stores how far the sweep has come, so that the next maintenance run can continue there. Returns false if
         * another run has stored its own progress first.
         */
        private boolean save(OrphanSweepCursor cursor) {
            List<ItemCondition> asRead = stored.map(OrphanSweepCursor::unchangedConditions)
                    .orElseGet(() -> List.of(ItemFormatVersion.absentCondition()));
            Item item = new SweepItem(cursor, Optional.of(notedMs)).encode();
            if (items.put(OrphanSweepCursor.key(), item, asRead) instanceof ConditionalWriteResult.ConditionFailed) {
                return false;
            }
            stored = Optional.of(cursor);
            return true;
        }
    }
}
