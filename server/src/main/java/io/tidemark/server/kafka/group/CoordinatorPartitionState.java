package io.tidemark.server.kafka.group;

import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter.Listener;

/**
 * What this server knows about one partition of {@code __consumer_offsets}. Thread-safe.
 *
 * <p>Kafka's group coordinator expects to be the only writer: each append must start where its last one ended. But any
 * Tidemark process can append a transaction marker in between. So this class gives the coordinator simulated offsets,
 * not the real ones. They continue after the loaded records, and advance only when the coordinator writes.
 */
final class CoordinatorPartitionState {
    static final TopicName TOPIC = new TopicName("__consumer_offsets");

    private final TopicPartition name;
    private final OffsetMemory offsetMemory;
    private final MemberMemory memberMemory;

    /** Ids of producers with transactional offset commits whose marker the coordinator has not yet received. */
    private final Set<Long> openTransactions = ConcurrentHashMap.newKeySet();

    private volatile Optional<Listener> listener = Optional.empty();
    private volatile String leaderToken = "";
    private volatile long coordinatorOffset;

    // The lock of this object guards the fields below.
    private int loads;
    private boolean isLoaded;
    private CompletableFuture<Void> nextLoad = new CompletableFuture<>();
    private long markersReadTo;

    CoordinatorPartitionState(int number, GroupBudgets budgets) {
        this.offsetMemory = new OffsetMemory(budgets.offsets());
        this.memberMemory = new MemberMemory(budgets.members());
        this.name = new TopicPartition(TOPIC, number);
    }

    TopicPartition name() {
        return name;
    }

    int number() {
        return name.partition();
    }

    OffsetMemory offsetMemory() {
        return offsetMemory;
    }

    MemberMemory memberMemory() {
        return memberMemory;
    }

    /** Counts the memory for a record that the coordinator has written or loaded. */
    void count(long producerId, CoordinatorRecord record) {
        offsetMemory.apply(record);
        memberMemory.apply(record);
        if (producerId != RecordBatch.NO_PRODUCER_ID) {
            offsetMemory.addPending(producerId, record);
        }
    }

    void transactionEnded(long producerId) {
        openTransactions.remove(producerId);
        offsetMemory.removePending(producerId);
    }

    Set<Long> openTransactions() {
        return openTransactions;
    }

    /**
     * Returns the token that proves that this server leads the partition. Each append carries it. The append is
     * rejected if another server has become the leader and stored its own token.
     */
    String leaderToken() {
        return leaderToken;
    }

    void setListener(Optional<Listener> newListener) {
        listener = newListener;
    }

    /**
     * Marks the group coordinator's copy of this partition's groups as invalid. Cancels any running attempt to load
     * them. Call this before each load, and when this server stops leading the partition.
     *
     * @return the {@code loadId} for the next attempt
     */
    synchronized int markUnloaded() {
        isLoaded = false;
        offsetMemory.clear();
        memberMemory.clear();
        return ++loads;
    }

    /**
     * Throws if an attempt to load this partition's groups is outdated. An attempt is outdated once
     * {@link #markUnloaded} is called again.
     *
     * @param loadId identifies the attempt; {@link #markUnloaded} returned it
     */
    synchronized void checkCurrent(int loadId) {
        if (loadId != loads) {
            throw new IllegalStateException("a newer attempt to load partition " + number() + " has started");
        }
    }

    /**
     * Sets the value of {@link #leaderToken()}. Call this before the group coordinator loads the partition's records.
     *
     * @param loadId identifies this attempt to load the records; {@link #markUnloaded} returned it
     */
    synchronized void setLeaderToken(int loadId, String newToken) {
        checkCurrent(loadId);
        leaderToken = newToken;
        openTransactions.clear();
    }

    /**
     * Marks the partition as loaded, after the group coordinator has read all its records.
     *
     * @param loadId identifies this attempt to load the records; {@link #markUnloaded} returned it
     * @param logEnd the log offset at which the load ended
     * @param nextOffset the offset that the coordinator expects for its next record
     * @param whenDone tells the coordinator that the load is complete. It runs under this object's lock, so that no
     *     transaction marker reaches the coordinator earlier.
     */
    synchronized void loaded(int loadId, long logEnd, long nextOffset, Runnable whenDone) {
        checkCurrent(loadId);
        markersReadTo = logEnd;
        coordinatorOffset = nextOffset;
        isLoaded = true;
        whenDone.run();
        nextLoad.complete(null);
        nextLoad = new CompletableFuture<>();
    }

    /** Returns a future that completes when the partition is loaded. Continue on an executor: a lock is held then. */
    synchronized CompletableFuture<Void> whenLoaded() {
        return isLoaded ? CompletableFuture.completedFuture(null) : nextLoad.copy();
    }

    synchronized boolean isLoaded() {
        return isLoaded;
    }

    /**
     * Returns a counter that increases whenever the group coordinator starts to load this partition, or unloads it.
     * Read it before and after slow work: if it has changed, the result of that work is outdated.
     */
    synchronized int loads() {
        return loads;
    }

    synchronized long markersReadTo() {
        return markersReadTo;
    }

    synchronized void markersReadTo(long offset) {
        markersReadTo = Math.max(markersReadTo, offset);
    }

    long coordinatorOffset() {
        return coordinatorOffset;
    }

    /**
     * Tells the group coordinator that its records are stored, by advancing its high watermark.
     *
     * @param records the number of appended records
     * @return the new high watermark. It is a simulated offset; the class comment explains why.
     */
    long written(int records) {
        long next = coordinatorOffset + records;
        coordinatorOffset = next;
        listener.ifPresent(each ->
                each.onHighWatermarkUpdated(new org.apache.kafka.common.TopicPartition(TOPIC.value(), number()), next));
        return next;
    }
}
