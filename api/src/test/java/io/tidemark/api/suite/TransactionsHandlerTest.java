package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.producer.ProducerIds;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class TransactionsHandlerTest {
    private static final String CLUSTER = "/v3/clusters/test";
    private static final String PRODUCERS = CLUSTER + "/producers";
    private static final String TRANSACTIONS = CLUSTER + "/transactions";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    /** That of the last transactional id that the test has started. */
    private long producerId;

    @BeforeEach
    void createTheTopic() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":2}");
    }

    @Test
    void eachIdempotentProducerGetsItsOwnId() {
        assertThat(api.post(PRODUCERS, "{}").text()).isEqualTo("{\"producer_id\":0,\"producer_epoch\":0}");
        assertThat(api.post(PRODUCERS, "{\"transactional_id\":null,\"transaction_timeout_ms\":-1}")
                        .text())
                .isEqualTo("{\"producer_id\":1,\"producer_epoch\":0}");
    }

    @Test
    void committedTransactionBecomesVisibleInAllPartitions() {
        init("pay");
        produce("pay", 0, 0, 0);
        produce("pay", 1, 0, 0);
        assertThat(visible(0)).isEmpty();

        assertThat(end("pay", 0, true).text())
                .isEqualTo("{\"state\":\"CompleteCommit\",\"producer_id\":" + producerId + ",\"producer_epoch\":1}");
        assertThat(visible(0)).containsExactly(0L);
        assertThat(visible(1)).containsExactly(0L);
    }

    @Test
    void readCommittedFetchSkipsRecordsOfAnAbortedTransaction() {
        init("pay");
        produce("pay", 0, 0, 0);
        assertThat(end("pay", 0, false).text())
                .isEqualTo("{\"state\":\"CompleteAbort\",\"producer_id\":" + producerId + ",\"producer_epoch\":1}");
        produce("pay", 0, 1, 0);
        end("pay", 1, true);

        assertThat(visible(0)).containsExactly(2L);
    }

    @Test
    void binaryFetchReturnsAbortedTransactionsInAHeader() {
        init("pay");
        produce("pay", 0, 0, 0);
        end("pay", 0, false);
        produce("pay", 0, 1, 0);
        Map<String, String> octets = Map.of("accept", "application/octet-stream");

        String records = TOPICS + "/orders/partitions/0/records?offset=0&isolation_level=";
        assertThat(api.send("GET", records + "read_committed", octets, "").headers())
                .containsEntry("tidemark-aborted-transactions", ProducerIds.forReaders(producerId) + ":0")
                .containsEntry("tidemark-last-stable-offset", "2")
                .containsEntry("tidemark-next-offset", "2");
        assertThat(api.send("GET", records + "read_uncommitted", octets, "").headers())
                .containsEntry("tidemark-aborted-transactions", "")
                .containsEntry("tidemark-next-offset", "3");
    }

    @Test
    void getTransactionReturnsStateAndPartitions() {
        init("pay");
        produce("pay", 1, 0, 0);

        assertThat(api.get(TRANSACTIONS + "/pay").text())
                .isEqualTo(
                        "{\"kind\":\"KafkaTransaction\",\"metadata\":{\"self\":\"/v3/clusters/test/transactions/pay\","
                                + "\"resource_name\":\"crn:///kafka=test/transaction=pay\"},\"cluster_id\":\"test\","
                                + "\"transactional_id\":\"pay\",\"state\":\"Ongoing\",\"producer_id\":" + producerId
                                + ",\"producer_epoch\":0,"
                                + "\"transaction_timeout_ms\":60000,\"start_timestamp\":1777636800000,"
                                + "\"partitions\":[{\"topic_name\":\"orders\",\"partition_id\":1}]}");
        end("pay", 0, true);
        JsonNode ended = api.get(TRANSACTIONS + "/pay").json();
        assertThat(ended.path("state").textValue()).isEqualTo("CompleteCommit");
        assertThat(ended.path("start_timestamp").isNull()).isTrue();
        assertThat(ended.path("partitions")).isEmpty();
    }

    @Test
    void directRequestAcceptsEncodedSlashAndColonInTransactionalId() {
        init("a/b:end");
        JsonNode described = api.get(TRANSACTIONS + "/a%2Fb%3Aend").json();

        assertThat(described.path("transactional_id").textValue()).isEqualTo("a/b:end");
        assertThat(api.get(described.at("/metadata/self").textValue()).json()).isEqualTo(described);
        assertThat(api.post(
                                TRANSACTIONS + "/a%2Fb:end:end",
                                "{\"producer_id\":" + producerId + ",\"producer_epoch\":0,\"committed\":false}")
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "50% | 50%25",
                "a%20b | a%2520b",
                "a/b?c#d | a%2Fb%3Fc%23d",
                "a+b ä | a%2Bb%20%C3%A4",
                "- | -",
                ". | .",
                ".. | .."
            })
    void transactionalIdWithSpecialCharactersWorksAsQueryParameter(String id, String encoded) {
        init(id);
        String address = TRANSACTIONS + "/-?transactional_id=" + encoded;
        String end = "{\"producer_id\":" + producerId + ",\"producer_epoch\":0,\"committed\":false}";

        JsonNode described = api.get(address).json();
        assertThat(described.path("transactional_id").textValue()).isEqualTo(id);
        String self = described.at("/metadata/self").textValue();
        // The "self" link must not contain path segments such as "..", because HTTP clients remove them.
        assertThat(URI.create(self).normalize()).hasToString(self);
        assertThat(api.get(self).json()).isEqualTo(described);
        assertThat(api.post(TRANSACTIONS + "/-:end?transactional_id=" + encoded, end)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void requestWithTransactionalIdInBothPathAndQueryIsRejected() {
        init("pay");
        ApiResponse rejected = api.get(TRANSACTIONS + "/pay?transactional_id=pay");

        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue())
                .contains("given twice", "put - in the path instead of the id");
    }

    @Test
    void listOfTransactionsIsPaginatedWithNextLink() {
        for (int i = 0; i < 101; i++) {
            init("pay-%03d".formatted(i));
        }
        List<String> ids = new ArrayList<>();
        String next = TRANSACTIONS;
        while (next != null) {
            JsonNode page = api.get(next).json();
            page.path("data")
                    .forEach(each -> ids.add(each.path("transactional_id").textValue()));
            next = page.at("/metadata/next").textValue();
        }

        assertThat(ids).hasSize(101).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void unknownTransactionalIdIsNotFound() {
        ApiResponse response = api.get(TRANSACTIONS + "/none");

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.json().path("kafka_error").textValue()).isEqualTo("TRANSACTIONAL_ID_NOT_FOUND");
    }

    @Test
    void initProducerTreatsProducerIdMinusOneAsAbsent() {
        init("pay");

        assertThat(api.post(PRODUCERS, "{\"transactional_id\":\"pay\",\"producer_id\":-1,\"producer_epoch\":-1}")
                        .text())
                .isEqualTo("{\"producer_id\":" + producerId + ",\"producer_epoch\":1}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"transactional_id\":\"\"}                                     | 400 | INVALID_REQUEST",
                "{\"transactional_id\":\"t\",\"transaction_timeout_ms\":0}      | 400 | INVALID_TRANSACTION_TIMEOUT",
                "{\"transactional_id\":\"t\",\"transaction_timeout_ms\":900001} | 400 | INVALID_TRANSACTION_TIMEOUT",
                "{\"transactional_id\":\"t\",\"producer_id\":5}                 | 400 | INVALID_REQUEST",
                "{\"transactional_id\":\"t\",\"producer_id\":5,\"producer_epoch\":-1}   | 400 | INVALID_REQUEST",
                "{\"transactional_id\":\"t\",\"producer_id\":-1,\"producer_epoch\":0}   | 400 | INVALID_REQUEST",
                "{\"transactional_id\":\"pay\",\"producer_id\":5,\"producer_epoch\":0}  | 409 | PRODUCER_FENCED",
                "{\"transactional_id\":\"pay\",\"producer_id\":ID,\"producer_epoch\":-3} | 409 | PRODUCER_FENCED",
            })
    void invalidInitProducerRequestFailsAsInKafka(String body, int status, String error) {
        init("pay");
        ApiResponse rejected = api.post(PRODUCERS, body.replace("ID", "" + producerId));

        assertThat(rejected.status()).isEqualTo(status);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo(error);
        assertThat(api.get(TRANSACTIONS).json().path("data")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "none, ID, 0, true,  INVALID_PRODUCER_ID_MAPPING",
        "pay,  7,  0, true,  INVALID_PRODUCER_ID_MAPPING",
        "pay, -1,  0, true,  INVALID_PRODUCER_ID_MAPPING",
        "pay, ID,  1, true,  PRODUCER_FENCED",
        "pay, ID, -1, false, PRODUCER_FENCED",
        "pay, ID,  0, true,  INVALID_TXN_STATE",
    })
    void invalidEndTransactionRequestFailsAsInKafka(
            String id, String sent, int epoch, boolean committed, String error) {
        init("pay");
        String before = api.get(TRANSACTIONS).text();
        ApiResponse rejected = api.post(
                TRANSACTIONS + "/" + id + ":end",
                "{\"producer_id\":%s,\"producer_epoch\":%d,\"committed\":%b}"
                        .formatted(sent.replace("ID", "" + producerId), epoch, committed));

        assertThat(rejected.status()).isEqualTo(409);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo(error);
        assertThat(api.get(TRANSACTIONS).text()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"producer_id\":0,\"producer_epoch\":0}                            | committed is missing",
                "{\"producer_id\":0,\"committed\":true}                              | producer_epoch is missing",
                "{\"producer_id\":0,\"producer_epoch\":40000,\"committed\":true}     | whole number from -32768",
                "{\"producer_id\":0,\"producer_epoch\":0,\"committed\":\"yes\"}      | neither true nor false",
                "{\"producer_id\":0,\"producer_epoch\":0,\"commit\":true}            | unknown field",
            })
    void endTransactionWithInvalidBodyIsRejected(String body, String message) {
        ApiResponse rejected = api.post(TRANSACTIONS + "/pay:end", body);

        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains(message);
    }

    @Test
    void postToTransactionUrlWithoutTheEndSuffixReturns405() {
        ApiResponse rejected = api.post(TRANSACTIONS + "/pay", "{}");

        assertThat(rejected.status()).isEqualTo(405);
    }

    @Test
    void produceWithWrongProducerIdOrEpochIsRejected() {
        init("pay");

        assertThat(produced("pay", 0, 0, 5, 0).path("kafka_error").textValue())
                .isEqualTo("INVALID_PRODUCER_ID_MAPPING");
        assertThat(produced("none", 0, 0, producerId, 0).path("kafka_error").textValue())
                .isEqualTo("INVALID_PRODUCER_ID_MAPPING");
        assertThat(produced("pay", 0, 1, producerId, 0).path("kafka_error").textValue())
                .isEqualTo("INVALID_PRODUCER_EPOCH");
        assertThat(api.get(TOPICS + "/orders/partitions/0/offset?offset_type=latest")
                        .json()
                        .path("offset")
                        .longValue())
                .isZero();
    }

    /** Such a caller knows the transactional id, may write to one topic, and with the job load also reads its batches. */
    @Test
    void callerOfOneTopicLearnsNothingWithWhichItCanDisturbATransaction() {
        for (int i = 0; i < 8; i++) {
            init("pay");
        }
        produce("pay", 0, 7, 0);
        end("pay", 7, false);
        produce("pay", 0, 8, 0);
        ApiResponse batches = api.send(
                "GET",
                TOPICS + "/orders/partitions/0/records?offset=0",
                Map.of("accept", "application/octet-stream"),
                "");
        Set<Long> seen = new HashSet<>();
        for (RecordBatch batch :
                MemoryRecords.readableRecords(batches.body().asByteBuffer()).batches()) {
            batch.ensureValid();
            seen.add(batch.producerId());
        }
        assertThat(seen).hasSize(1).doesNotContain(producerId);

        for (long guess : List.of(0L, 1L, 1_000L, seen.iterator().next())) {
            JsonNode refused = produced("pay", 1, 8, guess, 0);
            assertThat(refused.path("kafka_error").textValue()).isEqualTo("INVALID_PRODUCER_ID_MAPPING");
            assertThat(refused.toString()).doesNotContain("" + producerId);
            api.post(
                    TOPICS + "/orders/records",
                    "{\"partition_id\":0,\"producer_id\":" + guess + ",\"producer_epoch\":99,\"base_sequence\":0}");
        }
        assertThat(List.of(
                        produced("pay", 0, 3, producerId, 0),
                        produced("pay", 1, 3, producerId, 0),
                        end("pay", 3, true).json()))
                .allSatisfy(error -> assertThat(error.path("message").textValue())
                        .contains("epoch 3")
                        .doesNotContainPattern("\\b8\\b"));

        produce("pay", 0, 8, 1);
        assertThat(end("pay", 8, true).status()).isEqualTo(200);
        assertThat(visible(0)).contains(2L, 7L);
    }

    @Test
    void producerIdOfATransactionalIdIsExactAsAJavaScriptNumberAndNotCounted() {
        init("pay");
        long first = producerId;
        init("ship");

        assertThat(List.of(first, producerId)).allMatch(id -> id > 1L << 51 && id < 1L << 53);
        assertThat(Math.abs(producerId - first)).isGreaterThan(1_000_000);
    }

    private void init(String id) {
        ApiResponse response = api.post(PRODUCERS, "{\"transactional_id\":\"" + id + "\"}");
        assertThat(response.status()).isEqualTo(200);
        producerId = response.json().path("producer_id").longValue();
    }

    private void produce(String id, int partition, int epoch, int sequence) {
        assertThat(produced(id, partition, epoch, producerId, sequence)
                        .path("error_code")
                        .intValue())
                .isEqualTo(200);
    }

    private JsonNode produced(String id, int partition, int epoch, long sentId, int sequence) {
        String body = "{\"partition_id\":%d,\"transactional_id\":\"%s\",\"producer_id\":%d,\"producer_epoch\":%d,"
                        .formatted(partition, id, sentId, epoch)
                + "\"base_sequence\":" + sequence + ",\"timestamp\":5}";
        return api.post(TOPICS + "/orders/records", body).values().get(0);
    }

    private ApiResponse end(String id, int epoch, boolean committed) {
        return api.post(
                TRANSACTIONS + "/" + id + ":end",
                "{\"producer_id\":%d,\"producer_epoch\":%d,\"committed\":%b}".formatted(producerId, epoch, committed));
    }

    private List<Long> visible(int partition) {
        List<Long> offsets = new ArrayList<>();
        api.get(TOPICS + "/orders/partitions/" + partition + "/records?offset=0&isolation_level=read_committed")
                .json()
                .path("data")
                .forEach(each -> offsets.add(each.path("offset").longValue()));
        return offsets;
    }
}
