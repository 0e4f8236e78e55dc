package io.tidemark.store.aws;

import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.AwsRequest;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Sends requests to DynamoDB and S3, and limits how many requests run at the same time. If a request fails, throws a
 * {@link StoreUnavailableException}. Thread-safe.
 */
final class AwsRequestSender {
    private static final ExecutionAttribute<Transmissions> TRANSMISSIONS =
            new ExecutionAttribute<>("tidemark.transmissions");

    private final Semaphore permits;
    private final Duration maxWait;

    AwsRequestSender(int maxParallel, Duration maxWait) {
        this.permits = new Semaphore(maxParallel, true);
        this.maxWait = maxWait;
    }

    /**
     * Counts how many times the AWS SDK has sent one request. If the count is above 1, an earlier attempt may have
     * succeeded even if the last attempt failed.
     */
    static final class Transmissions {
        private int count;

        int count() {
            return count;
        }
    }

    /**
     * Sends a request to AWS, and returns the response.
     *
     * @param request the builder of the request. This method attaches a retry counter to it.
     * @param send builds the request from that builder, and calls the SDK
     * @throws StoreUnavailableException if the SDK throws an exception
     */
    <R> R call(AwsCall awsCall, AwsRequest.Builder request, Supplier<R> send) {
        return call(awsCall, request, new Transmissions(), send);
    }

    /**
     * Sends a request to AWS, and returns its result. Counts in {@code transmissions} how often the SDK has sent the
     * request, including retries.
     */
    <R> R call(AwsCall awsCall, AwsRequest.Builder request, Transmissions transmissions, Supplier<R> send) {
        request.overrideConfiguration(AwsRequestOverrideConfiguration.builder()
                .putExecutionAttribute(TRANSMISSIONS, transmissions)
                .build());
        acquirePermit(awsCall);
        try {
            return send.get();
        } catch (SdkException e) {
            throw AwsErrorConverter.translate(e, awsCall, transmissions.count());
        } catch (IllegalStateException | UncheckedIOException e) {
            // A timeout aborts the request in whatever step it is. The SDK does not wrap what its HTTP client throws
            // then, such as the CancellationException of a wait for a connection.
            throw new StoreUnavailableException(
                    awsCall.writes() ? Effect.UNKNOWN : Effect.NONE, awsCall + " failed, " + e, e);
        } finally {
            permits.release();
        }
    }

    private void acquirePermit(AwsCall awsCall) {
        boolean acquired;
        try {
            acquired = permits.tryAcquire(maxWait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException(Effect.NONE, awsCall + " was interrupted before it was sent", e);
        }
        if (!acquired) {
            throw new StoreUnavailableException(
                    Effect.NONE, Kind.THROTTLED, awsCall + " was not sent: too many other calls are running");
        }
    }

    /** SDK interceptor that counts the attempts of each request, including retries. */
    static final class CountTransmissions implements ExecutionInterceptor {
        @Override
        public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
            attributes.getOptionalAttribute(TRANSMISSIONS).ifPresent(transmissions -> transmissions.count++);
        }
    }
}
