package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Tidemark;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.functions.invocation.InvocationLogger;
import io.tidemark.functions.invocation.JsonLogFormatter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/**
 * Tests that scheduled invocations without work are cheap: no logs, no metrics, and few or no store requests.
 *
 * <p>Two kinds of schedule are tested (see infra/modules/tidemark/schedule.tf). One runs maintenance every minute, even
 * if the log is idle. The other sends each HTTP function an empty event once a day. Without it, Lambda would deactivate
 * unused SnapStart functions.
 */
class IdleInvocationCostTest {
    private static final Logger LOG = Logger.getLogger("io.tidemark");

    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final List<String> metricLines = new ArrayList<>();
    private final HandlerDependencies service = service();
    private final List<HttpEventHandler> handlers = List.of(
            new ProduceHandler(service),
            new FetchHandler(service),
            new OffsetLookupHandler(service),
            new AdminHandler(service),
            new TransactionsHandler(service),
            new QueuesHandler(service));

    @Test
    void emptyLambdaEventReturns204WithoutLogsMetricsOrStoreCalls() {
        StoreUsage before = meter.reading();
        List<String> logged = logLinesOf(() -> assertThat(handlers)
                .allSatisfy(handler -> assertThat(statusOfEmptyEvent(handler)).isEqualTo(204)));
        assertThat(logged).isEmpty();
        assertThat(metricLines).isEmpty();
        assertThat(meter.reading()).isEqualTo(before);
    }

    @Test
    void idleMaintenanceWritesNoLogsOrMetrics() {
        MaintenanceHandler maintenance = new MaintenanceHandler(service);
        // The first run also deletes unused objects (a daily task), so only the second run is idle.
        maintenance.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(1)));
        List<String> logged =
                logLinesOf(() -> maintenance.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(1))));
        assertThat(logged).isEmpty();
        assertThat(metricLines).isEmpty();
    }

    /**
     * Maintenance runs every minute, so its reads cost money even if the log is idle. Each run reads all 16 shards of
     * the queue of maintenance tasks.
     */
    @Test
    void idleMaintenanceCostsOnlySixteenReadUnits() {
        MaintenanceHandler maintenance = new MaintenanceHandler(service);
        maintenance.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(1)));
        StoreUsage before = meter.reading();
        maintenance.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(1)));
        StoreUsage used = meter.reading().minus(before);
        assertThat(used.itemReads().readUnits()).isEqualTo(16);
        assertThat(used.itemWrites().writeUnits()).isZero();
        assertThat(used.objectReads().lists()).isZero();
        assertThat(used.objectReads().gets()).isZero();
        assertThat(used.objectWrites().puts()).isZero();
    }

    private static int statusOfEmptyEvent(HttpEventHandler handler) {
        return LambdaApiHost.invoke(handler, Map.of(), Duration.ofSeconds(25))
                .path("statusCode")
                .intValue();
    }

    private HandlerDependencies service() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        Tidemark tidemark = new Tidemark(
                new MeteredObjectStore(store.objects(), meter),
                new MeteredItemStore(store.items(), meter),
                new RuntimeEnvironment(Clock.systemUTC(), new Random(1), pause -> {}, Runnable::run));
        InvocationLogger observer = new InvocationLogger(
                Clock.systemUTC(),
                new JsonLogFormatter(),
                meter,
                Optional.of(new MetricLogLine("Tidemark", "test", Map.of())),
                metricLines::add);
        InvocationRunner invocations = new InvocationRunner(Clock.systemUTC(), Duration.ofSeconds(6), observer);
        return new HandlerDependencies(tidemark, "test", Clock.systemUTC(), invocations, Duration.ofSeconds(15));
    }

    private static List<String> logLinesOf(Runnable calls) {
        List<String> lines = new ArrayList<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                if (line.getLevel().intValue() >= Level.INFO.intValue()) {
                    lines.add(line.getMessage());
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        LOG.addHandler(handler);
        try {
            calls.run();
        } finally {
            LOG.removeHandler(handler);
        }
        return lines;
    }
}
