package io.tidemark.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.Log;
import io.tidemark.TidemarkServices;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Prints the pairs of {@code aws-latencies.sh}: a server on {@link DelayedStores}, and the bare calls to them. */
public final class AwsLatencyReport {
    private static final int RECORDS = 64_000;
    private static final int RECORD_BYTES = 1_000;
    private static final int BATCH_RECORDS = 16;
    private static final int BATCH_BYTES = BATCH_RECORDS * RECORD_BYTES;
    private static final int TOPIC_BYTES = RECORDS * RECORD_BYTES;
    private static final int BLOCK_BYTES = 1_000_000;
    private static final int ANSWER_BYTES = 4_000_000;
    private static final int KEYED_RECORDS = Integer.getInteger("keyed.records", 10_000_000);
    private static final int KEYED_BYTES = 100;
    private static final int KEYED_PARTITIONS = 4;
    private static final int KEYED_BATCH_RECORDS = 1_000;
    private static final int HISTORY = 20;
    private static final int KEYS = KEYED_RECORDS / HISTORY;
    private static final int REQUESTS = 25;
    private static final int WARM_UP_ROUNDS = 2;
    private static final String BINARY = "application/octet-stream";
    private static final String JSON = "application/json";
    private static final ItemKey BARE_ITEM = new ItemKey("bare", "item");

    private final RuntimeEnvironment environment = SystemEnvironment.create().storage();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final DelayedStores objects = new DelayedStores(store);
    private final ItemStore items = objects.items();
    private final Clock past = Clock.offset(environment.clock(), Duration.ofDays(-2));
    private final long startMs = past.millis();
    private final Random random = new Random(1);
    private final List<Row> rows = new ArrayList<>();

    private interface Work {
        void run() throws Exception;
    }

    /** @param isRate whether the work reads a whole topic; otherwise its mean time counts */
    private record Row(String name, boolean isRate, int times, Work ours, Work limit) {
        Row(String name, boolean isRate, Work ours, Work limit) {
            this(name, isRate, isRate ? 1 : REQUESTS, ours, limit);
        }

        double measure(Work work) throws Exception {
            long start = System.nanoTime();
            for (int i = 0; i < times; i++) {
                work.run();
            }
            double ms = (System.nanoTime() - start) / 1e6;
            return isRate ? TOPIC_BYTES / 1e3 / ms : ms / times;
        }
    }

    private AwsLatencyReport() {}

    public static void main(String[] arguments) throws Exception {
        Logger.getLogger("").setLevel(Level.WARNING);
        new AwsLatencyReport().run(Integer.parseInt(arguments[0]));
    }

    private void run(int pairs) throws Exception {
        fill();
        // This location makes the server behave as on AWS. Nothing connects to it.
        ServerOptions options = ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Endpoint(
                        URI.create("http://127.0.0.1:0"), "table", "bucket", Optional.empty()))
                .withPort(0)
                .withKafkaPort(0)
                .withMaintenanceInterval(Optional.empty())
                .withCommitInterval(Duration.ZERO);
        try (var server = LocalServer.startOn(
                        new ItemAndObjectStores(objects, items, Optional.empty(), store::close), options);
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", server.kafkaAddress(), "linger.ms", 0),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
                var consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                server.kafkaAddress(),
                                "max.partition.fetch.bytes",
                                ANSWER_BYTES,
                                "fetch.max.wait.ms",
                                100),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            addRows(server.url().resolve("/v3/clusters/local/topics/").toString(), producer, consumer);
            for (int round = -WARM_UP_ROUNDS; round < pairs; round++) {
                for (Row row : rows) {
                    double ours = row.measure(row.ours());
                    double limit = row.measure(row.limit());
                    if (round >= 0) {
                        System.out.printf(
                                Locale.ROOT,
                                "%s\t%s\t%.1f\t%.1f%n",
                                row.name(),
                                row.isRate() ? "MB/s" : "ms",
                                ours,
                                limit);
                    }
                }
            }
        }
    }

    private void addRows(String url, Producer<byte[], byte[]> producer, KafkaConsumer<?, ?> consumer) {
        byte[] batch = batch(0).toByteArray();
        var record = new ProducerRecord<byte[], byte[]>("appends", new byte[BATCH_BYTES]);
        Work append = () -> {
            objects.putIfAbsent("bare/" + random.nextLong(), Bytes.wrap(batch));
            items.put(BARE_ITEM, PartitionHead.empty(0).encode(), List.of());
        };
        Work lookup = () -> bareRead(BATCH_BYTES, BATCH_BYTES, BATCH_BYTES);
        Work merged = () -> bareRead(TOPIC_BYTES, ANSWER_BYTES, BLOCK_BYTES);
        Work unmerged = () -> bareRead(TOPIC_BYTES, ANSWER_BYTES, BATCH_BYTES);
        Work search = () -> bareRead(TOPIC_BYTES, TOPIC_BYTES, BLOCK_BYTES);
        String text = ",\"search\":\"" + label(RECORDS - 1) + "\"";
        String history = String.format(Locale.ROOT, "%d records of a key among %,d", HISTORY, KEYED_RECORDS);
        Collections.addAll(
                rows,
                new Row(
                        "append 16 KB, HTTP",
                        false,
                        () -> post(url + "appends/partitions/0/records", BINARY, batch),
                        append),
                new Row(
                        "append 16 KB, Kafka",
                        false,
                        () -> producer.send(record).get(),
                        append),
                new Row("time lookup, HTTP", false, () -> lookUp(url), lookup),
                new Row("time lookup, Kafka", false, () -> lookUp(consumer), lookup),
                new Row(
                        "range read, merged, HTTP",
                        true,
                        () -> read(url + "merged", "", RECORDS, RECORD_BYTES),
                        merged),
                new Row(
                        "range read, merged, 8 partitions, HTTP",
                        true,
                        () -> read(url + "wide", "", RECORDS, RECORD_BYTES),
                        merged),
                new Row(
                        "range read, unmerged, HTTP",
                        true,
                        () -> read(url + "unmerged", "", RECORDS, RECORD_BYTES),
                        unmerged),
                new Row("search with one match, HTTP", true, () -> read(url + "merged", text, 1, RECORD_BYTES), search),
                new Row("fetch, merged, HTTP", true, () -> fetch(url + "merged"), merged),
                new Row("fetch, merged, Kafka", true, () -> fetch(consumer, "merged"), merged),
                new Row("fetch, unmerged, HTTP", true, () -> fetch(url + "unmerged"), unmerged),
                new Row("fetch, unmerged, Kafka", true, () -> fetch(consumer, "unmerged"), unmerged),
                new Row(history + ", key index, HTTP", false, () -> readKey(url + "indexed"), this::bareKeyRead),
                new Row(
                        history + ", scan, HTTP",
                        false,
                        1,
                        () -> readKey(url + "scanned"),
                        () -> bareRead(KEYED_RECORDS * KEYED_BYTES, TOPIC_BYTES, BLOCK_BYTES)));
    }

    /** Writes without the server, so that its cache of recent objects has nothing that the rows read. */
    private void fill() {
        store.objects().putIfAbsent("bare/block", Bytes.wrap(new byte[BLOCK_BYTES]));
        var earlier = new RuntimeEnvironment(past, environment.random(), environment.sleeper(), environment.executor());
        Log writer = TidemarkServices.withDefaults(store.objects(), store.items(), earlier)
                .log();
        writer.topics().create(new NewTopic("appends", Optional.of(1), Map.of()));
        Map.of("merged", 1, "wide", 8, "unmerged", 1).forEach((topic, partitions) -> {
            writer.topics().create(new NewTopic(topic, Optional.of(partitions), Map.of()));
            for (int first = 0; first < RECORDS; first += BATCH_RECORDS) {
                var partition =
                        new io.tidemark.topic.TopicPartition(new TopicName(topic), first / BATCH_RECORDS % partitions);
                writer.batchWrites()
                        .produce(new ProduceRequest(
                                Optional.empty(), List.of(new PartitionBatch(partition, batch(first)))));
            }
        });
        var merge = new MaintenanceRequest(
                Duration.ofMinutes(10), Set.of(), Set.of(new TopicName("merged"), new TopicName("wide")));
        var report = TidemarkServices.withDefaults(store.objects(), store.items(), environment)
                .operations()
                .maintenance()
                .run(merge);
        check(report.failed().isEmpty() && report.done().getOrDefault(MaintenanceStepName.MERGE, 0) >= 9, report);
        fillKeyed(writer, new TopicName("indexed"), true);
        fillKeyed(writer, new TopicName("scanned"), false);
    }

    /** Spreads the records of each key evenly over one partition, and merges them. */
    private void fillKeyed(Log writer, TopicName topic, boolean hasIndex) {
        check(KEYS % (KEYED_PARTITIONS * KEYED_BATCH_RECORDS) == 0, "keyed.records must be a multiple of 80,000");
        writer.topics()
                .create(new NewTopic(
                        topic.value(), Optional.of(KEYED_PARTITIONS), Map.of(TopicConfig.KEY_INDEX, "" + hasIndex)));
        Optional<Bytes> value = Optional.of(Bytes.wrap(new byte[KEYED_BYTES]));
        for (int first = 0; first < KEYED_RECORDS; first += KEYED_BATCH_RECORDS) {
            // A topic refuses timestamps that are over an hour ahead.
            List<NewRecord> records = IntStream.range(first, first + KEYED_BATCH_RECORDS)
                    .mapToObj(n ->
                            new NewRecord(startMs + n / 100, Optional.of(Bytes.utf8("k" + n % KEYS)), value, List.of()))
                    .toList();
            var partition = new io.tidemark.topic.TopicPartition(topic, first / KEYED_BATCH_RECORDS % KEYED_PARTITIONS);
            writer.batchWrites()
                    .produce(new ProduceRequest(
                            Optional.empty(),
                            List.of(new PartitionBatch(partition, BatchWriter.plain(records, Optional.empty())))));
        }
        var steps = Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE, MaintenanceStepName.INDEX_KEYS);
        var report = TidemarkServices.withDefaults(store.objects(), store.items(), environment)
                .operations()
                .maintenance()
                .run(new MaintenanceRequest(Duration.ofMinutes(10), steps, Set.of(topic)));
        var lastStep = hasIndex ? MaintenanceStepName.INDEX_KEYS : MaintenanceStepName.MERGE;
        check(report.failed().isEmpty() && report.done().getOrDefault(lastStep, 0) >= KEYED_PARTITIONS, report);
    }

    private void readKey(String topicUrl) throws IOException {
        read(topicUrl, ",\"key\":\"k" + random.nextInt(KEYS) + "\"", HISTORY, KEYED_BYTES);
    }

    /** Gets the directory and a chunk of a key file, and a block for each record. */
    private void bareKeyRead() {
        objects.get("bare/block", 0, 2 * KeyFile.CHUNK_BYTES);
        objects.get("bare/block", 0, KeyFile.CHUNK_BYTES);
        int bytes = HISTORY * LogSegment.BLOCK_SIZE_BYTES;
        bareRead(bytes, bytes, LogSegment.BLOCK_SIZE_BYTES);
    }

    /** Record n has the time {@code startMs + n}. Its value is its label, and then random letters. */
    private Bytes batch(int first) {
        List<NewRecord> records = new ArrayList<>();
        for (int n = first; n < first + BATCH_RECORDS; n++) {
            StringBuilder value = new StringBuilder(label(n));
            random.ints(RECORD_BYTES - value.length(), 'a', 'z' + 1).forEach(value::appendCodePoint);
            records.add(new NewRecord(
                    startMs + n,
                    Optional.of(Bytes.utf8("k" + n)),
                    Optional.of(Bytes.utf8(value.toString())),
                    List.of()));
        }
        return BatchWriter.plain(records, Optional.empty());
    }

    private static String label(int number) {
        return "order-" + number;
    }

    /** For each answer, reads the head, then the index, and then all its objects in parallel. */
    private void bareRead(int bytes, int answerBytes, int getBytes) {
        for (int left = bytes; left > 0; left -= answerBytes) {
            items.get(BARE_ITEM);
            items.get(BARE_ITEM);
            ParallelTaskRunner.map(
                    environment.executor(),
                    Collections.nCopies(answerBytes / getBytes, getBytes),
                    size -> objects.get("bare/block", 0, size));
        }
    }

    private void lookUp(String url) throws IOException {
        int offset = random.nextInt(RECORDS);
        String query = "merged/partitions/0/offset?offset_type=timestamp&timestamp=" + (startMs + offset);
        String answer = new String(body(open(url + query, JSON)), UTF_8);
        check(answer.contains("\"offset\":" + offset + ","), answer);
    }

    private void lookUp(KafkaConsumer<?, ?> consumer) {
        int offset = random.nextInt(RECORDS);
        consumer.assign(List.of(new TopicPartition("merged", 0)));
        var found = consumer.offsetsForTimes(Map.of(new TopicPartition("merged", 0), startMs + offset));
        check(found.values().iterator().next().offset() == offset, found);
    }

    /** Reads all pages in their binary form; see {@code readRecords} in openapi.yaml. */
    private void read(String topicUrl, String moreFields, int expectedRecords, int valueBytes) throws IOException {
        int records = 0;
        String token = "";
        do {
            String query = "{\"from\":" + startMs + moreFields + token + "}";
            ByteBuffer page = ByteBuffer.wrap(post(topicUrl + "/records:read", JSON, query.getBytes(UTF_8)));
            Matcher next = Pattern.compile("\"next_(page_token\":\"[^\"]+\")").matcher(UTF_8.decode(field(page)));
            token = next.find() ? ",\"" + next.group(1) : "";
            for (; page.hasRemaining(); records++) {
                field(page.position(page.position() + Integer.BYTES + 2 * Long.BYTES + 1));
                check(field(page).remaining() == valueBytes && page.getInt() == 0, "a changed record");
            }
        } while (!token.isEmpty());
        check(records == expectedRecords, records + " records");
    }

    private static ByteBuffer field(ByteBuffer page) {
        int size = page.getInt();
        return page.position(page.position() + size).slice(page.position() - size, size);
    }

    private static void fetch(String topicUrl) throws IOException {
        for (long offset = 0; offset < RECORDS; ) {
            var call = open(topicUrl + "/partitions/0/records?max_bytes=" + ANSWER_BYTES + "&offset=" + offset, BINARY);
            check(body(call).length > 0, "an empty fetch");
            offset = Long.parseLong(call.getHeaderField("Tidemark-Next-Offset"));
        }
    }

    private static void fetch(KafkaConsumer<?, ?> consumer, String topic) {
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        consumer.seek(new TopicPartition(topic, 0), 0);
        for (int records = 0; records < RECORDS; ) {
            int polled = consumer.poll(Duration.ofMinutes(1)).count();
            check(polled > 0, "an empty poll");
            records += polled;
        }
        consumer.unsubscribe();
    }

    /** A batch is answered with JSON, and a query in JSON with a binary page. */
    private static byte[] post(String url, String type, byte[] body) throws IOException {
        URLConnection call = open(url, type.equals(JSON) ? BINARY : JSON);
        call.setRequestProperty("Content-Type", type);
        call.setDoOutput(true);
        call.getOutputStream().write(body);
        return body(call);
    }

    private static URLConnection open(String url, String accepted) throws IOException {
        URLConnection call = URI.create(url).toURL().openConnection();
        call.setRequestProperty("Accept", accepted);
        return call;
    }

    private static byte[] body(URLConnection call) throws IOException {
        try (InputStream in = call.getInputStream()) {
            return in.readAllBytes();
        }
    }

    private static void check(boolean isRight, Object found) {
        if (!isRight) {
            throw new IllegalStateException("wrong result: " + found);
        }
    }
}
