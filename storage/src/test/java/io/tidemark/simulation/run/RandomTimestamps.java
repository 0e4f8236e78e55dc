package io.tidemark.simulation.run;

import java.util.Random;

/**
 * Chooses random timestamps for the records of one simulation. They all follow one pattern, for example mostly rising,
 * all equal, or sometimes missing.
 */
final class RandomTimestamps {
    private final Random random;
    private final TimestampPattern kind;
    private long latestMs;

    private enum TimestampPattern {
        SCATTERED,
        RISING,
        EQUAL,
        SOMETIMES_MISSING
    }

    RandomTimestamps(Random random) {
        this.random = random;
        this.kind = TimestampPattern.values()[random.nextInt(TimestampPattern.values().length)];
    }

    long[] next(int count) {
        long[] timestampsMs = new long[count];
        for (int i = 0; i < count; i++) {
            timestampsMs[i] = next();
        }
        return timestampsMs;
    }

    /**
     * Returns a random timestamp for a lookup. Sometimes it is larger than all timestamps in the log, so that the
     * lookup must find nothing.
     */
    long forLookup() {
        return random.nextLong(latestMs + 3);
    }

    long latestMs() {
        return latestMs;
    }

    private long next() {
        long timestampMs = switch (kind) {
            case SCATTERED -> random.nextInt(40);
            case RISING -> Math.max(0, latestMs + random.nextInt(12) - 5);
            case EQUAL -> 7;
            case SOMETIMES_MISSING -> random.nextInt(3) == 0 ? -1 : random.nextInt(1_000);
        };
        latestMs = Math.max(latestMs, timestampMs);
        return timestampMs;
    }
}
