package io.tidemark.produce.pacing;

import java.time.Duration;
import java.time.Instant;

/**
 * Judges whether the last requests of a connection came at the pace of its records, like those of a stream. Callers that
 * wait for their answers send in clumps. Not thread-safe.
 */
final class RequestSpacing {
    /** The first request of a window brings what the client has collected. So many follow it. */
    private static final int REST_OF_WINDOW = 4;

    private static final int LARGE_REQUEST_BYTES = 8 << 10;

    // As parts of the mean time between the client's records.
    private static final double LEAST_SPACE_OF_FIRST_RECORD = 1.0 / 16;
    private static final double LEAST_SPACE_OF_LATER_RECORD = 0.5;
    private static final double LEAST_MEAN_SPACE = 0.2;

    private final Duration interval;
    private Instant lastArrival = Instant.EPOCH;
    private int spacedInARow;
    private boolean followsLargeRequest;

    // The requests since a large one that has brought the records of half an interval.
    private int requestsInRest = REST_OF_WINDOW + 1;
    private Instant leastEndOfRest = Instant.EPOCH;

    RequestSpacing(Duration interval) {
        this.interval = interval;
    }

    void add(Instant now, long records, long bytes, long nanosBetweenRecords) {
        double space = LEAST_SPACE_OF_FIRST_RECORD + LEAST_SPACE_OF_LATER_RECORD * (double) (records - 1);
        // A large request takes time, or leaves records behind. So the next one comes close behind it, even in a
        // stream.
        boolean isSpaced = followsLargeRequest
                || now.isAfter(lastArrival.plusNanos((long) (space * (double) nanosBetweenRecords)));
        spacedInARow = isSpaced ? Math.min(spacedInARow + 1, REST_OF_WINDOW) : 0;
        followsLargeRequest = bytes >= LARGE_REQUEST_BYTES;
        lastArrival = now;

        double nanosOfRecords = (double) records * (double) nanosBetweenRecords;
        boolean beginsWindow = followsLargeRequest && 2 * nanosOfRecords >= (double) interval.toNanos();
        requestsInRest = beginsWindow ? 0 : Math.min(requestsInRest, REST_OF_WINDOW) + 1;
        leastEndOfRest =
                requestsInRest <= 1 ? now : leastEndOfRest.plusNanos((long) (LEAST_MEAN_SPACE * nanosOfRecords));
    }

    boolean isLastSpaced() {
        return spacedInARow > 0;
    }

    /**
     * Returns whether the requests that have filled a window were spaced. A client that is busy with a large request sends
     * the small ones unevenly. So after a large one, it is enough if they were spaced on average.
     */
    boolean isWindowSpaced() {
        boolean isRestComplete = requestsInRest == REST_OF_WINDOW - 1 || requestsInRest == REST_OF_WINDOW;
        return spacedInARow == REST_OF_WINDOW || (isRestComplete && lastArrival.isAfter(leastEndOfRest));
    }
}
