package io.tidemark.store.aws;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import java.io.IOException;
import java.util.random.RandomGenerator;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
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
    private static final String IDLE_CONNECTIONS = "http.maxConnections";
    private static final String IDLE_SECONDS = "http.keepAlive.time.server";

    static {
        // Set these properties early, because the JDK reads them only when it opens its first HTTP connection. By
        // default, the JDK sends a POST again if the reply is lost. DynamoDB could then apply the same write twice.
        System.setProperty("sun.net.http.retryPost", "false");
        // By default, the JDK keeps only 5 idle connections to each host. Tidemark often makes more AWS calls in
        // parallel, and would have to open new connections each time.
        setIfMissing(IDLE_CONNECTIONS, "64");
        // By default, the JDK closes idle connections after 5 seconds. S3 does so at about the same time, so a put
        // could fail on a connection that S3 has just closed. A shorter timeout avoids this race.
        setIfMissing(IDLE_SECONDS, "4");
    }

    private final SdkHttpClient http;
    private final DynamoDbClient dynamo;
    private final DynamoDbClient retryingDynamo;
    private final S3Client s3;
    private final DynamoItemStore items;
    private final S3ObjectStore objects;

    private AwsStores(AwsSettings settings, RandomGenerator random) {
        AwsSettings.AwsCallLimits limits = settings.limits();
        this.http = UrlConnectionHttpClient.builder()
                .connectionTimeout(limits.connect())
                .socketTimeout(limits.attempt())
                .build();
        this.dynamo = configured(DynamoDbClient.builder(), settings, http, 1).build();
        this.retryingDynamo = configured(DynamoDbClient.builder(), settings, http, limits.attempts())
                .build();
        this.s3 = configured(S3Client.builder(), settings, http, limits.attempts())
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
        this.items = new DynamoItemStore(dynamo, retryingDynamo, settings.table(), calls, new ThreadSleeper(), random);
        this.objects = new S3ObjectStore(new S3Bucket(settings.bucket(), s3, calls, settings.checksums()), random);
    }

    /**
     * Creates the clients for DynamoDB and S3. Does not send any request yet.
     *
     * @param random generates an id for each new S3 object. If S3's response gets lost, the id shows whether this
     *     process wrote the object. This works only if no two processes get the same random numbers.
     */
    public static AwsStores open(AwsSettings settings, RandomGenerator random) {
        return new AwsStores(settings, random);
    }

    public ItemStore items() {
        return items;
    }

    public ObjectStore objects() {
        return objects;
    }

    @Override
    public void close() {
        s3.close();
        retryingDynamo.close();
        dynamo.close();
        http.close();
    }

    private static void setIfMissing(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    private static <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> B configured(
            B builder, AwsSettings settings, SdkHttpClient http, int attempts) {
        settings.region().map(Region::of).ifPresent(builder::region);
        settings.endpoint().ifPresent(builder::endpointOverride);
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
