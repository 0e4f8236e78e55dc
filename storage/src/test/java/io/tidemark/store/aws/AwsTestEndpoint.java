package io.tidemark.store.aws;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.aws.AwsSettings.AwsCallLimits;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.s3.S3Client;

/** Finds an AWS emulator for tests, and creates tables and buckets on it. */
public final class AwsTestEndpoint {
    /** Environment variable with the URL of an AWS emulator. */
    public static final String VARIABLE = "TIDEMARK_TEST_ENDPOINT";

    static final String REGION = "us-east-1";

    /** Limits for AWS requests in tests. The timeouts are long, because the emulator is slow if the machine is busy. */
    static final AwsCallLimits LONG_TIMEOUT =
            new AwsCallLimits(Duration.ofSeconds(10), Duration.ofSeconds(40), Duration.ofSeconds(60), 3, 128);

    /** {@link StoresWithTlsIT} sets this for its processes, which trust the {@link LoopbackCertificate}. */
    static final boolean USES_TLS = Boolean.getBoolean("tidemark.tls");

    private static final Map<URI, TlsFront> FRONTS = new ConcurrentHashMap<>();

    private AwsTestEndpoint() {}

    /**
     * Returns the environment variables of a server or a function, with the longest timeouts that it accepts for AWS.
     * On a busy machine, the emulator and the first call of a new process need longer than the defaults allow.
     */
    public static Map<String, String> withLongTimeouts(Map<String, String> variables) {
        Map<String, String> all =
                new HashMap<>(Map.of("TIDEMARK_STORE_ATTEMPT_MS", "20000", "TIDEMARK_STORE_CALL_MS", "60000"));
        all.putAll(variables);
        return all;
    }

    /** Returns the URL of the AWS emulator, or an empty result if there is none. */
    public static Optional<URI> found() {
        if (Boolean.getBoolean("tidemark.localstack")) {
            return Optional.of(LocalStack.endpoint());
        }
        return Optional.ofNullable(System.getenv(VARIABLE))
                .filter(value -> !value.isBlank())
                .map(URI::create);
    }

    /** Creates a new table and a new bucket on the emulator, and returns settings for them. */
    public static AwsSettings newStores() {
        URI endpoint = found().orElseThrow();
        String name = "tidemark-test-" + UUID.randomUUID();
        createTable(endpoint, name, "pk", "sk");
        createBucket(endpoint, name);
        return settings(name, name, endpoint);
    }

    /** Creates a new table on an emulator that need not have S3. All these tables share their connections. */
    public static ItemStore newTable() {
        URI endpoint = found().orElseThrow(() -> new IllegalStateException(VARIABLE + " is not set"));
        String name = "tidemark-test-" + UUID.randomUUID();
        createTable(endpoint, name, "pk", "sk");
        return new AwsStores(
                        secured(settings(name, name, endpoint)),
                        new SecureRandom(),
                        _ -> SharedConnections.CLIENT,
                        Optional.of(credentials()))
                .items();
    }

    private static final class SharedConnections {
        static final SdkHttpClient CLIENT = Apache5HttpClient.builder()
                .connectionTimeout(LONG_TIMEOUT.connect())
                .socketTimeout(LONG_TIMEOUT.call())
                .connectionMaxIdleTime(Duration.ofSeconds(2))
                .build();
    }

    /** Returns settings for a table and a bucket with these names. Does not create the table and the bucket. */
    static AwsSettings settings(String table, String bucket, URI endpoint) {
        setCredentials();
        return AwsSettings.of(table, bucket)
                .withRegion(REGION)
                .withEndpoint(endpoint)
                .withLimits(LONG_TIMEOUT);
    }

    public static AwsStores open(AwsSettings settings) {
        return AwsStores.open(secured(settings), new SecureRandom());
    }

    private static AwsSettings secured(AwsSettings settings) {
        return settings.endpoint()
                .filter(url -> USES_TLS && url.getScheme().equals("http"))
                .map(url -> FRONTS.computeIfAbsent(url, _ -> new TlsFront(url, /* hasLatency= */ false))
                        .uri())
                .map(settings::withEndpoint)
                .orElse(settings);
    }

    /** Returns all items of a table, by DynamoDB's Scan. */
    public static Map<ItemKey, Item> scan(AwsSettings settings) {
        try (DynamoDbClient client = dynamo(settings.endpoint().orElseThrow())) {
            return client.scanPaginator(request -> request.tableName(settings.table())).items().stream()
                    .collect(Collectors.toMap(DynamoItemConverter::key, DynamoItemConverter::item));
        }
    }

    private static DynamoDbClient dynamo(URI endpoint) {
        return DynamoDbClient.builder()
                .region(Region.of(REGION))
                .endpointOverride(endpoint)
                .credentialsProvider(credentials())
                .httpClientBuilder(Apache5HttpClient.builder().socketTimeout(LONG_TIMEOUT.call()))
                .build();
    }

    static void createTable(URI endpoint, String name, String partitionKey, String sortKey) {
        try (DynamoDbClient client = dynamo(endpoint)) {
            client.createTable(request -> request.tableName(name)
                    .billingMode(BillingMode.PAY_PER_REQUEST)
                    .attributeDefinitions(text(partitionKey), text(sortKey))
                    .keySchema(key(partitionKey, KeyType.HASH), key(sortKey, KeyType.RANGE)));
            // By default, the SDK asks only every 20 seconds.
            client.waiter()
                    .waitUntilTableExists(
                            request -> request.tableName(name),
                            wait -> wait.maxAttempts(2_000)
                                    .backoffStrategyV2(BackoffStrategy.fixedDelayWithoutJitter(Duration.ofMillis(20))));
        }
    }

    static void createBucket(URI endpoint, String name) {
        try (S3Client client = s3(endpoint)) {
            client.createBucket(request -> request.bucket(name));
        }
    }

    public static void deleteTable(AwsSettings settings) {
        try (DynamoDbClient client = dynamo(settings.endpoint().orElseThrow())) {
            client.deleteTable(request -> request.tableName(settings.table()));
        }
    }

    /** Creates a table with the items that the table of the settings has now. */
    public static void copyTable(AwsSettings settings, String name) {
        URI endpoint = settings.endpoint().orElseThrow();
        createTable(endpoint, name, "pk", "sk");
        try (DynamoDbClient client = dynamo(endpoint)) {
            client.scanPaginator(request -> request.tableName(settings.table()))
                    .items()
                    .forEach(item ->
                            client.putItem(request -> request.tableName(name).item(item)));
        }
    }

    public static void enableBackups(AwsSettings settings) {
        try (DynamoDbClient client = dynamo(settings.endpoint().orElseThrow())) {
            client.updateContinuousBackups(request -> request.tableName(settings.table())
                    .pointInTimeRecoverySpecification(backups -> backups.pointInTimeRecoveryEnabled(true)));
        }
    }

    public static void enableVersioning(AwsSettings settings) {
        try (S3Client client = s3(settings.endpoint().orElseThrow())) {
            client.putBucketVersioning(request -> request.bucket(settings.bucket())
                    .versioningConfiguration(versioning -> versioning.status("Enabled")));
        }
    }

    /** Deletes the versions of an object for good, as a lifecycle rule does. Its delete markers stay. */
    public static void forgetVersions(AwsSettings settings, String key) {
        try (S3Client client = s3(settings.endpoint().orElseThrow())) {
            client.listObjectVersions(
                            request -> request.bucket(settings.bucket()).prefix(key))
                    .versions()
                    .forEach(version -> client.deleteObject(request ->
                            request.bucket(settings.bucket()).key(key).versionId(version.versionId())));
        }
    }

    private static S3Client s3(URI endpoint) {
        return S3Client.builder()
                .region(Region.of(REGION))
                .endpointOverride(endpoint)
                .forcePathStyle(true)
                .credentialsProvider(credentials())
                .httpClientBuilder(Apache5HttpClient.builder().socketTimeout(LONG_TIMEOUT.call()))
                .build();
    }

    private static AttributeDefinition text(String name) {
        return AttributeDefinition.builder()
                .attributeName(name)
                .attributeType(ScalarAttributeType.S)
                .build();
    }

    private static KeySchemaElement key(String name, KeyType type) {
        return KeySchemaElement.builder().attributeName(name).keyType(type).build();
    }

    private static StaticCredentialsProvider credentials() {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test"));
    }

    /** Sets dummy credentials. The AWS SDK requires credentials, but emulators do not check them. */
    private static void setCredentials() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
    }
}
