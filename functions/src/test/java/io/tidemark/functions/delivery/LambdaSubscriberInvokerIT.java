package io.tidemark.functions.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link LambdaSubscriberInvoker} against a local stub of Lambda's Invoke API. */
@Exhaustive
class LambdaSubscriberInvokerIT {
    private static final String ENDPOINT = "aws.endpointUrlLambda";
    private static final List<DeliveredRecord> RECORDS = List.of(new DeliveredRecord(
            new TopicPartition(new TopicName("orders"), 0),
            3,
            TimestampType.CREATE_TIME,
            new StoredRecord(3, 1, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of())));

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer lambda;

    @BeforeEach
    void start() throws IOException {
        lambda = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        lambda.start();
        System.setProperty(ENDPOINT, "http://127.0.0.1:" + lambda.getAddress().getPort());
        System.setProperty("aws.region", "us-east-1");
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
    }

    @AfterEach
    void stop() {
        lambda.stop(0);
        System.clearProperty(ENDPOINT);
    }

    private void answer(int status, Map<String, String> headers, String body) {
        lambda.createContext("/", exchange -> {
            requests.add(exchange.getRequestHeaders().getFirst("X-Amz-Invocation-Type") + " "
                    + exchange.getRequestURI().getRawPath() + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            headers.forEach(exchange.getResponseHeaders()::add);
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    private static Response call() {
        try (LambdaSubscriberInvoker invoker = new LambdaSubscriberInvoker("test")) {
            return invoker.call("billing", RECORDS);
        }
    }

    @Test
    void successfulInvocationReportsThatTheRecordsWereHandled() {
        answer(200, Map.of(), "null");
        assertThat(call()).isEqualTo(new Response.Handled());
        assertThat(requests).singleElement().asString().contains("/2015-03-31/functions/billing/invocations");
    }

    @Test
    void functionErrorIsReportedWithItsMessage() {
        answer(200, Map.of("X-Amz-Function-Error", "Unhandled"), "{\"errorMessage\":\"no account\"}");
        assertThat(call()).isEqualTo(new Response.Failed(Optional.empty(), "no account"));
    }

    @ParameterizedTest
    @CsvSource({"429,TooManyRequestsException,false", "404,ResourceNotFoundException,false", "500,ServiceException,true"
    })
    void lambdaServiceErrorIsReportedAsUnavailableAndNotRetried(int status, String type, boolean mayRun) {
        answer(status, Map.of("X-Amzn-ErrorType", type), "{\"Message\":\"no\"}");
        assertThat(call())
                .isInstanceOfSatisfying(
                        Response.Unavailable.class,
                        unavailable -> assertThat(unavailable.mayRun()).isEqualTo(mayRun));
        assertThat(requests).hasSize(1);
    }

    @Test
    void asynchronousInvocationDoesNotThrowIfLambdaThrottlesIt() {
        answer(429, Map.of("X-Amzn-ErrorType", "TooManyRequestsException"), "{}");
        TopicId topic = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
        SubscriptionAndPartition partition =
                new SubscriptionAndPartition(new PartitionId(topic, 2), new SubscriptionName("billing"));
        try (LambdaSubscriberInvoker invoker = new LambdaSubscriberInvoker("test")) {
            invoker.start("tidemark-deliver:live", StartDeliveryEvent.of(partition));
        }
        assertThat(requests)
                .singleElement()
                .asString()
                .startsWith("Event ")
                .contains("\"topic_id\":\"" + topic + "\"", "\"partition_id\":2", "\"subscription\":\"billing\"");
    }

    @Test
    void refusedConnectionHasStartedNothing() {
        lambda.stop(0);
        assertThat(call()).isInstanceOf(Response.Unavailable.class).matches(response -> !response.mayRun());
    }

    @Test
    void connectionThatEndsAfterTheRequestMayHaveStartedTheFunction() {
        lambda.createContext("/", exchange -> exchange.close());
        assertThat(call()).isInstanceOf(Response.Unavailable.class).matches(Response::mayRun);
    }

    @Test
    void retryAfterOfLambdaSetsThePause() {
        answer(429, Map.of("X-Amzn-ErrorType", "TooManyRequestsException", "Retry-After", "30"), "{}");
        assertThat(((Response.Unavailable) call()).retryAfter()).hasSeconds(30);
    }

    @Test
    void resultWithStatus429AndRetryAfterSetsThePause() {
        answer(200, Map.of(), "{\"statusCode\":429,\"headers\":{\"Retry-After\":\"30\"}}");
        assertThat(call())
                .isInstanceOfSatisfying(
                        Response.Unavailable.class,
                        pause -> assertThat(pause.retryAfter()).hasSeconds(30));
    }
}
