package io.tidemark.client.split;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/** The offsets of a partition that one request reads. If its page ends early, another split follows for the remainder. */
final class Split<R> {
    final int partition;
    final long from;
    final long to;
    final long timeMs;

    /** Empty for the uncut rest of a partition. */
    final Optional<String> token;

    /** The stored bytes that the request reads. */
    long bytes;

    State state = State.WAITING;

    /** What its request has reserved, or what its page needs. */
    long memoryBytes;

    /** Empty in a split that is done if others have taken its place, or if it has failed. */
    Optional<SplitApi.Answer<R>> page = Optional.empty();

    Optional<RuntimeException> failure = Optional.empty();
    boolean isDamaged;

    /** Whether a read that is done with this split has passed all offsets from {@link #from} to {@link #to}. */
    boolean passesAll;

    boolean isRemainder;

    /** False if a plan has made this split as small as it can be. */
    boolean canBeCut = true;

    /** The time of the first record, if the page was given up for lack of memory. */
    Optional<Long> firstRecordMs = Optional.empty();

    /** The following split of the partition. */
    Optional<Split<R>> next = Optional.empty();

    enum State {
        WAITING,
        RUNNING,
        DONE
    }

    Split(int partition, long from, long to, long timeMs, Optional<String> token, long bytes) {
        this.partition = partition;
        this.from = from;
        this.to = to;
        this.timeMs = timeMs;
        this.token = token;
        this.bytes = bytes;
    }

    /** @param restToken the token for an entry that has none */
    static <R> Split<R> of(JsonNode entry, Optional<String> restToken) {
        return new Split<>(
                entry.path("partition_id").asInt(),
                entry.path("from_offset").asLong(),
                entry.path("to_offset").asLong(),
                entry.path("time").asLong(),
                Optional.ofNullable(entry.path("page_token").textValue()).or(() -> restToken),
                entry.path("bytes").asLong());
    }

    boolean isUncut() {
        return token.isEmpty() && state == State.WAITING;
    }

    long firstOffset(boolean isBackward) {
        return isBackward ? to - 1 : from;
    }

    long lastOffset(boolean isBackward) {
        return isBackward ? from : to - 1;
    }

    /** Puts another split directly behind this one, and returns it. */
    Split<R> followedBy(Split<R> other) {
        other.next = next;
        next = Optional.of(other);
        return other;
    }

    /** Leaves all its offsets to the splits that follow. */
    void giveWay() {
        state = State.DONE;
        isDamaged = false;
        bytes = 0;
        memoryBytes = 0;
    }

    /** The later splits of the partition will never have their turn. */
    void fail(RuntimeException reason) {
        state = State.DONE;
        failure = Optional.of(reason);
        memoryBytes = 0;
        next = Optional.empty();
    }
}
