package io.tidemark.store;

import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Runs a random test once for each seed. These system properties choose the seeds:
 *
 * <ul>
 *   <li>{@code tidemark.seed=42}: runs only this seed, to repeat a failure
 *   <li>{@code tidemark.firstSeed=5000}: begins with this seed. Without it, each run has the same seeds
 *   <li>{@code tidemark.seeds=3000}: runs 3,000 seeds
 *   <li>{@code tidemark.thorough=true}: runs as many seeds as CI
 * </ul>
 */
public final class SeededTestRunner {
    /** Whether the tests run at their full size, as in CI. */
    public static final boolean THOROUGH = Boolean.getBoolean("tidemark.thorough");

    /**
     * Loop increment for tests that make the 1st store call of an operation fail, then the 2nd, and so on. CI tries
     * every call. Local runs try only calls 1, 4, 7 and so on, to save time.
     */
    public static final int CALL_STEP = THOROUGH ? 1 : 3;

    private SeededTestRunner() {}

    /**
     * Returns the size of a test, such as its number of random cases or rounds.
     *
     * @param quick the size on a developer's machine
     * @param thorough the size in CI
     */
    public static int size(int quick, int thorough) {
        return THOROUGH ? thorough : quick;
    }

    /** A test with random input. The same seed always gives the same input, so a failed test can be repeated. */
    @FunctionalInterface
    public interface RandomTest {
        void run(long seed) throws InterruptedException;
    }

    /**
     * Runs the test once for each seed. If a run fails, the error message contains its seed.
     *
     * @param quick number of seeds on a developer's machine
     * @param thorough number of seeds in CI
     */
    public static void forEach(int quick, int thorough, RandomTest test) throws InterruptedException {
        for (long seed : seeds(size(quick, thorough))) {
            run(seed, test);
        }
    }

    /** Returns the seeds of a test that runs {@code count} times, unless a property says otherwise. */
    public static long[] seeds(int count) {
        long first = firstSeed(1);
        long chosenCount = property("tidemark.seed").isPresent()
                ? 1
                : property("tidemark.seeds").orElse((long) count);
        return LongStream.range(0, chosenCount).map(i -> first + i).toArray();
    }

    /** Returns the seed of a test that takes all its cases from one. Without a property, that is {@code fixed}. */
    public static long firstSeed(long fixed) {
        return property("tidemark.seed")
                .or(() -> property("tidemark.firstSeed"))
                .orElse(fixed);
    }

    /** Fails for a value that is no number. {@link Long#getLong} would run the fixed seeds without a word. */
    private static Optional<Long> property(String name) {
        return Optional.ofNullable(System.getProperty(name)).map(Long::valueOf);
    }

    private static void run(long seed, RandomTest test) throws InterruptedException {
        try {
            test.run(seed);
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("seed " + seed + " failed; repeat it with -Dtidemark.seed=" + seed, failure);
        }
    }
}
