package io.tidemark.client.split;

import io.tidemark.client.page.Page;
import io.tidemark.wire.SplitData;
import java.util.Optional;

/**
 * The offsets of a partition that one request reads. If its page ends early, another split follows for the remainder.
 *
 * <p>Only this class changes the state of a split. The scheduler tells it what has happened, and the merge only looks at it.
 */
final class Split {
    final int partition;
    final long from;
    final long to;
    final long timeMs;

    /** Empty for the uncut rest of a partition. */
    final Optional<String> token;

    /** False if a plan has made this split as small as it can be. */
    final boolean canBeCut;

    /** Whether it is the remainder of a split whose records have filled their page. */
    final boolean followsFullPage;

    private State state;
    private long bytes;
    private long memoryBytes;
    private Optional<Page> page = Optional.empty();
    private Optional<RuntimeException> failure = Optional.empty();
    private Optional<Long> firstRecordMs = Optional.empty();
    private Optional<Split> next = Optional.empty();

    enum State {
        /** The rest of a partition. It waits for the next plan of the whole read. */
        UNCUT,
        /** It waits for its request. */
        WAITING,
        /** Its request is on its way: for its page, or for a plan of smaller splits. */
        RUNNING,
        /** Its page has met damage. It waits for a plan that cuts it down to the damaged range. */
        SUSPECT,
        /** The request for that plan is on its way. */
        NARROWING,
        /** It has its page. */
        READ,
        /** The splits that follow have taken all its offsets. */
        REPLACED,
        /** An earlier run has passed all its offsets. */
        SEEN,
        /** Its failure ends its partition. The other partitions go on. */
        DAMAGED,
        /** Its failure ends the read. */
        FAILED
    }

    private Split(
            int partition,
            long from,
            long to,
            long timeMs,
            Optional<String> token,
            long bytes,
            boolean canBeCut,
            boolean followsFullPage) {
        this.partition = partition;
        this.from = from;
        this.to = to;
        this.timeMs = timeMs;
        this.token = token;
        this.bytes = bytes;
        this.canBeCut = canBeCut;
        this.followsFullPage = followsFullPage;
        this.state = token.isPresent() ? State.WAITING : State.UNCUT;
    }

    /** Returns the rest that stands for all partitions, until the first plan names them. */
    static Split ofAll(SplitRead read) {
        long timeMs = read.isBackward() ? Long.MAX_VALUE : -1;
        return new Split(-1, 0, 0, timeMs, Optional.empty(), 0, /* canBeCut= */ true, /* followsFullPage= */ false);
    }

    /** @param restToken the token for an entry of a plan that has none */
    static Split of(SplitData entry, Optional<String> restToken, boolean canBeCut, SplitRead read) {
        Split split = new Split(
                entry.partitionId(),
                entry.fromOffset(),
                entry.toOffset(),
                entry.time(),
                entry.pageToken().or(() -> restToken),
                entry.bytes(),
                canBeCut,
                /* followsFullPage= */ false);
        if (split.token.isPresent() && read.hasSeen(split.partition, split.lastOffset(read.isBackward()))) {
            split.state = State.SEEN;
        }
        return split;
    }

    State state() {
        return state;
    }

    /** Returns whether the split needs a request that has not started. */
    boolean isWaiting() {
        return state == State.UNCUT || state == State.WAITING || state == State.SUSPECT;
    }

    /** Returns whether the split needs no further request. */
    boolean hasEnded() {
        return !isWaiting() && state != State.RUNNING && state != State.NARROWING;
    }

    /** Returns the stored bytes that the request reads. */
    long bytes() {
        return bytes;
    }

    /** Returns what its request has reserved, or what its page needs. */
    long memoryBytes() {
        return memoryBytes;
    }

    /** Is present in the state READ, until the merge has left the split. */
    Optional<Page> page() {
        return page;
    }

    /** Is present in the states DAMAGED and FAILED. */
    Optional<RuntimeException> failure() {
        return failure;
    }

    /** Returns the time of the first record, if the page was given up for lack of memory. */
    Optional<Long> firstRecordMs() {
        return firstRecordMs;
    }

    /** Returns the following split of the partition. */
    Optional<Split> next() {
        return next;
    }

    /** Returns whether its page has passed all offsets from {@link #from} to {@link #to}. */
    boolean passesAll() {
        return page.filter(answer -> answer.nextToken().isEmpty()).isPresent();
    }

    long firstOffset(boolean isBackward) {
        return isBackward ? to - 1 : from;
    }

    long lastOffset(boolean isBackward) {
        return isBackward ? from : to - 1;
    }

    /** Puts another split directly behind this one, and returns it. */
    Split followedBy(Split other) {
        other.next = next;
        next = Optional.of(other);
        return other;
    }

    void startPage(long reservedBytes) {
        state = State.RUNNING;
        memoryBytes = reservedBytes;
    }

    void startPlan() {
        state = state == State.SUSPECT ? State.NARROWING : State.RUNNING;
    }

    /** Waits for the same request again. */
    void retry() {
        state = state == State.NARROWING ? State.SUSPECT : State.WAITING;
    }

    void suspect() {
        state = State.SUSPECT;
    }

    /** Keeps only the size of a page and the time of its first record, and waits for the page again. */
    void giveUp(long pageBytes, long timeOfFirstMs) {
        state = State.WAITING;
        memoryBytes = pageBytes;
        firstRecordMs = Optional.of(timeOfFirstMs);
    }

    /** Keeps a page that has read so many stored bytes. */
    void keep(Page answer, long readBytes, boolean isFull) {
        if (answer.nextToken().isPresent()) {
            followedBy(new Split(partition, from, to, timeMs, answer.nextToken(), bytes - readBytes, canBeCut, isFull));
        }
        state = State.READ;
        page = Optional.of(answer);
        bytes = readBytes;
        memoryBytes = answer.sizeBytes();
    }

    /** A split has often become old while it waited. Its page would then survive each collection of young objects. */
    void dropPage() {
        page = Optional.empty();
    }

    /** Leaves all its offsets to the splits that follow. */
    void giveWay() {
        state = State.REPLACED;
        bytes = 0;
        memoryBytes = 0;
    }

    /** The later splits of the partition will never have their turn. */
    void fail(RuntimeException reason, boolean isDamage) {
        state = isDamage ? State.DAMAGED : State.FAILED;
        failure = Optional.of(reason);
        memoryBytes = 0;
        next = Optional.empty();
    }
}
