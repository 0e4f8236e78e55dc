package io.tidemark.benchmarks;

import static io.tidemark.benchmarks.InMemoryBenchmarkLog.checked;

import io.tidemark.TidemarkServices;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A log that counts the requests and bytes that it sends to its stores. Benchmarks can move its clock forward, so that
 * maintenance has work to do. Not thread-safe.
 */
final class MeteredBenchmarkLog {
    private static final TopicName TOPIC = new TopicName("measured");
    private static final int MAX_PARTITIONS = 1_000;
    private static final Duration BUDGET = Duration.ofMinutes(14);

    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final TidemarkServices services;
    private Duration passed = Duration.ZERO;

    /**
     * Creates a log with this total number of partitions. The topic that benchmarks use gets up to 1,000 of them, the
     * limit for one topic. Any others belong to extra topics that stay empty. They show whether idle partitions make
     * maintenance more expensive.
     */
    MeteredBenchmarkLog(EmbeddedStore store, int partitions) {
        InstantSource system = Clock.systemUTC();
        InstantSource clock = () -> system.instant().plus(passed);
        this.services = TidemarkServices.withDefaults(
                new MeteredObjectStore(store.objects(), meter),
                new MeteredItemStore(store.items(), meter),
                new RuntimeEnvironment(clock.withZone(ZoneOffset.UTC), new SecureRandom(), _ -> {}, Runnable::run));
        create(TOPIC.value(), Math.min(partitions, MAX_PARTITIONS));
        for (int rest = partitions - MAX_PARTITIONS; rest > 0; rest -= MAX_PARTITIONS) {
            create("other-" + rest, Math.min(rest, MAX_PARTITIONS));
        }
    }

    private void create(String name, int partitions) {
        checked(services.log()
                .topics()
                .create(new NewTopic(name, Optional.of(partitions), Map.of("retention.ms", "-1"))));
    }

    void advanceClock(Duration time) {
        passed = passed.plus(time);
    }

    /** Appends a batch with one record. The record has a value of {@code sizeBytes} bytes. */
    void append(int partition, long timestampMs, int sizeBytes) {
        NewRecord record =
                new NewRecord(timestampMs, Optional.empty(), Optional.of(Bytes.wrap(new byte[sizeBytes])), List.of());
        Bytes batch = BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        checked(services.log()
                .batchWrites()
                .produce(new ProduceRequest(
                        Optional.empty(), List.of(new PartitionBatch(new TopicPartition(TOPIC, partition), batch))))
                .get(0));
    }

    void lookUp(long timestampMs) {
        checked(services.log()
                .lookups()
                .list(new ListOffsetsRequest(
                        IsolationLevel.READ_UNCOMMITTED,
                        false,
                        List.of(new ListOffsetsRequest.OffsetQuery(
                                new TopicPartition(TOPIC, 0), timestampMs, Optional.empty()))))
                .get(0));
    }

    /** Fetches batches from partition 0, beginning at {@code offset}. Returns their total size in bytes. */
    long fetch(long offset, int sizeBytes) {
        FetchedBatches fetched = (FetchedBatches) services.log()
                .fetcher()
                .fetch(new FetchRequest(
                        new TopicPartition(TOPIC, 0),
                        offset,
                        sizeBytes,
                        IsolationLevel.READ_UNCOMMITTED,
                        Duration.ZERO,
                        Optional.empty()));
        return fetched.batches().stream().mapToLong(batch -> batch.sizeBytes()).sum();
    }

    MaintenanceReport maintain() {
        MaintenanceReport report = services.operations().maintenance().run(MaintenanceRequest.due(BUDGET));
        if (!report.failed().isEmpty() || !report.skipped().isEmpty()) {
            throw new IllegalStateException(report.toString());
        }
        return report;
    }

    /** Runs {@code work}, and returns how many store requests and bytes it caused. */
    StoreUsage during(Runnable work) {
        StoreUsage before = meter.reading();
        work.run();
        return meter.reading().minus(before);
    }
}
