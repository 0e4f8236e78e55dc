package io.tidemark.server.kafka.group;

import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter.Listener;

/**
 * What this server knows about one partition of {@code __consumer_offsets}. Thread-safe.
 *
 * <p>Kafka's group coordinator assumes that it is the only writer, and predicts the offsets of its records. But
 * Tidemark can append transaction markers at any time. So this class gives the coordinator virtual offsets, which can
 * differ from the log's offsets.
 */
final class CoordinatorPartitionState {
    static final TopicName TOPIC = new TopicName("__consumer_offsets");

    private final TopicPartition name;

    /** Ids of producers with transactional offset commits whose marker the coordinator has not yet received. */
    private final Set<Long> openTransactions = ConcurrentHashMap.newKeySet();

    private volatile Optional<Listener> listener = Optional.empty();
    private volatile String leaderToken = "";
    private volatile long coordinatorOffset;

    // The lock of this object guards the fields below.
    private int loads;
    private boolean isLoaded;
    private long markersReadTo;

    CoordinatorPartitionState(int number) {
        this.name = new TopicPartition(TOPIC, number);
    }

    TopicPartition name() {
        return name;
    }

    int number() {
        return name.partition();
    }

    Set<Long> openTransactions() {
        return openTransactions;
    }

    /**
     * Returns the fencing token that this server has written into the head of the partition. The server's appends are
     * rejected if another server has replaced this value.
     */
    String leaderToken() {
        return leaderToken;
    }

    void setListener(Optional<Listener> newListener) {
        listener = newListener;
    }

    /**
     * Marks the partition as not loaded, and cancels any running load. A load replays the partition's records into the
     * group coordinator. Call this before each load, and when this server loses the leadership.
     *
     * @return the id of the next load attempt
     */
    synchronized int markUnloaded() {
        isLoaded = false;
        return ++loads;
    }

    /**
     * Throws if an attempt to replay this partition's records into the group coordinator is outdated. An attempt is
     * outdated once the partition is unloaded, or a newer attempt begins.
     *
     * @param loadId identifies the attempt; {@link #markUnloaded} returned it
     */
    synchronized void checkCurrent(int loadId) {
        if (loadId != loads) {
            throw new IllegalStateException("a newer attempt to load partition " + number() + " has started");
        }
    }

    /**
     * Remembers the fencing token with which this server has become the partition's leader. Call this before the group
     * coordinator replays the partition's records.
     *
     * @param loadId identifies this attempt to replay the records; {@link #markUnloaded} returned it
     * @param newToken the fencing token that this server wrote into the partition head
     */
    synchronized void setLeaderToken(int loadId, String newToken) {
        checkCurrent(loadId);
        leaderToken = newToken;
        openTransactions.clear();
    }

    /**
     * Marks the partition as loaded, after the group coordinator has replayed all its records.
     *
     * @param loadId identifies this attempt to replay the records; {@link #markUnloaded} returned it
     * @param logEnd the log offset at which the replay ended
     * @param nextOffset the offset that the coordinator expects for its next record. It can differ from {@code logEnd}:
     *     the coordinator keeps its own count, as if it were the partition's only writer.
     * @param whenDone tells the coordinator that the load is complete. Must run before the coordinator receives a
     *     transaction marker.
     */
    synchronized void loaded(int loadId, long logEnd, long nextOffset, Runnable whenDone) {
        checkCurrent(loadId);
        markersReadTo = logEnd;
        coordinatorOffset = nextOffset;
        isLoaded = true;
        whenDone.run();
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
     * Advances the high watermark that the group coordinator sees, after its records were appended to the log. Notifies
     * the coordinator, and returns the new high watermark.
     *
     * @param records the number of appended records
     */
    long written(int records) {
        long next = coordinatorOffset + records;
        coordinatorOffset = next;
        listener.ifPresent(each ->
                each.onHighWatermarkUpdated(new org.apache.kafka.common.TopicPartition(TOPIC.value(), number()), next));
        return next;
    }
}
