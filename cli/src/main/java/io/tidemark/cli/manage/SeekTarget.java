package io.tidemark.cli.manage;

import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.cli.input.TypedTimes;
import java.time.Instant;

/** Where a reader is moved to. */
final class SeekTarget {
    static final String DESCRIPTION = "earliest, latest, or a time such as " + TypedTimes.EXAMPLES;

    private SeekTarget() {}

    /** Returns the start of a new reader for the API. */
    static String start(String typed, ZoneOption times) {
        if (typed.matches(TypedOffset.START_WORDS)) {
            return "earliest";
        }
        return typed.matches(TypedOffset.END_WORDS)
                ? "latest"
                : times.parseCut("--start", typed).toString();
    }

    /** Returns the time for the API. A reader that is moved to a time after all records goes to the end. */
    static String of(String typed, ZoneOption times) {
        if (typed.matches(TypedOffset.START_WORDS)) {
            return Instant.EPOCH.toString();
        }
        return typed.matches(TypedOffset.END_WORDS)
                ? "9999-12-31T23:59:59Z"
                : times.parseCut("--to", typed).toString();
    }
}
