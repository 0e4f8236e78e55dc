package io.tidemark.functions.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.events.KafkaEvent;
import com.amazonaws.services.lambda.runtime.serialization.events.LambdaEventSerializers;
import io.tidemark.Exhaustive;
import io.tidemark.api.delivery.LambdaKafkaEventCodec;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.lambda.powertools.utilities.EventDeserializer;

/** Tests that {@link LambdaKafkaEventCodec} is compatible with Lambda's Kafka trigger. */
class LambdaKafkaEventCodecTest {
    private static final TopicPartition ORDERS = new TopicPartition(new TopicName("orders"), 0);
    private static final List<DeliveredRecord> RECORDS = List.of(
            record(
                    15,
                    Optional.of("k"),
                    Optional.of("{\"item\":\"tea\"}"),
                    List.of(new RecordHeader("name", Optional.of(Bytes.wrap(new byte[] {104, 101, -61}))))),
            record(16, Optional.empty(), Optional.empty(), List.of(new RecordHeader("flag", Optional.empty()))),
            record(18, Optional.empty(), Optional.of("{\"item\":\"milk\"}"), List.of()));

    /** An entry of the list of failures, without its closing brace. */
    private static final String SIXTEEN = "{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":16}";

    /** The type into which a user's function converts the value of a record. */
    record Order(String item) {}

    private static DeliveredRecord record(
            long offset, Optional<String> key, Optional<String> value, List<RecordHeader> headers) {
        return new DeliveredRecord(
                ORDERS,
                offset,
                TimestampType.CREATE_TIME,
                new StoredRecord(offset, 1_545_084_650_987L, key.map(Bytes::utf8), value.map(Bytes::utf8), headers));
    }

    @Test
    void eventHasSameFieldsAsAwsKafkaTriggerEvent() {
        assertThat(LambdaKafkaEventCodec.event("tidemark", RECORDS.subList(0, 2))
                        .utf8())
                .isEqualTo("{\"eventSource\":\"SelfManagedKafka\",\"bootstrapServers\":\"tidemark\",\"records\":"
                        + "{\"orders-0\":["
                        + "{\"topic\":\"orders\",\"partition\":0,\"offset\":15,\"timestamp\":1545084650987,"
                        + "\"timestampType\":\"CREATE_TIME\",\"key\":\"aw==\",\"value\":\"eyJpdGVtIjoidGVhIn0=\","
                        + "\"headers\":[{\"name\":[104,101,-61]}]},"
                        + "{\"topic\":\"orders\",\"partition\":0,\"offset\":16,\"timestamp\":1545084650987,"
                        + "\"timestampType\":\"CREATE_TIME\",\"headers\":[{\"flag\":[]}]}]}}");
    }

    @Test
    @Exhaustive
    void lambdaJavaRuntimeCanParseTheKafkaTriggerEvent() {
        KafkaEvent event = event(RECORDS);

        assertThat(event.getEventSource()).isEqualTo("SelfManagedKafka");
        assertThat(event.getRecords()).containsOnlyKeys("orders-0");
        List<KafkaEvent.KafkaEventRecord> records = recordsOf(event);
        assertThat(records).extracting(KafkaEvent.KafkaEventRecord::getOffset).containsExactly(15L, 16L, 18L);
        assertThat(records.get(0).getTopic()).isEqualTo("orders");
        assertThat(records.get(0).getTimestamp()).isEqualTo(1_545_084_650_987L);
        assertThat(records.get(0).getKey()).isEqualTo("aw==");
        assertThat(records.get(0).getHeaders())
                .singleElement()
                .satisfies(header -> assertThat(header.get("name")).containsExactly(104, 101, -61));
        assertThat(records.get(1).getValue()).isNull();
    }

    @Test
    void awsPowertoolsCanDeserializeDeliveredRecordValues() {
        KafkaEvent event = event(RECORDS);
        recordsOf(event).remove(1);

        assertThat(EventDeserializer.extractDataFrom(event).asListOf(Order.class))
                .containsExactly(new Order("tea"), new Order("milk"));
    }

    private static List<KafkaEvent.KafkaEventRecord> recordsOf(KafkaEvent event) {
        return Optional.ofNullable(event.getRecords().get("orders-0")).orElseThrow();
    }

    /** Returns an event with one record, as Lambda's Java runtime gives it to a function. */
    static KafkaEvent orders() {
        return event(RECORDS.subList(0, 1));
    }

    private static KafkaEvent event(List<DeliveredRecord> records) {
        byte[] json = LambdaKafkaEventCodec.event("tidemark", records).toByteArray();
        return LambdaEventSerializers.serializerFor(KafkaEvent.class, KafkaEvent.class.getClassLoader())
                .fromJson(new ByteArrayInputStream(json));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "OK", "null", "{}", "\"done\"", "{\"batchItemFailures\":[]}", "{\"batchItemFailures\":null}"
            })
    void allRecordsSucceedIfSubscriberResponseListsNoFailures(String answer) {
        assertThat(response(answer)).isEqualTo(new Response.Handled());
    }

    @Test
    void responseWithSeveralFailedRecordsReportsTheOneWithTheLowestOffset() {
        assertThat(response("{\"batchItemFailures\":["
                        + "{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":18}},"
                        + "{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":16}}]}"))
                .isInstanceOfSatisfying(
                        Response.Failed.class,
                        failed -> assertThat(failed.firstFailed()).contains(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"batchItemFailures\":[",
                "\0\0\0\0batchItemFailures, taken for UTF-32",
                "{\"batchItemFailures\":true}",
                "{\"batchItemFailures\":[{}]}",
                "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"orders-1\",\"offset\":16}}]}",
                "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":17}}]}",
                "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":\"16\"}}]}"
            })
    void allRecordsFailIfSubscriberResponseIsInvalid(String answer) {
        assertThat(response(answer))
                .isInstanceOfSatisfying(
                        Response.Failed.class,
                        failed -> assertThat(failed.firstFailed()).isEmpty());
    }

    /** In the form, @ is the right answer, $ the same inside a JSON string, % in base64, and # only the entries. */
    private static String inForm(String form, String entries) {
        String json = "{\"batchItemFailures\": [" + entries + "]}";
        return form.replace("@", json)
                .replace("$", json.replace("\"", "\\\""))
                .replace("%", Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8)))
                .replace("#", entries);
    }

    static Stream<String> formsThatAreNotRead() {
        return Stream.of(
                "\"$\"",
                "{\"statusCode\":200,\"body\":\"$\"}",
                "{\"statusCode\":200,\"body\":@}",
                "{\"statusCode\":200,\"isBase64Encoded\":true,\"body\":\"%\"}",
                "{\"BatchItemFailures\":[#]}",
                "{\"batch_item_failures\":[\n#\n]}",
                "{\"batchItemFailure\":[#]}",
                "[@,200]",
                "{}\n@");
    }

    @ParameterizedTest
    @MethodSource("formsThatAreNotRead")
    void listOfFailuresInAnotherFormFailsTheCallAndShowsTheRightOne(String form) {
        for (String entry : List.of(SIXTEEN + "}", "{\"itemIdentifier\":\"16\"}", "16")) {
            assertThat(response(inForm(form, entry))).isInstanceOfSatisfying(Response.Failed.class, failed -> {
                assertThat(failed.firstFailed()).isEmpty();
                assertThat(failed.error()
                                .substring(0, Math.min(200, failed.error().length())))
                        .contains(
                                "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":15}}]}");
            });
        }
    }

    @ParameterizedTest
    @MethodSource("formsThatAreNotRead")
    void emptyListInAnotherFormIsASuccess(String form) {
        assertThat(response(inForm(form, ""))).isEqualTo(new Response.Handled());
    }

    @ParameterizedTest
    @ValueSource(strings = {"[#]", "{\"failures\":[#]}"})
    void entryThatNamesARecordOutsideTheListFailsTheCall(String form) {
        assertThat(response(inForm(form, SIXTEEN + "}"))).isInstanceOf(Response.Failed.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"log\":\"no batchItemFailures today\"}",
                "{\"itemIdentifier\":\"sku-7\"}",
                "{\"stats\":{\"batchItemFailures\":0}}",
                "\"{\\u0022batchItemFailures\\u0022: [\\n]}\""
            })
    void answerThatOnlyHasTheWordsIsASuccess(String answer) {
        assertThat(response(answer)).isEqualTo(new Response.Handled());
    }

    @Test
    void echoOfRecordsThatSpeakOfFailuresIsASuccessUnlessItNamesOneOfThem() {
        String other = SIXTEEN.replace("16", "7") + "}";
        List<DeliveredRecord> records = List.of(record(
                16,
                Optional.empty(),
                Optional.of(inForm("@", other)),
                List.of(new RecordHeader("batchItemFailures", Optional.of(Bytes.utf8("x"))))));

        assertThat(Stream.of(
                        LambdaKafkaEventCodec.event("tidemark", records).utf8(),
                        inForm("{\"seen\":[@]}", other),
                        inForm("\"$\"", other),
                        inForm("got @", other)))
                .map(echo -> LambdaKafkaEventCodec.response(echo.getBytes(StandardCharsets.UTF_8), records))
                .containsOnly(new Response.Handled());
        assertThat(LambdaKafkaEventCodec.response(
                        inForm("\"$\"", SIXTEEN + "}").getBytes(StandardCharsets.UTF_8), records))
                .isInstanceOf(Response.Failed.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ,"reason":"no price"               | no price                                    | false
            ,"reason":"no price","reject":true | no price                                    | true
            ,"reject":true                     | the function has rejected this record       | true
            ,"reason":" ","reject":"true"      | the function reported this record as failed | false
            ,"reason":null,"reject":false      | the function reported this record as failed | false
            ,"reason":{"code":7}               | {"code":7}                                  | false
            """)
    void entryCanHaveAReasonAndRejectItsRecord(String fields, String reason, boolean isRejected) {
        Response.Failed failed = (Response.Failed) response(inForm("@", SIXTEEN + fields + "}"));

        assertThat(List.of(failed.error(), failed.reasonOf(1))).containsOnly(reason);
        assertThat(failed.reasonOf(2)).isEqualTo("an earlier record of the call has failed");
        assertThat(failed.rejected()).isEqualTo(isRejected ? Set.of(1) : Set.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"statusCode":500,"body":"db down"}       | {}                          | true
            {"statusCode":400,"batchItemFailures":[]} | {}                          | true
            {"statusCode":500}                        | {"statusCode": 200}         | true
            {"statusCode":500,"url":"/"}              | {"statusCode": 500,"url":1} | true
            {"statusCode":500}                        | {"status_code":500}         | true
            {"statusCode":500}                        | {"statusCode":5000}         | true
            {"statusCode":500}                        | {"statusCode":500,"n":1}    | true
            {"statusCode":500}                        | [{"statusCode":500}]        | true
            {"statusCode":500}                        | {"statusCode":500} at noon  | true
            {"statusCode":500}                        | got "statusCode":500        | true
            {"statusCode":500,"n":1}                  | {"n":1.0, "statusCode":500} | false
            {"statusCode":399}                        | {}                          | false
            {"statusCode":"500"}                      | {}                          | false
            {"seen":{"statusCode":500}}               | {}                          | false
            """)
    void statusCodeOfAnErrorFailsTheCallUnlessTheAnswerIsARecordsValue(String body, String value, boolean fails) {
        Response response = LambdaKafkaEventCodec.response(
                body.getBytes(StandardCharsets.UTF_8),
                List.of(record(16, Optional.empty(), Optional.of(value), List.of())));

        assertThat(response).isInstanceOf(fails ? Response.Failed.class : Response.Handled.class);
        assertThat(response.toString().contains(SIXTEEN)).isEqualTo(fails);
    }

    @Test
    void longReasonIsCutBetweenCharacters() {
        Response.Failed failed =
                (Response.Failed) response(inForm("@", SIXTEEN + ",\"reason\":\"" + "🙂".repeat(5_000) + "\"}"));

        assertThat(failed.reasonOf(1)).isEqualTo("🙂".repeat(1_000));
    }

    @Test
    void recordOfAQueueHasItsDeliveryCountAndStillSuitsTheJavaRuntime() {
        List<DeliveredRecord> ofQueue = List.of(RECORDS.get(0).withDeliveryCount(3));

        assertThat(LambdaKafkaEventCodec.event("tidemark", ofQueue).utf8()).contains("\"deliveryCount\":3,");
        assertThat(event(ofQueue)).usingRecursiveComparison().isEqualTo(event(RECORDS.subList(0, 1)));
    }

    @ParameterizedTest
    @CsvSource({"16, true, 1", "16, false, 1 2", "16, '\"true\"', 1 2", "17, true, 0 1 2"})
    void othersHandledLimitsTheFailureToTheNamedRecordsIfTheyAreKnown(int offset, String flag, String indexes) {
        Response.Failed failed = (Response.Failed) response("{\"othersHandled\":" + flag
                + ",\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":" + offset
                + "}}]}");

        assertThat(Stream.of(0, 1, 2).filter(failed::includes).map(String::valueOf))
                .containsExactly(indexes.split(" ", -1));
    }

    @Test
    void errorMessageIsReadFromResponseOfFailedFunction() {
        assertThat(LambdaKafkaEventCodec.error(
                        "{\"errorMessage\":\"no account\",\"errorType\":\"E\"}".getBytes(StandardCharsets.UTF_8)))
                .contains("no account");
        assertThat(LambdaKafkaEventCodec.error("<html>".getBytes(StandardCharsets.UTF_8)))
                .isEmpty();
    }

    @Test
    void eventJsonFitsIntoTheEstimatedMaximumSizeOfItsRecord() {
        byte[] all = new byte[256];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        String name = "\u0001\"\\é漢".repeat(20);
        DeliveredRecord record = new DeliveredRecord(
                new TopicPartition(new TopicName("t".repeat(249)), Integer.MAX_VALUE),
                Long.MAX_VALUE,
                TimestampType.LOG_APPEND_TIME,
                new StoredRecord(
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Optional.of(Bytes.wrap(all)),
                        Optional.of(Bytes.wrap(all)),
                        List.of(
                                new RecordHeader(name, Optional.of(Bytes.wrap(all))),
                                new RecordHeader("", Optional.empty()))));

        assertThat((long)
                        LambdaKafkaEventCodec.event("tidemark", List.of(record)).size())
                .isLessThanOrEqualTo(record.maxJsonBytes() + 1_000);
    }

    static Response response(String text) {
        return LambdaKafkaEventCodec.response(text.getBytes(StandardCharsets.UTF_8), RECORDS);
    }
}
