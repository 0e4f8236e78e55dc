package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.record.Bytes;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads what {@code read} has exported from another server. In JSON, ' stands for ". */
@Exhaustive
final class LoadExportIT {
    private static final String FILE = "export.jsonl";
    private static final String PAYMENT = avro("{'name':'cents','type':'int'},{'name':'account','type':'int'}");
    private static final String ITEM = avro("{'name':'item','type':'int'},{'name':'count','type':'int'}");
    private static final String PAID = "{'cents':500,'account':7}";

    private final TidemarkServer sourceServer = TidemarkServer.start();
    private final TidemarkServer targetServer = TidemarkServer.start();
    private LoadRig source;
    private LoadRig target;
    private long timeMs;

    @BeforeEach
    void createTopics(@TempDir Path directory) {
        source = new LoadRig(sourceServer.url(), directory, 1);
        target = new LoadRig(targetServer.url(), directory, 1);
    }

    @AfterEach
    void stop() {
        sourceServer.close();
        targetServer.close();
    }

    @Test
    void idOfAnotherSchemaGetsOneWarningAndSubjectsEncodeKeyAndValueAnew() {
        register(source, "payments", PAYMENT);
        register(source, "names", "'string'");
        register(target, "items", ITEM);
        String record = "{'key':{'subject':'names','data':'ann'},'value':{'subject':'payments','data':" + PAID + "}}";
        write(record + record + "{'key':{'subject':'names','data':'bob'},'value':null}");
        export();

        assertThat(target.load(FILE, "--dry-run").err().lines())
                .satisfiesExactly(
                        key -> assertThat(key)
                                .contains(
                                        "line 1: the key names the schema 2, which this registry does not have",
                                        "--key-subject"),
                        value -> assertThat(value)
                                .contains(
                                        "line 1: the value names the schema 1, which is another schema here",
                                        " --subject"));

        register(target, "payments", PAYMENT);
        register(target, "names", "'string'");
        assertThat(target.load(FILE, "--subject=payments", "--dry-run").err())
                .contains("the key names")
                .doesNotContain("the value names");
        assertThat(target.load(FILE, "--subject=payments", "--key-subject=names")
                        .err())
                .isEmpty();
        assertThat(decoded()).containsExactly("'ann'" + PAID, "'ann'" + PAID, "'bob'");
    }

    @Test
    void everyRecordIsComparedAndEqualValuesGetNoWarning() {
        register(source, "colors", "{'type':'enum','name':'C','symbols':['RED','GREEN','BLUE']}");
        register(target, "colors", "{'type':'enum','name':'C','symbols':['RED','BLUE','GREEN']}");
        write("{'value':{'subject':'colors','data':'RED'}}");
        export();
        assertThat(target.load(FILE).err()).isEmpty();

        write("{'value':{'subject':'colors','data':'GREEN'}}");
        export();
        CommandResult second = target.load(FILE);

        assertThat(second.err()).contains("line 2: the value names the schema 1, which is another schema here");
        assertThat(second.out()).contains("Wrote 1 record");
    }

    @Test
    void registryThatMayNotBeReadGetsOneWarningAndTheLoadGoesOn() throws IOException {
        register(source, "payments", PAYMENT);
        write(("{'value':{'subject':'payments','data':" + PAID + "}}").repeat(3));
        export();
        try (UnreliableProxy proxy = new UnreliableProxy(targetServer.url().toString(), request -> Fate.FORWARD)) {
            proxy.refuse(403, request -> request.contains("/schemas/"));

            CommandResult result =
                    CommandResult.of("load", target.topic(), target.path(FILE).toString(), "--url=" + proxy.url());

            assertThat(result.status()).isZero();
            assertThat(result.err().lines())
                    .singleElement()
                    .asString()
                    .contains("whether it means the same here is unknown");
        }
        assertThat(target.records()).hasSize(3);
    }

    @Test
    void headerThatNamesTheOldSchemaIsCheckedAndDroppedWhenTheValueIsEncodedAnew() {
        UUID guid = UUID.fromString(
                register(source, "payments", PAYMENT).path("guid").asText());
        byte[] tag = ByteBuffer.allocate(17)
                .put((byte) 1)
                .putLong(guid.getMostSignificantBits())
                .putLong(guid.getLeastSignificantBits())
                .array();
        write("{'headers':[{'name':'__value_schema_id','value':'"
                + Base64.getEncoder().encodeToString(tag)
                + "'},{'name':'trace','text':'t'}],'value':{'type':'BINARY','data':'6AcO'}}");
        export();
        assertThat(target.load(FILE, "--dry-run").err()).contains(guid + ", which this registry does not have");

        register(target, "items", ITEM);
        register(target, "payments", PAYMENT);
        assertThat(target.load(FILE, "--dry-run").err()).isEmpty();
        target.load(FILE, "--subject=payments");

        assertThat(decoded()).containsExactly(PAID);
        assertThat(target.records().get(0).path("headers").findValuesAsText("name"))
                .containsExactly("trace");
    }

    @Test
    void grownExportKeepsTheSchemaOfItsKeysAndAnUndecodedValueIsABadRow() {
        String id = "{'name':'id','type':'int'}";
        register(source, "ids", avro(id));
        register(target, "ids", avro(id));
        write("{'key':{'subject':'ids','data':{'id':1}},'value':{'type':'BINARY','data':'AAAAAAEAAQ=='}}");
        export();
        assertThat(target.load(FILE, "--subject=ids").err())
                .contains("line 1: --subject needs JSON", "could not decode");
        target.load(FILE, "--key-subject=ids");
        register(target, "ids", avro(id + ",{'name':'shop','type':'int','default':0}"));

        write("{'key':{'subject':'ids','data':{'id':2}},'value':null}");
        export();

        assertThat(target.load(FILE, "--key-subject=ids").out()).contains("Wrote 1 record");
        assertThat(decoded()).containsExactly("{'id':1}", "{'id':2}");
    }

    @Test
    void abortedRecordsAreLeftOutAndCounted() {
        writeAborted("refund");
        export();
        assertThat(target.load(FILE).err()).contains("no records, except aborted ones, which are left out: 1");
        writeTexts("tea");
        writeAborted("refund");
        writeTexts("rice");
        export();

        assertThat(target.load(FILE).out()).contains("left out aborted records: 2", "Wrote 2 records");
        assertThat(target.load(FILE).out()).contains("Wrote 0 records");
        assertThat(target.values()).containsExactly("tea", "rice");
    }

    @Test
    void exportThatAnEarlierReleaseHasLoadedIsKnownAndGetsNoFurtherAbortedRecord() {
        writeTexts("tea");
        writeAborted("old");
        writeTexts("rice");
        export();
        target.loadAsEarlierReleases(FILE);
        assertThat(target.load(FILE).out())
                .contains("an earlier release has loaded as committed: 1", "Wrote 0 records");

        for (String next : List.of("salt", "milk", "jam")) {
            writeAborted("new");
            writeTexts(next);
            export();
            assertThat(target.load(FILE).out()).contains("Wrote 1 record");
        }

        assertThat(target.values()).containsExactly("tea", "old", "rice", "salt", "milk", "jam");
    }

    @Test
    void nightlyPipeAfterADeletionIsRefusedWithTheWayToCopy() {
        writeTexts("tea", "rice", "salt");
        assertThat(pipe(target.topic()).status()).isZero();
        post("/topics/" + source.topic() + "/records:delete", "{'partitions':[{'partition_id':0,'before_offset':1}]}");
        writeTexts("milk");

        CommandResult second = pipe(target.topic());

        assertThat(second.status()).isEqualTo(1);
        assertThat(second.err()).contains("--again doubles", "docs/copy.md");
    }

    @Test
    void newTopicOfAnExportIsNotTakenForASlipOfTyping() {
        target.api().createTopic("odd", Optional.empty(), Map.of());
        writeTexts("tea");

        CommandResult result = pipe("odd2");

        assertThat(result.out()).contains("Created the topic odd2");
        assertThat(result.err()).isEmpty();
    }

    private CommandResult pipe(String topic) {
        return CommandResult.withInput(
                read().getBytes(UTF_8), () -> CommandResult.of("load", topic, "-", "--url=" + targetServer.url()));
    }

    private void export() {
        target.overwrite(FILE, read());
        target.pass(Duration.ofMinutes(2));
    }

    private String read() {
        return CommandResult.of(
                        "read", source.topic(), "--uncommitted", "--format=jsonl", "--url=" + sourceServer.url())
                .out();
    }

    private List<String> decoded() {
        return target.records().stream()
                .map(record ->
                        (record.at("/decoded_key/data") + "" + record.at("/decoded_value/data")).replace('"', '\''))
                .toList();
    }

    private void writeTexts(String... texts) {
        Stream.of(texts).forEach(text -> write("{'value':{'type':'STRING','data':'" + text + "'}}"));
    }

    private void writeAborted(String text) {
        String producer = post("/producers", "{'transactional_id':'shop'}").replaceAll("[{}]", "");
        write("{'partition_id':0,'transactional_id':'shop','base_sequence':0," + producer
                + ",'value':{'type':'STRING','data':'" + text + "'}}");
        post("/transactions/shop:end", "{" + producer + ",'committed':false}");
    }

    /** The clock of the rig is in the past, so the records must be too. */
    private void write(String records) {
        assertThat(post(
                                "/topics/" + source.topic() + "/records",
                                records.replaceAll("(^|(?<=}))\\{", "{'timestamp':" + ++timeMs + ","))
                        .lines())
                .isNotEmpty()
                .allMatch(line -> line.contains("\"error_code\":200"));
    }

    private String post(String path, String json) {
        return Bytes.wrap(source.api()
                        .bytes(new ApiCall(
                                "POST",
                                path,
                                Map.of("Content-Type", "application/json"),
                                Bytes.utf8(json.replace('\'', '"')),
                                /* isRepeatable= */ false)))
                .utf8();
    }

    private static JsonNode register(LoadRig rig, String subject, String schema) {
        return rig.api()
                .registry()
                .register(subject, JsonNodeFactory.instance.objectNode().put("schema", schema.replace('\'', '"')));
    }

    private static String avro(String fields) {
        return "{'type':'record','name':'R','fields':[" + fields + "]}";
    }
}
