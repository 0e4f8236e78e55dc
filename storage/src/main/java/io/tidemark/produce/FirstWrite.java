package io.tidemark.produce;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.StoreUnavailableException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the first write of records in a process two waits for a remote table. It reads the layout beside the topic, and
 * the head beside the upload. These reads only fill caches, so whoever needs one meets its failure again. Thread-safe.
 */
final class FirstWrite {
    private static final Logger LOG = LoggerFactory.getLogger(FirstWrite.class);

    private final Executor executor;
    private final AtomicReference<Stage> stage;

    enum Stage {
        TOPIC,
        UPLOAD,
        OVER
    }

    FirstWrite(Executor executor, boolean isLocal) {
        this.executor = executor;
        this.stage = new AtomicReference<>(isLocal ? Stage.OVER : Stage.TOPIC);
    }

    /** Runs the work of a stage, and the first time also the read. */
    void run(Stage of, Runnable work, Runnable earlyRead) {
        if (stage.get() != of || !stage.compareAndSet(of, of == Stage.TOPIC ? Stage.UPLOAD : Stage.OVER)) {
            work.run();
            return;
        }
        ParallelTaskRunner.runBoth(executor, work, () -> {
            try {
                earlyRead.run();
            } catch (StoreUnavailableException | UnreadableItemException e) {
                LOG.debug("cannot read ahead, reason={}", e.toString());
            }
        });
    }
}
