package io.tidemark.functions.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.functions.FixedLambdaContext;
import io.tidemark.functions.invocation.InvocationLogger;
import io.tidemark.functions.invocation.JsonLogFormatter;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BackgroundHandlersTest {
    private static final TopicName ORDERS = new TopicName("orders");

    /** A DynamoDB Streams event that says that partition 0 has changed. The handler reads only the field "Keys". */
    private static final String STREAM_EVENT = """
        {"Records": [{
          "eventID": "c4ca4238a0b923820dcc509a6f75849b", "eventName": "MODIFY", "eventVersion": "1.1",
          "eventSource": "aws:dynamodb", "awsRegion": "eu-central-1",
          "dynamodb": {
            "ApproximateCreationDateTime": 1798002000,
            "Keys": {"pk": {"S": "P#%s#0"}, "sk": {"S": "H"}},
            "NewImage": {"pk": {"S": "P#%1$s#0"}, "sk": {"S": "H"}, "push": {"S": "1"}, "high": {"N": "1"}},
            "SequenceNumber": "4421584500000000017450439091", "SizeBytes": 26, "StreamViewType": "NEW_IMAGE"},
          "eventSourceARN": "arn:aws:dynamodb:eu-central-1:123456789012:table/tidemark/stream/2026-12-22T04:00:00.000"
        }]}
        """;

    private final ManualClock clock = ManualClock.atSystemTime();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TestProcess tidemark = new TestProcess(
            store.objects(),
            store.items(),
            new RuntimeEnvironment(clock, new Random(3), clock::advance, Runnable::run));
    private final List<SubscriptionAndPartition> started = new ArrayList<>();
    private final List<DeliveredRecord> delivered = new ArrayList<>();
    private final List<String> metricLines = new ArrayList<>();
    private final HandlerDependencies service = TestDependencies.of(tidemark, "test", clock)
            .with(new SubscriberInvocationConfig(
                    _ -> Optional.empty(),
                    10,
                    (_, records) -> {
                        delivered.addAll(records);
                        return new Response.Handled();
                    },
                    started::add,
                    _ -> {}));
    private final DeliveryTriggerHandler wake = new DeliveryTriggerHandler(service);
    private final SubscriptionDeliveryHandler deliver = new SubscriptionDeliveryHandler(service);
    private final Topic topic = subscribedTopicWithOneRecord();

    private Topic subscribedTopicWithOneRecord() {
        Topic created = HttpErrorConverter.valueOf(
                tidemark.topics().create(new NewTopic(ORDERS.value(), Optional.of(1), Map.of())));
        HttpErrorConverter.valueOf(tidemark.subscriptions()
                .put(
                        new SubscriptionRequest(
                                ORDERS,
                                "billing",
                                "function",
                                Optional.of(Settings.EARLIEST),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                List.of(),
                                Duration.ZERO),
                        10,
                        /* startsPaused= */ false));
        NewRecord tea = new NewRecord(clock.millis(), Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of());
        tidemark.produceRecords(new ProduceRecordsRequest(
                ORDERS,
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.empty(), tea)),
                Optional.empty(),
                Optional.empty()));
        return created;
    }

    @Test
    void recordsAreDeliveredAfterDynamoDbStreamEvent() throws IOException {
        assertThat(wake.handleRequest(event(STREAM_EVENT.formatted(topic.id())), left(60)))
                .isEqualTo(Map.of("started", 1));
        assertThat(started).singleElement().satisfies(partition -> {
            assertThat(partition.partition()).isEqualTo(topic.partition(0));
            assertThat(partition.subscription().value()).isEqualTo("billing");
        });

        assertThat(deliver.handleRequest(startEvent(), left(900))).isEqualTo(Map.of("records", 1L));

        assertThat(delivered)
                .singleElement()
                .satisfies(record -> assertThat(record.record().value()).contains(Bytes.utf8("tea")));
    }

    @Test
    void scheduledCheckStartsADeliveryWithoutStreamEventUntilItHasRun() {
        assertThat(wake.handleRequest(Map.of(), left(60))).isEqualTo(Map.of("started", 1));
        clock.advance(Duration.ofMinutes(2));
        assertThat(wake.handleRequest(Map.of("source", "aws.events"), left(60))).isEqualTo(Map.of("started", 1));

        deliver.handleRequest(startEvent(), left(900));
        assertThat(wake.handleRequest(Map.of(), left(60))).isEqualTo(Map.of("started", 0));
    }

    @Test
    void subscriberIsNotInvokedIfLambdaTimeoutIsTooClose() {
        deliver.handleRequest(startEvent(), left(320));
        assertThat(delivered).isEmpty();

        clock.advance(Duration.ofMinutes(1));
        assertThat(wake.handleRequest(Map.of(), left(60))).isEqualTo(Map.of("started", 1));
    }

    @Test
    void deliveryHandlerDoesNothingForAnEmptyEvent() {
        assertThat(deliver.handleRequest(Map.of(), left(900))).isEmpty();
    }

    @Test
    void deliveryTriggerRejectsAnEventFromS3InsteadOfDynamoDbStreams() {
        Map<String, Object> event = Map.of("Records", List.of(Map.of("s3", Map.of())));
        assertThatThrownBy(() -> wake.handleRequest(event, left(60)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("dynamodb");
    }

    @Test
    void scheduledCheckSendsTheLagEvenIfItIsZero() throws IOException {
        clock.advance(Duration.ofMinutes(20));
        DeliveryTriggerHandler measuring = new DeliveryTriggerHandler(withMetrics(new Response.Handled()));

        measuring.handleRequest(Map.of(), left(60));
        deliver.handleRequest(startEvent(), left(900));
        measuring.handleRequest(Map.of(), left(60));
        measuring.handleRequest(event(STREAM_EVENT.formatted(topic.id())), left(60));

        assertThat(sent("SubscriptionLag")).containsExactly(1_200L, 0L);
    }

    @Test
    void deliverySendsItsFailedCallsAndDeadLetters() throws IOException {
        Response failed = new Response.Failed(Optional.empty(), "no");
        SubscriptionDeliveryHandler failing = new SubscriptionDeliveryHandler(withMetrics(failed));

        for (int run = 0; run < 3; run++) {
            failing.handleRequest(startEvent(), left(900));
            clock.advance(Duration.ofMinutes(3));
        }

        assertThat(sent("SubscriptionFailedCalls")).containsExactly(3L, 1L, 1L);
        assertThat(sent("SubscriptionDeadLetters")).containsExactly(1L);
    }

    @Test
    void deliverySendsItsSkippedOffsets() throws IOException {
        tidemark.deleteRecords(new DeleteRecordsRequest(
                ORDERS, List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(1L)))));

        new SubscriptionDeliveryHandler(withMetrics(new Response.Handled())).handleRequest(startEvent(), left(900));

        assertThat(sent("SubscriptionSkippedOffsets")).containsExactly(1L);
    }

    private HandlerDependencies withMetrics(Response response) {
        Optional<MetricLogLine> metrics = Optional.of(new MetricLogLine("Tidemark", "function", Map.of(), false));
        InvocationLogger logger =
                new InvocationLogger(clock, new JsonLogFormatter(), new StoreUsageCounter(), metrics, metricLines::add);
        InvocationRunner runner = new InvocationRunner(clock, Duration.ZERO, logger);
        return TestDependencies.of(tidemark, "test", clock, runner, Duration.ZERO)
                .with(new SubscriberInvocationConfig(_ -> Optional.empty(), 10, (_, _) -> response, _ -> {}, _ -> {}));
    }

    /** Returns the values that CloudWatch would take from the log for this metric. */
    private List<Long> sent(String metric) throws IOException {
        List<Long> values = new ArrayList<>();
        for (String text : metricLines) {
            JsonNode line = new ObjectMapper().readTree(text);
            if (line.path("_aws").findValuesAsText("Name").contains(metric)) {
                values.add(line.required(metric).longValue());
            }
        }
        return values;
    }

    private Map<String, Object> startEvent() {
        return Map.of("topic_id", topic.id().toString(), "partition_id", 0, "subscription", "billing");
    }

    @SuppressWarnings("unchecked") // Lambda also passes an untyped map to handlers
    private static Map<String, Object> event(String json) throws IOException {
        return new ObjectMapper().readValue(json, Map.class);
    }

    private static FixedLambdaContext left(int seconds) {
        return FixedLambdaContext.with(Duration.ofSeconds(seconds));
    }
}
