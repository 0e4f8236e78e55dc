package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * One partition with JSON events of about 200 bytes, which compress as real ones do. Its topic has the defaults of S3.
 * The time and the key of each event follow from its offset.
 */
public final class EventLog extends SweepEnvironment {
    public final Topic topic;
    public final PartitionId partition;
    public final TopicPartition events;

    private final Random random = new Random(1);
    private final TestProcess writer = process();
    private final List<Bytes> sent = new ArrayList<>();
    private long next;

    public EventLog() {
        this(Map.of());
    }

    public EventLog(Map<String, String> configs) {
        super(1);
        Map<String, String> all = new HashMap<>(Map.of("retention.ms", "-1"));
        all.putAll(configs);
        this.topic = create("events", 1, all);
        this.partition = topic.partition(0);
        this.events = new TopicPartition(topic.name(), 0);
    }

    public static long timeOf(long offset) {
        return START.toEpochMilli() + offset;
    }

    public static Bytes keyOf(long offset) {
        return Bytes.utf8("key-" + offset);
    }

    private static NewRecord event(long offset, Random random) {
        String json = "{\"id\":" + offset + ",\"type\":\"order.placed\",\"customer\":\"c-" + random.nextInt(100_000)
                + "\",\"status\":\"" + List.of("open", "paid", "sent").get(random.nextInt(3))
                + "\",\"items\":[{\"sku\":\"sku-" + random.nextInt(5_000) + "\",\"quantity\":" + random.nextInt(9)
                + "}],\"currency\":\"EUR\",\"total\":" + random.nextInt(90_000) + ",\"trace\":\""
                + Long.toHexString(random.nextLong()) + "\"}";
        return new NewRecord(timeOf(offset), Optional.of(keyOf(offset)), Optional.of(Bytes.utf8(json)), List.of());
    }

    public EventLog append(int batches, int eventsPerBatch) {
        for (int i = 0; i < batches; i++) {
            List<NewRecord> records = new ArrayList<>();
            while (records.size() < eventsPerBatch) {
                records.add(event(next + records.size(), random));
            }
            append(records);
        }
        return this;
    }

    /** Appends another event with the key and the time of this offset. */
    public EventLog appendAgain(long offset) {
        append(List.of(event(offset, random)));
        return this;
    }

    private void append(List<NewRecord> records) {
        Bytes batch = BatchWriter.plain(records, Optional.empty());
        assertThat(value(produce(writer, events, batch)).baseOffset()).isEqualTo(next);
        sent.add(StoredBatch.at(next, batch).bytesWithOffset());
        next += records.size();
    }

    /** Returns the appended batches as a consumer must get them. */
    public List<Bytes> sent() {
        return sent;
    }

    /** Moves all batches into a segment. */
    public EventLog merge() {
        passes(Duration.ofHours(25));
        return run(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
    }

    /** Waits until the segments have settled, and joins or trims them. */
    public EventLog joinAndTrim() {
        for (int run = 0; run < 3; run++) {
            passes(Duration.ofHours(13));
            run(MaintenanceStepName.JOIN);
        }
        return this;
    }

    public EventLog run(MaintenanceStepName... steps) {
        MaintenanceRequest request =
                new MaintenanceRequest(Duration.ofMinutes(10), Set.of(steps), Set.of(topic.name()));
        assertThat(maintain(StoreInterceptor.NONE, request).failed()).isEmpty();
        return this;
    }

    public EventLog configure(SegmentCompression compression) {
        SegmentForms.configure(process(), topic.name(), compression);
        return this;
    }

    public List<LogSegment> segments() {
        var offsets = head(partition).offsets();
        List<LogSegment> segments = new ArrayList<>();
        LogIterator.ofSegments(items(), partition, offsets.low(), offsets.merged())
                .forEachRemaining(segments::add);
        return segments;
    }

    /** Returns the only segment, and checks its form. */
    public LogSegment onlySegment(SegmentCompression expected) {
        assertThat(segments()).extracting(LogSegment::compression).containsExactly(expected);
        return segments().getFirst();
    }

    public Bytes stored(LogSegment segment) {
        return objects().get(segment.objectKey(partition), 0, Integer.MAX_VALUE).orElseThrow();
    }

    public void replace(LogSegment segment, UnaryOperator<Bytes> change) {
        Bytes changed = change.apply(stored(segment));
        objects().delete(List.of(segment.objectKey(partition)));
        objects().putIfAbsent(segment.objectKey(partition), changed);
    }

    /** Returns a process that reads as from S3 or as from a disk, and adds each of its GETs to the list. */
    public TestProcess reader(boolean isLocal, List<ObjectRange> gets) {
        ObjectStore bucket = new ForwardingObjectStore(SizeRoutingObjectStore.bucketOf(objects())) {
            @Override
            public Optional<Bytes> get(String key, long position, int length) {
                return getAll(List.of(new ObjectRange(key, position, length))).getFirst();
            }

            @Override
            public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
                gets.addAll(ranges);
                return super.getAll(ranges);
            }

            @Override
            public boolean isLocal() {
                return isLocal;
            }
        };
        return new TestProcess(bucket, items(), environment());
    }
}
