package io.tidemark.log;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the small objects that all partitions of one fetch read from the table. Each costs a read unit, however few
 * bytes it has. Within its size limit, one fetch could otherwise use the units of several seconds. Thread-safe.
 */
final class SmallObjectBudget {
    private static final int MAX_OBJECTS = 1_000;

    private final AtomicInteger taken = new AtomicInteger();

    /** Counts one more object, and returns whether the fetch may still read it. */
    boolean tryTake() {
        return taken.incrementAndGet() <= MAX_OBJECTS;
    }
}
