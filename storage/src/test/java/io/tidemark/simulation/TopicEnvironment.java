package io.tidemark.simulation;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.ItemStore;
import io.tidemark.store.NewStores;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Test environment that already has the topic {@code orders}. Records in this topic may have any timestamp. */
public final class TopicEnvironment extends TestEnvironment {
    public static final long START_MS = START.toEpochMilli();
    public static final TopicName TOPIC = new TopicName("orders");

    private static final int FETCH_BYTES = 1 << 20;
    private static final String ANY_AGE = Long.toString(Long.MAX_VALUE);

    private final Topic topic;

    public TopicEnvironment(
            ItemStore items, ObjectStore objects, int partitions, RandomGenerator random, Executor executor) {
        super(items, objects, random, executor);
        this.topic = create(TOPIC, partitions);
    }

    public static TopicEnvironment inMemory(int partitions) {
        NewStores store = NewStores.create();
        return new TopicEnvironment(store.items(), store.objects(), partitions, new Random(5), Runnable::run);
    }

    /** Creates a topic whose records may have any timestamp, even far in the past or in the future. */
    public Topic create(TopicName name, int partitions) {
        return create(
                name.value(),
                partitions,
                Map.of("message.timestamp.before.max.ms", ANY_AGE, "message.timestamp.after.max.ms", ANY_AGE));
    }

    public Topic topic() {
        return topic;
    }

    /** Returns the current number of partitions. A test may have added some. */
    public int partitionCount() {
        return value(process().topics().describe(TOPIC)).partitionCount();
    }

    public PartitionHead head(int partition) {
        return head(new PartitionId(topic.id(), partition));
    }

    public static TopicPartition partition(int partition) {
        return new TopicPartition(TOPIC, partition);
    }

    public static ResultOrError<BatchAppendResult> produce(TestProcess process, int partition, Bytes batch) {
        return produce(process, partition(partition), batch);
    }

    public static ResultOrError<OffsetLookupResult> list(TestProcess process, int partition, long timestamp) {
        return list(process, partition(partition), timestamp);
    }

    public static FetchResult fetch(TestProcess process, int partition, long offset, int sizeBytes) {
        return fetch(process, partition(partition), offset, sizeBytes, IsolationLevel.READ_UNCOMMITTED);
    }

    /** Returns all records from this offset to the high watermark, in order. */
    public static List<StoredRecord> readFrom(TestProcess process, int partition, long offset) {
        List<StoredRecord> records = new ArrayList<>();
        long next = offset;
        while (true) {
            FetchedBatches fetched = (FetchedBatches) fetch(process, partition, next, FETCH_BYTES);
            if (fetched.batches().isEmpty()) {
                return records;
            }
            long from = next;
            fetched.batches()
                    .forEach(batch -> batch.records().stream()
                            .filter(found -> found.offset() >= from)
                            .forEach(records::add));
            next = fetched.nextOffset();
        }
    }
}
