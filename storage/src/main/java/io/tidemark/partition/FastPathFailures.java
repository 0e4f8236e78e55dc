package io.tidemark.partition;

import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.store.StoreUnavailableException;
import org.slf4j.event.Level;

/**
 * Chooses the log level for the failure of a step that only saves time or requests. The slower way then gives the
 * answer, so only the log and the bill can show that the step is broken.
 */
public final class FastPathFailures {

    private FastPathFailures() {}

    /** Returns DEBUG for a failure that passes, or that the slower way meets and reports itself. */
    public static Level levelOf(RuntimeException failure) {
        return switch (failure) {
            case StoreUnavailableException store ->
                store.kind() == StoreUnavailableException.Kind.DENIED ? Level.WARN : Level.DEBUG;
            case StalePartitionHeadException _, UnreadableDataException _, CpuLimitException _ -> Level.DEBUG;
            default -> Level.ERROR;
        };
    }
}
