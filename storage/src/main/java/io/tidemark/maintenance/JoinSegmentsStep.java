package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.SegmentsJoinedException;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.FullDisk;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maintenance step that joins small segments, and trims deleted records off the first one. One
 * instance for each run. Thread-safe.
 */
final class JoinSegmentsStep implements MaintenanceStep {

    /** One visit searches and joins this often. So old data does not keep other partitions waiting. */
    static final int SEARCHES_PER_VISIT = 8;

    /** A log start that moves all the time causes only one copy in this time, and none of newer records. */
    static final Duration TRIM_INTERVAL = Duration.ofDays(1);

    private static final int USUAL_INDEX_ENTRIES = 16;
    private static final int SEGMENTS_PER_SEARCH = 2 * JoinPlan.MAX_SEGMENTS;
    private static final MaintenanceStepResult OVERTAKEN =
            new MaintenanceStepResult.Skipped("another run has changed the segments");

    private final ItemStore items;
    private final ObjectStore objects;
    private final RuntimeEnvironment environment;
    private final int maxSearches;
    private final Map<PartitionId, Work> unfinished = new ConcurrentHashMap<>();

    /** @param isRequested whether an operator has named this step. It then goes on until the run ends. */
    JoinSegmentsStep(ItemStore items, ObjectStore objects, RuntimeEnvironment environment, boolean isRequested) {
        this.items = items;
        this.objects = objects;
        this.environment = environment;
        this.maxSearches = isRequested ? Integer.MAX_VALUE : SEARCHES_PER_VISIT;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.JOIN;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        if (job.head().offsets().merged() == 0) {
            return MaintenanceStepResult.idle();
        }
        Work work = Optional.ofNullable(unfinished.remove(job.partition()))
                .filter(last -> last.job.equals(job))
                .orElseGet(() -> new Work(job));
        MaintenanceStepResult result = work.next();
        if (result instanceof MaintenanceStepResult.Done) {
            unfinished.put(job.partition(), work);
        }
        return result;
    }

    /** The calls for one partition. Each makes at most one swap, whose commit also clears the swap before it. */
    private final class Work {

        private final MaintenanceStepInput job;
        private final PartitionHead.Offsets offsets;
        private final SegmentSwapper swapper;

        /** The times at which there will be work. */
        private final List<Instant> due = new ArrayList<>();

        private SwapItem state;
        private int searches;

        Work(MaintenanceStepInput job) {
            this.job = job;
            this.offsets = job.head().offsets();
            this.swapper = SegmentSwapper.open(
                    items,
                    objects,
                    environment,
                    job.partition(),
                    job.topic().config().segmentCompression());
            this.state = swapper.state();
        }

        MaintenanceStepResult next() {
            if (state.followUp().unindexed() >= 0) {
                return replaceIndexEntries();
            }
            if (state.followUp().staleIndex() == job.head().timeIndex().indexVersion()) {
                return new RebuildTimeIndexStep(items, environment.clock(), true).run(job);
            }
            state.passes().due(offsets, job.topic().config()).ifPresent(due::add);
            return trim().orElseGet(this::join);
        }

        private Optional<MaintenanceStepResult> trim() {
            if (offsets.low() == 0 || offsets.low() >= offsets.merged()) {
                return Optional.empty();
            }
            LogSegment first = segments(offsets.low(), offsets.merged()).next();
            if (!first.hasRecordsBelow(offsets.low())) {
                return Optional.empty();
            }
            long sinceMs = Math.max(
                    Math.min(first.newestObjectMs(), first.object().timeMs()),
                    state.followUp().trimmedMs());
            // A time far in the future comes from a wrong clock, and must not keep the records.
            if (Math.abs(job.now().toEpochMilli() - sinceMs) < TRIM_INTERVAL.toMillis() && !FullDisk.blocks(objects)) {
                due.add(Instant.ofEpochMilli(sinceMs).plus(TRIM_INTERVAL));
                return Optional.empty();
            }
            return Optional.of(swapper.prepare() ? trim(first) : OVERTAKEN);
        }

        private MaintenanceStepResult trim(LogSegment first) {
            SwapItem.FollowUp done =
                    SwapItem.FollowUp.nothingLeftOfTrimAt(job.now().toEpochMilli());
            LogSegment result = copy(List.of(first), offsets.low(), state.with(done));
            PartitionHead.TimeIndexState index = job.head().timeIndex();
            boolean losesLargest = first.maxTimestampMs() >= index.maxTimestampMs()
                    && result.maxTimestampMs() < index.maxTimestampMs();
            return swap(
                    List.of(first),
                    result,
                    state.with(losesLargest ? done.withStaleIndex(index.indexVersion()) : done));
        }

        private MaintenanceStepResult join() {
            TopicConfig config = job.topic().config();

            if (state.passes().unfinished().isPresent()) {
                // The pass would resume inside a joined segment. If it is still running, any write of the item stops
                // it.
                if (config.isCompacted()) {
                    return MaintenanceStepResult.idleUntil(job.now().plusMillis(1));
                }
                state = state.with(SwapItem.Passes.NONE);
            }
            JoinPlan plan = JoinPlan.of(config);
            long end = SwapItem.Search.endOf(offsets, config);
            SwapItem.Search search = state.search().limits() == plan.limits() ? state.search() : SwapItem.Search.NONE;
            while (Math.max(search.end(), offsets.low()) < end) {
                searches++;
                if (searches > maxSearches || !environment.clock().instant().isBefore(job.end())) {
                    due.add(job.now());
                    break;
                }
                List<JoinPlan.Part> parts = readParts(Math.max(search.from(), offsets.low()), end);
                List<JoinPlan.Part> found = plan.firstJoin(parts);
                if (!found.isEmpty()) {
                    long from = plan.reachOf(parts, parts.indexOf(found.get(0)));
                    state = state.with(new SwapItem.Search(from, from, plan.limits()));
                    return joinSettled(plan, parts);
                }
                int last = parts.size() - 1;
                search = new SwapItem.Search(
                        parts.isEmpty() ? search.from() : plan.reachOf(parts, last),
                        parts.size() < SEGMENTS_PER_SEARCH
                                ? end
                                : parts.get(last).endOffset(),
                        plan.limits());
            }
            return idle(state.with(search));
        }

        private List<JoinPlan.Part> readParts(long from, long end) {
            List<JoinPlan.Part> parts = new ArrayList<>();
            LogIterator<LogSegment> segments = segments(from, end);
            while (parts.size() < SEGMENTS_PER_SEARCH && segments.hasNext()) {
                parts.add(JoinPlan.Part.of(segments.next()));
            }
            parts.removeIf(part -> part.endOffset() > end);
            return parts;
        }

        private MaintenanceStepResult joinSettled(JoinPlan plan, List<JoinPlan.Part> parts) {
            Instant now = items.now(environment.clock());
            SwapItem.Settling settling = state.settling().at(now, offsets.merged());
            SwapItem next = state.with(settling);
            List<JoinPlan.Part> chosen = plan.firstJoin(parts.stream()
                    .filter(part -> part.endOffset() <= settling.settled())
                    .toList());
            if (chosen.isEmpty()) {
                due.add(environment.clock().instant().plus(settling.untilNext(now)));
                return idle(next);
            }
            long end = chosen.getLast().endOffset();
            List<LogSegment> old = new ArrayList<>();
            segments(Math.max(chosen.get(0).beginOffset(), offsets.low()), end).forEachRemaining(old::add);
            return swap(
                    old,
                    copy(old, old.get(0).fromOffset(), next.with(new SwapItem.Search(end, end, plan.limits()))),
                    next);
        }

        /** @param ifDamaged is stored if a segment cannot be read, so that only one run fails there */
        private LogSegment copy(List<LogSegment> old, long from, SwapItem ifDamaged) {
            try {
                return swapper.copy(old, from);
            } catch (CorruptBatchException | StalePartitionHeadException e) {
                boolean isSaved = swapper.save(ifDamaged);
                throw isSaved ? e : new SegmentsJoinedException(job.partition(), from);
            }
        }

        private MaintenanceStepResult swap(List<LogSegment> old, LogSegment result, SwapItem next) {
            state = next.with(next.followUp().withUnindexed(result.beginOffset()));
            boolean isSwapped = swapper.swap(old, result, state);
            if (!isSwapped) {
                return OVERTAKEN;
            }
            return replaceIndexEntries();
        }

        /** Does what follows a join or trim, also one of a run that has stopped. */
        private MaintenanceStepResult replaceIndexEntries() {

            ItemKey key = LogSegment.key(job.partition(), state.followUp().unindexed());
            items.get(key).map(item -> LogSegment.decode(key, item)).ifPresent(segment -> {
                TimeIndexEntryMerger entries = new TimeIndexEntryMerger(
                        items, job.partition(), job.head(), segment, USUAL_INDEX_ENTRIES, ParallelLoop.ONE);
                if (job.topic().config().isCompacted() || segment.beginOffset() < offsets.cleaned()) {
                    entries.mergeIntoOne();
                } else {
                    AddBatchLocationsStep.addLocations(job, segment, entries, new BatchLoader(objects));
                }
                if (segment.fromOffset() > segment.beginOffset()) {
                    new DeleteObsoletePagesAndSegmentsStep(items).removeAbortedTransactions(job.partition(), offsets);
                }
            });
            state = state.with(state.followUp().withUnindexed(-1));
            return new MaintenanceStepResult.Done(job.head(), true);
        }

        private MaintenanceStepResult idle(SwapItem next) {
            if (!next.equals(SwapItem.NONE)) {
                boolean isSaved = swapper.save(next);
                if (!isSaved) {
                    return OVERTAKEN;
                }
            }
            Instant soon = job.now().plusMillis(1);
            return new MaintenanceStepResult.Idle(
                    due.stream().min(Instant::compareTo).map(time -> time.isBefore(soon) ? soon : time));
        }

        private LogIterator<LogSegment> segments(long from, long end) {
            return LogIterator.ofSegments(items, job.partition(), from, end);
        }
    }
}
