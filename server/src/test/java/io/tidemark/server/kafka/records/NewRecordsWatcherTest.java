package io.tidemark.server.kafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.simulation.ManualClock;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NewRecordsWatcherTest {
    private static final TopicPartition ORDERS = new TopicPartition(new TopicName("orders"), 0);

    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final ManualClock clock =
            new ManualClock(Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
    private final NewRecordsWatcher watcher = new NewRecordsWatcher(this::read, clock);
    private int reads;

    private List<ResultOrError<PartitionOffsetsAndSize>> read(List<TopicPartition> partitions) {
        reads++;
        return partitions.stream()
                .map(partition -> Optional.ofNullable(ends.get(partition))
                        .map(end -> ResultOrError.of(new PartitionOffsetsAndSize(offsets(end), end)))
                        .orElseGet(() -> ResultOrError.failure(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "deleted")))
                .toList();
    }

    private static PartitionOffsets offsets(long end) {
        return new PartitionOffsets(0, end, end);
    }

    /** Starts a fetch that has read all records of this partition, and now waits for new ones. */
    private CompletableFuture<Boolean> waitAtEnd(TopicPartition partition) {
        long changes = watcher.startWatching(List.of(partition));
        return watcher.nextChange(Map.of(partition, offsets(ends.getOrDefault(partition, 0L))), changes);
    }

    private void runChecks(int count) {
        for (int i = 0; i < count; i++) {
            clock.advance(NewRecordsWatcher.CHECK_INTERVAL);
            watcher.checkDuePartitions();
        }
    }

    @Test
    void localAppendWakesAllFetchesThatWaitForThePartition() {
        TopicPartition other = new TopicPartition(new TopicName("orders"), 1);
        ends.put(ORDERS, 5L);
        ends.put(other, 5L);
        CompletableFuture<Boolean> first = waitAtEnd(ORDERS);
        CompletableFuture<Boolean> second = waitAtEnd(ORDERS);
        CompletableFuture<Boolean> ofOther = waitAtEnd(other);

        watcher.changed(ORDERS);

        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isCompletedWithValue(true);
        assertThat(ofOther).isNotDone();
        assertThat(reads).isZero();
    }

    @Test
    void appendJustBeforeFetchStartsWaitingIsNotMissed() {
        ends.put(ORDERS, 5L);
        long changes = watcher.startWatching(List.of(ORDERS));
        watcher.changed(ORDERS);

        assertThat(watcher.nextChange(Map.of(ORDERS, offsets(5)), changes)).isCompletedWithValue(true);
    }

    @Test
    void pollingWakesFetchAfterAnotherProcessAppends() {
        ends.put(ORDERS, 5L);
        CompletableFuture<Boolean> change = waitAtEnd(ORDERS);
        runChecks(3);
        assertThat(change).isNotDone();

        ends.put(ORDERS, 6L);
        runChecks(1);

        assertThat(change).isCompletedWithValue(true);
        assertThat(watcher.recentOffsets(ORDERS)).contains(offsets(6));
    }

    @Test
    void deletionOfTheTopicWakesTheWaitingFetch() {
        ends.put(ORDERS, 5L);
        CompletableFuture<Boolean> change = waitAtEnd(ORDERS);

        ends.clear();
        runChecks(1);

        assertThat(change).isCompletedWithValue(true);
        assertThat(watcher.recentOffsets(ORDERS)).isEmpty();
    }

    @Test
    void idlePartitionsArePolledTogetherWithBackoff() {
        List<TopicPartition> partitions = IntStream.range(0, 12)
                .mapToObj(partition -> new TopicPartition(new TopicName("orders"), partition))
                .toList();
        for (TopicPartition partition : partitions) {
            ends.put(partition, 5L);
            assertThat(waitAtEnd(partition)).isNotDone();
            clock.advance(Duration.ofMillis(7));
        }

        int checksPerMinute = 240;
        runChecks(checksPerMinute);
        assertThat(reads).as("reads in the first minute").isBetween(80, 100);

        reads = 0;
        runChecks(checksPerMinute);
        assertThat(reads).as("reads in the second minute").isBetween(29, 31);
    }

    @Test
    void partitionIsNotPolledIfNoFetchIsWaiting() {
        ends.put(ORDERS, 5L);
        CompletableFuture<Boolean> change = waitAtEnd(ORDERS);
        assertThat(change.complete(false)).isTrue();

        runChecks(100);

        assertThat(reads).isZero();
        assertThat(watcher.recentOffsets(ORDERS)).isEmpty();
    }

    @Test
    void pollingWakesFetchIfLastStableOffsetAdvanced() {
        ends.put(ORDERS, 5L);
        long changes = watcher.startWatching(List.of(ORDERS));
        PartitionOffsets withOpenTransaction = new PartitionOffsets(0, 3, 5);
        CompletableFuture<Boolean> change = watcher.nextChange(Map.of(ORDERS, withOpenTransaction), changes);

        watcher.checkAllPartitions();

        assertThat(change).isCompletedWithValue(true);
    }

    @Test
    void cachedOffsetsExpireAfterOneSecond() {
        ends.put(ORDERS, 5L);
        CompletableFuture<Boolean> change = waitAtEnd(ORDERS);
        assertThat(watcher.recentOffsets(ORDERS)).contains(offsets(5));
        assertThat(change.complete(false)).isTrue();

        clock.advance(Duration.ofSeconds(1));

        assertThat(watcher.recentOffsets(ORDERS)).isEmpty();
    }
}
