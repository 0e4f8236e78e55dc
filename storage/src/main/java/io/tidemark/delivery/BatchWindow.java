package io.tidemark.delivery;

import io.tidemark.common.RequestDeadline;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time in which a delivery waits for a full batch. It begins when the delivery first has records that it could
 * send. It is not stored, so it begins again after a crash. Used by one thread.
 */
final class BatchWindow {
    /** The longest window. It is shorter than a lease, so a delivery that waits keeps its partition. */
    static final Duration MAX = Duration.ofMinutes(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** A window ends this long before the deadline, so that this delivery still makes the call. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(10);

    private final RuntimeEnvironment environment;
    private final RequestDeadline deadline;
    private Optional<Instant> begin = Optional.empty();

    BatchWindow(RuntimeEnvironment environment, RequestDeadline deadline) {
        this.environment = environment;
        this.deadline = deadline;
    }

    /** Returns whether there is time left to wait. The first call after {@link #close} begins the window. */
    boolean isOpen(Duration length) {
        return left(length).toMillis() > 0 && !deadline.hasPassed(environment.clock());
    }

    /** Sleeps until it is time to look for new records, or the window ends. */
    void pause(Duration length) {
        long leftMs = left(length).toMillis();
        environment.sleeper().sleep(Duration.ofMillis(Math.clamp(leftMs, 1, POLL_INTERVAL.toMillis())));
    }

    void close() {
        begin = Optional.empty();
    }

    private Duration left(Duration length) {
        Instant now = environment.clock().instant();
        begin = begin.or(() -> Optional.of(now));
        Duration wanted = Duration.between(now, begin.get().plus(length));
        return deadline.left(environment.clock(), wanted.plus(DEADLINE_MARGIN)).minus(DEADLINE_MARGIN);
    }
}
