package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how records are written and read with schemas. In JSON, ' stands for ". */
abstract class SchemaRecordsTest {
    private static final String RECORDS = TOPICS + "/orders/records";
    private static final String FETCH = TOPICS + "/orders/partitions/0/records?offset=0";
    private static final String ORDER = "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'}]}";

    /** Each element has one byte, and 100 KB of JSON. */
    private static final String WIDE =
            "{'type':'array','items':{'type':'enum','name':'E','symbols':['" + "S".repeat(100_000) + "']}}";

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector faults = new FaultInjector();

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(faults), env.clock());

    /** The requests and the message indexes are those of Confluent's Java serializer for an M.B. */
    @ParameterizedTest
    @CsvSource({"?normalize=true, '', 040002", "?normalize=false, '', 040004", "?normalize=true, '\"id\":1,', 040004"})
    void nestedMessageAfterAMapIsReadAsItsClientHasNumberedIt(String query, String importedId, String indexes) {
        String body = "\"schemaType\":\"PROTOBUF\",\"schema\":" + text("""
                syntax = 'proto3';

                message M {
                  repeated .M.MEntry m = 1;

                  message MEntry {
                    option map_entry = true;

                    string key = 1;
                    string value = 2;
                  }
                  message A {
                    int32 a = 1;
                  }
                  message B {
                    int32 b = 1;
                  }
                }
                """) + "}";
        boolean isImport = !importedId.isEmpty();
        api.send(
                "PUT",
                "/mode",
                Map.of("content-type", "application/json"),
                quoted(isImport ? "{'mode':'IMPORT'}" : "{'mode':'READWRITE'}"));

        int id = api.post("/subjects/orders-value/versions" + query, "{" + importedId + body)
                .json()
                .path("id")
                .intValue();
        append(Optional.empty(), tagged(id, indexes + "0807"));

        assertThat(api.get(FETCH).json().at("/data/0/decoded_value/data")).isEqualTo(json("{'b':7}"));
        assertThat(api.post("/subjects/orders-value" + (isImport ? "" : query), "{" + body)
                        .json()
                        .path("id")
                        .intValue())
                .isEqualTo(id);
    }

    @Test
    void dataWithoutATypeGetsTheLatestSchemaOfTheTopic() {
        api.post("/subjects/orders-value/versions", "{\"schema\":\"\\\"long\\\"\"}");

        ApiResponse response = api.postAsTyped(RECORDS, "application/json", "{\"value\":{\"data\":7}}");

        assertThat(response.json().at("/value/type").asText())
                .as(response.text())
                .isEqualTo("AVRO");
        assertThat(api.get(FETCH).json().at("/data/0/decoded_value/data").intValue())
                .isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "AVRO | " + ORDER + " | {'id':9007199254740993} | AAAAAAGCgICAgICAIA==",
                "JSONSCHEMA | {'required':['id']} | {'id':1.10} | AAAAAAF7ImlkIjoxLjEwfQ==",
                "PROTOBUF | syntax = 'proto3'; message Order { int32 order_id = 1; } | {'order_id':5} | AAAAAAEACAU="
            })
    void producedDataIsStoredInTheWireFormatAndReadBesideItsBytes(
            String type, String schema, String data, String stored) {
        JsonNode report = post("{'value':{'type':'" + type + "','schema':" + text(schema) + ",'data':" + data + "}}")
                .json();

        assertThat(report.path("value"))
                .isEqualTo(json("{'type':'%s','subject':'orders-value','schema_id':1,'schema_version':1,'size':%d}"
                        .formatted(type, Base64.getDecoder().decode(stored).length)));
        for (String path : List.of(FETCH, RECORDS)) {
            JsonNode record = api.get(path).json().at("/data/0");
            assertThat(record.at("/value/data").asText()).isEqualTo(stored);
            assertThat(record.path("decoded_value"))
                    .isEqualTo(json("{'type':'" + type + "','schema_id':1,'data':" + data + "}"));
            assertThat(record.has("decoded_key")).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'type':'AVRO' | 2",
                "'schema_version':1 | 1",
                "'schema_id':3 | 3",
                "'subject':'other' | 3",
                "'subject':'orders-value','schema_id':1,'type':'avro' | 1"
            })
    void fieldsSelectTheSchemaAndTheDefaultIsTheLatestOfTheTopic(String fields, int id) {
        register("orders-value", "'int'");
        register("orders-value", "'long'");
        register("other", "'double'");

        ApiResponse response =
                api.postAsTyped(RECORDS, "application/json", quoted("{'value':{" + fields + ",'data':1}}"));

        assertThat(response.json().at("/value/schema_id").intValue()).isEqualTo(id);
        assertThat(api.get(FETCH).json().at("/data/0/decoded_value/schema_id").intValue())
                .isEqualTo(id);
    }

    @Test
    void keyUsesItsOwnSubjectAndNullIsATombstone() {
        register("orders-key", "'string'");

        api.post(
                RECORDS + ":batch",
                quoted("{'entries':[{'id':'a','key':{'type':'AVRO','data':'k'},'value':{'type':'AVRO'}}]}"));

        JsonNode record = api.get(FETCH).json().at("/data/0");
        assertThat(record.at("/decoded_key/data").asText()).isEqualTo("k");
        assertThat(record.at("/value/data").isNull()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'type':'AVRO','data':{'id':1,'typo':2} | 40000 | data does not match schema 1: $.typo: the record Order has no such field",
                "'type':'AVRO','data':{'id':1.5} | 40000 | data does not match schema 1: $.id: expected a 64-bit integer",
                "'type':'PROTOBUF','data':{} | 40000 | type must be AVRO",
                "'type':'JSON','schema_id':1,'data':{} | 40000 | schema_id is only for the types",
                "'schema_id':1,'schema_version':1,'data':{} | 40000 | schema, schema_id and schema_version are mutually exclusive",
                "'schema':'{}','data':{} | 40000 | type is missing",
                "'subject':'none','data':{} | 40401 | There is no subject",
                "'schema_version':2,'data':{} | 40402 | The subject",
                "'schema_id':2,'data':{} | 40403 | There is no schema with the id 2",
                "'type':'AVRO','schema':'{','data':{} | 42201 | The schema is invalid",
                "'type':'AVRO','schema':'[]','data':{} | 409 | The schema is incompatible"
            })
    void badRecordFailsTheRequestWithItsPositionAndCause(String fields, int code, String message) {
        register("orders-value", ORDER);

        JsonNode error = post("{'value':{'type':'AVRO','data':{'id':1}}}{'value':{" + fields + "}}")
                .json();

        assertThat(error.path("error_code").intValue()).isEqualTo(code);
        assertThat(error.path("message").asText()).startsWith("Record 2, value: " + message);
        assertThat(error.path("field").asText()).isEqualTo("value");
        assertThat(error.path("reason").asText()).startsWith(message);
        assertThat(api.get(FETCH).json().path("data")).isEmpty();
    }

    @Test
    void missingTopicLeavesNoSubjectBehind() {
        ApiResponse response =
                api.post(TOPICS + "/typo/records", quoted("{'value':{'type':'JSONSCHEMA','schema':'{}','data':1}}"));

        assertThat(response.status()).isEqualTo(404);
        assertThat(api.tidemark().registryStore().subjects()).isEmpty();
    }

    @Test
    void recordsThatGrowFarBeyondTheirJsonAreRefusedAndGiveTheirMemoryBack() {
        register(
                "orders-value",
                "{'type':'record','name':'R','fields':[{'name':'a','type':'string','default':'" + "x".repeat(200_000)
                        + "'}]}");
        String record = "{'value':{'type':'AVRO','data':{}}}";

        assertThat(post(record.repeat(5_000)).status()).isEqualTo(413);
        assertThat(post(record).json().path("error_code").intValue()).isEqualTo(200);
    }

    @Test
    void encodingEndsWithTheTimeOfTheRequest() {
        register("orders-value", ORDER);
        faults.beforeFirst(SchemaRecordsTest::isForRegistry, () -> env.passes(Duration.ofSeconds(30)));

        ApiResponse response = post("{'value':{'type':'AVRO','data':{'id':1}}}".repeat(2));

        assertThat(response.json().path("message").asText()).startsWith("There was not enough time to encode");
    }

    @Test
    void undecodableRecordComesAsBytesAndTheFormatBinaryOmitsDecoding() {
        register("orders-value", ORDER);
        append(Optional.of(tagged(1, "02")), tagged(1, "80"));
        append(Optional.empty(), tagged(7, "02"));

        for (String path : List.of(FETCH + "&", RECORDS + "?")) {
            JsonNode records = api.get(path + "value_format=auto").json().path("data");
            assertThat(records.at("/0/value/data").asText()).isEqualTo("AAAAAAGA");
            assertThat(records.at("/0/decoded_value"))
                    .isEqualTo(json("{'type':'AVRO','schema_id':1,'error':'$.id: the data ends too early'}"));
            assertThat(records.get(1).has("decoded_value")).isFalse();

            JsonNode binary = api.get(path + "value_format=binary").json().at("/data/0");
            assertThat(binary.has("decoded_value")).isFalse();
            assertThat(binary.at("/decoded_key/data/id").intValue()).isOne();
        }
    }

    @Test
    @Exhaustive
    void decodedSizesEndAnAnswerAndARecordThatFitsOnlyWithoutThemGetsAnError() {
        register("wide", WIDE);
        Bytes large = tagged(1, "46" + "00".repeat(36));
        append(Optional.empty(), large);
        append(Optional.of(large), large);

        JsonNode page = api.get(RECORDS).json();
        assertThat(page.path("data")).hasSize(1);
        assertThat(api.get(FETCH).json().path("data")).hasSize(1);

        for (String path :
                List.of(RECORDS + "?page_token=" + page.path("next_page_token").asText(), FETCH.replace("=0", "=1"))) {
            JsonNode record = api.get(path).json().at("/data/0");
            assertThat(record.at("/decoded_key/data").size()).isEqualTo(35);
            assertThat(record.at("/decoded_value/error").asText()).endsWith("too large for a response");
        }
    }

    @Test
    void knownIdAndRecordsWithoutSchemasCostNoRequestToTheRegistry() {
        register("orders-value", ORDER);
        post("{'value':{'type':'AVRO','data':{'id':1}}}");
        faults.fail(SchemaRecordsTest::isForRegistry);

        String body = "{'value':{'schema_id':1,'data':{'id':2}}}{'value':{'type':'STRING','data':'a'}}";
        assertThat(api.postAsTyped(RECORDS, "application/json", quoted(body)).values())
                .isNotEmpty()
                .allMatch(report -> report.path("error_code").intValue() == 200);
        append(
                Optional.of(Bytes.wrap(
                        ByteBuffer.allocate(Long.BYTES).putLong(4_711).array())),
                Bytes.utf8("{}"));

        assertThat(api.get(FETCH).json().at("/data/1/decoded_value/data/id").intValue())
                .isEqualTo(2);
        assertThat(api.get(RECORDS).json().path("data")).hasSize(4);
    }

    @Test
    void failingRegistryGives503AndNeverARecordWithoutItsJson() {
        register("orders-value", ORDER);
        append(Optional.empty(), tagged(1, "02"));
        faults.fail(SchemaRecordsTest::isForRegistry);

        assertThat(api.get(FETCH).status()).isEqualTo(503);
        assertThat(api.get(RECORDS).status()).isEqualTo(503);
        assertThat(post("{'value':{'type':'AVRO','data':{'id':1}}}").status()).isEqualTo(503);
    }

    @Test
    void validatingTopicRefusesEachInvalidRecordAndEachBatchWithOne() {
        register("orders-value", ORDER);
        api.send(
                "PUT",
                TOPICS + "/orders/configs/tidemark.schema.validate",
                Map.of("content-type", "application/json"),
                quoted("{'value':'true'}"));

        List<JsonNode> reports =
                post("{'value':{'type':'JSON','data':{'id':1}}}{'value':{'type':'AVRO','data':{'id':1}}}")
                        .values();
        ApiResponse batch = api.sendBinary(
                "POST",
                TOPICS + "/orders/partitions/0/records",
                Map.of("content-type", "application/octet-stream"),
                batch(Optional.empty(), tagged(1, "80")).toByteArray());

        assertThat(reports)
                .extracting(report -> report.path("error_code").intValue())
                .containsExactly(42200, 40900);
        assertThat(batch.json().path("kafka_error").asText()).isEqualTo("INVALID_RECORD");
        assertThat(batch.json().at("/record_errors/0/message").asText()).contains("$.id: the data ends too early");
    }

    @Test
    void subscriptionKeepsItsSettingDecode() {
        String path = TOPICS + "/orders/subscriptions/billing";
        api.send("PUT", path, Map.of("content-type", "application/json"), quoted("{'function':'arn:f','decode':true}"));

        assertThat(api.get(path).json().path("decode").booleanValue()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            4711        | search_in=all    | 0 2
            4711        | search_in=auto   | 0 2
            4711        | search_in=stored | 2
            4711        | value_format=binary | 0 2
            'id':47     | search_in=auto   | 0
            'id': 4711} | search_in=auto   | 0
            I           | search_in=all    | ``
            I           | search_in=stored | 0
            Ä 😀        | search_in=all    | 1
            ä 😀        | search_in=all    | ``
            ä 😀        | ignore_case=true | 1
            say 'C:\\x' | search_in=all    | 1
            trace       | search_in=all    | 0 2
            web         | search_in=all    | 0 2
            web         | search_in=auto   | 0
            web         | search_in=stored | ``
            text        | search_in=all    | ``
            broken      | search_in=all    | 3
            base64:/wA  | search_in=all    | 2
            /wA         | search_in=all    | ``
            """)
    @Exhaustive
    void searchFindsTheTextThatIsShown(String text, String more, String offsets) {
        register("orders-value", ORDER);
        register("orders-key", "'string'");
        String headers = "'headers':[{'name':'trace','text':'web'},{'name':'none'},{'name':'__text','value':''}]";
        post("{'value':{'type':'AVRO','data':{'id':4711}}," + headers + "}");
        post("{'key':{'type':'AVRO','data':'Ä 😀 say \\'C:\\\\x\\''}}");
        post("{'key':{'type':'BINARY','data':'/wAB'},'value':{'type':'STRING','data':'no. 4711'}," + headers + "}");
        append(Optional.empty(), Bytes.concat(List.of(tagged(2, "7e"), Bytes.utf8("broken"))));

        assertThat(search(quoted(text), more)).isEqualTo(offsets);
    }

    @Test
    @Exhaustive
    void recordsThatFailAfterMegabytesEndTheirAnswerAndKeepTheirOwnError() {
        register("wide", WIDE);
        for (int i = 0; i < 14; i++) {
            append(Optional.empty(), tagged(1, "46" + "00".repeat(35)));
        }

        for (String path : List.of(FETCH, RECORDS)) {
            JsonNode page = api.get(path).json();
            assertThat(page.path("data").size()).isBetween(1, 12);
            assertThat(page.path("data").findValuesAsText("error"))
                    .isNotEmpty()
                    .allMatch(error -> error.contains("ends too early"));
            assertThat(page.has("next_page_token")
                            || page.path("next_offset").intValue()
                                    == page.path("data").size())
                    .isTrue();
        }
    }

    @Test
    @Exhaustive
    void matchAfterMoreFailuresThanOneAnswerDecodesIsFound() {
        register("wide", WIDE);
        register("orders-value", ORDER);
        for (int i = 0; i < 13; i++) {
            append(Optional.empty(), tagged(1, "46" + "00".repeat(35)));
        }
        post("{'value':{'type':'AVRO','data':{'id':4711}}}");

        assertThat(api.get(RECORDS + "?search=4711").json().path("data")).isEmpty();
        assertThat(search("4711", "")).isEqualTo("13");
    }

    @ParameterizedTest
    @CsvSource({
        "value, 1, 80, (cannot be decoded: $.id: the data ends too early)",
        "value, 4711, 02, (the registry has no schema with the id 4711)",
        "key, 1, 80, (cannot be decoded: $.id: the data ends too early)",
        "key, 1, 808080, (cannot be decoded: $.id: the data ends too early)",
        "key, 7, 046575, (the registry has no schema with the id 7)"
    })
    void conditionOnAFieldCountsAndNamesARecordThatCannotBeDecoded(String part, int id, String hex, String cause) {
        register("orders-value", ORDER);
        append(Optional.of(tagged(1, "02")), tagged(1, "02"));
        append(Optional.of(tagged(id, hex)), tagged(id, hex));
        // Neither a text nor a small long names a schema.
        append(Optional.of(Bytes.utf8("text")), Bytes.utf8("text"));
        append(Optional.of(tagged(0, "000007")), tagged(0, "000007"));

        for (String condition : List.of("=1", ">0", "!=2", "=x", "=null")) {
            for (String more : List.of("", ",'stats':{'results':[]}", ",'stats':{'results':[{'sum':'id'}]}")) {
                JsonNode page = api.post(
                                RECORDS + ":read", quoted("{'where':'" + part + ".id" + condition + "'" + more + "}"))
                        .json();

                assertThat(page.at("/uncompared/count").asInt()).as("%s", page).isOne();
                assertThat(page.at("/uncompared/example/field").asText()).isEqualTo(part);
                assertThat(page.at("/uncompared/example/value").asText()).isEqualTo(cause);
                assertThat(page.path("too_large")).isEmpty();
            }
        }
        assertThat(api.get(RECORDS + "?where=" + part + ".id=1").json().path("data"))
                .hasSize(1);
    }

    @Test
    void recordThatCannotBeDecodedIsNotCountedIfAnotherConditionDecides() {
        append(Optional.of(Bytes.utf8(quoted("{'k':1}"))), tagged(7, "02"));

        JsonNode ruledOut = api.post(RECORDS + ":read", quoted("{'where':'id=1 and key.k=2'}"))
                .json();
        JsonNode found = api.post(RECORDS + ":read", quoted("{'where':'id=1 or key.k=1'}"))
                .json();

        assertThat(ruledOut.get("data")).isEmpty();
        assertThat(found.get("data")).hasSize(1);
        assertThat(List.of(ruledOut, found)).noneMatch(page -> page.has("uncompared"));
    }

    @Test
    void statsNameAMissingSchema() {
        append(Optional.empty(), tagged(7, "02"));

        JsonNode page = api.post(RECORDS + ":read", quoted("{'stats':{'results':[{'sum':'id'}]}}"))
                .json();

        assertThat(page.at("/uncompared/example/value").asText())
                .isEqualTo("(the registry has no schema with the id 7)");
    }

    @Test
    void matchAfterMoreUnknownSchemasThanOneAnswerAsksForIsFound() {
        register("orders-value", ORDER);
        for (int i = 0; i < 130; i++) {
            String guid = Base64.getEncoder().encodeToString(HexFormat.of().parseHex("01%032x".formatted(i)));
            post("{'value':{'type':'STRING','data':'a'},'headers':[{'name':'__value_schema_id','value':'" + guid
                    + "'}]}");
        }
        append(Optional.empty(), tagged(1, "ce49"));

        assertThat(search("4711", "")).isEqualTo("130");
    }

    @Test
    @Exhaustive
    void searchOfSmallRecordsWithMuchJsonEndsItsAnswer() {
        register("wide", WIDE);
        NewRecord large = new NewRecord(
                env.clock().millis(), Optional.empty(), Optional.of(tagged(1, "46" + "00".repeat(36))), List.of());
        TestEnvironment.value(TopicEnvironment.produce(
                env.process(), 0, BatchWriter.plain(Collections.nCopies(1_000, large), Optional.empty())));

        assertThat(api.get(RECORDS + "?search=x").json().has("next_page_token")).isTrue();
        assertThat(api.get(FETCH + "&search=x").json().path("next_offset").intValue())
                .isBetween(1, 40);
    }

    @Test
    void tokenOfASearchFitsOnlyThatSearch() {
        post("{'value':{'type':'STRING','data':'ab'}}".repeat(2));
        String next = RECORDS + "?page_token="
                + api.get(RECORDS + "?search=a&limit=1")
                        .json()
                        .path("next_page_token")
                        .asText();

        assertThat(api.get(next + "&search=a").json().path("data")).hasSize(1);
        for (String other : List.of("", "&search=b", "&contains=a", "&search=a&search_in=auto")) {
            assertThat(api.get(next + other).json().path("message").asText()).contains("for another query");
        }
    }

    /** Returns the offsets of all matches, on which the routes of the topic and of the partition agree. */
    private String search(String text, String more) {
        String query = more + "&search=" + URLEncoder.encode(text, UTF_8).replace("+", "%20");
        StringJoiner inRange = new StringJoiner(" ");
        String token = "";
        do {
            JsonNode page =
                    api.get(RECORDS + "?" + query + "&page_token=" + token).json();
            page.required("data")
                    .forEach(record -> inRange.add(record.path("offset").asText()));
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());
        StringJoiner fetched = new StringJoiner(" ");
        JsonNode page = json("{'next_offset':0}");
        do {
            page = api.get(FETCH.replace("=0", "=" + page.path("next_offset")) + "&limit=1&" + query)
                    .json();
            page.required("data")
                    .forEach(record -> fetched.add(record.path("offset").asText()));
        } while (!page.path("next_offset").equals(page.path("high_watermark")));
        assertThat(fetched).hasToString(inRange.toString());
        return inRange.toString();
    }

    private static boolean isForRegistry(StoreCall call) {
        return !call.isForObjects() && call.key().startsWith("R");
    }

    private void register(String subject, String avro) {
        new SchemaRegistry(env.process().registryStore())
                .registrar()
                .register(subject, new SchemaDefinition(SchemaType.AVRO, quoted(avro), List.of()));
    }

    private void append(Optional<Bytes> key, Bytes value) {
        TestEnvironment.value(TopicEnvironment.produce(env.process(), 0, batch(key, value)));
    }

    private Bytes batch(Optional<Bytes> key, Bytes value) {
        return BatchWriter.plain(
                List.of(new NewRecord(env.clock().millis(), key, Optional.of(value), List.of())), Optional.empty());
    }

    private static Bytes tagged(int id, String hex) {
        return Bytes.wrap(HexFormat.of().parseHex("00%08x%s".formatted(id, hex)));
    }

    private ApiResponse post(String body) {
        return api.post(RECORDS, quoted(body));
    }

    private static String text(String schema) {
        return TextNode.valueOf(quoted(schema)).toString();
    }

    private static JsonNode json(String text) {
        return StrictJsonMapper.read(quoted(text));
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }
}
