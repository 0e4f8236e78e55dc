package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.NOW;
import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script system-tests/log-senders/run sends such requests with the SDKs of OpenTelemetry. */
abstract class OtlpLogsTest {
    private static final String OTLP = LogTopic.PATH + "/otlp/v1/logs";
    private static final String PROTOBUF = "application/x-protobuf";

    private static final String FULL_JSON = quoted("""
        {'resourceLogs':[{'scopeLogs':[{'logRecords':[{
            'timeUnixNano':'1777633200123456789','observedTimeUnixNano':1777633201000000000,
            'severityNumber':18,'severityText':'Severe','eventName':'order.failed','flags':1,
            'traceId':'5B8EFFF798038103D269B633813FC60C','spanId':'eee19b7ec3c1b174',
            'body':{'stringValue':'db timeout'},'droppedAttributesCount':2,'later':{'field':[1]},
            'attributes':[
              {'key':'http.response.status_code','value':{'intValue':500}},
              {'value':{'intValue':'-9223372036854775807'},'key':'order.id'},
              {'key':'ratio','value':{'doubleValue':0.25}},
              {'key':'nan','value':{'doubleValue':'NaN'}},
              {'key':'raw','value':{'bytesValue':'AP8='}},
              {'key':'tags','value':{'arrayValue':{'values':[{'boolValue':false},{}]}}},
              {'key':'user','value':{'kvlistValue':{'values':[{'key':'name','value':{'stringValue':''}}]}}}]}],
          'scope':{'name':'orders','version':'1.2','attributes':[{'key':'a','value':{'boolValue':true}}]},'schemaUrl':'s'}],
          'schemaUrl':'r','resource':{'attributes':[{'key':'service.name','value':{'stringValue':'checkout'}}]}}]}""");

    private static final String FULL_RECORD = quoted("""
        {'service':'checkout','time':'2026-05-01T11:00:00.123456789Z','severity':'ERROR','body':'db timeout',\
        'event_name':'order.failed','trace_id':'5b8efff798038103d269b633813fc60c','span_id':'eee19b7ec3c1b174',\
        'attributes':{'http.response.status_code':500,'order.id':-9223372036854775807,'ratio':0.25,'nan':'NaN',\
        'raw':'AP8=','tags':[false,null],'user':{'name':''}},'dropped_attributes_count':2,'severity_number':18,\
        'severity_text':'Severe','flags':1,'observed_time':'2026-05-01T11:00:01Z',\
        'scope':{'name':'orders','version':'1.2','attributes':{'a':true},'schema_url':'s'},\
        'resource_schema_url':'r','resource':{'service.name':'checkout'}}""");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    private final LogTopic logs = new LogTopic(api);

    @ParameterizedTest
    @CsvSource({"/v1/logs", LogTopic.PATH + "/otlp", LogTopic.PATH + "/v1/logs"})
    void wrongPathOfAnExporterGetsTheRightOne(String path) {
        ApiResponse response = api.send("POST", path, Map.of("content-type", "application/json"), "{}");

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.json().path("message").asText()).contains("/topics/TOPIC/otlp/v1/logs");
    }

    @Test
    void halfOfASurrogatePairInJsonIsReplaced() {
        sendJson(quoted(
                "{'resourceLogs':[{'scopeLogs':[{'logRecords':[{'body':{'stringValue':'😀 cut \\ud83d'}}]}]}]}"));

        assertThat(logs.values()).singleElement().asString().contains("😀 cut \uFFFD");
    }

    @Test
    void logInJsonBecomesOneRecordWithItsOwnTime() {
        ApiResponse response = sendJson(FULL_JSON);

        assertThat(response.text()).isEqualTo("{}");
        assertThat(logs.values()).containsExactly(FULL_RECORD);
        assertThat(logs.times()).containsExactly(Instant.parse("2026-05-01T11:00:00.123Z"));
    }

    @Test
    void logInCompressedProtobufBecomesTheSameRecord() {
        ApiResponse response = api.sendBinary(
                "POST",
                OTLP,
                Map.of("content-type", PROTOBUF, "content-encoding", "gzip", "accept", "application/json"),
                LogTopic.gzip(fullProtobuf().toByteArray()));

        assertThat(response.type()).isEqualTo(PROTOBUF);
        assertThat(response.body().isEmpty()).isTrue();
        assertThat(logs.values()).containsExactly(FULL_RECORD);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        severity=ERROR                               | 1
        service=checkout                             | 1
        body=db timeout                              | 1
        trace_id=5b8efff798038103d269b633813fc60c    | 1
        attributes.http.response.status_code>=500    | 1
        attributes.http.response.status_code>500     | 0
        attributes.order.id=-9223372036854775807     | 1
        attributes.order.id=-9223372036854775806     | 0
        resource.service.name=checkout               | 1
        """)
    void conditionsReachEachFieldAlsoIfItsNameHasDots(String condition, int matches) {
        sendJson(FULL_JSON);

        assertThat(read("where", condition).path("data")).hasSize(matches);
    }

    @Test
    void statsGroupByAndSumAttributesWhoseNamesHaveDots() {
        sendJson(FULL_JSON);
        sendJson(FULL_JSON);

        JsonNode page = read(
                "stats",
                quoted(
                        "{'group_by':['resource.service.name'],'results':[{'sum':'attributes.http.response.status_code'}]}"));

        assertThat(page.path("rows")).singleElement().asString().contains("checkout", "1000");
    }

    @Test
    void logWithoutAUsableTimeGetsItsObservedTimeOrItsArrivalTime() {
        sendJson(request(
                "{'timeUnixNano':'0','observedTimeUnixNano':'1777633200000000000'}",
                "{'traceId':'00000000000000000000000000000000','body':null}",
                "{'timeUnixNano':'18446744073709551615'}",
                "{'timeUnixNano':'noon'}",
                "{'timeUnixNano':1e999}",
                "{'timeUnixNano':'1777644000000000000'}"));

        assertThat(logs.times()).containsExactly(Instant.parse("2026-05-01T11:00:00Z"), NOW, NOW, NOW, NOW, NOW);
        assertThat(logs.values().subList(1, 4))
                .containsExactly("{}", "{\"time\":\"2554-07-21T23:34:33.709551615Z\"}", "{\"time\":\"noon\"}");
    }

    @Test
    void eachLogGetsItsOwnResourceAndScope() {
        String service = "'resource':{'attributes':[{'key':'service.name','value':{'stringValue':'%s'}}]}";

        sendJson(quoted("{'resource_logs':[{" + service.formatted("a")
                + ",'scope_logs':[{'scope':{'name':'x'},'log_records':[{}]},{'log_records':[{'severity_text':'note'}]}]},"
                + "{'scopeLogs':[{'logRecords':[{}]}]}]}"));

        assertThat(logs.values())
                .containsExactly(
                        quoted("{'service':'a','scope':{'name':'x'},'resource':{'service.name':'a'}}"),
                        quoted("{'service':'a','severity':'note','severity_text':'note',"
                                + "'resource':{'service.name':'a'}}"),
                        "{}");
    }

    @Test
    void invalidTextDoesNotCostTheBatch() {
        sendProtobuf(protobufRequest(bytes(5, bytes(1, ByteString.fromHex("4bf66c6e")))));
        sendJson(request("{'body':{'stringValue':'cut \\ud83d'}}"));

        assertThat(logs.values()).containsExactlyInAnyOrder("{\"body\":\"K\uFFFDln\"}", "{\"body\":\"cut \uFFFD\"}");
    }

    @ParameterizedTest
    @CsvSource({"x-request-id, 30", "idempotency-key, 2"})
    void logsThatAreTooLargeAreAPartialSuccessAndTheOthersKeepTheirOrder(String header, int count) {
        logs.configure("max.message.bytes", 200);
        List<String> small =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        String[] bodies = small.stream()
                .map(text -> logWithBody(text) + "," + logWithBody("x".repeat(200)))
                .toArray(String[]::new);

        ApiResponse response =
                api.send("POST", OTLP, Map.of("content-type", "application/json", header, "1"), request(bodies));

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.json().at("/partialSuccess/rejectedLogRecords").asInt())
                .isEqualTo(count);
        assertThat(response.json().at("/partialSuccess/errorMessage").asText()).contains("max.message.bytes");
        assertThat(bodies()).isEqualTo(small);
        assertThat(logs.partitions()).hasSize(1);
    }

    @Test
    void logThatIsNestedTooDeeplyIsAPartialSuccess() throws InvalidProtocolBufferException {
        ByteString deep = text(1, "leaf");
        for (int i = 0; i < 5_000; i++) {
            deep = bytes(5, bytes(1, deep));
        }

        ApiResponse response = sendProtobuf(protobufRequest(bytes(5, deep), bytes(5, text(1, "good"))));

        UnknownFieldSet partial = UnknownFieldSet.parseFrom(
                parse(response).getField(1).getLengthDelimitedList().getFirst());
        assertThat(partial.getField(1).getVarintList()).containsExactly(1L);
        assertThat(bodies()).containsExactly("good");
    }

    @Test
    @Exhaustive
    void requestWhoseResourceIsCopiedToManyMegabytesKeepsItsOrderInOnePartition() {
        List<String> texts = IntStream.range(0, 130).mapToObj(Integer::toString).toList();

        sendJson(withLargeResource(
                request(texts.stream().map(OtlpLogsTest::logWithBody).toArray(String[]::new))));

        assertThat(bodies()).isEqualTo(texts);
        assertThat(logs.partitions()).hasSize(1);
    }

    @Test
    void requestAboveALimitReturns413AndStoresNothing() {
        String[] many =
                Collections.nCopies(HttpLimits.MAX_LOG_RECORDS + 1, "{}").toArray(String[]::new);
        byte[] zipped = LogTopic.gzip(new byte[HttpLimits.MAX_BINARY_BYTES + 1]);

        assertThat(List.of(
                        sendJson(request(many)),
                        sendJson(withLargeResource(request(Arrays.copyOf(many, 1_000)))),
                        api.sendBinary(
                                "POST", OTLP, Map.of("content-type", PROTOBUF, "content-encoding", "gzip"), zipped)))
                .extracting(ApiResponse::status)
                .containsOnly(413);
        assertThat(logs.records()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                                          | expected an object
        [{}]                                                        | expected an object
        {} {}                                                       | expected the end
        {"resourceLogs":[{"scopeLogs":[{"logRecords":[{}           | not valid JSON
        {"resourceLogs":{}}                                         | expected an array at "/resourceLogs"
        {"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":1}]}]}]} | logRecords/0/body
        """)
    void malformedJsonReturns400WithAStatusMessage(String body, String message) {
        ApiResponse refused = sendJson(body);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.json().path("code").asInt()).isEqualTo(3);
        assertThat(refused.json().path("message").asText()).contains(message);
        assertThat(logs.records()).isEmpty();
    }

    @Test
    void protobufThatIsCutReturns400AndChangedProtobufNeverCausesAServerError() {
        ByteString whole = fullProtobuf();
        Random random = new Random(1);
        for (int size = 1; size < whole.size(); size += 7) {
            assertThat(sendProtobuf(whole.substring(0, size)).status()).isEqualTo(400);
        }
        assertThat(logs.records()).isEmpty();
        for (int i = 0; i < 100; i++) {
            byte[] changed = whole.toByteArray();
            changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            assertThat(sendProtobuf(ByteString.copyFrom(changed)).status()).isIn(200, 400);
        }
    }

    @Test
    void emptyRequestSucceedsOnlyIfTheTopicExists() throws InvalidProtocolBufferException {
        ApiResponse missing =
                api.sendBinary("POST", TOPICS + "/missing/otlp/v1/logs", Map.of("content-type", PROTOBUF), new byte[0]);

        assertThat(sendProtobuf(ByteString.EMPTY).status()).isEqualTo(200);
        assertThat(missing.status()).isEqualTo(404);
        assertThat(parse(missing).getField(1).getVarintList()).containsExactly(5L);
        assertThat(parse(missing)
                        .getField(2)
                        .getLengthDelimitedList()
                        .getFirst()
                        .toStringUtf8())
                .contains("missing");
    }

    @Test
    void otherContentTypeReturns415() {
        for (String type : List.of("application/grpc", "text/plain")) {
            assertThat(api.send("POST", OTLP, Map.of("content-type", type), "{}")
                            .status())
                    .isEqualTo(415);
        }
    }

    private JsonNode read(String parameter, String value) {
        String query = parameter + "=" + URLEncoder.encode(value, UTF_8).replace("+", "%20");
        return api.get(LogTopic.PATH + "/records?" + query).json();
    }

    private List<String> bodies() {
        return logs.values().stream()
                .map(value -> StrictJsonMapper.read(value).path("body").asText())
                .toList();
    }

    private ApiResponse sendJson(String body) {
        return api.postAsTyped(OTLP, "application/json", body);
    }

    private ApiResponse sendProtobuf(ByteString body) {
        return api.sendBinary("POST", OTLP, Map.of("content-type", PROTOBUF), body.toByteArray());
    }

    static String request(String... logRecords) {
        return quoted("{'resourceLogs':[{'scopeLogs':[{'logRecords':[" + String.join(",", logRecords) + "]}]}]}");
    }

    static String withLargeResource(String request) {
        String resource = "'resource':{'attributes':[{'key':'k','value':{'stringValue':'%s'}}]},'scopeLogs'";
        return request.replace("\"scopeLogs\"", quoted(resource).formatted("x".repeat(100_000)));
    }

    private static String logWithBody(String text) {
        return "{'body':{'stringValue':'" + text + "'}}";
    }

    private static String quoted(String json) {
        return json.replace('\'', '"');
    }

    private static UnknownFieldSet parse(ApiResponse response) throws InvalidProtocolBufferException {
        assertThat(response.type()).isEqualTo(PROTOBUF);
        return UnknownFieldSet.parseFrom(response.body().toByteArray());
    }

    private static ByteString fullProtobuf() {
        ByteString log = ByteString.copyFrom(List.of(
                fixed64(1, 1777633200123456789L),
                fixed64(11, 1777633201000000000L),
                varint(2, 18),
                text(3, "Severe"),
                text(12, "order.failed"),
                field(8, Field.newBuilder().addFixed32(1)),
                bytes(9, ByteString.fromHex("5b8efff798038103d269b633813fc60c")),
                bytes(10, ByteString.fromHex("eee19b7ec3c1b174")),
                bytes(5, text(1, "db timeout")),
                varint(7, 2),
                text(99, "a later field"),
                attribute(6, "http.response.status_code", varint(3, 500)),
                attribute(6, "order.id", varint(3, -Long.MAX_VALUE)),
                attribute(6, "ratio", fixed64(4, Double.doubleToLongBits(0.25))),
                attribute(6, "nan", fixed64(4, Double.doubleToLongBits(Double.NaN))),
                attribute(6, "raw", bytes(7, ByteString.fromHex("00ff"))),
                attribute(6, "tags", bytes(5, bytes(1, varint(2, 0)), bytes(1))),
                attribute(6, "user", bytes(6, attribute(1, "name", text(1, ""))))));
        ByteString scope = bytes(1, text(1, "orders"), text(2, "1.2"), attribute(3, "a", varint(2, 1)));
        ByteString resource = bytes(1, attribute(1, "service.name", text(1, "checkout")));
        return bytes(1, resource, bytes(2, scope, bytes(2, log), text(3, "s")), text(3, "r"));
    }

    private static ByteString protobufRequest(ByteString... logRecords) {
        return bytes(
                1, bytes(2, Arrays.stream(logRecords).map(log -> bytes(2, log)).toArray(ByteString[]::new)));
    }

    private static ByteString attribute(int number, String key, ByteString value) {
        return bytes(number, text(1, key), bytes(2, value));
    }

    private static ByteString text(int number, String text) {
        return bytes(number, ByteString.copyFromUtf8(text));
    }

    private static ByteString bytes(int number, ByteString... parts) {
        return field(number, Field.newBuilder().addLengthDelimited(ByteString.copyFrom(List.of(parts))));
    }

    private static ByteString varint(int number, long value) {
        return field(number, Field.newBuilder().addVarint(value));
    }

    private static ByteString fixed64(int number, long value) {
        return field(number, Field.newBuilder().addFixed64(value));
    }

    private static ByteString field(int number, Field.Builder value) {
        return UnknownFieldSet.newBuilder()
                .addField(number, value.build())
                .build()
                .toByteString();
    }
}
