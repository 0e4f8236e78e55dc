package io.tidemark.produce;

import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.TailWriter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.time.Duration;

/**
 * Decides what an append does when the tail of its partition is full: seal the tail into a page, or sleep. Thread-safe.
 *
 * <p>Many processes can find the tail full at once, but only one seal can succeed. So an append chooses at random
 * between sealing and sleeping. The chance depends on how often the append has found the tail full.
 */
final class FullTailBackoff {
    /** At first, an append seals with a chance of 1 in 10, because another append will probably do the work. */
    private static final int ONE_SEALS_IN = 10;

    /** After an append has found the tail full this many times, its chance to seal rises to 100%. */
    private static final int TRIES_BEFORE_ALL_SEAL = 2;

    /**
     * After an append has found the tail full this many times, its chance to seal drops from 100% to 50%. Its seals
     * have probably failed because too many processes tried at once.
     */
    private static final int TRIES_BEFORE_50_PERCENT_CHANCE = 6;

    private static final int MAX_PAUSE_DOUBLINGS = 5;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final TailWriter tails;
    private final RuntimeEnvironment environment;

    FullTailBackoff(TailWriter tails, RuntimeEnvironment environment) {
        this.tails = tails;
        this.environment = environment;
    }

    /**
     * Seals the full tail, or waits so that another thread or process can seal it.
     *
     * @param tries number of earlier calls for the same batches
     */
    void sealOrWait(PartitionId partition, PartitionHead head, int tries) {
        if (tails.awaitBackgroundSeal(partition)) {
            return;
        }
        if (seals(tries)) {
            tails.seal(partition, head);
        } else {
            long maxMs = PAUSE.toMillis() << Math.min(tries, MAX_PAUSE_DOUBLINGS);
            environment
                    .sleeper()
                    .sleep(Duration.ofMillis(1 + environment.random().nextLong(maxMs)));
        }
        tails.heads().read(partition);
    }

    private boolean seals(int tries) {
        if (tries >= TRIES_BEFORE_50_PERCENT_CHANCE) {
            return environment.random().nextBoolean();
        }
        return tries >= TRIES_BEFORE_ALL_SEAL || environment.random().nextInt(ONE_SEALS_IN) == 0;
    }
}
