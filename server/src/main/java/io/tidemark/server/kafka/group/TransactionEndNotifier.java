package io.tidemark.server.kafka.group;

import io.tidemark.record.StoredBatch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * Tells the group coordinator which transactions have ended. In Kafka, a WriteTxnMarkers request does this. In
 * Tidemark, any process can end a transaction, so this class reads the markers from the log. Thread-safe.
 */
final class TransactionEndNotifier {
    /** Placeholder for the producer epoch of a marker. The coordinator needs only the producer id. */
    private static final short ANY_EPOCH = 0;

    private final CoordinatorLogReader log;
    private final GroupCoordinator coordinator;
    private final CoordinatorLeaderElection leaderElection;

    TransactionEndNotifier(
            CoordinatorLogReader log, GroupCoordinator coordinator, CoordinatorLeaderElection leaderElection) {
        this.log = log;
        this.coordinator = coordinator;
        this.leaderElection = leaderElection;
    }

    /**
     * Tells the group coordinator about new commit and abort markers in a {@code __consumer_offsets} partition. The
     * coordinator applies them before any later request. Reads the log only if the coordinator knows of an open
     * transaction in this partition.
     */
    void run(CoordinatorPartitionState partition) {
        if (!forwardMarkersIfLoaded(partition)) {
            // This server has not loaded the group's __consumer_offsets partition. If it is the elected coordinator,
            // the client should retry here. Otherwise the client must look up the coordinator again.
            throw leaderElection.isElected(partition)
                    ? new CoordinatorLoadInProgressException("The coordinator of this group is starting.")
                    : new NotCoordinatorException("Another server coordinates this group.");
        }
    }

    /** Works like {@link #run}, but returns false instead of throwing if the partition's groups are not loaded. */
    boolean forwardMarkersIfLoaded(CoordinatorPartitionState partition) {
        // Without the lock, markers could reach the coordinator out of order, or race with a partition reload.
        synchronized (partition) {
            if (!partition.isLoaded()) {
                return false;
            }
            if (!partition.openTransactions().isEmpty()) {
                long end = log.read(
                        partition.name(),
                        partition.markersReadTo(),
                        batches -> batches.stream()
                                .filter(StoredBatch::isControl)
                                .forEach(marker -> notifyCoordinator(partition, marker)));
                partition.markersReadTo(end);
            }
            return true;
        }
    }

    private void notifyCoordinator(CoordinatorPartitionState partition, StoredBatch marker) {
        int loads = partition.loads();
        CompletableFuture<Void> done = coordinator.completeTransaction(
                new TopicPartition(CoordinatorPartitionState.TOPIC.value(), partition.number()),
                marker.producerId().orElseThrow(),
                ANY_EPOCH,
                0,
                result(marker),
                TransactionVersion.TV_2.featureLevel());
        CompletableFuture<Void> _ = done.whenComplete((_, failure) -> {
            // If the coordinator failed to apply the marker, reload the partition to read the marker again.
            if (failure != null && partition.loads() == loads) {
                leaderElection.reload(partition, failure);
            }
        });
    }

    static TransactionResult result(StoredBatch marker) {
        return marker.commits() ? TransactionResult.COMMIT : TransactionResult.ABORT;
    }
}
