package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests which HTTP status a produce request gets if a store fails. */
abstract class StoreFailureReplyTest {
    private static final String RECORDS = TOPICS + "/orders/records";
    private static final String VALUES = TOPICS + "/orders/values";
    private static final String OTLP = TOPICS + "/orders/otlp/v1/logs";
    private static final String BOTH = "{\"partition_id\":0}{\"partition_id\":1}";

    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final FaultInjector faults = new FaultInjector();

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(faults), env.clock());

    @Test
    void produceReturns503IfAllStoreWritesFail() {
        faults.fail(StoreCall::isWrite);

        ApiResponse failed = api.post(RECORDS, BOTH);

        assertThat(failed.status()).isEqualTo(503);
        assertThat(failed.headers()).containsEntry("retry-after", "1");
        assertThat(failed.json().path("kafka_error").textValue()).isEqualTo("KAFKA_STORAGE_ERROR");
        assertThat(api.post(RECORDS + ":batch", "{\"entries\":[{\"id\":\"a\"}]}")
                        .status())
                .isEqualTo(503);
    }

    @Test
    void produceReturns504WithAResultPerRecordIfOnlyOnePartitionFails() {
        failPartition(1);

        ApiResponse partial = api.post(RECORDS, BOTH);

        assertThat(partial.status()).isEqualTo(504);
        assertThat(partial.values())
                .extracting(report -> report.path("error_code").intValue())
                .containsExactly(200, 50300);
    }

    @Test
    void entriesKeepStatus207IfOnlyOnePartitionFailsUnlessTheyHaveAnIdempotencyKey() {
        Map<String, String> headers = Map.of("content-type", "application/json", "idempotency-key", "order 9");
        String entries = "{\"entries\":[{\"id\":\"a\",\"partition_id\":0},{\"id\":\"b\",\"partition_id\":1}]}";
        failPartition(1);

        assertThat(api.post(RECORDS + ":batch", entries).status()).isEqualTo(207);
        assertThat(api.send("POST", RECORDS + ":batch", headers, entries).status())
                .isEqualTo(504);
    }

    @Test
    void partlyFailedProduceWithAnIdempotencyKeyReturns504AndItsRetryStoresTheRest() {
        Map<String, String> headers = Map.of("content-type", "application/json", "idempotency-key", "order 9");
        failPartition(1);
        ApiResponse partial = api.send("POST", RECORDS, headers, BOTH);
        assertThat(partial.status()).isEqualTo(504);
        assertThat(partial.values())
                .extracting(report -> report.path("error_code").intValue())
                .containsExactly(200, 50400);
        faults.heal();

        List<JsonNode> reports = api.send("POST", RECORDS, headers, BOTH).values();

        assertThat(reports)
                .extracting(report -> report.path("error_code") + " " + report.path("offset"))
                .containsExactly("200 0", "200 0");
    }

    @Test
    void unknownOutcomeOfAWriteReturnsStatus504WithItsReport() {
        loseReplyToTheFirstAppend();

        ApiResponse unknown = api.post(RECORDS, "{\"partition_id\":0}");

        assertThat(unknown.status()).isEqualTo(504);
        assertThat(unknown.headers()).doesNotContainKey("retry-after");
        assertThat(unknown.json().path("error_code").intValue()).isEqualTo(50400);
        assertThat(unknown.json().path("message").textValue()).contains("not known whether");
    }

    @Test
    void binaryProduceReturns504IfItIsUnknownWhetherTheBatchWasStored() {
        loseReplyToTheFirstAppend();
        NewRecord tea = new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of());
        Bytes batch = BatchWriter.write(List.of(tea), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);

        ApiResponse unknown = api.sendBinary(
                "POST",
                TOPICS + "/orders/partitions/0/records",
                Map.of("content-type", "application/octet-stream"),
                batch.toByteArray());

        assertThat(unknown.status()).isEqualTo(504);
        assertThat(unknown.headers()).doesNotContainKey("retry-after");
    }

    @Test
    void valueThatCannotBeStoredReturns503() {
        faults.fail(StoreCall::isWrite);

        ApiResponse failed = api.post(VALUES, "tea");

        assertThat(failed.status()).isEqualTo(503);
        assertThat(failed.headers()).containsEntry("retry-after", "1");
    }

    @Test
    void valueWithUnknownOutcomeReturns504() {
        loseReplyToTheFirstAppend();

        assertThat(api.post(VALUES, "tea").status()).isEqualTo(504);
    }

    @Test
    void valueWithUnknownOutcomeAndAKeyReturns504AndItsRetryStoresNothing() {
        Map<String, String> key = Map.of("idempotency-key", "order 9");
        loseReplyToTheFirstAppend();
        assertThat(api.send("POST", VALUES, key, "tea").status()).isEqualTo(504);
        faults.heal();

        ApiResponse again = api.send("POST", VALUES, key, "tea");

        assertThat(again.status()).isEqualTo(200);
        assertThat(again.json().path("offset").intValue()).isZero();
        assertThat(again.json().path("repeated").booleanValue()).isTrue();
    }

    @Test
    void logsThatCannotBeStoredReturn503() {
        faults.fail(StoreCall::isWrite);

        assertThat(List.of(sendLines("1\n2"), api.post(OTLP, OtlpLogsTest.request("{}"))))
                .allMatch(failed -> failed.status() == 503 && failed.headers().containsKey("retry-after"));
    }

    @Test
    void linesWhoseSecondBatchCannotBeStoredReturn504() {
        api.post(TOPICS + "/orders/configs:alter", "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"100\"}]}");
        failAppendsAfter(1);

        ApiResponse partial = sendLines(("x".repeat(20) + "\n").repeat(3));

        assertThat(partial.status()).isEqualTo(504);
        assertThat(partial.json().path("message").asText()).contains("stored 1 of its records");
    }

    @Test
    @Exhaustive
    void otlpRequestThatFailsAfterItsFirstMegabytesReturns504() {
        api.post(
                TOPICS + "/orders/configs:alter",
                "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"9000000\"}]}");
        failAppendsAfter(1);
        String[] logs = Collections.nCopies(50, "{}").toArray(String[]::new);

        ApiResponse partial = api.post(OTLP, OtlpLogsTest.withLargeResource(OtlpLogsTest.request(logs)));

        assertThat(partial.status()).isEqualTo(504);
        assertThat(partial.json().path("message").asText()).contains("stored 42 of its records");
    }

    private ApiResponse sendLines(String body) {
        return api.send("POST", VALUES, Map.of("content-type", "application/x-ndjson"), body);
    }

    private void failAppendsAfter(int count) {
        AtomicInteger appends = new AtomicInteger();
        faults.fail(call -> call.isHeadUpdate() && appends.incrementAndGet() > count);
    }

    /**
     * Injects a fault: the item store saves the first append, but its response never reaches Tidemark. All later store
     * calls fail, so Tidemark cannot find out whether the record was stored.
     */
    private void loseReplyToTheFirstAppend() {
        AtomicBoolean isDown = new AtomicBoolean();
        faults.lose(StoreCall::isHeadUpdate, 1, Loss.LOST_REPLY)
                .fail(_ -> isDown.get())
                .beforeFirst(StoreCall::isHeadUpdate, () -> isDown.set(true));
    }

    private void failPartition(int partition) {
        String head = PartitionHead.key(env.topic().partition(partition)).partitionKey();
        faults.fail(call -> call.isHeadUpdate() && call.key().startsWith(head));
    }
}
