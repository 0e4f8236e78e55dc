package io.tidemark.benchmarks;

import io.tidemark.Log;
import io.tidemark.TidemarkServices;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Prints pairs for {@code aws-latencies.sh}: a copy between two deployments, with its audit, and one bare get and put for each object.
 * The bare calls use up to 128 connections, and have at most 64 MB on their way.
 */
public final class CopyReport {
    private static final int PARTITIONS = 8;
    private static final int BATCH_BYTES = 16_000;

    private final RuntimeEnvironment environment = SystemEnvironment.create().storage();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final DelayedStores source = new DelayedStores(store);

    private CopyReport() {}

    public static void main(String[] arguments) {
        Logger.getLogger("").setLevel(Level.WARNING);
        new CopyReport().run(true, 64_000, Integer.parseInt(arguments[0]));
        new CopyReport().run(false, 8_000, Integer.parseInt(arguments[0]));
    }

    private void run(boolean isMerged, int batches, int pairs) {
        fill(isMerged, batches);
        List<StoredObject> objects = Stream.iterate(
                        list(isMerged, ""),
                        page -> !page.isEmpty(),
                        page -> list(isMerged, page.getLast().key()))
                .flatMap(List::stream)
                .toList();
        double megabytes = batches / 1e6 * BATCH_BYTES;
        for (int round = -1; round < pairs; round++) {
            double ours = seconds(target ->
                    new LogCopy(stores(source), stores(target), environment, (_, _) -> _ -> {}).run(false, _ -> {}));
            double bare = seconds(target -> ParallelTaskRunner.map(
                    environment.executor(),
                    isMerged ? 8 : 128,
                    objects,
                    object -> target.putIfAbsent(
                            object.key(),
                            source.get(object.key(), 0, (int) object.sizeBytes())
                                    .orElseThrow())));
            if (round >= 0) {
                System.out.printf(
                        Locale.ROOT,
                        "copy, %s\tMB/s\t%.1f\t%.1f%n",
                        isMerged ? "merged" : "unmerged",
                        megabytes / ours,
                        megabytes / bare);
            }
        }
    }

    private void fill(boolean isMerged, int batches) {
        Log log = TidemarkServices.withDefaults(store.objects(), store.items(), environment)
                .log();
        TopicName topic = new TopicName("events");
        log.topics()
                .create(new NewTopic(
                        topic.value(),
                        Optional.of(PARTITIONS),
                        Map.of("retention.ms", "-1", "segment.bytes", "8000000")));
        Bytes batch = BatchWriter.plain(
                List.of(new NewRecord(1, Optional.empty(), Optional.of(Bytes.wrap(new byte[BATCH_BYTES])), List.of())),
                Optional.empty());
        for (int i = 0; i < batches; i++) {
            log.batchWrites()
                    .produce(new ProduceRequest(
                            Optional.empty(),
                            List.of(new PartitionBatch(new TopicPartition(topic, i % PARTITIONS), batch))));
        }
        if (isMerged) {
            RuntimeEnvironment later = new RuntimeEnvironment(
                    Clock.offset(environment.clock(), Duration.ofDays(2)),
                    environment.random(),
                    environment.sleeper(),
                    environment.executor());
            TidemarkServices.withDefaults(store.objects(), store.items(), later)
                    .operations()
                    .maintenance()
                    .run(MaintenanceRequest.due(Duration.ofMinutes(10)));
        }
    }

    private List<StoredObject> list(boolean isMerged, String after) {
        return store.objects().list(isMerged ? "segments/" : "data/", after, ObjectStore.MAX_LISTED);
    }

    private static LogCopy.Stores stores(DelayedStores delayed) {
        return new LogCopy.Stores(delayed, delayed.items(), "");
    }

    private static double seconds(Consumer<DelayedStores> copy) {
        try (EmbeddedStore target = EmbeddedStore.inMemory()) {
            long start = System.nanoTime();
            copy.accept(new DelayedStores(target));
            return (System.nanoTime() - start) / 1e9;
        }
    }
}
