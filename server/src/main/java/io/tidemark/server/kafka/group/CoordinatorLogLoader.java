package io.tidemark.server.kafka.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the state of groups from {@code __consumer_offsets}. Each load first writes a new fencing token into the
 * partition head. Otherwise another server could append during the load. Thread-safe.
 */
final class CoordinatorLogLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLogLoader.class);

    private final CoordinatorLogReader log;
    private final CoordinatorLeaderElection leaderElection;
    private final Executor workers;

    CoordinatorLogLoader(CoordinatorLogReader log, CoordinatorLeaderElection leaderElection, Executor workers) {
        this.log = log;
        this.leaderElection = leaderElection;
        this.workers = workers;
    }

    /** Starts the load. Report errors through the future: if this method throws, the coordinator never retries. */
    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition tp, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        CompletableFuture<LoadSummary> done = new CompletableFuture<>();
        OffsetsTopicPartitionState partition = leaderElection.partition(tp.partition());
        int number = partition.markUnloaded();
        try {
            workers.execute(() -> load(partition, number, coordinator, done));
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(e);
        }
        return done;
    }

    /**
     * Loads a partition and completes {@code done}. If a newer load has started meanwhile, {@code done} must stay
     * incomplete. Otherwise the coordinator would mistake the stale result for the result of the newer load.
     */
    private void load(
            OffsetsTopicPartitionState partition,
            int number,
            CoordinatorPlayback<CoordinatorRecord> coordinator,
            CompletableFuture<LoadSummary> done) {
        long startMs = System.currentTimeMillis();
        try {
            partition.checkCurrent(number);
            partition.setLeaderToken(number, leaderElection.becomeLeader(partition.name()));
            CoordinatorLogReplay logReplay = new CoordinatorLogReplay(partition, coordinator);
            long end = log.read(partition.name(), 0, batches -> {
                partition.checkCurrent(number);
                logReplay.replay(batches);
            });
            LoadSummary summary =
                    new LoadSummary(startMs, System.currentTimeMillis(), 0, logReplay.records(), logReplay.bytes());
            leaderElection.loaded(partition);
            partition.loaded(number, end, logReplay.nextOffset(), () -> done.complete(summary));
        } catch (RuntimeException | Error e) {
            if (partition.loads() != number) {
                LOG.info("ignoring a failed, outdated attempt to load groups, partition={}", partition.number());
                return;
            }
            done.completeExceptionally(e);
            leaderElection.loadFailed(partition, e);
        }
    }

    @Override
    public void close() {
        // There is nothing to close, because the executor belongs to the server.
    }
}
