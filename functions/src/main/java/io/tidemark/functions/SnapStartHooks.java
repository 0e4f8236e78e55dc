package io.tidemark.functions;

import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.transaction.TransactionCoordinator;
import java.util.List;
import org.crac.Context;
import org.crac.Resource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hooks that Lambda's SnapStart runs before a snapshot and after a restore.
 *
 * <p>A process reserves a range of producer ids in advance, and later assigns them to producers. After a restore, it
 * drops that range. Otherwise, all processes from the same snapshot would assign the same ids.
 *
 * <p>Other state from the snapshot needs no reset. Random numbers differ between processes, because they come from the
 * operating system, also with the native cipher. Old cache entries, connections and credentials expire and are replaced.
 */
final class SnapStartHooks implements Resource {
    private static final Logger LOG = LoggerFactory.getLogger(SnapStartHooks.class);

    private final TransactionCoordinator transactions;
    private final InvocationRunner invocations;
    private final List<Runnable> priming;

    SnapStartHooks(TransactionCoordinator transactions, InvocationRunner invocations, List<Runnable> priming) {
        this.transactions = transactions;
        this.invocations = invocations;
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
            } catch (RuntimeException | LinkageError e) {
                isComplete = false;
                LOG.warn("a warm-up call before the snapshot failed, reason={}", e.toString());
            }
        }
        if (isComplete) {
            LOG.info("all warm-up calls before the snapshot succeeded");
        }
    }

    @Override
    public void afterRestore(Context<? extends Resource> context) {
        transactions.dropCachedState();
        invocations.restored();
    }
}
