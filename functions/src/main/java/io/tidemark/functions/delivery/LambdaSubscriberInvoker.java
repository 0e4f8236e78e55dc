package io.tidemark.functions.delivery;

import io.tidemark.api.delivery.DeliverySettings;
import io.tidemark.api.delivery.LambdaKafkaEventCodec;
import io.tidemark.api.delivery.RetryAfter;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.queue.function.QueueFunctionService;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.LambdaClientBuilder;
import software.amazon.awssdk.services.lambda.model.InvocationType;
import software.amazon.awssdk.services.lambda.model.InvokeRequest;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.LambdaException;

/**
 * Invokes subscriber functions on AWS Lambda. Thread-safe.
 *
 * <p>This class never retries a call. After a timeout the function may still be running, so a retry would run it twice.
 */
public final class LambdaSubscriberInvoker implements SubscriberInvoker, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** After these failures, no byte of the request was sent. */
    private static final List<Class<?>> BEFORE_REQUEST = List.of(
            UnknownHostException.class,
            NoRouteToHostException.class,
            ConnectException.class,
            ConnectTimeoutException.class,
            ConnectionRequestTimeoutException.class,
            SSLHandshakeException.class);

    private static final Logger LOG = LoggerFactory.getLogger(LambdaSubscriberInvoker.class);

    private final LambdaClient lambda;
    private final String clusterId;

    LambdaSubscriberInvoker(String clusterId) {
        this(
                clusterId,
                LambdaClient.builder()
                        .httpClientBuilder(Apache5HttpClient.builder()
                                .maxConnections(QueueFunctionService.MAX_CONCURRENCY)
                                .connectionTimeout(CONNECT_TIMEOUT)
                                .socketTimeout(CALL_TIMEOUT)));
    }

    public LambdaSubscriberInvoker(String clusterId, LambdaClientBuilder client) {
        this.lambda = client.overrideConfiguration(
                        override -> override.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(1)
                                .build()))
                .build();
        this.clusterId = clusterId;
    }

    /**
     * Returns a config that allows the subscriber functions in {@code settings}, and invokes them on AWS Lambda.
     *
     * @param needsLambdaClient whether this process invokes other Lambda functions. If false, the config invokes
     *     nothing; it is only used to validate subscriptions.
     */
    public static SubscriberInvocationConfig access(DeliverySettings settings, boolean needsLambdaClient) {
        if (!needsLambdaClient) {
            return SubscriberInvocationConfig.checkingOnly(settings);
        }
        return new LambdaSubscriberInvoker(settings.clusterId()).access(settings);
    }

    /** Returns the config that sends all calls through this client. */
    public SubscriberInvocationConfig access(DeliverySettings settings) {
        return new SubscriberInvocationConfig(
                SubscriberInvocationConfig.onlyListed(settings.allowed()),
                settings.maxPartitions(),
                this,
                partition -> start(settings.deliverFunction(), StartDeliveryEvent.of(partition)),
                queue -> start(settings.deliverFunction(), StartDeliveryEvent.of(queue)));
    }

    @Override
    public Response call(String function, List<DeliveredRecord> records) {
        byte[] event = LambdaKafkaEventCodec.event(clusterId, records).toByteArray();
        try {
            InvokeResponse response = lambda.invoke(InvokeRequest.builder()
                    .functionName(function)
                    .payload(SdkBytes.fromByteArrayUnsafe(event))
                    .build());
            byte[] body = response.payload().asByteArrayUnsafe();
            if (response.functionError() != null) {
                return new Response.Failed(
                        Optional.empty(), LambdaKafkaEventCodec.error(body).orElseGet(response::functionError));
            }
            return LambdaKafkaEventCodec.pause(function, body, records, Instant.now())
                    .orElseGet(() -> LambdaKafkaEventCodec.response(body, records));
        } catch (LambdaException e) {
            // Status 500 is an internal error of Lambda, so the subscriber function may have started. Any other error
            // status means that the function did not start, for example because it is throttled or missing.
            Duration pause = RetryAfter.of(
                    e.statusCode(), e.awsErrorDetails().sdkHttpResponse()::firstMatchingHeader, Instant.now());
            return new Response.Unavailable(String.valueOf(e.getMessage()), e.statusCode() == 500, pause, false);
        } catch (SdkClientException e) {
            if (hasCause(e, LambdaSubscriberInvoker::isBeforeRequest)) {
                return new Response.Unavailable("cannot connect to Lambda: " + e.getMessage(), false);
            }
            return hasCause(e, LambdaSubscriberInvoker::isReadTimeout)
                    ? new Response.Failed(
                            Optional.empty(),
                            "no response within " + CALL_LIMIT.toMinutes() + " minutes, the longest time allowed")
                    : new Response.Unavailable("the connection to Lambda failed: " + e.getMessage(), true);
        }
    }

    /**
     * Returns whether a call failed because the subscriber function did not respond within {@link #CALL_LIMIT}. This
     * can happen if the function's own Lambda timeout is longer than that limit.
     */
    private static boolean isReadTimeout(Throwable failure) {
        return failure instanceof SocketTimeoutException && "Read timed out".equals(failure.getMessage());
    }

    private static boolean isBeforeRequest(Throwable failure) {
        return BEFORE_REQUEST.stream().anyMatch(type -> type.isInstance(failure));
    }

    private static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(test);
    }

    /**
     * Starts a delivery: invokes Tidemark's function {@code deliverFunction} asynchronously.
     *
     * <p>If the call fails, this method only logs the error. A scheduled check finds deliveries that never started, and
     * starts them again within two minutes.
     */
    void start(String deliverFunction, Map<String, Object> event) {
        try {
            lambda.invoke(InvokeRequest.builder()
                    .functionName(deliverFunction)
                    .invocationType(InvocationType.EVENT)
                    .payload(SdkBytes.fromUtf8String(StrictJsonMapper.text(event)))
                    .build());
        } catch (SdkException e) {
            LOG.warn("cannot start a delivery; will retry within two minutes, reason={}", e.toString());
        }
    }

    @Override
    public void close() {
        lambda.close();
    }
}
