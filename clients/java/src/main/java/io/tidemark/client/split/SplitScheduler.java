package io.tidemark.client.split;

import io.tidemark.client.page.Page;
import io.tidemark.client.split.Split.State;
import io.tidemark.wire.ReadProgress;
import io.tidemark.wire.SplitData;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which request of a split read starts next, and gives the answers to the merge. It has no I/O, no threads and no
 * clock. Used by one thread at a time.
 *
 * <p><b>What must hold.</b> The splits that are started stay within the read's memory, and within {@link SplitSizes#RAMP}
 * times the bytes that a chain would have read by now. The split that the merge waits for starts in any case.
 */
public final class SplitScheduler {
    private static final int MAX_PLANNED_SPLITS = 2_000;
    private static final int PAGE_RECORDS = 20_000;

    /** A split that would fill this many times its share of a page is cut again. */
    private static final int OVERSIZE = 4;

    /** Each plan cuts all partitions, also those that are not due. Their splits double in size when this many wait. */
    private static final int MANY_WAITING = 4_000;

    private final SplitRead read;
    private final SplitMerge merge;
    private final SplitSizes sizes;
    private final RequestPace pace;
    private final Comparator<Candidate> urgency;

    /** The last split of each partition that a later plan cuts further. */
    private Map<Integer, Split> rests = new HashMap<>();

    private String restToken;
    private boolean isPlanning;
    private Optional<ReadProgress> newestPlan = Optional.empty();
    private long wanted;

    /**
     * A request for a plan or a page.
     *
     * @param follows whether the request follows if the read does. A split never follows.
     * @param limit of the splits in a plan, or of the records in a page
     * @param bytes {@code split_bytes} for a plan, and {@code max_bytes} for a page
     */
    public record Request(boolean isPlan, String token, boolean follows, int limit, long bytes) {}

    /** What a failure means for the read. */
    public enum Trouble {
        /** Status 429. No other status proves that there are too many requests: Lambda's throttle gives 503. */
        THROTTLED,
        /** Status 502 to 504, status 500 of a gateway, or a broken connection. */
        TEMPORARY,
        /** A damaged batch or a missing object, which stops only its partition. */
        DAMAGE,
        FINAL;

        /**
         * @param status 0 if there was no answer
         * @param errorName the field {@code error_name} of the answer, or an empty text
         * @param isTemporary whether the status or the connection allows another try
         */
        public static Trouble of(int status, String errorName, boolean isTemporary) {
            if (errorName.equals("PARTITION_DAMAGED")) {
                return DAMAGE;
            }
            if (isTemporary) {
                return status == 429 ? THROTTLED : TEMPORARY;
            }
            return FINAL;
        }
    }

    /** A request that has started. */
    public static final class Call {
        public final Request request;

        /** Empty for a plan of the whole rest. */
        private final Optional<Split> split;

        private final int halvings;
        private final long startMs;

        private Call(Request request, Optional<Split> split, int halvings, long startMs) {
            this.startMs = startMs;
            this.request = request;
            this.split = split;
            this.halvings = halvings;
        }
    }

    /**
     * How far a read is, in stored bytes.
     *
     * @param totalBytes an estimate; 0 before the first plan
     * @param limitingSetting what to raise, if the API's limit decides how many requests run
     */
    public record Progress(long readBytes, long totalBytes, Optional<String> limitingSetting) {}

    /** @param depth how many splits of its partition are before it */
    private record Candidate(Split split, int depth) {}

    /** The sums over all splits that the merge has not left. */
    private final class Survey {
        long memoryBytes;
        long startedBytes = merge.leftBehindBytes();
        long doneBytes = merge.leftBehindBytes();
        long cutBytes = merge.leftBehindBytes();
        long uncutBytes;
        int waiting;
        int fewestBeforeARest = Integer.MAX_VALUE;
        Optional<Candidate> mostUrgent = Optional.empty();

        Survey() {
            merge.lanes().forEach(lane -> add(lane.first));
        }

        private void add(Split first) {
            int waitingBefore = waiting;
            int depth = 0;
            for (Optional<Split> next = Optional.of(first);
                    next.isPresent();
                    next = next.get().next(), depth++) {
                Split split = next.get();
                if (split.state() == State.UNCUT) {
                    uncutBytes += split.bytes();
                    fewestBeforeARest = Math.min(fewestBeforeARest, waiting - waitingBefore);
                    return;
                }
                cutBytes += split.bytes();
                if (!split.isWaiting()) {
                    memoryBytes += split.memoryBytes();
                    startedBytes += split.bytes();
                    if (split.hasEnded()) {
                        doneBytes += split.bytes();
                    }
                } else {
                    if (waiting == waitingBefore) {
                        Candidate own = new Candidate(split, depth);
                        mostUrgent = mostUrgent
                                .filter(other -> urgency.compare(other, own) < 0)
                                .or(() -> Optional.of(own));
                    }
                    waiting++;
                }
            }
        }
    }

    /** @param wanted how many records the caller still wants */
    public SplitScheduler(SplitRead read, long wanted, long nowMs) {
        this.read = read;
        this.wanted = wanted;
        this.merge = new SplitMerge(read);
        this.sizes = new SplitSizes(read);
        this.pace = new RequestPace(read.maxParallel(), nowMs);
        this.restToken = read.token();
        // A search takes the splits by their times. Any other mix needs some of each partition, whatever their times
        // are.
        this.urgency = Comparator.<Candidate>comparingLong(next -> !read.mixesPartitions()
                        ? 0
                        : !read.isSearch()
                                ? next.depth()
                                : read.isBackward() ? -next.split().timeMs : next.split().timeMs)
                .thenComparingInt(next -> next.split().partition);
        Split all = Split.ofAll(read);
        rests.put(all.partition, all);
        merge.addLane(all);
    }

    /** See {@link SplitMerge#advance}. */
    public boolean advance(long recordsWanted) {
        wanted = recordsWanted;
        return merge.advance(recordsWanted);
    }

    public Page takePage() {
        return merge.takePage();
    }

    public Progress progress() {
        Survey now = new Survey();
        return new Progress(
                now.doneBytes,
                newestPlan.isEmpty() ? 0 : now.cutBytes + now.uncutBytes,
                newestPlan
                        .filter(plan -> !pace.hasCapacity()
                                && pace.width() == plan.maxParallel().orElse(0))
                        .flatMap(ReadProgress::maxParallelSetting));
    }

    /** Returns what the pages need that are on their way, or wait for their turn. */
    long memoryBytes() {
        return new Survey().memoryBytes;
    }

    /** Returns the time before which no request starts. */
    public long nextStartMs() {
        return pace.nextStartMs();
    }

    /** Returns a request that starts now. The caller must report its end. */
    public Optional<Call> start(long nowMs) {
        if (!pace.hasCapacity() || nowMs < pace.nextStartMs()) {
            return Optional.empty();
        }
        Survey now = new Survey();
        Optional<Split> awaited = merge.awaited().filter(Split::isWaiting);
        if (awaited.filter(split -> split.state() != State.UNCUT).isPresent()) {
            return start(awaited.get(), Long.MAX_VALUE, nowMs);
        }
        boolean isOutage = pace.hasWaitedLongEnough(nowMs);
        if (!isPlanning && (awaited.isPresent() || (!isOutage && runsShort(now)))) {
            return Optional.of(plan(now, nowMs));
        }
        long rampBytes = (1L + SplitSizes.RAMP) * merge.provenBytes() + (long) partitions() * SplitSizes.BLOCK_BYTES;
        return now.mostUrgent
                .map(Candidate::split)
                .filter(split -> !isOutage
                        && (read.kind() == SplitRead.Kind.HISTOGRAM || now.startedBytes + split.bytes() <= rampBytes))
                .flatMap(split -> start(split, sizes.aheadBytes(partitions()) - now.memoryBytes, nowMs));
    }

    private int partitions() {
        return Math.max(1, merge.lanes().size());
    }

    private boolean runsShort(Survey now) {
        return now.fewestBeforeARest < Integer.MAX_VALUE
                && 2L * (read.mixesPartitions() ? (long) now.fewestBeforeARest * rests.size() : now.waiting)
                        < pace.width();
    }

    private Call plan(Survey now, long nowMs) {
        isPlanning = true;
        int partitions = newestPlan.isPresent()
                ? partitions()
                : Math.max(1, read.first().endOffsets().size());
        long bytes = sizes.forPlan(now.cutBytes, now.uncutBytes, partitions, pace.width());
        int limit = Math.max(
                2 * Math.min(pace.width(), 16), Math.max(pace.width(), read.mixesPartitions() ? partitions : 0));
        return new Call(
                new Request(
                        /* isPlan= */ true,
                        restToken,
                        /* follows= */ true,
                        Math.min(MAX_PLANNED_SPLITS, limit),
                        bytes << Math.min(20, now.waiting / MANY_WAITING)),
                Optional.empty(),
                pace.start(nowMs),
                nowMs);
    }

    private Optional<Call> start(Split split, long freeBytes, long nowMs) {
        String token = split.token.orElseThrow();
        long fitting = sizes.fittingBytes(partitions());
        Request request;
        boolean isSuspect = split.state() == State.SUSPECT;
        if (isSuspect || (split.canBeCut && split.bytes() > OVERSIZE * fitting)) {
            // The smallest split around a damaged batch has the time of that batch, and so gives the error its turn.
            long bytes = isSuspect ? 1 : fitting;
            split.startPlan();
            request = new Request(/* isPlan= */ true, token, /* follows= */ false, MAX_PLANNED_SPLITS / 8, bytes);
        } else {
            boolean skipsRecords = read.hasSeen(split.partition, split.firstOffset(read.isBackward()));
            int limit = (int) Math.min(PAGE_RECORDS, skipsRecords ? PAGE_RECORDS : wanted);
            long pageBytes = sizes.pageBytes(split, partitions(), pace.width());
            long reserved = sizes.reservedBytes(split, pageBytes);
            if (reserved > freeBytes) {
                return Optional.empty();
            }
            split.startPage(reserved);
            request = new Request(/* isPlan= */ false, token, /* follows= */ false, limit, pageBytes);
        }
        return Optional.of(new Call(request, Optional.of(split), pace.start(nowMs), nowMs));
    }

    public void answered(Call call, Page answer, long nowMs) {
        pace.answered();
        if (call.split.isEmpty()) {
            addPlan(answer.fields());
        } else if (call.request.isPlan()) {
            replace(call.split.get(), answer, call.request.bytes());
        } else {
            sizes.noteTime(answer, nowMs - call.startMs);
            addPage(call.split.get(), answer, call.request.bytes());
        }
    }

    private void addPlan(ReadProgress plan) {
        if (newestPlan.isEmpty() && hasTooSmallSplits(plan)) {
            failRests(new ChainNeeded());
            return;
        }
        Map<Integer, Split> lastSplits = new HashMap<>(rests);
        rests.values().forEach(Split::giveWay);
        rests = new HashMap<>();
        for (SplitData entry : plan.splits()) {
            Split split = Split.of(entry, Optional.empty(), /* canBeCut= */ true, read);
            Optional.ofNullable(lastSplits.put(split.partition, split))
                    .ifPresentOrElse(before -> before.followedBy(split), () -> merge.addLane(split));
            if (split.state() == State.UNCUT) {
                rests.put(split.partition, split);
            }
        }
        isPlanning = false;
        newestPlan = Optional.of(plan);
        restToken = plan.nextPageToken().orElse("");
        if (rests.isEmpty()) {
            merge.endWith(plan);
        }
    }

    private boolean hasTooSmallSplits(ReadProgress plan) {
        long partitions =
                plan.splits().stream().map(SplitData::partitionId).distinct().count();
        return sizes.areTooSmall(
                plan.splits().stream().mapToLong(SplitData::bytes).sum(), (int) Math.max(1, partitions));
    }

    private void replace(Split whole, Page plan, long splitBytes) {
        Split last = whole;
        for (SplitData entry : plan.fields().splits()) {
            boolean canBeCut = entry.pageToken().isEmpty() || entry.bytes() <= splitBytes;
            last = last.followedBy(Split.of(entry, plan.nextToken(), canBeCut, read));
        }
        whole.giveWay();
    }

    private void addPage(Split split, Page page, long pageBytes) {
        long readBytes = page.nextToken().isEmpty()
                ? split.bytes()
                : Math.min(split.bytes(), page.fields().readBytes().orElse(0L));
        sizes.note(page, readBytes);
        // A large record of each partition would not fit into the memory. Its time is enough until it has its turn.
        if (read.mixesPartitions()
                && page.records().size() == 1
                && page.sizeBytes() > pageBytes
                && split.firstRecordMs().isEmpty()
                && page.fields().lost().isEmpty()
                && memoryBytes() - split.memoryBytes() + page.sizeBytes() > read.memoryBytes()) {
            split.giveUp(page.sizeBytes(), page.records().get(0).timestampMs());
        } else {
            // A page also ends, even without a record, when it has searched its share of compressed values.
            split.keep(page, readBytes, /* isFull= */ 2 * page.sizeBytes() > pageBytes);
        }
    }

    public void failed(Call call, RuntimeException failure, Trouble trouble, long nowMs) {
        isPlanning &= call.split.isPresent();
        if (trouble == Trouble.TEMPORARY || trouble == Trouble.THROTTLED) {
            pace.failed(call.halvings, trouble == Trouble.THROTTLED, nowMs);
            if (!isAwaited(call) || !pace.hasWaitedLongEnough(nowMs)) {
                call.split.ifPresent(Split::retry);
                return;
            }
        } else {
            pace.answered();
        }
        if (call.split.isEmpty()) {
            failRests(failure);
            return;
        }
        Split split = call.split.get();
        if (trouble == Trouble.DAMAGE && split.canBeCut && read.mixesPartitions() && !call.request.isPlan()) {
            split.suspect();
        } else {
            split.fail(failure, trouble == Trouble.DAMAGE);
        }
    }

    private boolean isAwaited(Call call) {
        return merge.awaited()
                .filter(split -> call.split.map(split::equals).orElse(split.state() == State.UNCUT))
                .isPresent();
    }

    private void failRests(RuntimeException failure) {
        rests.values().forEach(rest -> rest.fail(failure, /* isDamage= */ false));
    }
}
