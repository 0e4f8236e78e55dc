package io.tidemark.functions;

import java.util.List;
import org.crac.Context;
import org.crac.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hooks for Lambda's SnapStart. Lambda runs them before it takes a snapshot of the process, and after it restores a
 * process from the snapshot.
 *
 * <p>Many processes can be restored from one snapshot. They must not use the same producer ids, so each process
 * reserves new ids after it is restored. Other state needs no reset: random numbers come from the operating system, and
 * cache entries, idle connections and credentials expire with time.
 */
final class SnapStartHooks implements Resource {
    private static final Logger LOG = LoggerFactory.getLogger(SnapStartHooks.class);

    private final HandlerDependencies service;
    private final List<Runnable> priming;

    SnapStartHooks(HandlerDependencies service, List<Runnable> priming) {
        this.service = service;
        this.priming = List.copyOf(priming);
    }

    /**
     * Makes typical calls before the snapshot is taken. The snapshot then contains the classes that requests need, so
     * the first request after a restore is faster. If a call fails, the other calls still run and the function still
     * starts.
     */
    @Override
    public void beforeCheckpoint(Context<? extends Resource> context) {
        boolean isComplete = true;
        for (Runnable step : priming) {
            try {
                step.run();
            } catch (RuntimeException e) {
                isComplete = false;
                LOG.info("a warm-up call before the snapshot failed, reason={}", e.toString());
            }
        }
        if (isComplete) {
            LOG.info("all warm-up calls before the snapshot succeeded");
        }
    }

    @Override
    public void afterRestore(Context<? extends Resource> context) {
        service.tidemark().restored();
        service.invocations().restored();
    }
}
