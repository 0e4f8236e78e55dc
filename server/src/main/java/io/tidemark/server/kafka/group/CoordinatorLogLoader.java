package io.tidemark.server.kafka.group;

import java.time.Clock;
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
 * Loads the state of consumer groups from {@code __consumer_offsets}. Thread-safe.
 *
 * <p>The previous leader must not append during a load, or the loaded state would be stale. So each load first writes a
 * new fencing token into the partition's head. Appends with an older token then fail.
 */
final class CoordinatorLogLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLogLoader.class);

    private final CoordinatorLogReader log;
    private final CoordinatorLogWriter writer;
    private final CoordinatorLeaderElection leaderElection;
    private final Executor workers;
    private final Clock clock;

    CoordinatorLogLoader(
            CoordinatorLogReader log,
            CoordinatorLogWriter writer,
            CoordinatorLeaderElection leaderElection,
            Executor workers,
            Clock clock) {
        this.writer = writer;
        this.log = log;
        this.leaderElection = leaderElection;
        this.workers = workers;
        this.clock = clock;
    }

    /**
     * Starts to load the consumer groups from a partition of {@code __consumer_offsets}. Errors must go into the
     * returned future. If this method throws, Kafka's group coordinator never retries the load.
     */
    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition tp, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        CompletableFuture<LoadSummary> done = new CompletableFuture<>();
        CoordinatorPartitionState partition = leaderElection.partition(tp.partition());
        int number = partition.markUnloaded();
        try {
            workers.execute(() -> load(partition, number, coordinator, done));
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(e);
        }
        return done;
    }

    /**
     * Loads a partition of {@code __consumer_offsets} into Kafka's group coordinator, which waits for {@code done}.
     *
     * <p>If a newer load of the partition has started meanwhile, this method must not complete {@code done}. The
     * coordinator does not check which load a result belongs to, and would accept the outdated one.
     *
     * @param number identifies this attempt to load; it is not the partition number
     */
    private void load(
            CoordinatorPartitionState partition,
            int number,
            CoordinatorPlayback<CoordinatorRecord> coordinator,
            CompletableFuture<LoadSummary> done) {
        long startMs = clock.millis();
        try {
            partition.checkCurrent(number);
            String token = leaderElection.becomeLeader(partition.name());
            partition.setLeaderToken(number, token);
            CoordinatorLogReplay logReplay =
                    new CoordinatorLogReplay(partition, coordinator, leaderElection.topicsForLoad());
            long end = log.read(partition.name(), 0, batches -> {
                partition.checkCurrent(number);
                logReplay.replay(batches);
            });
            partition.checkCurrent(number);
            writer.delete(partition, token, logReplay.leftOutKeys());
            if (logReplay.groupsWithoutMembers() > 0) {
                LOG.warn(
                        "not enough memory for the members of some groups, so they must rejoin:"
                                + " raise -Xmx, partition={} groups={}",
                        partition.number(),
                        logReplay.groupsWithoutMembers());
            }
            LoadSummary summary = new LoadSummary(startMs, clock.millis(), 0, logReplay.records(), logReplay.bytes());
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
