package io.tidemark.cli.manage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.api.TestDependencies;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.Terminal;
import io.tidemark.server.http.ServerApiHost;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EraseCommandIT {
    /** Stands for a space within one word of a command. */
    private static final char SPACE = '~';

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final String topic = "t" + UUID.randomUUID();
    private URI url = SERVER.url();

    @Test
    void eachPartitionWithExactlyTheKeyGetsATombstone() {
        create("max.compaction.lag.ms=1d");
        run("v\n".repeat(15_001), "write TOPIC -k o'k -p 0");
        run("", "write TOPIC v -k \"o'k\" -p 1");
        run("", "write TOPIC v -k o'k -p 2");
        Instant before = Instant.now();

        CommandResult result = run("y\n", "erase TOPIC --key o'k");

        assertThat(result.out())
                .isEqualTo("{\"partition_id\":0,\"records\":15001}\n{\"partition_id\":2,\"records\":1}\n");
        assertThat(result.err())
                .contains(
                        "Erase 15,002 records",
                        "tidemark erase " + topic + " --key='\"o'\\''k\"' --url=" + SERVER.url() + "\n");
        assertThat(Pattern.compile("gone by (\\S+Z)")
                        .matcher(result.err())
                        .results()
                        .map(time -> Duration.between(before, Instant.parse(time.group(1)))
                                .toDays()))
                .containsExactly(5L, 6L);
        assertThat(lastValues()).containsExactly("\n", "v\n", "\n");
        assertThat(run("", "erase TOPIC --key o'k -y").out()).contains("15002", "\"records\":2");
    }

    @Test
    void secondEraseWritesOnlyWhereTheKeyHasComeBack() {
        create("max.compaction.lag.ms=1d");
        Stream.of(0, 1).forEach(partition -> run("", "write TOPIC v -k k -p " + partition));
        run("", "erase TOPIC -k k -y");
        run("", "write TOPIC back -k k -p 1");

        assertThat(run("y\n", "erase TOPIC -k k").err())
                .contains(
                        "already have a tombstone for the key: [0].",
                        "Erase 3 records",
                        "each of these partitions: [1].");
        assertThat(run("", "erase TOPIC -k k").err())
                .contains("already have a tombstone for the key: [0, 1].", "gone by")
                .doesNotContain("Wrote");
        assertThat(run("", "read TOPIC --format value").out()).hasLineCount(6);
    }

    @Test
    void tombstoneOfAProducerDoesNotCountHoweverItsTransactionEnds() {
        create("max.compaction.lag.ms=1d");
        try (KafkaProducer<String, String> producer = producer("transactional.id", topic)) {
            producer.initTransactions();
            for (int partition = 0; partition < 3; partition++) {
                run("", "write TOPIC v -k k -p " + partition);
                producer.beginTransaction();
                assertThat(producer.send(new ProducerRecord<>(topic, partition, "k", null)))
                        .succeedsWithin(Duration.ofMinutes(5));
                if (partition == 0) {
                    producer.commitTransaction();
                } else if (partition == 1) {
                    producer.abortTransaction();
                }
            }

            assertThat(run("", "erase TOPIC -k k -y").err())
                    .contains("each of these partitions: [0, 1, 2].")
                    .doesNotContain("already have a tombstone");
        }
    }

    /** The bytes are those of Kafka's serializers, and of Guid.ToByteArray in .NET. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            42                                   | 000000000000002a                 | an integer of 8 bytes
            42                                   | 0000002a                         | an integer of 4 bytes
            -2                                   | fffe                             | an integer of 2 bytes
            4294967295                           | ffffffff                         | an integer of 4 bytes
            42                                   | 4045000000000000                 | a double
            42.0                                 | 000000000000002a                 | an integer of 8 bytes
            0.1                                  | 3dcccccd                         | a float
            00112233-4455-6677-8899-AABBCCDDEEFF | 00112233445566778899aabbccddeeff | a 16-byte UUID
            00112233-4455-6677-8899-aabbccddeeff | 33221100554477668899aabbccddeeff | a .NET Guid
            """)
    void binarySpellingWithAValueIsShownAndFailsUntilItIsErased(String text, String hex, String name) {
        create("max.compaction.lag.ms=1d");
        byte[] key = HexFormat.of().parseHex(hex);
        try (KafkaProducer<byte[], String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", SERVER.bootstrapServers()),
                new ByteArraySerializer(),
                new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>(topic, 1, key, "v"))).succeedsWithin(Duration.ofMinutes(5));
        }
        String option = "--key-base64=" + Base64.getEncoder().encodeToString(key);

        CommandResult result = result("", "erase TOPIC -y --key=" + text);

        assertThat(result.err())
                .containsOnlyOnce("Another spelling")
                .contains(name + ", remains, with 1 record", option);
        assertThat(result.status()).isOne();
        assertThat(lastValues()).containsExactly("", "v\n", "");
        run("", "erase TOPIC -y " + option);
        run("", "erase TOPIC -y --key=" + text);
    }

    /** As an integer, 12592 has the bytes of the text 10, and 825373492 has those of 1234. */
    @ParameterizedTest
    @CsvSource({"12592, 10", "825373492, 1234"})
    void textOfAnotherNumberIsNamedAsSuchAndDoesNotFail(String absent, String otherPerson) {
        create("max.compaction.lag.ms=1d");
        run("", "write TOPIC v -p 1 -k " + otherPerson);

        assertThat(run("", "erase TOPIC -y -k " + absent).err()).contains("No record of", "Probably another person");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"id":4711}              | {"id": 4711}
            {"id": 4711}             | {"id":4711}
            [ 1.0 , "a, b: \\" c" ]   | [1.0, "a, b: \\" c"]
            {"a": [1, 2], "b": "c d"} | {"a":[1,2],"b":"c d"}
            """)
    void jsonKeyWithOtherSpacesIsShownAndFailsUntilItIsErased(String typed, String stored) {
        create("max.compaction.lag.ms=1d");
        run("", "write TOPIC v -p 1 -k " + stored.replace(' ', SPACE));
        String erase = "erase TOPIC -y -k " + typed.replace(' ', SPACE);

        CommandResult result = result("", erase);

        assertThat(result.err())
                .containsOnlyOnce("Another spelling")
                .contains("with 1 record", "--key='" + stored + "'");
        assertThat(result.status()).isOne();
        assertThat(run("", "erase TOPIC -y -k " + stored.replace(' ', SPACE)).err())
                .contains("partitions: [1].")
                .doesNotContain("Another spelling");
        run("", erase);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            17850     | 17850.0                  | false
            17850     | 17850.00                 | true
            17850     | 17850.000000000000000000 | false
            17850.0   | 17850                    | true
            17850.00  | 17850.0                  | false
            -1.5      | -1.50                    | false
            17850123  | 1.7850123E7              | false
            1.785E+04 | 17850                    | false
            """)
    void numberWithOtherDecimalPlacesIsShownAndFailsUntilItIsErased(String typed, String stored, boolean hasIndex) {
        create("max.compaction.lag.ms=1d tidemark.key.index=" + hasIndex);
        run("v\nv\n", "write TOPIC -p 1 --key=" + stored);
        Stream.of("17850.5", "178500", "1785", "017850", "17850.0.0", "1.5")
                .forEach(other -> run("", "write TOPIC 17850.0 -p 0 --key=" + other));

        CommandResult result = result("", "erase TOPIC -y --key=" + typed);

        assertThat(result.err())
                .containsOnlyOnce("Another spelling")
                .contains("with 2 records", "tidemark erase " + topic + " --key=" + stored + " --url");
        assertThat(result.status()).isOne();
        assertThat(lastValues()).containsExactly("17850.0\n", "v\n", "");
        assertThat(run("", "erase TOPIC -y --key=" + stored).err())
                .contains("partitions: [1].")
                .doesNotContain("Another spelling");
        run("", "erase TOPIC -y --key=" + typed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"c-17", "a, b", "[::1]", "{a:1}", " 42", "\"a, b\"", "[1]", "{}", "[1,2] x", ""})
    void keyWithoutJsonSpacingCostsNoFurtherSearch(String key) {
        assertThat(KeyCounts.otherSpacings(key)).isEmpty();
    }

    @Test
    void subscriptionWhoseFiltersCanMissTheTombstoneIsNamedBeforeTheQuestion() {
        create("max.compaction.lag.ms=1d");
        run("", "write TOPIC v -k k");
        String create = "subscriptions create TOPIC %s --function http://127.0.0.1:" + url.getPort() + "/none%s";
        String paid = " --filters [{\"value\":{\"type\":[\"paid\"]}}";
        run("", create.formatted("all", ""));
        run("", create.formatted("paid", paid + "]"));
        run("", create.formatted("both", paid + "," + TopicLeftovers.TOMBSTONES + "]"));

        assertThat(run("y\n", "erase TOPIC -k k").err())
                .containsOnlyOnce("has filters")
                .containsSubsequence("subscription paid has filters", TopicLeftovers.TOMBSTONES, "Erase 1 record");
        assertThat(run("", "read TOPIC --filters [" + TopicLeftovers.TOMBSTONES + "]")
                        .out()
                        .lines())
                .singleElement()
                .asString()
                .contains("\"offset\":1");
        Stream.of("all", "paid", "both").forEach(name -> run("", "subscriptions delete TOPIC " + name));
    }

    @ParameterizedTest
    @CsvSource({"Jos\u00e9, Jose\u0301", "Jose\u0301, Jos\u00e9"})
    void sameLettersInAnotherFormOfUnicodeAreAnotherSpelling(String typed, String stored) {
        create("max.compaction.lag.ms=1d");
        run("", "write TOPIC v -k " + stored);

        CommandResult result = result("", "erase TOPIC -y -k " + typed);

        assertThat(result.err()).containsOnlyOnce("Another spelling").contains(stored);
        assertThat(result.status()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"c-17, 'c-17 '", "c-17, ' c-17'", "'c-17   ', c-17"})
    void keyWithASpaceAtOneEndIsAnotherSpelling(String typed, String stored) {
        create("max.compaction.lag.ms=1d");
        CommandResult.of("write", topic, "v", "--key=" + stored, "--url=" + url);
        CommandResult.of("write", topic, "v", "--key=c-17 b", "--url=" + url);

        CommandResult result = CommandResult.of("erase", topic, "--yes", "--key=" + typed, "--url=" + url);

        assertThat(result.err()).containsOnlyOnce("Another spelling").contains("--key=" + Terminal.forShell(stored));
        assertThat(result.status()).isOne();
    }

    @Test
    void numberThatDoesNotFitHasNoSuchSpelling() {
        assertThat(BinarySpellings.of("9007199254740993").values()).containsExactly("an integer of 8 bytes");
        assertThat(BinarySpellings.of("-32769").values()).hasSize(4).doesNotContain("an integer of 2 bytes");
        assertThat(BinarySpellings.of("c-17")).isEmpty();
    }

    @Test
    void historyIsErasedFromEachPartitionAndOnlyATombstoneWithAnErasureRequestIsSkipped() {
        TestEnvironment log = new TestEnvironment(1);
        log.passes(Duration.between(log.now(), Instant.now()));
        try (ServerApiHost host = new ServerApiHost()) {
            host.start(TestDependencies.of(log.process(), "test", log.clock()));
            url = host.url();
            run("", "topics create TOPIC -p 3 retention.ms=-1");
            run("1\n2\n", "write TOPIC -k other -p 0");
            Stream.of(0, 2).forEach(partition -> run("secret\n", "write TOPIC -k k -p " + partition));
            run("", "write TOPIC --tombstone -k k -p 2");

            assertThat(run("y\n", "erase TOPIC -k k").err())
                    .containsSubsequence(
                            "Consumers and workers will receive a tombstone",
                            "Erase 3 records",
                            "each of these partitions: [0, 2].",
                            "values will be gone by");
            assertThat(run("", "erase TOPIC -k k").err())
                    .contains("already have a tombstone for the key: [0, 2].")
                    .doesNotContain("Wrote");
            assertThat(run("", "topics describe TOPIC").out()).contains("\"erasing\":1,\"tombstones\":0");
            log.runDue(new FaultInjector());
            assertThat(run("", "topics describe TOPIC").out()).contains("\"erasing\":0,\"tombstones\":1");
            log.passes(Duration.ofHours(25));
            log.runDue(new FaultInjector());

            assertThat(run("", "topics describe TOPIC").out()).doesNotContain("erasures");
            assertThat(run("", "read TOPIC --format value").out()).isEqualTo("1\n2\n");
        }
    }

    @Test
    void kafkaConsumerPassesErasedOffsetsAtTheEndOfItsPartition() {
        run("", "topics create TOPIC -p 1 delete.retention.ms=0");
        run("", "write TOPIC stays -k other");
        run("secret\nsecret\n", "write TOPIC -k k");
        run("", "erase TOPIC -k k -y");
        SERVER.runMaintenance();

        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        SERVER.bootstrapServers(),
                        "auto.offset.reset",
                        "none",
                        "fetch.max.wait.ms",
                        20),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            for (long start : List.of(0L, 2L)) {
                consumer.seek(partition, start);
                while (consumer.position(partition) < 4) {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                }
            }
        }
        assertThat(values).containsExactly("stays");
    }

    @Test
    void peopleThatKcatHasPlacedStayErasedAfterTheirTombstonesExpire() {
        TestEnvironment log = new TestEnvironment(1);
        log.passes(Duration.between(log.now(), Instant.now()));
        List<String> people = IntStream.range(0, 30).mapToObj(i -> "c-" + i).toList();
        try (ServerApiHost host = new ServerApiHost()) {
            host.start(TestDependencies.of(log.process(), "test", log.clock()));
            url = host.url();
            create("max.compaction.lag.ms=1d");
            run("", "write TOPIC stays -k other");
            people.forEach(key -> run("", "write TOPIC " + key + " -k " + key + " -p " + partitionOfKcat(key)));

            people.forEach(key -> run("", "erase TOPIC -y -k " + key));
            assertThat(run("", "read TOPIC --format value").out()).hasLineCount(61);
            for (int hour = 0; hour < 6 * 24; hour++) {
                log.passes(Duration.ofHours(1));
                log.runDue(new FaultInjector());
            }

            assertThat(run("", "read TOPIC --format value").out()).isEqualTo("stays\n");
        }
    }

    private static long partitionOfKcat(String key) {
        CRC32 hash = new CRC32();
        hash.update(key.getBytes(UTF_8));
        return hash.getValue() % 3;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            compact | --key k             | 1 | A script needs --yes
            compact | --key K -y          | 0 | No record of
            compact | --key= -y           | 2 | needs a value
            compact | -k base64:aw== -y   | 1 | --key=k
            compact | --key-base64 ! -y   | 2 | is not valid base64
            compact | -y                  | 2 | specify either
            compact | -k j -k k -y        | 2 | --key is given more than once
            delete  | --key k             | 1 | A script needs --yes
            delete  | --key k   | 1 | A script needs --yes
            delete  | -k K -y   | 0 | No record of
            delete  | -k base64:aw== -y | 1 | --key=k --url
            """)
    void nothingIsWrittenWithoutConfirmationOrMatch(String policy, String options, int status, String message) {
        run("", "topics create TOPIC -p 3 cleanup.policy=" + policy);
        run("", "write TOPIC v -k k -p 1");

        CommandResult result = result("", "erase TOPIC " + options);

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(status);
        assertThat(lastValues()).containsExactly("", "v\n", "");
    }

    @Test
    void openTransactionAndEndlessTombstoneAreNamed() {
        create("tidemark.key.index=true delete.retention.ms=" + Long.MAX_VALUE);
        try (KafkaProducer<String, String> producer = producer("transactional.id", "importer")) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>(topic, 1, "k", "v"))).succeedsWithin(Duration.ofMinutes(5));

            assertThat(run("", "erase TOPIC --key-base64 aw== --yes").err())
                    .contains(
                            "Partition 1 keeps the key while a transaction is open from offset 0 (importer)",
                            "If that ends soon",
                            "delete.retention.ms=1d")
                    .doesNotContain("key will be gone by");
        }
    }

    @Test
    @Exhaustive
    void recordsThatAreTooLargeForHttpAreFoundByTheirKey() {
        create("max.message.bytes=4000000");
        try (KafkaProducer<String, String> producer = producer("compression.type", "gzip")) {
            List<String> keys = List.of("k", "\"k\"", "other");
            keys.forEach(key -> assertThat(
                            producer.send(new ProducerRecord<>(topic, keys.indexOf(key), key, "v".repeat(7_000_000))))
                    .succeedsWithin(Duration.ofMinutes(5)));
        }

        assertThat(run("", "erase TOPIC -k k -y").err())
                .contains("partitions: [0].", "Another spelling remains in 1 record");
    }

    @Test
    @Exhaustive
    void recordThatIsTooLargeForHttpCountsOnlyIfItsKeyIsTheSameNumber() {
        create("max.message.bytes=4000000");
        try (KafkaProducer<String, String> producer = producer("compression.type", "gzip")) {
            assertThat(producer.send(new ProducerRecord<>(topic, 0, "7.00", "v".repeat(7_000_000))))
                    .succeedsWithin(Duration.ofMinutes(5));
        }

        CommandResult result = result("", "erase TOPIC -k 7 -y");

        assertThat(result.err()).contains("Another spelling remains in 1 record");
        assertThat(result.status()).isOne();
        assertThat(run("", "erase TOPIC -k 8 -y").err()).doesNotContain("Another spelling");
    }

    @Test
    void searchThatLosesRecordsFailsAndWritesNothing() throws IOException {
        create("max.compaction.lag.ms=1d");
        run("v\n".repeat(5_002), "write TOPIC -k k -p 0");
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpServer relay = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        relay.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (body.contains("page_token")) {
                run("", "topics configure TOPIC cleanup.policy=compact,delete --yes");
                run("", "topics trim TOPIC -p 0 -o 5001");
            }
            HttpResponse<byte[]> answer = client.sendAsync(
                            HttpRequest.newBuilder(SERVER.url().resolve(exchange.getRequestURI()))
                                    .header("Content-Type", "application/json")
                                    .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofByteArray())
                    .join();
            exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
            exchange.getResponseBody().write(answer.body());
            exchange.close();
        });
        relay.start();
        try {
            CommandResult result = CommandResult.of(
                    "erase",
                    topic,
                    "--key=k",
                    "-y",
                    "--url=http://127.0.0.1:" + relay.getAddress().getPort());

            assertThat(result.err()).contains("The search is incomplete", "deleted during the search");
            assertThat(result.status()).isOne();
            assertThat(lastValues()).containsExactly("v\n", "", "");
        } finally {
            relay.stop(0);
        }
    }

    private static KafkaProducer<String, String> producer(String config, String value) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", SERVER.bootstrapServers(), "max.request.size", 8_000_000, config, value),
                new StringSerializer(),
                new StringSerializer());
    }

    private void create(String config) {
        run("", "topics create TOPIC -p 3 cleanup.policy=compact " + config);
    }

    private Stream<String> lastValues() {
        return Stream.of(0, 1, 2)
                .map(partition -> run("", "read TOPIC -o -1 --format value -p " + partition)
                        .out());
    }

    private CommandResult run(String input, String line) {
        CommandResult result = result(input, line);
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result;
    }

    private CommandResult result(String input, String line) {
        String[] words = Stream.of((line.replace("TOPIC", topic) + " --url " + url).split(" ", -1))
                .map(word -> word.replace(SPACE, ' '))
                .toArray(String[]::new);
        return CommandResult.withInput(
                input.getBytes(UTF_8), () -> CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length)));
    }
}
