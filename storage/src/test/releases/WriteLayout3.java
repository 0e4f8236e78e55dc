import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.Tidemark;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.lake.DirectoryCatalog;
import io.tidemark.lake.Lake;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.Bytes;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the sample of layout 3 with release 0.3.0. Arguments: the sample's directory, and the release's script. */
public final class WriteLayout3 {
    /** What a later release does after the last server has stopped. */
    static Consumer<Tidemark> lastStep = log -> {};

    /** What a later release does after the last sweep. It gets the time of the sample. */
    static BiConsumer<EmbeddedStore, Instant> afterHistory = (store, now) -> {};

    private static int visits;

    public static void main(String[] arguments) throws Exception {
        Path sample = Path.of(arguments[0]);
        Path directory = sample.resolve("data");
        consumeInGroups(arguments[1], directory);
        addUsersAndAcls(arguments[1], directory);
        SampleWriter data = new SampleWriter();
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            JavaApi api = open(store, data, 1);
            Lake lake = new Lake(api.log(), new DirectoryCatalog(directory.resolve("tables")), data.clock());
            api.createTopic(SampleWriter.VISITS, 1, Map.of(
                    "retention.ms", "-1",
                    "tidemark.table.enable", "true",
                    "tidemark.table.columns", "id long, city string /to/city"));
            appendRuns(api.log(), 2);
            lake.run(() -> true);
            data.writeHistory(api);
            api.maintain(List.of("offload-producers"), List.of(SampleWriter.ORDERS));
            // The first two runs become a segment, the next two a page, and the last stays in the tail.
            api.maintain(List.of("seal", "merge", "remove"), List.of(SampleWriter.VISITS));
            appendRuns(api.log(), 2);
            lake.run(() -> true);
            data.pass(Duration.ofMinutes(11));
            api.maintain(List.of("seal"), List.of(SampleWriter.VISITS));
            // The table does not have this run yet.
            appendRuns(api.log(), 1);
            afterHistory.accept(store, data.clock().instant());
        }
        // A start empties the journal, which keeps the sample small.
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            JavaApi api = open(store, data, 2);
            data.writeRecent(api, new StoreUnavailableException(StoreUnavailableException.Effect.UNKNOWN, "no reply"));
            subscribe(api.log());
            data.writeUnfinishedTransactions(api);
            lastStep.accept(api.log());
            data.finish(api, sample);
        }
    }

    private static JavaApi open(EmbeddedStore store, SampleWriter data, long seed) {
        return new JavaApi(new Tidemark(
                store.objects(),
                data.intercept(ItemStore.class, store.items()),
                new RuntimeEnvironment(data.clock(), new Random(seed), pause -> {}, Runnable::run)));
    }

    /** Only a server has consumer groups. There is one group of each protocol. */
    private static void consumeInGroups(String script, Path data) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        Process server = new ProcessBuilder(
                        script, "local", "--data", data.toString(), "--port", "0", "--kafka-port", "" + port)
                .inheritIO()
                .start();
        String address = "127.0.0.1:" + port;
        Map<String, Object> config = Map.of("bootstrap.servers", address);
        try (Admin admin = Admin.create(config);
                var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            NewTopic topic = new NewTopic("consumed", 1, (short) 3).configs(Map.of("retention.ms", "-1"));
            admin.createTopics(List.of(topic)).all().get();
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("consumed", "record " + i));
            }
            producer.flush();
            consume(address, "billing", "classic", 7);
            consume(address, "shipping", "consumer", 4);
        } finally {
            server.destroy();
            server.waitFor();
        }
    }

    private static void consume(String address, String group, String protocol, int records) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers", address,
                "group.id", group,
                "group.protocol", protocol,
                "auto.offset.reset", "earliest",
                "enable.auto.commit", false,
                "max.poll.records", 1);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("consumed"));
            for (int read = 0; read < records; ) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
            consumer.commitSync();
        }
    }

    private static void addUsersAndAcls(String script, Path data) throws Exception {
        run(script, data, "password of admin", "users add admin --admin");
        run(script, data, "password of shop", "users add shop");
        run(script, data, "", "acls add shop --allow read --topic shop.* --group billing");
        run(script, data, "", "acls add shop --deny read --topic shop.secrets");
    }

    private static void run(String script, Path data, String input, String words) throws Exception {
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of("--data", data.toString()));
        Process process = new ProcessBuilder(command)
                .inheritIO()
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start();
        try (OutputStream in = process.getOutputStream()) {
            in.write((input + "\n").getBytes(UTF_8));
        }
        if (process.waitFor() != 0) {
            throw new IllegalStateException("tidemark " + words + " has failed");
        }
    }

    /** Each run has three batches of one record. The record at offset N has the id N and the timestamp 1,000 + 100 N. */
    private static void appendRuns(Tidemark log, int runs) {
        TopicPartition partition = new TopicPartition(new TopicName(SampleWriter.VISITS), 0);
        for (int run = 0; run < runs; run++) {
            List<ProduceRequest> requests = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                int id = visits++;
                String value = "{\"id\":%d,\"to\":{\"city\":\"city %d\"}}".formatted(id, id);
                SimpleRecord record = new SimpleRecord(1_000 + 100L * id, value.getBytes(UTF_8));
                ByteBuffer buffer = MemoryRecords.withRecords(Compression.NONE, record).buffer();
                byte[] batch = new byte[buffer.remaining()];
                buffer.get(batch);
                requests.add(new ProduceRequest(
                        Optional.empty(), List.of(new PartitionBatch(partition, Bytes.copyOf(batch)))));
            }
            log.beginProduce(requests, "one client").get().forEach(results -> JavaApi.value(results.get(0)));
        }
    }

    private static void subscribe(Tidemark log) {
        TopicName topic = new TopicName(SampleWriter.EVENTS);
        Optional<Integer> usual = Optional.empty();
        JavaApi.value(log.subscriptions()
                .put(new SubscriptionRequest(topic, "mail", "send-mail", Optional.of(-2L), usual, usual, Optional.of(true)), 100));
        JavaApi.value(log.subscriptions().seekToOffset(topic, "mail", 0, 11));
        JavaApi.value(log.subscriptions().pause(topic, "mail"));
    }
}
