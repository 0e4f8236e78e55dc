import static io.tidemark.maintenance.MaintenanceStepName.COMPACT;
import static io.tidemark.maintenance.MaintenanceStepName.JOIN;
import static io.tidemark.maintenance.MaintenanceStepName.MERGE;
import static io.tidemark.maintenance.MaintenanceStepName.REMOVE;
import static io.tidemark.maintenance.MaintenanceStepName.SEAL;

import io.tidemark.admin.NewTopic;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes the sample of compressed segments, as release 0.13.0 stores them. Argument: the sample's directory. The record
 * at offset N has the time 1000 + N, the key N mod 10, and 100 times the value "event N ".
 */
public final class WriteCompressedSegments {
    private static final String CONFIG = "tidemark.segment.compression";
    private static final List<String> TOPICS = List.of("merged", "mixed", "trimmed", "compacted", "interrupted");

    private final SampleWriter data = new SampleWriter();
    private final Map<String, Integer> ends = new HashMap<>();
    private final TestProcess log;

    public static void main(String[] arguments) throws Exception {
        Path sample = Path.of(arguments[0]);
        try (EmbeddedStore store = EmbeddedStore.open(sample.resolve("data"))) {
            WriteCompressedSegments writer = new WriteCompressedSegments(store);
            writer.write();
            Files.writeString(sample.resolve("time.txt"), "" + writer.data.clock().millis());
        }
    }

    private WriteCompressedSegments(EmbeddedStore store) {
        RuntimeEnvironment environment = new RuntimeEnvironment(data.clock(), new Random(130), _ -> {}, Runnable::run);
        log = new TestProcess(store.objects(), data.intercept(ItemStore.class, store.items()), environment);
    }

    private void write() {
        Map<String, String> configs = Map.of("retention.ms", "-1", CONFIG, "zstd");
        TOPICS.forEach(topic -> TestEnvironment.value(log.topics().create(new NewTopic(topic, Optional.of(1), configs))));
        // Two blocks with several frames.
        append("merged", 80);
        for (int day = 0; day < 4; day++) {
            configure("mixed", CONFIG, day % 2 == 0 ? "none" : "zstd");
            TOPICS.subList(1, TOPICS.size()).forEach(topic -> append(topic, 2));
            data.pass(Duration.ofHours(25));
            maintain(Set.of(SEAL, MERGE, REMOVE), TOPICS);
        }
        configure("compacted", "cleanup.policy", "compact");
        maintain(Set.of(COMPACT), List.of("compacted"));

        // The first run only notes the segments, which must settle before a join.
        maintain(Set.of(JOIN), List.of("trimmed", "interrupted"));
        data.pass(Duration.ofHours(3));
        maintain(Set.of(JOIN), List.of("trimmed"));
        log.deleteRecords(new DeleteRecordsRequest(
                new TopicName("trimmed"), List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(3L)))));
        data.pass(Duration.ofHours(25));
        maintain(Set.of(JOIN), List.of("trimmed"));
        data.crashAt("put .*=S#.*", 1, () -> maintain(Set.of(JOIN), List.of("interrupted")));
    }

    private void maintain(Set<MaintenanceStepName> steps, List<String> topics) {
        Set<TopicName> names = topics.stream().map(TopicName::new).collect(Collectors.toSet());
        log.maintain(new MaintenanceRequest(Duration.ofMinutes(10), steps, names));
    }

    private void configure(String topic, String name, String value) {
        TestEnvironment.value(log.topics().alterConfigs(new TopicName(topic), List.of(TopicConfigChange.set(name, value))));
    }

    private void append(String topic, int batches) {
        for (int batch = 0; batch < batches; batch++) {
            List<NewRecord> records = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                int offset = ends.merge(topic, 1, Integer::sum) - 1;
                records.add(new NewRecord(
                        1_000 + offset,
                        Optional.of(Bytes.utf8("" + offset % 10)),
                        Optional.of(Bytes.utf8(("event " + offset + " ").repeat(100))),
                        List.of()));
            }
            TopicPartition partition = new TopicPartition(new TopicName(topic), 0);
            TestEnvironment.value(TestEnvironment.produce(log, partition, BatchWriter.plain(records, Optional.empty())));
        }
    }
}
