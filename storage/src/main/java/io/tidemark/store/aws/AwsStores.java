package io.tidemark.store.aws;

import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;

/**
 * Opens the two stores on AWS: DynamoDB for items, and S3 for objects. Closing this object closes their connections.
 * Thread-safe.
 *
 * <p>The AWS SDK finds the credentials itself: in environment variables, in the role of the Lambda function, or in a
 * profile.
 */
public final class AwsStores implements AutoCloseable {
    /** How long an idle connection to DynamoDB is kept, so that a quiet log needs no new one for each request. */
    private static final Duration DYNAMO_IDLE = Duration.ofSeconds(50);

    /** S3 closes idle connections after about 5 seconds. A put must not use a connection that S3 is just closing. */
    private static final Duration S3_IDLE = Duration.ofSeconds(4);

    private static final ItemKey ANY_ITEM = new ItemKey("T", "-");
    private static final String ANY_OBJECT = "data/-";

    private final AwsSettings settings;
    private final Optional<AwsCredentialsProvider> credentials;
    private final SdkHttpClient dynamoHttp;
    private final SdkHttpClient s3Http;
    private final DynamoDbClient dynamo;
    private final DynamoDbClient retryingDynamo;
    private final S3Client s3;
    private final ItemStore items;
    private final S3Bucket bucket;
    private final S3ObjectStore objects;

    /**
     * @param http gives a client that keeps idle connections for so long
     * @param credentials empty if the SDK finds them
     */
    AwsStores(
            AwsSettings settings,
            RandomGenerator random,
            Function<Duration, SdkHttpClient> http,
            Optional<AwsCredentialsProvider> credentials) {
        AwsSettings.AwsCallLimits limits = settings.limits();
        this.settings = settings;
        this.credentials = credentials;
        this.dynamoHttp = http.apply(DYNAMO_IDLE);
        this.s3Http = http.apply(S3_IDLE);
        this.dynamo = configured(DynamoDbClient.builder(), dynamoHttp, 1).build();
        this.retryingDynamo = configured(DynamoDbClient.builder(), dynamoHttp, limits.attempts())
                .build();
        this.s3 = configured(S3Client.builder(), s3Http, limits.attempts())
                .forcePathStyle(settings.endpoint().isPresent())
                .requestChecksumCalculation(
                        settings.checksums()
                                ? RequestChecksumCalculation.WHEN_SUPPORTED
                                : RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(
                        settings.checksums()
                                ? ResponseChecksumValidation.WHEN_SUPPORTED
                                : ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(S3Configuration.builder()
                        // Do not wait for "100 Continue". It costs a round trip, and some stores never send it.
                        .expectContinueEnabled(false)
                        // Do not use chunked encoding. A chunked upload fails if S3 replies before the upload has
                        // ended. Also, some S3-compatible stores do not support this encoding. Without it, the checksum
                        // goes in a header.
                        .chunkedEncodingEnabled(false)
                        .build())
                .build();
        AwsRequestSender calls = new AwsRequestSender(limits.calls(), limits.call());
        // The client also knows an endpoint that the SDK has found itself, as in AWS_ENDPOINT_URL.
        this.items = EmulatedItemStore.unlessOnAws(
                new DynamoItemStore(dynamo, retryingDynamo, settings.table(), calls, new ThreadSleeper(), random),
                dynamo.serviceClientConfiguration().endpointOverride());
        this.bucket = new S3Bucket(settings.bucket(), s3, calls, settings.checksums());
        this.objects = new S3ObjectStore(bucket, random);
    }

    /**
     * Creates the clients for DynamoDB and S3. Does not send any request yet.
     *
     * @param random generates an id for each new S3 object. If S3's response gets lost, the id shows whether this
     *     process wrote the object. This works only if no two processes get the same random numbers.
     */
    public static AwsStores open(AwsSettings settings, RandomGenerator random) {
        return new AwsStores(settings, random, maxIdle -> connectionPool(settings.limits(), maxIdle), Optional.empty());
    }

    /**
     * Reads once from both stores, to find a wrong name, missing credentials or a missing right before the first request.
     *
     * @throws StoreUnavailableException with one line for the operator as its message
     */
    public void checkAccess() {
        check("table " + settings.table() + " and bucket " + settings.bucket(), () -> {
            items.get(ANY_ITEM);
            objects.get(ANY_OBJECT, 0, 1);
        });
    }

    /** Works like {@link #checkAccess}, for a process that does not use the bucket. */
    public void checkTableAccess() {
        check("table " + settings.table(), () -> items.get(ANY_ITEM));
    }

    /** Returns whether DynamoDB has answered that the table does not exist. */
    public static boolean isMissingTable(Throwable failure) {
        return failure instanceof ResourceNotFoundException
                || (failure.getCause() != null && isMissingTable(failure.getCause()));
    }

    private static void check(String stores, Runnable reads) {
        try {
            reads.run();
        } catch (StoreUnavailableException e) {
            String reason = stores + " cannot be used: " + e.getMessage();
            if (reason.contains("Unable to load credentials")) {
                reason = "no AWS credentials found: set AWS_PROFILE and log in, or set AWS_ACCESS_KEY_ID and"
                        + " AWS_SECRET_ACCESS_KEY. "
                        + String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            }
            throw new StoreUnavailableException(e.effect(), e.kind(), reason, e);
        }
    }

    public ItemStore items() {
        return items;
    }

    public ObjectStore objects() {
        return objects;
    }

    AwsBackups backups(int versionsPerPage) {
        return new AwsBackups(settings.table(), retryingDynamo, bucket, versionsPerPage);
    }

    @Override
    public void close() {
        s3.close();
        retryingDynamo.close();
        dynamo.close();
        s3Http.close();
        dynamoHttp.close();
    }

    /** Returns an HTTP client that never repeats a request by itself. DynamoDB could otherwise apply a write twice. */
    private static SdkHttpClient connectionPool(AwsSettings.AwsCallLimits limits, Duration maxIdle) {
        return Apache5HttpClient.builder()
                .connectionTimeout(limits.connect())
                .socketTimeout(limits.attempt())
                .maxConnections(limits.calls())
                .connectionMaxIdleTime(maxIdle)
                .expectContinueEnabled(false)
                .build();
    }

    private <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> B configured(
            B builder, SdkHttpClient http, int attempts) {
        settings.region().map(Region::of).ifPresent(builder::region);
        settings.endpoint().ifPresent(builder::endpointOverride);
        credentials.ifPresent(builder::credentialsProvider);
        return builder.httpClient(http)
                .overrideConfiguration(
                        override -> override.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                        .maxAttempts(attempts)
                                        // Also retry if S3's XML response is cut off. By default, the SDK does not.
                                        .retryOnRootCauseInstanceOf(IOException.class)
                                        .build())
                                .apiCallAttemptTimeout(settings.limits().attempt())
                                .apiCallTimeout(settings.limits().call())
                                .addExecutionInterceptor(new AwsRequestSender.CountTransmissions()));
    }
}
