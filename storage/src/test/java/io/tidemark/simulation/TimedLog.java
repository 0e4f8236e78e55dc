package io.tidemark.simulation;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.store.NewStores;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A topic whose partitions have the same records. The time of each record follows from its offset. By default, its values
 * are zeros and its segments are plain, so that tests can calculate the bytes of a read.
 */
public final class TimedLog extends TestEnvironment {
    /** With this many records, a batch has 16 KB. */
    public static final int RECORDS_PER_BATCH = 16;

    public static final int RECORD_BYTES = 1_000;
    public static final int BATCH_BYTES = 16_214;

    /** A block of a segment ends with the batch that fills it. */
    public static final int BLOCK_BYTES = (LogSegment.BLOCK_SIZE_BYTES / BATCH_BYTES + 1) * BATCH_BYTES;

    private final Topic topic;
    private final ObjectStore bucket;
    private final TestProcess writer = process();
    private long next;
    private boolean hasKeys;
    private boolean isCompressed;

    public TimedLog(int partitions) {
        this(NewStores.create(), partitions);
    }

    private TimedLog(NewStores store, int partitions) {
        super(store.items(), store.objects(), new Random(3), Runnable::run);
        this.bucket = store.objects();
        this.topic = create("timed", partitions, Map.of("retention.ms", "-1", TopicConfig.SEGMENT_COMPRESSION, "none"));
    }

    public static long timeOf(long offset) {
        return 1_000 + 10 * offset;
    }

    public Topic topic() {
        return topic;
    }

    public TopicPartition partition(int number) {
        return new TopicPartition(topic.name(), number);
    }

    /** Returns the store of the objects that are not in the table. */
    public ObjectStore bucket() {
        return bucket;
    }

    /** Gives each further record its offset as a key. */
    public TimedLog withKeys() {
        hasKeys = true;
        return this;
    }

    /** Compresses further segments, and gives further records values that shrink to about a quarter. */
    public TimedLog withCompressedSegments() {
        SegmentForms.configure(writer, topic.name(), SegmentCompression.ZSTD);
        isCompressed = true;
        return this;
    }

    private Optional<Bytes> newValue(int sizeBytes) {
        byte[] noise = new byte[isCompressed ? sizeBytes * 23 / 100 : 0];
        environment().random().nextBytes(noise);
        return Optional.of(Bytes.wrap(Arrays.copyOf(noise, sizeBytes)));
    }

    public TimedLog appendBatchesOf16Kb(int batches) {
        return append(batches, RECORDS_PER_BATCH, RECORD_BYTES);
    }

    /** Sends requests with one batch for each partition. So the partitions share one object for each request. */
    public TimedLog append(int requests, int recordsPerBatch, int valueBytes) {
        for (int i = 0; i < requests; i++, next += recordsPerBatch) {
            Bytes batch = BatchWriter.plain(
                    LongStream.range(next, next + recordsPerBatch)
                            .mapToObj(offset -> new NewRecord(
                                    timeOf(offset),
                                    hasKeys ? Optional.of(Bytes.utf8("" + offset)) : Optional.empty(),
                                    newValue(valueBytes),
                                    List.of()))
                            .toList(),
                    Optional.empty());
            List<PartitionBatch> batches = IntStream.range(0, topic.partitionCount())
                    .mapToObj(number -> new PartitionBatch(partition(number), batch))
                    .toList();
            writer.produce(new ProduceRequest(Optional.empty(), batches)).forEach(TestEnvironment::value);
        }
        return this;
    }

    /** Moves all batches into segments. */
    public TimedLog merge() {
        passes(Duration.ofHours(25));
        run(StoreInterceptor.NONE, MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        return this;
    }

    public MaintenanceReport run(StoreInterceptor interceptor, MaintenanceStepName... steps) {
        return maintain(
                interceptor, new MaintenanceRequest(Duration.ofMinutes(10), Set.of(steps), Set.of(topic.name())));
    }

    /** Returns the entries of the current time index of partition 0. */
    public List<TimeIndexEntry> entries() {
        return StoredBatchLocations.entries(items(), topic.partition(0));
    }

    public void put(TimeIndexEntry entry) {
        items().put(
                        TimeIndexEntry.key(topic.partition(0), indexVersion(), entry.timestampMs()),
                        entry.encode(),
                        List.of());
    }

    public void delete(TimeIndexEntry entry) {
        items().delete(TimeIndexEntry.key(topic.partition(0), indexVersion(), entry.timestampMs()), List.of());
    }

    public static BatchLocations.InSegment spansOf(TimeIndexEntry entry) {
        return (BatchLocations.InSegment) entry.locations().orElseThrow();
    }

    private long indexVersion() {
        return head(topic.partition(0)).timeIndex().indexVersion();
    }
}
