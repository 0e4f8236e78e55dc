package io.tidemark.benchmarks.bill;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts the records of all clients. Thread-safe. */
final class Tally {
    private final List<Long> acknowledgementNanos = new ArrayList<>();
    private long sent;
    private long acknowledged;
    private long consumed;
    private long longestNanos;
    private Optional<Throwable> failure = Optional.empty();

    /** @param consumed the sum over all groups */
    record Counts(long sent, long acknowledged, long consumed) {}

    /** @param longestMs of the whole run */
    record Waits(double medianMs, double longestMs) {}

    synchronized void sent() {
        sent++;
    }

    synchronized void acknowledged(long afterNanos) {
        acknowledged++;
        longestNanos = Math.max(longestNanos, afterNanos);
        acknowledgementNanos.add(afterNanos);
    }

    synchronized void consumed(int records) {
        consumed += records;
    }

    synchronized void failed(Throwable cause) {
        failure = failure.or(() -> Optional.of(cause));
    }

    /** @throws IllegalStateException if a client has failed */
    synchronized Counts counts() {
        if (failure.isPresent()) {
            throw new IllegalStateException("a client has failed", failure.get());
        }
        return new Counts(sent, acknowledged, consumed);
    }

    /** Returns the times to the acknowledgements since the last call; 0 if there were none. */
    synchronized Waits takeWaits() {
        List<Long> sorted = acknowledgementNanos.stream().sorted().toList();
        acknowledgementNanos.clear();
        return new Waits(sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2) / 1e6, longestNanos / 1e6);
    }
}
