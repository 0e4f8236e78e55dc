package io.tidemark.sweep;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanNotesItem.Note;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the orphans in each page of the listing, and deletes or notes them. One instance for each run. Used by one thread. */
final class OrphanDeleter {
    private static final int PARTITIONS_AT_ONCE = 16;

    private final ObjectStore objects;
    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final Rules rules;
    private final long startMs;
    private final LiveRecordCheck liveRecords;
    private final String tableId;
    private volatile Optional<UnreadableItemException> damage = Optional.empty();
    private long lastNoteMs;

    /**
     * When orphans go.
     *
     * @param batchAge the age at which a batch object that needs no note is deleted
     * @param segmentAge the same for an object below {@code segments/}
     * @param window empty if no object needs a note
     */
    record Rules(Duration batchAge, Duration segmentAge, Optional<RestoreWindow> window) {
        /** Returns the age from which no append may commit an object. */
        Duration commitTime() {
            return window.isPresent() ? OrphanObjectSweep.MIN_GRACE : batchAge;
        }

        /**
         * Returns the age from which the sweep stops the commit of a segment. It cannot stop a merge that began before
         * layout 5, which needs a further day. A note gives it that day.
         */
        Duration segmentCommitTime() {
            return window.isPresent() ? commitTime() : segmentAge;
        }
    }

    /** What a restored table needs of an orphan. It has its own small batches, and it builds missing key files again. */
    private enum Need {
        NOTHING,
        WINDOW,
        KEPT_FOR_JOIN
    }

    private record Orphan(StoredObject object, ObjectId id, Need need) {}

    OrphanDeleter(ObjectStore objects, ItemStore items, RuntimeEnvironment environment, Rules rules, Instant start) {
        this.objects = objects;
        this.items = items;
        this.environment = environment;
        this.rules = rules;
        this.startMs = start.toEpochMilli();
        this.liveRecords = new LiveRecordCheck(objects, items);
        this.tableId = requireOwnership();
    }

    /**
     * Handles all objects after one key and up to another.
     *
     * @param sweepStart when the sweep began, which can be in an earlier run
     * @return the objects that it has deleted; empty if maintenance is paused, and no object or note has changed
     */
    Optional<List<StoredObject>> sweep(
            String afterKey,
            String lastKey,
            List<StoredObject> page,
            ReferencedObjectIds referenced,
            Instant sweepStart) {
        List<Orphan> orphans = Stream.concat(orphanBatches(page, referenced), orphanSegments(page))
                .toList();
        if (rules.window().isEmpty()) {
            return Optional.of(delete(orphans));
        }
        OrphanNotes stored = OrphanNotes.read(
                items,
                tableId,
                afterKey,
                lastKey,
                orphans.stream().map(Orphan::id).collect(Collectors.toSet()));
        // The time of the run's start would be too early: an item may have referred to an orphan until just now.
        long nowMs =
                orphans.isEmpty() ? startMs : items.now(environment.clock()).toEpochMilli();
        boolean hasJoins = orphans.stream().anyMatch(orphan -> orphan.need() == Need.KEPT_FOR_JOIN);
        Optional<Instant> adoption = hasJoins ? TableIdItem.readAdoption(items) : Optional.empty();
        List<Note> notes = new ArrayList<>();
        List<Orphan> due = new ArrayList<>();
        for (Orphan orphan : orphans) {
            boolean keepsJoins = adoption.isEmpty()
                    || !RestoreWindow.followsAdoption(
                            sweepStart, adoption.get(), orphan.id().timeMs());
            Note fresh = new Note(orphan.id(), nowMs, keepsJoins && orphan.need() == Need.KEPT_FOR_JOIN);
            if (orphan.need() == Need.NOTHING) {
                due.add(orphan);
            } else {
                rules.window()
                        .flatMap(window -> window.next(stored.of(orphan.id()), fresh))
                        .ifPresentOrElse(notes::add, () -> due.add(orphan));
            }
        }
        if (MaintenancePause.until(items, environment.clock()).isPresent()) {
            return Optional.empty();
        }
        List<StoredObject> deleted = delete(due);
        stored.replace(notes);
        if (!notes.isEmpty()) {
            lastNoteMs = nowMs;
        }
        return Optional.of(deleted);
    }

    /** Returns when this run has last stored notes; 0 if it has not. */
    long lastNoteMs() {
        return lastNoteMs;
    }

    /** A partition with a damaged item keeps its objects, and fails the run at its end. */
    Optional<UnreadableItemException> damage() {
        return damage;
    }

    private Stream<Orphan> orphanBatches(List<StoredObject> page, ReferencedObjectIds referenced) {
        return page.stream()
                .flatMap(object -> ObjectId.ofKey(object.key())
                        .filter(id -> isOlder(id, id.isSmall() ? rules.batchAge() : rules.commitTime()))
                        .filter(id -> referenced.covers(id) && !referenced.contains(id))
                        .map(id -> new Orphan(object, id, id.isSmall() ? Need.NOTHING : Need.WINDOW))
                        .stream());
    }

    private Stream<Orphan> orphanSegments(List<StoredObject> page) {
        Map<PartitionId, List<SegmentOrphanFinder.Listed>> old = page.stream()
                .flatMap(object -> SegmentOrphanFinder.Listed.of(object).stream())
                .filter(object ->
                        isOlder(object.id(), object.isKeyFile() ? rules.segmentAge() : rules.segmentCommitTime()))
                .collect(Collectors.groupingBy(
                        SegmentOrphanFinder.Listed::partition, LinkedHashMap::new, Collectors.toList()));
        return ParallelTaskRunner.map(
                        environment.executor(), PARTITIONS_AT_ONCE, List.copyOf(old.values()), this::orphansOfPartition)
                .stream()
                .flatMap(List::stream);
    }

    private List<Orphan> orphansOfPartition(List<SegmentOrphanFinder.Listed> own) {
        try {
            PartitionId partition = own.get(0).partition();
            List<SegmentOrphanFinder.Listed> keyFiles = new KeyFileSweep(items, objects, partition)
                    .orphansAmong(
                            own.stream()
                                    .filter(SegmentOrphanFinder.Listed::isKeyFile)
                                    .toList(),
                            environment.clock());
            List<SegmentOrphanFinder.Listed> segments = new SegmentOrphanFinder(
                            items,
                            partition,
                            startMs - rules.segmentCommitTime().toMillis())
                    .orphansAmong(
                            own.stream().filter(object -> !object.isKeyFile()).toList(), environment.random());
            Predicate<SegmentOrphanFinder.Listed> isKept =
                    segments.isEmpty() || rules.window().isEmpty()
                            ? _ -> false
                            : liveRecords.hasOnlyLiveRecords(partition);
            return Stream.concat(
                            keyFiles.stream().map(file -> new Orphan(file.object(), file.id(), Need.NOTHING)),
                            segments.stream()
                                    .map(segment -> new Orphan(
                                            segment.object(),
                                            segment.id(),
                                            isKept.test(segment) ? Need.KEPT_FOR_JOIN : Need.WINDOW)))
                    .toList();
        } catch (UnreadableItemException e) {
            damage = Optional.of(e);
            return List.of();
        }
    }

    private boolean isOlder(ObjectId id, Duration age) {
        return id.timeMs() < startMs - age.toMillis();
    }

    private List<StoredObject> delete(List<Orphan> orphans) {
        // A new id means that the bucket was adopted during this run. That voids its notes and what it has read.
        if (orphans.isEmpty() || !requireOwnership().equals(tableId)) {
            return List.of();
        }
        objects.delete(orphans.stream().map(orphan -> orphan.object().key()).toList());
        return orphans.stream().map(Orphan::object).toList();
    }

    /** Returns the id of the table; an empty one if it needs none. */
    private String requireOwnership() {
        new BucketOwnership(objects, items).require(environment.random());
        return TableIdItem.read(items).orElse("");
    }
}
