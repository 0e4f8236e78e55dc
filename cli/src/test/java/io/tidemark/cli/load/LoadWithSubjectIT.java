package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code load --subject}. In JSON, ' stands for ". */
@Exhaustive
final class LoadWithSubjectIT {
    private static final String FILE = "orders.jsonl";
    private static final String FIELDS =
            "{'name':'time','type':{'type':'long','logicalType':'timestamp-millis'}},{'name':'id','type':'int'}";
    private static final String NOTE = ",{'name':'note','type':'string','default':''}";

    private static TidemarkServer server;

    private LoadRig rig;
    private String option;

    @BeforeAll
    static void start() {
        server = TidemarkServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createTopic(@TempDir Path directory) {
        rig = new LoadRig(server.url(), directory, 1);
        option = "--subject=" + rig.topic();
    }

    @Test
    void lineThatDoesNotFitStopsTheLoadBeforeItsFirstRecordUnlessItIsSkipped() {
        registerAvro(FIELDS);
        rig.append(FILE, lines(0, 2) + line(2).replace("id", "di"));

        assertThat(rig.load(FILE, option).err()).contains("line 3", "$.di: the record Order has no such field");
        assertThat(rig.records()).isEmpty();

        assertThat(rig.load(FILE, option, "--skip-bad").status()).isZero();
        assertThat(rig.records())
                .extracting(record -> record.at("/decoded_value/data") + "\n")
                .containsExactly(line(0), line(1));
    }

    @Test
    void interruptedLoadResumesWithItsSchemaAndTheNextFileGetsTheLatest() {
        int first = registerAvro(FIELDS);
        rig.append(FILE, lines(0, 300));
        rig.load(_ -> rig.records().isEmpty() ? Fate.FORWARD : Fate.FAIL_BEFORE, FILE, option);
        assertThat(rig.records().size()).isBetween(1, 299);
        int second = registerAvro(FIELDS + NOTE);

        rig.rename(FILE, FILE + ".1");
        rig.append(FILE, line(300));
        assertThat(rig.load(FILE + ".1", FILE, option).status()).isZero();

        assertThat(rig.records())
                .extracting(record -> record.at("/decoded_value/data/id") + " " + record.at("/decoded_value/schema_id"))
                .containsExactlyElementsOf(IntStream.rangeClosed(0, 300)
                        .mapToObj(i -> i + " " + (i < 300 ? first : second))
                        .toList());
    }

    @Test
    void grownFileKeepsItsSchemaAndSaysSoIfALineNeedsANewerOne() {
        registerAvro(FIELDS);
        rig.append(FILE, lines(0, 2));
        rig.load(FILE, option);
        registerAvro(FIELDS + NOTE);

        rig.append(FILE, line(2).replace("}", ",\"note\":\"a\"}"));

        assertThat(rig.load(FILE, option).err()).contains("$.note", "used that schema");
        assertThat(rig.load(FILE, option, "--again").status()).isZero();
        assertThat(rig.records()).hasSize(5);
    }

    @Test
    void followedLinesAreEncoded() {
        registerAvro(FIELDS);
        rig.append(FILE, line(0));

        rig.follow(
                pause -> {
                    if (pause == 1) {
                        rig.append(FILE, line(1));
                    }
                    return pause < 200 && rig.records().size() < 2;
                },
                FILE,
                option);

        assertThat(rig.records())
                .extracting(record -> record.at("/decoded_value/data/id").asInt(-1))
                .containsExactly(0, 1);
    }

    @Test
    void protobufSchemaGetsItsReferencesFromTheRegistry() {
        register(
                "shop/money.proto",
                "PROTOBUF",
                "syntax = 'proto3'; message Money { int32 cents = 1; }",
                JsonNodeFactory.instance.arrayNode());
        ArrayNode references = JsonNodeFactory.instance.arrayNode();
        references
                .addObject()
                .put("name", "shop/money.proto")
                .put("subject", "shop/money.proto")
                .put("version", 1);
        register(
                rig.topic(),
                "PROTOBUF",
                "syntax = 'proto3'; import 'shop/money.proto'; message Order { string time = 1; Money id = 2; }",
                references);
        String line = line(0).replace(":0}", ":{\"cents\":5}}");
        rig.append(FILE, line);

        rig.load(FILE, option, "--key=id.cents");

        assertThat(rig.records().get(0).at("/decoded_value/data") + "\n").isEqualTo(line);
        assertThat(rig.records().get(0).at("/key/data").asText()).isEqualTo("5");
    }

    @Test
    void missingSubjectAndCsvAreRefused() {
        rig.append("orders.csv", "time,id\n2026-01-01T00:00:00Z,1\n");
        assertThat(rig.load("orders.csv", option).err()).contains("There is no subject");

        registerAvro(FIELDS);
        assertThat(rig.load("orders.csv", option).err()).contains("--subject requires JSON objects");
    }

    private int registerAvro(String fields) {
        return register(
                rig.topic(),
                "AVRO",
                "{'type':'record','name':'Order','fields':[" + fields + "]}",
                JsonNodeFactory.instance.arrayNode());
    }

    private int register(String subject, String type, String schema, ArrayNode references) {
        ObjectNode body =
                JsonNodeFactory.instance.objectNode().put("schemaType", type).put("schema", schema.replace('\'', '"'));
        return rig.api()
                .registry()
                .register(subject, body.set("references", references))
                .id();
    }

    private static String lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(LoadWithSubjectIT::line).collect(Collectors.joining());
    }

    private static String line(int id) {
        return "{\"time\":\"" + Instant.parse("2025-12-01T00:00:00Z").plusSeconds(id) + "\",\"id\":" + id + "}\n";
    }
}
