import io.tidemark.Tidemark;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RequestDeadline;
import io.tidemark.repair.LogRepair;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Writes the sample of release 0.10.0. Arguments: the sample's directory, and the release's script. It adds the directory
 * {@code erasures} to what the sample of release 0.9.0 has. Each of its topics gets three segments, with a record of "ann"
 * and one of "bob" in each.
 */
public final class WriteRelease0100 {
    private static final Duration DAY = Duration.ofHours(25);
    private static final List<String> MERGE = List.of("seal", "merge", "remove");

    private final SampleWriter data = new SampleWriter();
    private final RuntimeEnvironment environment =
            new RuntimeEnvironment(data.clock(), new Random(100), pause -> {}, Runnable::run);
    private final EmbeddedStore store;
    private final JavaApi api;

    public static void main(String[] arguments) throws Exception {
        WriteRelease090.main(arguments);
        Path sample = Path.of(arguments[0]);
        try (EmbeddedStore store = EmbeddedStore.open(sample.resolve("erasures"))) {
            WriteRelease0100 writer = new WriteRelease0100(store);
            writer.write();
            Files.writeString(sample.resolve("erasures-time.txt"), "" + writer.data.clock().millis());
        }
    }

    private WriteRelease0100(EmbeddedStore store) {
        this.store = store;
        api = new JavaApi(new Tidemark(store.objects(), data.intercept(ItemStore.class, store.items()), environment));
    }

    private void write() {
        List<String> topics = List.of("waiting", "interrupted", "erased", "repaired");
        topics.forEach(topic -> api.createTopic(topic, 1, Map.of("retention.ms", "-1")));
        for (int day = 0; day < 3; day++) {
            for (String topic : topics) {
                append(topic, "ann", day);
                append(topic, "bob", day);
            }
            data.pass(DAY);
            api.maintain(MERGE, topics);
        }
        loseSecondSegmentAndRepair("repaired");

        erase("interrupted");
        erase("erased");
        api.maintain(MERGE, List.of("interrupted", "erased"));
        api.maintain(List.of("erase"), List.of("erased"));
        data.crashAt("put .*=S#.*", 2, () -> api.maintain(List.of("erase"), List.of("interrupted")));
        erase("waiting");
    }

    private void loseSecondSegmentAndRepair(String topic) {
        String prefix = "segments/" + JavaApi.value(api.log().topics().describe(new TopicName(topic))).id();
        store.objects().delete(List.of(store.objects().list(prefix, "", 100).get(1).key()));
        LogRepair repair = new LogRepair(store.objects(), store.items(), Optional.empty(), environment);
        repair.survey(name -> {}).plans().forEach(repair::repair);
    }

    private void erase(String topic) {
        JavaApi.value(api.log()
                .erasures()
                .erase(new TopicPartition(new TopicName(topic), 0), Bytes.utf8("ann"), RequestDeadline.NONE));
    }

    private void append(String topic, String key, int day) {
        NewRecord record = new NewRecord(
                1_000 + day, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8(key + day)), List.of());
        api.produce(Optional.empty(), topic, 0, BatchWriter.plain(List.of(record), Optional.empty()).toByteArray());
    }
}
