package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** What the workers of a queue have done with its records, which are numbered from 0. Thread-safe. */
final class QueueLedger {
    private final List<Delivery> deliveries = new ArrayList<>();
    private final Set<Integer> handled = new HashSet<>();
    private final Set<Integer> confirmed = new HashSet<>();

    private record Delivery(int record, int count) {}

    synchronized void delivered(int record, int deliveryCount) {
        deliveries.add(new Delivery(record, deliveryCount));
    }

    /** A worker is about to accept the record. It may never learn the result. */
    synchronized void handling(int record, int deliveryCount) {
        delivered(record, deliveryCount);
        handled.add(record);
    }

    synchronized int handled() {
        return handled.size();
    }

    synchronized void confirm(List<Integer> records) {
        confirmed.addAll(records);
    }

    /** Returns the records whose acceptance a worker has seen succeed. */
    synchronized Set<Integer> confirmed() {
        return Set.copyOf(confirmed);
    }

    /** Call this once the queue has no lag and no dead letters. Then only an acceptance has finished a record. */
    synchronized void assertAccepted(int records) {
        assertThat(IntStream.range(0, records).filter(record -> !handled.contains(record)))
                .as("lost records")
                .isEmpty();
        assertThat(deliveries).as("each delivery has its own count").doesNotHaveDuplicates();
        assertThat(deliveries).as("abandoned records came again").anyMatch(delivery -> delivery.count() > 1);
    }
}
