package io.tidemark.cli.load;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.MachineZone;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/** The time of a load: how it reads the clock, and how it waits. */
record LoadClock(Clock source, Consumer<Duration> sleeper) {
    static LoadClock real() {
        return new LoadClock(Clock.system(MachineZone.orGuess()), LoadClock::sleepReally);
    }

    private static void sleepReally(Duration pause) {
        try {
            Thread.sleep(pause.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("Interrupted.");
        }
    }

    Instant now() {
        return source.instant();
    }

    boolean hasPassed(Duration duration, Instant since) {
        return !now().isBefore(since.plus(duration));
    }

    void sleep(Duration pause) {
        sleeper.accept(pause);
    }
}
