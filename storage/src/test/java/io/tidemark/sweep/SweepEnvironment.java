package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Test environment that can also run maintenance and sweeps, and create orphan objects. */
public class SweepEnvironment extends TestEnvironment {
    private static final Duration BUDGET = Duration.ofMinutes(10);
    private static final int MAX_LISTED = 1_000;
    private static final int FETCH_BYTES = 1 << 20;
    private static final Set<MaintenanceStepName> ON_PARTITIONS =
            EnumSet.complementOf(EnumSet.of(MaintenanceStepName.SWEEP, MaintenanceStepName.PURGE));

    public SweepEnvironment(long seed) {
        super(seed);
    }

    /** Returns the items as a table on AWS: with a name, which makes maintenance check its bucket and its pause. */
    public static ItemStore named(String name, ItemStore items) {
        return new ForwardingItemStore(items) {
            @Override
            public Optional<String> tableName() {
                return Optional.of(name);
            }

            @Override
            public Instant now(Clock processClock) {
                return processClock.instant();
            }
        };
    }

    /** Creates a topic that keeps its records for ever. */
    public final Topic create(String name, int partitions) {
        return create(name, partitions, Map.of("retention.ms", "-1"));
    }

    /** Returns an encoded batch with one record for each timestamp. */
    public static Bytes batch(long... timestampsMs) {
        List<NewRecord> records = Arrays.stream(timestampsMs)
                .mapToObj(time -> new NewRecord(time, Optional.empty(), Optional.of(Bytes.utf8("v" + time)), List.of()))
                .toList();
        return BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
    }

    /** Appends one batch, and returns its base offset. */
    public final long append(Topic topic, int partition, long... timestampsMs) {
        return value(produce(process(), topic, partition, timestampsMs)).baseOffset();
    }

    public static ResultOrError<BatchAppendResult> produce(
            TestProcess process, Topic topic, int partition, long... timestampsMs) {
        return produce(process, new TopicPartition(topic.name(), partition), batch(timestampsMs));
    }

    /** Runs all maintenance steps except two: the sweep of unused objects, and the purge of deleted topics. */
    public final void maintain() {
        MaintenanceReport report =
                maintain(StoreInterceptor.NONE, new MaintenanceRequest(BUDGET, ON_PARTITIONS, Set.of()));
        assertThat(report.failed()).isEmpty();
    }

    /**
     * Moves all batches into segments. For this, it first moves the clock by 25 hours, because maintenance merges pages
     * only after one day.
     */
    public final void mergeAll() {
        passes(Duration.ofHours(25));
        maintain();
    }

    public final OrphanObjectSweep sweep() {
        return new OrphanObjectSweep(objects(), items(), environment(), OrphanObjectSweep.MIN_GRACE);
    }

    /** Runs a complete orphan sweep now, ignoring the daily schedule. */
    public final OrphanSweepResult swept() {
        OrphanSweepResult swept = sweep().run(now(), true, () -> false).orElseThrow();
        assertThat(swept.finished()).isTrue();
        return swept;
    }

    /** Lets a sweep note the orphans, and moves the clock to when these notes are due. */
    public final void noteOrphans() {
        swept();
        passes(RestoreWindow.SHORTEST.length());
    }

    /** Deletes all orphans, also the segments that are kept after a join. Moves the clock by 36 days. */
    public final void sweepAllOrphans() {
        swept();
        passes(Duration.ofDays(36));
        swept();
    }

    /** Stores an orphan batch object of this age, and returns its key. */
    public final String garbage(Duration age) {
        return put(newObjectId(age).objectKey());
    }

    /** Stores an orphan batch object of this age in the table, where it needs no note. Returns its key. */
    public final String smallGarbage(Duration age) {
        return put(newObjectId(age).forSize(1).objectKey());
    }

    /** Stores an orphan segment object of this age, and returns its key. */
    public final String segmentGarbage(PartitionId partition, Duration age) {
        return put(LogSegment.objectKey(partition, newObjectId(age), 7, SegmentCompression.NONE));
    }

    private ObjectId newObjectId(Duration age) {
        return ObjectId.create(now().minus(age), environment().random());
    }

    private String put(String key) {
        assertThat(objects().putIfAbsent(key, Bytes.utf8("garbage"))).isTrue();
        return key;
    }

    public final boolean exists(String key) {
        return objects().get(key, 0, 1).isPresent();
    }

    public final List<String> keys(String prefix) {
        return objects().list(prefix, "", MAX_LISTED).stream()
                .map(StoredObject::key)
                .toList();
    }

    /** Reads all batches from the log start to the end, and returns their number. */
    public final int readAll(Topic topic, int partition) {
        PartitionHead head = head(topic.partition(partition));
        long next = head.offsets().low();
        int batches = 0;
        while (next < head.offsets().high()) {
            List<StoredBatch> read = fetch(new TopicPartition(topic.name(), partition), next, FETCH_BYTES)
                    .batches();
            assertThat(read).as("batches from %d on", next).isNotEmpty();
            batches += read.size();
            next = read.getLast().lastOffset() + 1;
        }
        return batches;
    }

    /**
     * Runs an audit after a sweep. The audit must find no errors, and no orphan objects that the sweep should have
     * deleted.
     */
    public final void assertAuditedAfterSweep(String where) {
        AuditReport report = audit(new AuditScope(true, OrphanObjectSweep.MIN_GRACE));
        assertThat(report.findings()).as(where).isEmpty();
    }
}
