package io.tidemark.oracle;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generator of random record timestamps. Consecutive timestamps follow a pattern, such as rising, falling, equal or
 * missing.
 */
final class RandomRecordTimes {
    private enum TimestampOrder {
        RISING,
        FALLING,
        EQUAL,
        NARROW,
        JITTERED,
        NEGATIVE,
        SOMETIMES_NONE,
        NEVER,
        FAR_FUTURE
    }

    private static final long FIRST_MS = 1_000;

    private final RandomGenerator random;
    private TimestampOrder order;
    private long lastMs = FIRST_MS;

    RandomRecordTimes(RandomGenerator random) {
        this.random = random;
        this.order = anyOrder();
    }

    /** Chooses a new random pattern for the next timestamps, for example falling instead of rising. */
    void turn() {
        order = anyOrder();
    }

    long next() {
        return switch (order) {
            case RISING -> moved(random.nextInt(4));
            case FALLING -> moved(-random.nextInt(4));
            case EQUAL -> lastMs;
            case NARROW -> random.nextInt(40);
            case JITTERED -> Math.max(0, moved(random.nextInt(3)) - random.nextInt(50));
            case NEGATIVE -> random.nextInt(30) - 15;
            case SOMETIMES_NONE -> random.nextInt(3) == 0 ? -1 : 500 + random.nextInt(100);
            case NEVER -> -1;
            case FAR_FUTURE -> Long.MAX_VALUE - random.nextInt(20);
        };
    }

    private long moved(int byMs) {
        lastMs = Math.max(0, lastMs + byMs);
        return lastMs;
    }

    private TimestampOrder anyOrder() {
        List<TimestampOrder> orders = List.of(TimestampOrder.values());
        return orders.get(random.nextInt(orders.size()));
    }
}
