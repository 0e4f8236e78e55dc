package io.tidemark.functions;

import io.tidemark.api.AwsVariables;
import io.tidemark.api.DeliveryVariables;
import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.MetricSettings;
import io.tidemark.api.ReadWidth;
import io.tidemark.api.StoreLimitVariables;
import io.tidemark.api.background.MaintenanceJob;
import io.tidemark.api.delivery.DeliverySettings;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.store.aws.AwsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Settings of a Lambda function, read from its environment variables. If an optional variable is missing or empty, its
 * default is used.
 *
 * @param handler the name of the handler that this process runs
 * @param clusterId the id of the cluster in URLs
 * @param commitMargin a write to the log must start at least this long before Lambda's timeout
 * @param maintenanceMargin maintenance starts no new work if less than this time is left until Lambda's timeout.
 *     If this margin is more than half of the invocation's time, that half is used as the margin.
 * @param metrics the formatter for metrics; absent if no metrics are sent
 * @param readsFollowQuota whether a read is as wide as Lambda's quota allows, up to {@code maxParallelReads}
 */
record FunctionSettings(
        String handler,
        StoreLocation stores,
        String clusterId,
        Duration commitMargin,
        Duration maintenanceMargin,
        Optional<MetricLogLine> metrics,
        MaintenanceSettings maintenance,
        DeliverySettings delivery,
        int maxParallelReads,
        boolean readsFollowQuota) {
    static final String HANDLER = "QUARKUS_LAMBDA_HANDLER";
    static final String STORE = "TIDEMARK_STORE";
    static final String NATIVE_CIPHER = "TIDEMARK_NATIVE_CIPHER";
    static final String CLUSTER_ID = "TIDEMARK_CLUSTER_ID";
    static final String MAINTENANCE_MARGIN_MS = "TIDEMARK_MAINTENANCE_MARGIN_MS";
    static final String MAINTENANCE_PARALLEL = "TIDEMARK_MAINTENANCE_PARALLEL";
    static final String MERGE_MAX_AGE_MINUTES = "TIDEMARK_MERGE_MAX_AGE_MINUTES";
    static final String SWEEP_GRACE_MINUTES = "TIDEMARK_SWEEP_GRACE_MINUTES";
    static final String MAX_PARALLEL_READS = "TIDEMARK_MAX_PARALLEL_READS";
    static final String READS_FOLLOW_QUOTA = "TIDEMARK_READS_FOLLOW_QUOTA";

    /** Names of the handlers that call other Lambda functions. */
    static final List<String> DELIVERY_HANDLERS = List.of("wake", "deliver");

    /** Names of all handlers. The environment variable QUARKUS_LAMBDA_HANDLER must contain one of them. */
    private static final List<String> HANDLERS = Stream.concat(
                    Arrays.stream(HttpLambdaFunction.values()).map(HttpLambdaFunction::handlerName),
                    Stream.concat(Stream.of(MaintenanceJob.NAME), DELIVERY_HANDLERS.stream()))
            .toList();

    private static final String AWS = "aws";
    private static final String EMBEDDED = "embedded:";

    private static final int DEFAULT_MAINTENANCE_MARGIN_MS = 15_000;
    private static final int MIN_MAINTENANCE_MARGIN_MS = 1_000;
    private static final int MAX_MAINTENANCE_MARGIN_MS = 300_000;
    private static final Duration TIME_BESIDE_STORE_CALL = Duration.ofSeconds(1);

    /** The calls for two partitions keep a core busy in a merge. More connections would only add handshakes. */
    private static final int CALLS_PER_PARTITION = 16;

    /** Where the log stores its data: in DynamoDB and S3, or in a local directory. */
    sealed interface StoreLocation {

        record AwsLocation(AwsSettings settings, boolean usesNativeCipher) implements StoreLocation {}

        record Embedded(Path directory) implements StoreLocation {}
    }

    /**
     * Reads and checks the settings.
     *
     * @throws IllegalArgumentException if a variable is missing or wrong; the message names the variable and the
     *     allowed values
     */
    static FunctionSettings of(Map<String, String> environment) {
        EnvironmentVariables variables = new EnvironmentVariables(environment);
        String handler = variables.oneOf(HANDLER, HANDLERS);
        AwsSettings.AwsCallLimits limits = StoreLimitVariables.read(variables);
        String clusterId = variables.matching(
                CLUSTER_ID, HandlerDependencies.CLUSTER_ID_PATTERN, HandlerDependencies.CLUSTER_ID_RULE, "tidemark");
        return new FunctionSettings(
                handler,
                stores(variables, handler),
                clusterId,
                limits.attempt().plus(TIME_BESIDE_STORE_CALL),
                Duration.ofMillis(variables.number(
                        MAINTENANCE_MARGIN_MS,
                        MIN_MAINTENANCE_MARGIN_MS,
                        MAX_MAINTENANCE_MARGIN_MS,
                        DEFAULT_MAINTENANCE_MARGIN_MS)),
                MetricSettings.of(variables),
                StoreLimitVariables.withCapacity(maintenance(variables), variables),
                DeliveryVariables.read(variables, clusterId),
                variables.number(MAX_PARALLEL_READS, 1, 1_000, ReadWidth.OF_A_NEW_ACCOUNT),
                variables.flag(READS_FOLLOW_QUOTA, false));
    }

    private static MaintenanceSettings maintenance(EnvironmentVariables variables) {
        MaintenanceSettings defaults = MaintenanceSettings.USUAL;
        return new MaintenanceSettings(
                minutes(
                        variables,
                        MERGE_MAX_AGE_MINUTES,
                        MaintenanceSettings.MIN_MERGE_MAX_AGE,
                        defaults.mergeMaxAge()),
                minutes(variables, SWEEP_GRACE_MINUTES, MaintenanceSettings.MIN_SWEEP_GRACE, defaults.sweepGrace()),
                variables.number(MAINTENANCE_PARALLEL, 1, MaintenanceSettings.MAX_PARALLEL, defaults.parallel()));
    }

    private static Duration minutes(EnvironmentVariables variables, String name, Duration min, Duration defaultValue) {
        int max = (int) MaintenanceSettings.MAX.toMinutes();
        return Duration.ofMinutes(variables.number(name, (int) min.toMinutes(), max, (int) defaultValue.toMinutes()));
    }

    private static StoreLocation stores(EnvironmentVariables variables, String handler) {
        String store = variables.text(STORE).orElse("");
        if (store.equals(AWS)) {
            AwsSettings aws = AwsVariables.read(variables);
            AwsSettings.AwsCallLimits usual = aws.limits();
            int calls = handler.equals(MaintenanceJob.NAME)
                    ? Math.min(
                            usual.calls(),
                            CALLS_PER_PARTITION
                                    * Math.max(2, maintenance(variables).parallel()))
                    : usual.calls();
            return new StoreLocation.AwsLocation(
                    aws.withLimits(new AwsSettings.AwsCallLimits(
                            usual.connect(), usual.attempt(), usual.call(), usual.attempts(), calls)),
                    variables.flag(NATIVE_CIPHER, true));
        }
        if (store.startsWith(EMBEDDED) && !store.equals(EMBEDDED)) {
            return new StoreLocation.Embedded(Path.of(store.substring(EMBEDDED.length())));
        }
        throw EnvironmentVariables.wrong(
                STORE,
                store,
                AWS + " for DynamoDB and S3, or " + EMBEDDED + "DIRECTORY to store everything in that directory");
    }
}
