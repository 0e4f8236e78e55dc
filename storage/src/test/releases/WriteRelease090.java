import io.tidemark.Tidemark;
import io.tidemark.copy.LogCopy;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Writes the sample of release 0.9.0. Arguments: the sample's directory, and the release's script. It adds a protected topic
 * and the load of an export to what the sample of layout 5 has. Further directories hold what only a deployment or the
 * target of a copy stores.
 */
public final class WriteRelease090 {
    private static final Duration DAY = Duration.ofHours(25);
    private static final List<String> TOPICS = List.of("joined", "claimed");

    private final SampleWriter data = new SampleWriter();
    private final RuntimeEnvironment environment =
            new RuntimeEnvironment(data.clock(), new Random(90), pause -> {}, Runnable::run);

    public static void main(String[] arguments) throws Exception {
        Path sample = Path.of(arguments[0]);
        loadExport(sample, Path.of(arguments[1]).toAbsolutePath().toString());
        WriteLayout5.main(arguments);
        new WriteRelease090().writeDeploymentAndCopies(sample);
    }

    /** Both records have the same key, and stay in the partitions that the export names. */
    private static void loadExport(Path sample, String script) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        String url = "--url=http://127.0.0.1:" + port;
        Process server = new ProcessBuilder(
                        script, "local", "--data", sample.resolve("data").toString(), "--port", "" + port, "--kafka-port", "0")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (server.inputReader().lines().noneMatch(line -> line.startsWith("Tidemark is ready"))) {
                throw new IllegalStateException("the server has not started");
            }
            Path export = sample.resolve("export.jsonl");
            ProcessBuilder.Redirect shown = ProcessBuilder.Redirect.INHERIT;
            run(script, url, shown, "topics create exported retention.ms=-1 --partitions 2");
            run(script, url, shown, "write exported first --key a --partition 0");
            run(script, url, shown, "write exported second --key a --partition 1");
            run(script, url, ProcessBuilder.Redirect.to(export.toFile()), "read exported");
            run(script, url, shown, "topics create rescued retention.ms=-1 tidemark.delete.protection=true --partitions 2");
            run(script, url, shown, "load rescued " + export + " --keep-partitions");
        } finally {
            server.toHandle().destroy();
            server.waitFor();
        }
    }

    private static void run(String script, String url, ProcessBuilder.Redirect out, String words) throws Exception {
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(List.of(words.split(" ")));
        command.add(url);
        if (new ProcessBuilder(command).inheritIO().redirectOutput(out).start().waitFor() != 0) {
            throw new IllegalStateException("tidemark " + words + " has failed");
        }
    }

    private void writeDeploymentAndCopies(Path sample) throws Exception {
        try (EmbeddedStore store = EmbeddedStore.open(sample.resolve("deployment"))) {
            ItemStore table = data.intercept(ItemStore.class, asTable(store.items()));
            writeDeployment(new JavaApi(new Tidemark(store.objects(), table, environment)));
            LogCopy.Stores from = new LogCopy.Stores(store.objects(), table, "");
            interruptCopy(from, sample.resolve("copy-in-items"), "put .*=H]", 2);
            interruptCopy(from, sample.resolve("copy-in-topics"), "put .*=T, sortKey=[a-z].*", 2);
        }
        Files.writeString(sample.resolve("deployment-time.txt"), "" + data.clock().millis());
    }

    /** Only a table with a name marks its bucket, and only one outside a directory notes orphans. */
    private static ItemStore asTable(ItemStore items) {
        return new ForwardingItemStore(items) {
            @Override
            public Optional<String> tableName() {
                return Optional.of("orders-log");
            }

            @Override
            public boolean isDirectory() {
                return false;
            }
        };
    }

    /**
     * The last sweep notes the four batch objects of "joined", and the four segments that its join has replaced. A minute
     * later, a run crashes after it has claimed "claimed", whose only record is then a day old.
     */
    private void writeDeployment(JavaApi api) {
        TOPICS.forEach(topic -> api.createTopic(topic, 1, Map.of("retention.ms", "-1")));
        for (int day = 0; day < 4; day++) {
            append(api, "joined", day);
            data.pass(DAY);
            api.maintain(List.of("seal", "merge", "remove"), List.of("joined"));
        }
        append(api, "claimed", 0);
        // The first visit only notes which segments exist.
        api.maintain(List.of("join"), List.of("joined"));
        data.pass(DAY);
        api.maintain(List.of("join"), List.of("joined"));
        api.maintain(List.of("sweep"), List.of());
        Optional<Integer> usual = Optional.empty();
        JavaApi.value(api.log()
                .subscriptions()
                .put(new SubscriptionRequest(
                        new TopicName("joined"), "mail", "send-mail", Optional.of(-1L), usual, usual, Optional.of(false)), 100));
        data.pass(Duration.ofMinutes(1));
        data.crashAt("put .*=B#.*", 1, () -> api.maintain(List.of(), List.of()));
    }

    /** The record is too large for the table. */
    private static void append(JavaApi api, String topic, int number) {
        NewRecord record = new NewRecord(
                1_000 + number, Optional.empty(), Optional.of(Bytes.utf8(("" + number).repeat(5_000))), List.of());
        api.produce(Optional.empty(), topic, 0, BatchWriter.plain(List.of(record), Optional.empty()).toByteArray());
    }

    private void interruptCopy(LogCopy.Stores from, Path directory, String call, int number) {
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            LogCopy.Stores to = new LogCopy.Stores(store.objects(), data.intercept(ItemStore.class, store.items()), "");
            data.crashAt(call, number, () -> new LogCopy(from, to, environment, (step, total) -> done -> {}).run(false));
        }
    }
}
