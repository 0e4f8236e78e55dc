package io.tidemark.store;

/**
 * Runs a random test once for each seed. These system properties choose the seeds:
 *
 * <ul>
 *   <li>{@code tidemark.seed=42}: runs only this seed, to repeat a failure
 *   <li>{@code tidemark.seeds=3000}: runs 3,000 seeds. The first one is {@code tidemark.firstSeed}, or 1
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
        Long chosen = Long.getLong("tidemark.seed");
        if (chosen != null) {
            test.run(chosen);
            return;
        }
        int seeds = Integer.getInteger("tidemark.seeds", size(quick, thorough));
        long first = Long.getLong("tidemark.firstSeed", 1);
        for (long seed = first; seed < first + seeds; seed++) {
            run(seed, test);
        }
    }

    private static void run(long seed, RandomTest test) throws InterruptedException {
        try {
            test.run(seed);
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("seed " + seed + " failed; repeat it with -Dtidemark.seed=" + seed, failure);
        }
    }
}
