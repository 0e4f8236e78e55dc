package io.tidemark.ops.repair;

import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.maintenance.DeadlineEnforcingItemStore;
import io.tidemark.maintenance.MergeCommit;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.partition.TailSealer;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.sweep.OrphanObjectSweep;
import io.tidemark.topic.PartitionId;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Carries out the plan for one partition. Used once, by one thread.
 *
 * <p><b>What must hold.</b> No write takes a record from readers that they could read before. No offset is given up that the
 * plan does not list. After each write, a new survey finds exactly the work that is left. The log start never moves: a
 * consumer below it would follow its {@code auto.offset.reset}, and by default skip the sound records too.
 *
 * <p><b>The steps.</b> Each is a write that maintenance makes too, with the same conditions. So writers and maintenance may go on.
 *
 * <ol>
 *   <li>Finish a swap or merge that a stopped run has left. Its result may have records that the plan takes for lost.
 *   <li>Seal the tail, if it has a hole.
 *   <li>Swap each damaged segment for a mended one.
 *   <li>Merge the pages up to the last hole.
 * </ol>
 */
final class PartitionRepair {
    /** From this age on, the sweep takes a segment that is not committed for an orphan. */
    private static final Duration MAX_STEP_TIME = OrphanObjectSweep.MIN_GRACE;

    /** Limits the memory for the references of one segment. */
    private static final int MAX_PAGES = 512;

    private static final int MAX_CONFLICTS = 20;

    private final LogRepair.Stores stores;
    private final RepairPlan plan;
    private final RepairPlan.Steps steps;
    private final PartitionId partition;
    private final PartitionHeadStore heads;
    private final OldLog old;

    PartitionRepair(LogRepair.Stores stores, Optional<LogRepair.Stores> oldStores, RepairPlan plan) {
        this.stores = stores;
        this.plan = plan;
        this.steps = plan.steps();
        this.partition = plan.partition();
        this.heads = new PartitionHeadStore(stores.items());
        this.old =
                new OldLog(oldStores, plan.topic(), partition, head().offsets().high());
    }

    /** @throws StalePartitionHeadException if the partition needs a new plan */
    void run() {
        finishStoppedWork();
        steps.finishedErasures().forEach(this::finishErasure);
        updateHeadWhile(
                head -> head.offsets().sealed() <= steps.mergeTo(),
                head -> new TailSealer(heads, stores.executor()).seal(partition, head));
        steps.segments().forEach(this::swap);
        while (mergeNextPages()) {
            // Each call commits one segment.
        }
        leaveIndexesToMaintenance();
    }

    private void finishStoppedWork() {
        openSwapper(stores.items());
        PartitionHead head = head();
        steps.segments().forEach(damaged -> find(damaged, head));
        if (steps.mergeTo() >= 0) {
            findUncommitted(head)
                    .filter(ahead -> isSound(ahead, head))
                    .ifPresent(ahead -> commit(stores.items(), ahead, head));
            require(head().offsets().merged() == steps.mergeFrom());
        }
    }

    /** This comes first, because a survey of the mended partition no longer sees that the tombstone is lost. */
    private void finishErasure(long tombstone) {
        long nowMs = stores.environment().clock().millis();
        UnaryOperator<ErasureRequests> finish = requests -> requests.changing(
                requests.where(request -> request.offset() == tombstone),
                request -> request.cleanBelow(tombstone + 1, nowMs));
        require(ErasureRequests.update(stores.items(), partition, stores.environment(), finish)
                .isPresent());
    }

    private void updateHeadWhile(Predicate<PartitionHead> isNeeded, Consumer<PartitionHead> update) {
        PartitionHead head = head();
        for (int tries = 0; isNeeded.test(head); tries++) {
            require(tries < MAX_CONFLICTS);
            update.accept(head);
            head = head();
        }
    }

    private void swap(RepairPlan.DamagedSegment damaged) {
        SegmentSwapper swapper = openSwapper(itemsForOneStep());
        PartitionHead head = head();
        find(damaged, head).ifPresent(segment -> {
            LogSegment mended = mend(swapper, head, segment.beginOffset(), List.of(segment));
            require(swapper.swap(List.of(segment), mended, swapper.state()));
        });
    }

    /** Returns empty if the segment lies below the log start. */
    private Optional<LogSegment> find(RepairPlan.DamagedSegment damaged, PartitionHead head) {
        if (damaged.lastOffset() < head.offsets().low()) {
            return Optional.empty();
        }
        ItemKey key = LogSegment.key(partition, damaged.beginOffset());
        Optional<Item> item = stores.items().get(key).filter(found -> LogSegment.refersTo(found, damaged.object()));
        require(item.isPresent());
        return item.map(found -> LogSegment.decode(key, found));
    }

    /** Returns false if no page is left to merge. */
    private boolean mergeNextPages() {
        ItemStore items = itemsForOneStep();
        SegmentSwapper swapper = openSwapper(items);
        PartitionHead head = head();
        Optional<LogSegment> ahead = findUncommitted(head);
        List<SegmentOrPage> pages = nextPages(
                head, ahead.filter(found -> found.lastOffset() >= head.offsets().low()));
        if (pages.isEmpty()) {
            return false;
        }
        if (ahead.isPresent() && (ahead.get().lastOffset() < head.offsets().low() || isSound(ahead.get(), head))) {
            commit(items, ahead.get(), head);
            return true;
        }
        LogSegment mended = mend(swapper, head, head.offsets().merged(), pages);
        // Another run may commit the damaged segment at any moment. So it is replaced by one with the same offsets.
        require(ahead.map(damaged -> swapper.swap(List.of(damaged), mended, swapper.state()))
                .orElseGet(() -> new MergeCommit(items, partition)
                        .storeAfterReservation(mended, stores.environment().random())
                        .filter(stored -> stored.object().equals(mended.object()))
                        .isPresent()));
        commit(items, mended, head);
        pages.forEach(page -> items.delete(BatchReferencePage.key(partition, page.beginOffset()), List.of()));
        return true;
    }

    /** Returns the pages of the segment that a stopped merge has left. Without one, returns as many as fit into a segment. */
    private List<SegmentOrPage> nextPages(PartitionHead head, Optional<LogSegment> ahead) {
        long limitBytes = Math.min(plan.topic().config().segmentSizeBytes(), LogSegment.MAX_SIZE_BYTES);
        long last = ahead.map(LogSegment::lastOffset).orElse(steps.mergeTo());
        long next = Math.max(head.offsets().low(), head.offsets().merged());
        LogIterator<SegmentOrPage> log = LogIterator.of(stores.items(), partition, head, next);
        List<SegmentOrPage> pages = new ArrayList<>();
        if (steps.mergeTo() < 0) {
            return pages;
        }
        long sizeBytes = 0;
        while (next < head.offsets().sealed()) {
            SegmentOrPage page = log.next();
            sizeBytes += page.sizeBytes();
            boolean isFull =
                    ahead.isEmpty() && !pages.isEmpty() && (sizeBytes > limitBytes || pages.size() == MAX_PAGES);
            if (page.beginOffset() > last || isFull) {
                break;
            }
            pages.add(page);
            next = page.lastOffset() + 1;
        }
        return pages;
    }

    private LogSegment mend(
            SegmentSwapper swapper, PartitionHead head, long begin, List<? extends SegmentOrPage> parts) {
        require(swapper.prepare());
        try (SegmentMender mender = new SegmentMender(stores, plan, swapper, head, begin)) {
            return mender.write(parts, old);
        }
    }

    private void commit(ItemStore items, LogSegment segment, PartitionHead head) {
        require(new MergeCommit(items, partition).commit(segment, head).isPresent());
    }

    /**
     * The new segments have no batch locations in the time index, and the key index has noted that it could not read
     * the old ones.
     */
    private void leaveIndexesToMaintenance() {
        ItemStore items = stores.items();
        items.delete(BatchLocationsCursor.key(partition), List.of());
        require(ConflictRetry.succeeds(stores.environment(), MAX_CONFLICTS, this::removeGapsOfKeyIndex));
        PartitionMaintenanceTask due = PartitionMaintenanceTask.exactly(
                plan.topic().name(), partition, stores.environment().clock().instant());
        items.put(due.key(), due.encode(), List.of());
    }

    private boolean removeGapsOfKeyIndex() {
        KeyFileList keys = KeyFileList.read(stores.items(), partition);
        List<KeyFile> files =
                keys.files().stream().filter(file -> !file.isGap()).toList();
        return files.size() == keys.files().size()
                || new KeyFileList(keys.topic(), keys.merged(), files, keys.stored())
                        .write(stores.items(), partition)
                        .isPresent();
    }

    /** A process that was suspended for a day must not commit an object that the sweep has deleted meanwhile. */
    private ItemStore itemsForOneStep() {
        Clock clock = stores.environment().clock();
        return new DeadlineEnforcingItemStore(
                stores.items(), clock, new RequestDeadline(clock.instant().plus(MAX_STEP_TIME)));
    }

    private SegmentSwapper openSwapper(ItemStore items) {
        return SegmentSwapper.open(
                items,
                stores.objects(),
                stores.environment(),
                partition,
                plan.topic().config().segmentCompression());
    }

    private Optional<LogSegment> findUncommitted(PartitionHead head) {
        return MergeCommit.findUncommitted(
                stores.items(), partition, head.offsets().merged());
    }

    private boolean isSound(LogSegment segment, PartitionHead head) {
        return new LogWalk(stores, partition, head).isSound(segment, Long.MAX_VALUE);
    }

    private PartitionHead head() {
        return stores.head(partition);
    }

    private static void require(boolean isAsPlanned) {
        if (!isAsPlanned) {
            throw new StalePartitionHeadException("another process keeps changing the partition");
        }
    }
}
