package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Writes records with schemas to a real server, and reads them in each way. In JSON, ' stands for ". */
@Timeout(180)
@Exhaustive
final class DecodedRecordsIT {
    private static final String DATA = quoted("{'id':9007199254740993,'price':12.50}");
    private static final String SCHEMA = quoted("{'type':'record','name':'Order','fields':[{'name':'id','type':'long'},"
            + "{'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}}]}");
    private static final byte[] STORED = HexFormat.of().parseHex("0000000001" + "8280808080808020" + "0404e2");
    private static final ObjectMapper JSON = new ObjectMapper();

    private static TidemarkServer server;
    private static ApiClient api;

    private final String topic = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        server = TidemarkServer.start();
        api = CommandLine.populateCommand(
                        new ConnectionOptions(), "--url", server.url().toString())
                .connect();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void writeAnOrder() throws IOException {
        api.createTopic(topic, Optional.of(1), Map.of());
        ObjectNode record = JSON.createObjectNode();
        record.putObject("value").put("type", "AVRO").put("schema", SCHEMA).putRawValue("data", new RawValue(DATA));
        record.putObject("key").put("type", "JSONSCHEMA").put("schema", "{}").put("data", "k");
        api.json(ApiCall.json(
                "POST",
                ApiCall.topicPath(topic) + "/records",
                JSON.createObjectNode().set("value", record.get("value"))));
        api.json(ApiCall.json("POST", ApiCall.topicPath(topic) + "/records", record));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "tail"})
    void tablesAndCsvShowTheJsonAndJsonLinesAddIt(String command) {
        write("AAAAAAGA");

        assertThat(run(command, topic, "--format=table"))
                .contains("\"k\"  " + DATA)
                .contains("base64:AAAAAAGA (not decoded: $.id: the data ends too early)");
        assertThat(run(command, topic, "--format=csv"))
                .contains(",\"\"\"k\"\"\",\"" + DATA.replace("\"", "\"\"") + "\"");
        assertThat(run(command, topic, "--format=jsonl"))
                .contains(quoted("'value':{'type':'BINARY','data':'"
                        + Base64.getEncoder().encodeToString(STORED) + "'}"))
                .contains(quoted("'decoded_key':{'type':'JSONSCHEMA','schema_id':2,'data':'k'}"))
                .contains(quoted("'decoded_value':{'type':'AVRO','schema_id':1,'data':" + DATA + "}}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "stats", "histogram"})
    void conditionOnAFieldNamesTheRecordsThatCannotBeDecoded(String command) {
        write("AAAAAAGA");
        write("AAAAEmcC");

        CommandResult result = CommandResult.of(command, topic, "--where=id!=5", "--url=" + server.url());

        assertThat(result.err()).contains("2 records", "(cannot be decoded: $.id: the data ends too early)");
    }

    @Test
    void hintDoesNotSayThatAConditionFindsARecordThatCannotBeDecoded() {
        write("AAAAAAGA");
        write(Base64.getEncoder().encodeToString(quoted("{'id':'7'}").getBytes(UTF_8)));

        assertThat(CommandResult.of("read", topic, "--where=id!=5", "--url=" + server.url())
                        .err())
                .contains("1 record was left out")
                .doesNotContain("also finds");
    }

    @Test
    void valueFormatHasTheStoredBytes() {
        assertThat(run("read", topic, "--format=value"))
                .startsWith("\0\0\0\0\1")
                .doesNotContain("price");
        assertThat(run("read", topic, "--format=value", "--grep=price"))
                .isEqualTo(run("read", topic, "--format=value"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "tail", "read --offset=0"})
    void grepFindsWhatIsShown(String command) {
        run("write", topic, "{\"id\":4711,\"price\":1}", "--subject=" + topic + "-value", "--header=source=web");
        run("write", topic, "plain", "--header=source=web");

        assertThat(grep(command, "4711")).containsExactly(2);
        assertThat(grep(command, "12.50")).containsExactly(0, 1);
        assertThat(grep(command, "PRICE", "-i")).containsExactly(0, 1, 2);
        assertThat(grep(command, "price", "--grep-in=stored")).isEmpty();
        assertThat(grep(command, "web")).containsExactly(2, 3);
        assertThat(grep(command, "web", "--grep-in=auto")).containsExactly(2);
    }

    @Test
    void textThatIsLongerThanAUrlIsFoundByReadAndRefusedByTail() {
        run("write", topic, "ä".repeat(30_000));

        CommandResult tail = CommandResult.of("tail", topic, "--grep=" + "ä".repeat(20_000), "--url=" + server.url());

        assertThat(grep("read", "Ä".repeat(20_000), "-i")).containsExactly(2);
        assertThat(tail.status()).isEqualTo(1);
        assertThat(tail.err()).contains("too long for a URL");
    }

    private List<Integer> grep(String command, String text, String... more) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of(topic, "--grep=" + text));
        words.addAll(List.of(more));
        return run(words.remove(0), words.toArray(String[]::new))
                .lines()
                .map(line -> api.parse(line.getBytes(UTF_8)).path("offset").asInt())
                .toList();
    }

    @Test
    void csvAndJsonLinesAreTheSameFromBinaryPagesAsFromJson() {
        String plain = topic + "-plain";
        api.createTopic(plain, Optional.of(1), Map.of());
        for (String base64 : List.of("/w==", "77+9", "8J+YgA==", "", "Ah8KIlwvf+KAqA==", "WyLDpCJd", "WyLAgCJd")) {
            ObjectNode record = JSON.createObjectNode();
            record.putObject("value").put("type", "BINARY").put("data", base64);
            record.putArray("headers").addObject().put("name", "h").put("value", base64);
            record.withArray("headers").addObject().put("name", "none").putNull("value");
            record.withArray("headers").addObject().put("name", "\"\t😀").put("value", "");
            api.json(ApiCall.json("POST", ApiCall.topicPath(plain) + "/records", record));
        }
        String[] words = {plain, "--format=csv", "--fields=key,value,headers.h,headers.none"};

        assertThat(run("read", words)).contains(",base64:/w==,base64:/w==,\n").isEqualTo(run("tail", words));
        assertThat(run("read", plain))
                .contains("\"JSON\",\"data\":[\"ä\"]", "\"BINARY\",\"data\":\"WyLAgCJd\"")
                .isEqualTo(run("tail", plain));
    }

    @Test
    void headerWhoseEscapesFitIntoNoJsonPageIsExportedAndLoaded(@TempDir Path folder) throws IOException {
        String large = topic + "-large";
        String copy = topic + "-copy";
        api.createTopic(large, Optional.of(1), Map.of("max.message.bytes", "4000000"));
        api.createTopic(copy, Optional.of(1), Map.of("max.message.bytes", "4000000"));
        String text = "\1".repeat(1_200_000);
        ObjectNode record = JSON.createObjectNode();
        record.putObject("value").put("type", "STRING").put("data", "v");
        record.putArray("headers").addObject().put("name", "h").put("value", text.getBytes(UTF_8));
        api.json(ApiCall.json("POST", ApiCall.topicPath(large) + "/records", record));

        String line = run("read", large);
        run(
                "load",
                copy,
                Files.writeString(folder.resolve("export.jsonl"), line).toString());

        assertThat(run("read", copy).equals(line)).as("the copy is equal").isTrue();
        JsonNode header = JSON.readTree(line).at("/headers/0");
        assertThat(header.path("value").binaryValue()).isEqualTo(text.getBytes(UTF_8));
        assertThat(header.path("text").asText().equals(text)).as("has the text").isTrue();
    }

    @Test
    void decodedNumberIsShownWithoutWhatFollowsIt() {
        api.json(ApiCall.json(
                "POST",
                ApiCall.topicPath(topic) + "/records",
                JSON.createObjectNode()
                        .set(
                                "key",
                                JSON.createObjectNode()
                                        .put("type", "JSONSCHEMA")
                                        .put("data", 42))));

        assertThat(run("tail", topic, "-n1", "--format=csv")).contains(",0,2,42,");
    }

    @Test
    void exportWithDecodedFieldsLoadsAsTheSameBytes(@TempDir Path directory) throws IOException {
        String export = run("read", topic);

        run(
                "load",
                topic + "-copy",
                Files.writeString(directory.resolve("export.jsonl"), export).toString(),
                "--partitions=1");

        assertThat(run("read", topic + "-copy")).isEqualTo(export);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/partitions/0/records?offset=0&limit=2", "/records?follow=false"})
    void eventStreamsHaveTheDecodedValue(String path) {
        byte[] events =
                api.bytes(ApiCall.get(ApiCall.topicPath(topic) + path).withHeader("Accept", "text/event-stream"));

        assertThat(new String(events, UTF_8).lines().filter(line -> line.endsWith("\"data\":" + DATA + "}}")))
                .hasSize(2);
    }

    @Test
    void kafkaPortRefusesAValueThatDoesNotFit() throws Exception {
        run("topics", "configure", topic, "tidemark.schema.validate=true");
        Map<String, Object> configs = Map.of("bootstrap.servers", server.bootstrapServers());
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            assertThatThrownBy(() -> producer.send(
                                    new ProducerRecord<>(topic, Arrays.copyOf(STORED, STORED.length - 1)))
                            .get())
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("$.price: the data ends too early");

            assertThat(producer.send(new ProducerRecord<>(topic, STORED)).get().offset())
                    .isEqualTo(2);
        }
    }

    @Test
    void subscriptionWithDecodeGetsJsonAndTheSchemaAsLambdasTriggerNamesIt() throws Exception {
        CompletableFuture<JsonNode> event = new CompletableFuture<>();
        HttpServer function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", call -> {
            event.complete(JSON.readTree(call.getRequestBody()));
            call.sendResponseHeaders(200, -1);
            call.close();
        });
        function.start();
        try {
            String url = "http://127.0.0.1:" + function.getAddress().getPort();
            run("subscriptions", "create", topic, "s", "--function", url, "--start=earliest", "--decode=true");
            run("subscriptions", "configure", topic, "s", "--tries=2");

            JsonNode record = event.get().path("records").path(topic + "-0").get(1);

            assertThat(new String(record.path("value").binaryValue(), UTF_8)).isEqualTo(DATA);
            assertThat(record.path("valueSchemaMetadata")).hasToString(quoted("{'dataFormat':'AVRO','schemaId':'1'}"));
            assertThat(record.path("keySchemaMetadata")).hasToString(quoted("{'dataFormat':'JSON','schemaId':'2'}"));
            assertThat(run("subscriptions", "describe", topic, "s")).contains("\"decode\":true");
            api.bytes(ApiCall.delete(ApiCall.topicPath(topic)));
        } finally {
            function.stop(0);
        }
    }

    private void write(String base64) {
        ObjectNode record = JSON.createObjectNode();
        record.putObject("value").put("type", "BINARY").put("data", base64);
        api.json(ApiCall.json("POST", ApiCall.topicPath(topic) + "/records", record));
    }

    private static String run(String command, String... arguments) {
        CommandResult result = CommandResult.of(
                command,
                Stream.concat(Stream.of(arguments), Stream.of("--url=" + server.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }
}
