package io.tidemark.lake.aws;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Tidemark;
import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.lake.Lake;
import io.tidemark.lake.LakeReport;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.logging.LogManager;

/**
 * The Lambda function that a schedule calls to update all tables. It ignores its event.
 *
 * <p>If a table fails or has missed records, the function still updates the others. Then it fails the invocation,
 * which raises an alarm.
 */
public final class TablesHandler implements RequestHandler<Object, Map<String, Object>>, AutoCloseable {
    /** The last quarter of the time is for committing what was read. */
    private static final int MARGIN_DIVISOR = 4;

    static {
        configureLogging();
    }

    private final Clock clock = Clock.systemUTC();
    private final Optional<String> metricsNamespace;
    private final Consumer<String> metricLines;
    private final AwsStores stores;
    private final GlueTables catalog;
    private final Lake lake;

    /** Lambda calls this constructor. */
    public TablesHandler() {
        this(System.getenv(), System.out::println);
    }

    /** @throws IllegalArgumentException if a variable is missing; the message names it */
    TablesHandler(Map<String, String> variables, Consumer<String> metricLines) {
        AwsSettings settings = AwsSettings.of(
                        required(variables, "TIDEMARK_TABLE"), required(variables, "TIDEMARK_BUCKET"))
                .withRegion(required(variables, "AWS_REGION"));
        settings = optional(variables, "TIDEMARK_ENDPOINT")
                .map(URI::create)
                .map(settings::withEndpoint)
                .orElse(settings);
        RuntimeEnvironment environment = new RuntimeEnvironment(
                clock,
                new SecureRandom(),
                time -> LockSupport.parkNanos(time.toNanos()),
                Executors.newCachedThreadPool(new DaemonThreadFactory("tidemark-store")));
        this.metricsNamespace = optional(variables, "TIDEMARK_METRICS_NAMESPACE");
        this.metricLines = metricLines;
        this.catalog = new GlueTables(settings, required(variables, "TIDEMARK_GLUE_DATABASE"));
        this.stores = AwsStores.open(settings, environment.random());
        this.lake = new Lake(new Tidemark(stores.objects(), stores.items(), environment), catalog, clock);
    }

    @Override
    public Map<String, Object> handleRequest(Object event, Context context) {
        int marginMs = context.getRemainingTimeInMillis() / MARGIN_DIVISOR;
        LakeReport report = lake.run(() -> context.getRemainingTimeInMillis() > marginMs);
        metricsNamespace.ifPresent(namespace -> sendMetrics(namespace, context.getFunctionName(), report));
        if (!report.failedTables().isEmpty() || report.missedOffsets() > 0) {
            throw new IllegalStateException("These tables have failed: " + report.failedTables() + ". "
                    + report.missedOffsets() + " offsets were deleted before they were copied. Run `tidemark tables`.");
        }
        return Map.of(
                "rows", report.rows(),
                "bytes", report.bytes(),
                "rows_with_error", report.rowsWithError(),
                "has_more", report.hasMore());
    }

    /** Writes a line in CloudWatch's embedded metric format. Metrics cost money, so it leaves out each zero. */
    private void sendMetrics(String namespace, String function, LakeReport report) {
        ObjectNode line = JsonNodeFactory.instance.objectNode().put("FunctionName", function);
        ObjectNode directive = line.putObject("_aws")
                .put("Timestamp", clock.millis())
                .putArray("CloudWatchMetrics")
                .addObject()
                .put("Namespace", namespace);
        directive.putArray("Dimensions").addArray().add("FunctionName");
        ArrayNode metrics = directive.putArray("Metrics");
        for (Map.Entry<String, Long> value : List.of(
                Map.entry("TableRows", report.rows()),
                Map.entry("TableRowsWithError", report.rowsWithError()),
                Map.entry("TableMissedOffsets", report.missedOffsets()),
                Map.entry("TablesFailed", (long) report.failedTables().size()),
                Map.entry("TablesOutOfTime", report.hasMore() ? 1L : 0L))) {
            if (value.getValue() != 0) {
                line.put(value.getKey(), value.getValue());
                metrics.addObject().put("Name", value.getKey()).put("Unit", "Count");
            }
        }
        if (!metrics.isEmpty()) {
            metricLines.accept(line.toString());
        }
    }

    @Override
    public void close() {
        catalog.close();
        stores.close();
    }

    private static void configureLogging() {
        try (InputStream settings = TablesHandler.class.getResourceAsStream("logging.properties")) {
            LogManager.getLogManager().readConfiguration(settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<String> optional(Map<String, String> variables, String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isBlank());
    }

    private static String required(Map<String, String> variables, String name) {
        return optional(variables, name)
                .orElseThrow(() -> new IllegalArgumentException("The environment variable " + name + " is not set."));
    }
}
