package io.tidemark.sweep;

import io.tidemark.layout.OrphanNotesItem.Note;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Says how long an orphan stays in the bucket, because a table that is restored to an earlier time may refer to it. Does no I/O.
 *
 * @param length a table of this age reads completely
 */
public record RestoreWindow(Duration length) {
    public static final RestoreWindow SHORTEST = new RestoreWindow(Duration.ofHours(24));

    /** As long as DynamoDB can restore a table. A join replaces old records too, so it would harm each of these backups. */
    private static final Duration AFTER_JOIN = Duration.ofDays(35);

    /** The first sweep after an adoption skips the youngest segments, and the second one begins a day later. */
    private static final Duration AFTER_ADOPTION = Duration.ofDays(2);

    /**
     * Returns whether a sweep finds the orphans of the table that had the bucket before. Their records are not in this log,
     * although it may have their offsets. So they must not be kept like the segments of a join: no erasure would end that.
     * A pause can delay the second sweep, so the segments that the first one can skip count in each sweep.
     */
    static boolean followsAdoption(Instant sweepStart, Instant adoption, long segmentMs) {
        long ageMs = adoption.toEpochMilli() - segmentMs;
        return sweepStart.isBefore(adoption.plus(AFTER_ADOPTION))
                || (ageMs >= 0 && ageMs <= OrphanObjectSweep.MIN_GRACE.toMillis());
    }

    static RestoreWindow of(Duration grace) {
        return grace.compareTo(SHORTEST.length) > 0 ? new RestoreWindow(grace) : SHORTEST;
    }

    /** Returns when the object is deleted, if none of its records leaves the log before. */
    public Instant endOf(Note note) {
        return Instant.ofEpochMilli(note.sinceMs()).plus(note.isKeptForJoin() ? AFTER_JOIN.plus(length) : length);
    }

    /**
     * Returns the next note of an orphan; empty if it may be deleted.
     *
     * @param fresh what this sweep has found
     */
    Optional<Note> next(Optional<Note> stored, Note fresh) {
        Note note = stored.orElse(fresh);
        long ageMs = fresh.sinceMs() - note.sinceMs();
        if (ageMs < -length.toMillis()) {
            // A note from the future comes from a wrong clock, and must not keep deleted records.
            return Optional.of(fresh);
        }
        if (note.isKeptForJoin() && !fresh.isKeptForJoin() && ageMs < AFTER_JOIN.toMillis()) {
            return Optional.of(fresh);
        }
        return fresh.sinceMs() < endOf(note).toEpochMilli() ? Optional.of(note) : Optional.empty();
    }
}
