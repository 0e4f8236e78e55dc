package io.tidemark.lake.aws;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.TidemarkServices;
import io.tidemark.api.AwsVariables;
import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.LayoutCheck;
import io.tidemark.api.MetricSettings;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.common.RequestDeadline;
import io.tidemark.lake.Lake;
import io.tidemark.lake.LakeReport;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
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

    private static final String DATABASE = "TIDEMARK_GLUE_DATABASE";

    static {
        configureLogging();
    }

    private final Clock clock;
    private final Optional<MetricLogLine> metrics;
    private final Consumer<String> metricLines;
    private final AwsStores stores;
    private final GlueTables catalog;
    private final Lake lake;

    /** Lambda calls this constructor. */
    public TablesHandler() {
        this(System.getenv(), System.out::println);
    }

    /** @throws IllegalArgumentException if a variable is missing or wrong; the message names it */
    TablesHandler(Map<String, String> values, Consumer<String> metricLines) {
        EnvironmentVariables variables = new EnvironmentVariables(values);
        AwsSettings settings = AwsVariables.read(variables)
                .withRegion(variables.text(AwsVariables.REGION).orElseThrow());
        String database = variables
                .text(DATABASE)
                .orElseThrow(() -> EnvironmentVariables.wrong(DATABASE, "", "the name of a Glue database"));
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        this.clock = environment.clock();
        this.metrics = MetricSettings.of(variables);
        this.metricLines = metricLines;
        this.stores = AwsStores.open(settings, environment.random());
        LayoutCheck.refuseNewerLayout(stores.items());
        this.catalog = new GlueTables(settings, database);
        this.lake =
                new Lake(TidemarkServices.withDefaults(stores.objects(), stores.items(), environment), catalog, clock);
    }

    @Override
    public Map<String, Object> handleRequest(Object event, Context context) {
        Instant start = clock.instant();
        CallContext call = new CallContext(
                context.getAwsRequestId(), Caller.ANONYMOUS, Duration.ofMillis(context.getRemainingTimeInMillis()));
        long marginMs = call.timeLimit().toMillis() / MARGIN_DIVISOR;
        LakeReport report = lake.run(() -> context.getRemainingTimeInMillis() > marginMs);
        // Metrics cost money, so an idle run sends none.
        if (!report.isIdle()) {
            metrics.ifPresent(format -> sendMetrics(format, call, start, report));
        }
        if (!report.failedTables().isEmpty() || report.missedOffsets() > 0) {
            throw new IllegalStateException(
                    "These tables failed: " + report.failedTables() + ". " + report.missedOffsets()
                            + " offsets were deleted before they were copied. Run `tidemark tables` for details.");
        }
        return Map.of(
                "rows", report.rows(),
                "bytes", report.bytes(),
                "rows_with_error", report.rowsWithError(),
                "has_more", report.hasMore());
    }

    private void sendMetrics(MetricLogLine format, CallContext call, Instant start, LakeReport report) {
        FunctionInvocation invocation = new FunctionInvocation(
                "tables", call, /* coldStart= */ false, new RequestDeadline(start.plus(call.timeLimit())), clock);
        invocation.add(InvocationMetric.TABLE_ROWS, report.rows());
        invocation.add(InvocationMetric.TABLE_ROWS_WITH_ERROR, report.rowsWithError());
        invocation.add(InvocationMetric.TABLE_MISSED_OFFSETS, report.missedOffsets());
        invocation.add(InvocationMetric.TABLES_FAILED, report.failedTables().size());
        invocation.add(InvocationMetric.TABLES_OUT_OF_TIME, report.hasMore() ? 1 : 0);
        Instant now = clock.instant();
        metricLines.accept(format.of(invocation, Duration.between(start, now), now));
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
}
