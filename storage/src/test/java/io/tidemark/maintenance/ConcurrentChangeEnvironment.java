package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchedBatches;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ItemUpdate;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Test environment with three partitions that need the same maintenance. While maintenance is running, another process
 * changes one of them: the contested partition.
 */
final class ConcurrentChangeEnvironment extends SweepEnvironment {
    static final int PARTITIONS = 3;
    static final int CONTESTED = 1;

    /** Number of batches in a page. When the tail has this many batches, an append moves them into a page. */
    static final int PAGE = 16;

    /** Number of different record keys in each partition. */
    static final int KEYS = 4;

    final Topic topic;
    final PartitionId contested;

    /** The timestamps of all appended records. Each partition has its own list, in which the index is the offset. */
    private final List<List<Long>> timestampsMs = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    ConcurrentChangeEnvironment() {
        this("delete");
    }

    ConcurrentChangeEnvironment(String cleanupPolicy) {
        super(91);
        topic = create(
                "orders",
                PARTITIONS,
                Map.of("cleanup.policy", cleanupPolicy, "retention.ms", "864000000", "min.cleanable.dirty.ratio", "0"));
        contested = topic.partition(CONTESTED);
    }

    /**
     * Appends {@code count} batches with one record each. The first record is {@code daysAgo} days old, and the
     * timestamps rise by one millisecond.
     */
    void append(int partition, int count, long daysAgo) {
        long firstMs = now().minus(Duration.ofDays(daysAgo)).toEpochMilli();
        for (int i = 0; i < count; i++) {
            List<Long> known = timestampsMs.get(partition);
            assertThat(append(partition, "k" + known.size() % KEYS, firstMs + i))
                    .isEqualTo(known.size());
            known.add(firstMs + i);
        }
    }

    private long append(int partition, String key, long timestampMs) {
        NewRecord sent = new NewRecord(
                timestampMs, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8("v" + timestampMs)), List.of());
        Bytes batch = BatchWriter.write(List.of(sent), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        return value(produce(process(), at(partition), batch)).baseOffset();
    }

    void deleteBefore(int partition, long offset) {
        deleteBefore(at(partition), offset);
    }

    void update(int partition, ItemUpdate.Builder update) {
        items().update(PartitionHead.key(topic.partition(partition)), update.build());
    }

    PartitionHead head() {
        return head(CONTESTED);
    }

    PartitionHead head(int partition) {
        return head(topic.partition(partition));
    }

    private TopicPartition at(int partition) {
        return new TopicPartition(topic.name(), partition);
    }

    MaintenanceStepInput job() {
        return new MaintenanceStepInput(topic, contested, head(), now(), Instant.MAX);
    }

    /**
     * Checks that the stored items and objects are consistent, and that no record is missing. Lookups by timestamp must
     * give the same results as a search through all records.
     */
    void assertConsistent(String where) {
        assertAudited(where);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            List<Long> times = timestampsMs.get(partition);
            PartitionHead.Offsets offsets = head(partition).offsets();
            assertThat(offsets.high()).as(where).isEqualTo(times.size());
            List<Long> existing = existingOffsets(partition);
            assertThat(existing)
                    .as(where)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .containsAll(range(firstRequiredOffset(offsets), times.size()))
                    .isSubsetOf(range(offsets.low(), times.size()));
            for (long asked : times) {
                assertThat(offsetAt(partition, asked)).as(where).isEqualTo(scan(times, existing, asked));
                assertThat(offsetAt(partition, asked + 1)).as(where).isEqualTo(scan(times, existing, asked + 1));
            }
        }
    }

    /**
     * Returns the lowest offset that must still exist. The record keys repeat every {@link #KEYS} records. So
     * compaction may remove all but the last {@link #KEYS} records.
     */
    private long firstRequiredOffset(PartitionHead.Offsets offsets) {
        return topic.config().isCompacted() ? Math.max(offsets.low(), offsets.high() - KEYS) : offsets.low();
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    /** Returns the offsets of all records that are still stored. */
    List<Long> existingOffsets(int partition) {
        PartitionHead.Offsets offsets = head(partition).offsets();
        List<Long> existing = new ArrayList<>();
        for (long next = offsets.low(); next < offsets.high(); ) {
            FetchedBatches fetched = fetch(at(partition), next, 1 << 20);
            assertThat(fetched.nextOffset()).isGreaterThan(next);
            fetched.batches().forEach(batch -> existing.add(batch.lastOffset()));
            next = fetched.nextOffset();
        }
        return existing;
    }

    private static Optional<Long> scan(List<Long> times, List<Long> existing, long timestampMs) {
        return existing.stream()
                .filter(offset -> times.get(offset.intValue()) >= timestampMs)
                .findFirst();
    }

    private Optional<Long> offsetAt(int partition, long timestampMs) {
        return value(list(process(), at(partition), timestampMs)).offset();
    }
}
