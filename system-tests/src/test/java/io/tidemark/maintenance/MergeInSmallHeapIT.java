package io.tidemark.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.ChildProcess;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.system.UnderLoad;
import io.tidemark.topic.SegmentCompression;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a merge whose upload buffers would be larger than the heap of its process. */
@UnderLoad
final class MergeInSmallHeapIT {
    private static final int PARTITIONS = PartitionMaintenanceRunner.GROUP_SIZE;
    private static final int PART_BYTES = 8 << 20;
    private static final int REQUESTS = 48;

    @ParameterizedTest
    @EnumSource
    void thirtyTwoPartitionsOf8MiBAreMergedWithAHeapOf256MiB(SegmentCompression compression, @TempDir Path directory)
            throws IOException, InterruptedException {
        Process child = ChildProcess.start(MergeInSmallHeapIT.class, directory.toString(), compression.name());
        try {
            String output = new String(child.getInputStream().readAllBytes(), UTF_8);

            assertThat(child.waitFor()).isZero();
            assertThat(output.lines()).contains("merged " + PARTITIONS + ", failed []", "forms [" + compression + "]");
        } finally {
            child.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        try (EmbeddedStore store = EmbeddedStore.open(Path.of(arguments[0]))) {
            TopicEnvironment env =
                    new TopicEnvironment(store.items(), store.objects(), PARTITIONS, new Random(1), Runnable::run);
            TestProcess writer = env.process();
            SegmentForms.configure(writer, TopicEnvironment.TOPIC, SegmentCompression.valueOf(arguments[1]));
            Random random = new Random(2);
            for (int i = 0; i < REQUESTS; i++) {
                Bytes batch = RawBatchBuilder.plain(barelyCompressibleValue(random), TopicEnvironment.START_MS);
                List<PartitionBatch> batches = IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new PartitionBatch(TopicEnvironment.partition(partition), batch))
                        .toList();
                writer.produce(new ProduceRequest(Optional.empty(), batches)).forEach(TopicEnvironment::value);
            }
            env.passes(Duration.ofHours(25));
            MaintenanceReport report = new MaintenanceRunner(
                            new BufferingBucket(store.objects()),
                            env.items(),
                            env.environment(),
                            MaintenanceSettings.USUAL)
                    .run(MaintenanceRequest.due(Duration.ofMinutes(10)));
            System.out.println(
                    "merged " + report.done().get(MaintenanceStepName.MERGE) + ", failed " + report.failed());
            System.out.println("forms " + formsOf(store.objects()));
        }
    }

    /** The value shrinks just enough for a compressed segment, so that the upload buffers still fill up. */
    private static String barelyCompressibleValue(Random random) {
        char[] value = new char[PART_BYTES / REQUESTS];
        for (int i = 0; i < value.length; i++) {
            value[i] = (char) random.nextInt(112);
        }
        return new String(value);
    }

    private static Set<SegmentCompression> formsOf(ObjectStore bucket) {
        return bucket.list(LogSegment.KEY_PREFIX, "", 1_000).stream()
                .map(object ->
                        LogSegment.isCompressedKey(object.key()) ? SegmentCompression.ZSTD : SegmentCompression.NONE)
                .collect(Collectors.toSet());
    }

    /** A store that is not local, and keeps the current part of each upload in memory, as the adapter for S3 does. */
    private record BufferingBucket(ObjectStore disk) implements ObjectStore {
        @Override
        public ObjectWriter write(String key) {
            ObjectWriter file = disk.write(key);
            return new ObjectWriter() {
                private final List<Bytes> buffer = new ArrayList<>();
                private int bufferBytes;

                @Override
                public void append(Bytes part) {
                    if (bufferBytes + part.size() > PART_BYTES) {
                        upload();
                    }
                    buffer.add(part);
                    bufferBytes += part.size();
                }

                private void upload() {
                    file.append(Bytes.concat(buffer));
                    buffer.clear();
                    bufferBytes = 0;
                }

                @Override
                public boolean commitIfAbsent() {
                    upload();
                    return file.commitIfAbsent();
                }

                @Override
                public void close() {
                    file.close();
                }
            };
        }

        @Override
        public boolean putIfAbsent(String key, Bytes content) {
            return disk.putIfAbsent(key, content);
        }

        @Override
        public Optional<Bytes> get(String key, long position, int length) {
            return disk.get(key, position, length);
        }

        @Override
        public List<StoredObject> list(String prefix, String after, int limit) {
            return disk.list(prefix, after, limit);
        }

        @Override
        public void delete(List<String> keys) {
            disk.delete(keys);
        }
    }
}
