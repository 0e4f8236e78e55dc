package io.tidemark.log;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Says how long a reader that has found nothing waits before it looks at a topic again. */
public final class IdlePause {
    /** Each look reads the head of every partition. */
    public static final long MIN_MS_PER_PARTITION = 10;

    private static final long MIN_SECONDS = 1;
    private static final long MAX_SECONDS = 5;

    /** The pause is this part of the time since the last write. */
    private static final long SILENCE_DIVISOR = 10;

    private IdlePause() {}

    /** Returns whole seconds if it can, so that a stored pause seldom changes. */
    public static Duration after(Duration silence, int partitions) {
        long seconds = Math.clamp(silence.toSeconds() / SILENCE_DIVISOR, MIN_SECONDS, MAX_SECONDS);
        return Duration.ofMillis(Math.max(1_000 * seconds, MIN_MS_PER_PARTITION * partitions));
    }

    /** Adds up to a quarter, so that readers who began together do not stay together. */
    public static Duration jittered(Duration pause, RandomGenerator random) {
        return pause.plusMillis(random.nextLong(pause.toMillis() / 4 + 1));
    }
}
