package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static io.tidemark.api.suite.QueueClient.assertRefused;
import static io.tidemark.api.suite.QueueClient.deliveries;
import static io.tidemark.api.suite.QueueClient.entry;
import static io.tidemark.api.suite.QueueClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class QueueRoutesTest {
    private static final String QUEUES = "/v3/clusters/" + InMemoryApiClient.CLUSTER + "/queues";
    private static final String CONFIGS = QUEUES.replace("queues", "groups/billing/configs");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    private final QueueClient queue = new QueueClient(api, "orders", "billing");

    @BeforeEach
    void createTopic() {
        ok(queue.sendTo("POST", TOPICS, "{'topic_name':'orders','partitions_count':2}"));
        queue.append(0, 1_000, 2_000, 3_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{}|0", "{'start':'earliest'}|3", "{'start':'latest'}|0", "{'start':'1970-01-01T00:00:02Z'}|2"})
    void newQueueBeginsAtItsStart(String body, long lag) {
        ApiResponse created = queue.send("PUT", "", body);

        assertThat(created.status()).isEqualTo(201);
        assertThat(created.json().path("lag").asLong()).isEqualTo(lag);
    }

    @Test
    void secondPutChangesNothing() {
        JsonNode created = ok(queue.send("PUT", "", "{'start':'earliest','dead_letters':false}"));

        ApiResponse again = queue.send("PUT", "", "{'start':'latest','retry_backoff_ms':1}");

        assertThat(again.status()).isEqualTo(200);
        assertThat(List.of("lag", "dead_letter_topic", "retry_backoff_ms"))
                .allSatisfy(field -> assertThat(again.json().get(field)).isEqualTo(created.get(field)));
        assertThat(created.path("dead_letter_topic").isNull()).isTrue();
    }

    @Test
    void statusHasLagHeldRecordsAndDeadLetters() {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));
        queue.acknowledge(entry(queue.receive("{'limit':2}"), "REJECT", 0L));

        assertThat(queue.status()
                        .toString()
                        .replace('"', '\'')
                        .replaceAll("'lag_seconds':\\d{9,}", "'lag_seconds':MANY"))
                .endsWith("'topic_name':'orders','group_id':'billing','lag':2,'held':1,"
                        + "'dead_letter_topic':'dlq.billing','dead_letters':1,"
                        + "'waiting':0,'lag_seconds':MANY,'retry_backoff_ms':10000,'partitions':["
                        + "{'partition_id':0,'start_offset':1,'lag':2,'held':1,'dead':0,'skipped':0,"
                        + "'waiting':0,'lag_seconds':MANY},"
                        + "{'partition_id':1,'start_offset':0,'lag':0,'held':0,'dead':0,'skipped':0,"
                        + "'waiting':0,'lag_seconds':0}],'function':null}");
    }

    @Test
    void releasedRecordWaitsAsThePutSays() {
        ok(queue.send("PUT", "", "{'start':'earliest','retry_backoff_ms':600000}"));

        queue.acknowledge(entry(queue.receive("{'limit':2}"), "RELEASE"));

        assertThat(deliveries(queue.receive("{}"))).containsExactly("2#1");
        assertThat(queue.status().path("waiting").asLong()).isEqualTo(2);
    }

    @Test
    void firstQueueOfAGroupWaitsAndLeavesOutAbortedRecords() {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));

        assertThat(config("tidemark.retry.backoff.ms")).isEqualTo("10000");
        assertThat(config("share.isolation.level")).isEqualTo("read_committed");
    }

    @Test
    void firstQueueKeepsWhatItsGroupHasSet() {
        configure("tidemark.retry.backoff.ms", "0");
        configure("share.isolation.level", "read_uncommitted");

        assertThat(ok(queue.send("PUT", "", "{}")).path("retry_backoff_ms").asInt(-1))
                .isZero();
        assertThat(config("share.isolation.level")).isEqualTo("read_uncommitted");
    }

    @Test
    void groupThatHasAQueueGetsNoDefaults() {
        ok(queue.send("PUT", "", "{}"));
        for (String name : List.of("tidemark.retry.backoff.ms", "share.isolation.level")) {
            alter("{'name':'" + name + "','operation':'DELETE'}");
        }

        ok(queue.send("PUT", "", "{}"));
        JsonNode second = ok(new QueueClient(api, "dlq.billing", "billing").send("PUT", "", "{}"));

        assertThat(second.path("retry_backoff_ms").asInt(-1)).isZero();
        assertThat(config("share.isolation.level")).isEqualTo("read_uncommitted");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void furtherQueueOfAGroupGetsItsOwnDeadLetterTopic(boolean firstHasDeadLetters, boolean secondHasDeadLetters) {
        ok(queue.send("PUT", "", "{'dead_letters':" + firstHasDeadLetters + "}"));
        QueueClient refunds = onNewTopic("refunds");
        ok(refunds.send("PUT", "", "{'dead_letters':" + secondHasDeadLetters + "}"));

        reject(refunds, 2, 1);

        assertThat(deadLetterTopic(queue)).isEqualTo("dlq.billing");
        assertThat(deadLetterTopic(refunds)).matches("dlq\\.billing\\.refunds-[0-9a-f]{8}");
        assertThat(refunds.status().path("dead_letters").asInt()).isEqualTo(2);
        assertThat(queue.status().path("dead_letters").asInt(-1)).isZero();
        QueueClient onDeadLetters = new QueueClient(api, deadLetterTopic(refunds), "billing");
        JsonNode worker = ok(onDeadLetters.send("PUT", "", "{'start':'earliest'}"));
        assertThat(worker.path("lag").asInt()).isEqualTo(2);
        assertThat(worker.hasNonNull("dead_letter_topic")).isFalse();
    }

    @Test
    void queuesThatAreCreatedAgainInAnotherOrderKeepTheirDeadLetterTopics() {
        QueueClient refunds = onNewTopic("refunds");
        ok(queue.send("PUT", "", "{}"));
        String own = ok(refunds.send("PUT", "", "{}")).path("dead_letter_topic").asText();
        queue.send("DELETE", "", "");
        refunds.send("DELETE", "", "");

        ok(refunds.send("PUT", "", "{}"));
        ok(queue.send("PUT", "", "{}"));

        assertThat(deadLetterTopic(refunds)).isEqualTo(own);
        assertThat(deadLetterTopic(queue)).isEqualTo("dlq.billing");
    }

    @Test
    void queuesThatShareTheGroupsTopicKeepItWhenAThirdIsCreated() {
        QueueClient large = onNewTopic("large");
        QueueClient small = onNewTopic("small");
        createAsShareConsumer("large", "small");

        ok(queue.send("PUT", "", "{}"));

        assertThat(deadLetterTopic(large)).isEqualTo("dlq.billing");
        assertThat(deadLetterTopic(small)).isEqualTo("dlq.billing");
        assertThat(deadLetterTopic(queue)).startsWith("dlq.billing.orders-");
    }

    @Test
    void shareConsumerOnAFurtherTopicDoesNotShareTheDeadLettersOfAQueueFromHttp() {
        QueueClient refunds = onNewTopic("refunds");
        ok(queue.send("PUT", "", "{}"));

        createAsShareConsumer("refunds");

        assertThat(deadLetterTopic(queue)).isEqualTo("dlq.billing");
        assertThat(deadLetterTopic(refunds)).startsWith("dlq.billing.refunds-");
    }

    @Test
    void queueOnTheDeadLetterTopicLeavesAGroupOfShareConsumersAsInKafka() {
        onNewTopic("large");
        onNewTopic("small");
        onNewTopic("dlq.billing");
        createAsShareConsumer("large", "small");
        ok(new QueueClient(api, "dlq.billing", "billing").send("PUT", "", "{}"));

        createAsShareConsumer("orders");

        assertThat(deadLetterTopic(queue)).isEqualTo("dlq.billing");
    }

    @Test
    void deadLettersThatAreTurnedOnLaterAreSeparateToo() {
        QueueClient refunds = onNewTopic("refunds");
        for (String topic : List.of("refunds", "orders")) {
            api.tidemark().queues().admin().create(billingOn(topic), Optional.empty(), List.of());
        }

        configure("errors.deadletterqueue.topic.name", "dlq.billing");

        assertThat(deadLetterTopic(queue)).isEqualTo("dlq.billing");
        assertThat(deadLetterTopic(refunds)).startsWith("dlq.billing.refunds-");
    }

    private void createAsShareConsumer(String... topics) {
        for (String topic : topics) {
            QueueName name = billingOn(topic);
            api.tidemark().queues().admin().create(name, Optional.empty(), QueueAdmin.deadLetterDefaults(name.group()));
        }
    }

    private static QueueName billingOn(String topic) {
        return new QueueName(new TopicName(topic), new GroupId("billing"));
    }

    private static String deadLetterTopic(QueueClient queue) {
        return queue.status().path("dead_letter_topic").asText();
    }

    @Test
    void queueOnTheDeadLettersAndOneOfADeletedTopicShareNothing() {
        ok(queue.send("PUT", "", "{}"));
        ok(new QueueClient(api, "dlq.billing", "billing").send("PUT", "", "{}"));
        queue.sendTo("DELETE", TOPICS + "/orders", "");

        QueueClient refunds = onNewTopic("refunds");
        ok(refunds.send("PUT", "", "{}"));
        assertThat(deadLetterTopic(refunds)).isEqualTo("dlq.billing");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 400_000})
    void queuesThatShareATopicCountOnlyTheirOwnDeadLetters(int valueBytes) {
        QueueClient large = onNewTopic("large");
        QueueClient small = onNewTopic("small");
        createAsShareConsumer("large", "small");

        reject(large, 9, valueBytes);
        reject(small, 2, 1);

        assertThat(large.status().path("dead_letters").asInt()).isEqualTo(9);
        assertThat(small.status().path("dead_letters").asInt()).isEqualTo(2);
        ok(queue.sendTo(
                "POST",
                TOPICS + "/dlq.billing/records:delete",
                "{'partitions':[{'partition_id':0,'before_offset':4}]}"));
        assertThat(large.status().path("dead_letters").asInt()).isEqualTo(5);
        // The queues of a shared topic stay usable.
        ok(small.send("PUT", "", "{}"));
    }

    @Test
    void topicThatIsMadeAgainCountsNoDeadLetterOfTheDeletedOne() {
        QueueClient jobs = onNewTopic("jobs");
        ok(jobs.send("PUT", "", "{}"));
        reject(jobs, 9, 400_000);
        assertThat(jobs.status().path("dead_letters").asInt()).isEqualTo(9);
        queue.sendTo("DELETE", TOPICS + "/jobs", "");

        ok(onNewTopic("jobs").send("PUT", "", "{}"));
        reject(jobs, 1, 1);

        assertThat(jobs.status().path("dead_letters").asInt()).isOne();
    }

    private QueueClient onNewTopic(String topic) {
        ok(queue.sendTo("POST", TOPICS, "{'topic_name':'" + topic + "','partitions_count':1}"));
        return new QueueClient(api, topic, "billing");
    }

    private static void reject(QueueClient from, int records, int valueBytes) {
        for (int i = 0; i < records; i++) {
            String record = "{'value':{'type':'STRING','data':'" + "x".repeat(valueBytes) + "'}}";
            ok(from.sendTo("POST", TOPICS + "/" + from.topic() + "/records", record));
            from.acknowledge(entry(from.receive("{}"), "REJECT"));
        }
    }

    private void configure(String name, String value) {
        alter("{'name':'" + name + "','value':'" + value + "'}");
    }

    private void alter(String change) {
        assertThat(queue.sendTo("POST", CONFIGS + ":alter", "{'data':[" + change + "]}")
                        .status())
                .isEqualTo(204);
    }

    private String config(String name) {
        return api.get(CONFIGS)
                .json()
                .path("data")
                .valueStream()
                .filter(config -> config.path("name").asText().equals(name))
                .map(config -> config.path("value").asText())
                .findAny()
                .orElse("");
    }

    @Test
    void groupKeepsTheWaitOfItsFirstQueue() {
        ok(queue.send("PUT", "", "{'retry_backoff_ms':5}"));

        JsonNode second = ok(new QueueClient(api, "dlq.billing", "billing").send("PUT", "", "{'retry_backoff_ms':7}"));

        assertThat(second.path("retry_backoff_ms").asLong()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "900001", "1.5", "'10s'"})
    void invalidWaitCreatesNothing(String value) {
        assertRefused(queue.send("PUT", "", "{'retry_backoff_ms':" + value + "}"), 400, "retry_backoff_ms");
        assertThat(queue.send("GET", "", "").status()).isEqualTo(404);
    }

    @Test
    void queueOnTheDeadLetterTopicExistsBeforeTheFirstDeadLetterAndGetsItsReason() throws IOException {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));
        QueueClient deadLetters = new QueueClient(api, "dlq.billing", "billing");
        ok(deadLetters.send("PUT", "", "{'start':'earliest'}"));

        queue.acknowledge(entry(queue.receive("{}"), "REJECT", 1L).replace("}", ",'reason':'no item'}"));

        assertThat(deadLetters.status().path("lag").asLong()).isEqualTo(1);
        assertThat(deadLetters.receive("{}").at("/data/0/headers/5/value").binaryValue())
                .asString()
                .isEqualTo("no item");
    }

    @Test
    void emptyReceiveAtTheLimitOfLocksIsFull() {
        queue.append(0, LongStream.range(0, 98).toArray());
        ok(queue.send("PUT", "", "{'start':'earliest'}"));
        for (int i = 0; i < 100; i++) {
            assertThat(queue.receive("{'limit':1,'lock_ms':3600000}").has("full"))
                    .isFalse();
        }

        assertThat(queue.receive("{}").path("full").asBoolean()).isTrue();
    }

    @Test
    void groupKeepsItsOwnDeadLetterTopic() {
        configure("errors.deadletterqueue.topic.name", "dlq.all");

        assertThat(queue.send("PUT", "", "{}").text()).contains("\"dead_letter_topic\":\"dlq.all\",\"dead_letters\":0");
    }

    @Test
    void groupIdThatIsNoTopicNameNeedsAChoiceAboutDeadLetters() {
        QueueClient spaced = new QueueClient(api, "orders", "a%20b");

        assertRefused(spaced.send("PUT", "", "{}"), 400, "dlq.<group id>", "\"dead_letters\":false");
        assertThat(spaced.send("PUT", "", "{'dead_letters':false}").status()).isEqualTo(201);
    }

    @Test
    void seekToATimeDeliversAgainAndEndsTheLocks() {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));
        JsonNode before = queue.receive("{}");

        ok(queue.send("POST", ":seek", "{'timestamp':'2000','allow':['skip_records']}"));

        assertThat(deliveries(queue.receive("{}"))).containsExactly("1#1", "2#1");
        assertThat(queue.acknowledge(entry(before, "ACCEPT"))).containsExactly("LOCK_LOST");
        assertThat(queue.status().path("held").asLong()).isEqualTo(2);
    }

    @Test
    void seekToATimeCountsOnlyUnfinishedRecordsAsSkipped() {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));
        queue.receive("{'limit':1}");
        queue.acknowledge(entry(queue.receive("{}"), "ACCEPT"));

        assertRefused(queue.send("POST", ":seek", "{'timestamp':'3000'}"), 400, "skips 1 unprocessed record");
        JsonNode move = ok(queue.send("POST", ":seek", "{'timestamp':'3000','validate_only':true}"))
                .at("/moves/0");

        assertThat(List.of("previous_offset", "offset", "skipped", "read_again"))
                .map(field -> move.path(field).asInt(-1))
                .containsExactly(0, 2, 1, 1);
        assertThat(queue.status().path("held").asLong()).isOne();
    }

    @Test
    void forwardSeekSkipsRecordsButNeverGoesBack() {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));

        ok(queue.send("POST", ":seek", "{'partition_id':0,'offset':2,'forward_only':true}"));
        JsonNode received = queue.receive("{}");
        ok(queue.send("POST", ":seek", "{'partition_id':0,'offset':2,'forward_only':true}"));

        assertThat(deliveries(received)).containsExactly("2#1");
        assertThat(deliveries(queue.receive("{}"))).isEmpty();
        assertThat(queue.status().path("held").asLong()).isOne();
        assertRefused(
                queue.send("POST", ":seek", "{'partition_id':2,'offset':0,'forward_only':true}"), 404, "partition");
    }

    @Test
    void seekToAnOffsetMustStayInThePartition() {
        ok(queue.send("PUT", "", "{}"));

        assertRefused(queue.send("POST", ":seek", "{'partition_id':0,'offset':4}"), 416, "end offset is 3");
        assertRefused(queue.send("POST", ":seek", "{'partition_id':2,'offset':0}"), 404, "partition");
        ok(queue.send("POST", ":seek", "{'partition_id':0,'offset':2}"));
        assertThat(deliveries(queue.receive("{}"))).containsExactly("2#1");
    }

    @Test
    void deletedQueueIsUnknownToEachRoute() {
        ok(queue.send("PUT", "", "{'start':'earliest'}"));
        String accepted = QueueClient.acknowledgements(entry(queue.receive("{}"), "ACCEPT"));

        assertThat(queue.send("DELETE", "", "").status()).isEqualTo(204);

        assertThat(List.of(
                        queue.send("GET", "", ""),
                        queue.send("DELETE", "", ""),
                        queue.send("POST", ":seek", "{'timestamp':'0'}"),
                        queue.send("POST", "/deliveries:receive", "{}"),
                        queue.send("POST", "/deliveries:acknowledge", "{" + accepted + "}")))
                .allSatisfy(response -> assertRefused(response, 404, "has no queue billing"));
        assertThat(api.get(QUEUES).json().path("data")).isEmpty();
    }

    @Test
    void pagesOfTheListHaveEachQueueOnce() {
        ok(queue.sendTo("POST", TOPICS, "{'topic_name':'audit','partitions_count':1}"));
        List<String> created = new ArrayList<>();
        for (int i = 101; i <= 202; i++) {
            // The first page ends between two queues of one group.
            QueueClient each = new QueueClient(api, i % 2 == 0 ? "audit" : "orders", "g" + (100 + i / 2));
            ok(each.send("PUT", "", "{'dead_letters':false}"));
            created.add(each.group() + " " + each.topic());
        }

        JsonNode first = api.get(QUEUES).json();
        JsonNode second = api.get(first.at("/metadata/next").asText()).json();

        assertThat(first.path("data")).hasSize(100);
        assertThat(second.at("/metadata/next").isNull()).isTrue();
        assertThat(List.of(first, second).stream()
                        .flatMap(page -> page.path("data").valueStream())
                        .map(each -> each.path("group_id").asText() + " "
                                + each.path("topic_name").asText()))
                .containsExactlyElementsOf(created);
        assertRefused(api.get(QUEUES + "?page_token=orders"), 400, "metadata.next");
    }
}
