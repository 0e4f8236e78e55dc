package io.tidemark.functions;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.common.RequestDeadline;
import io.tidemark.functions.invocation.InvocationLogger;
import io.tidemark.functions.invocation.JsonLogFormatter;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.range.PageLimits;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.LambdaPrices;
import io.tidemark.store.metered.ListPrices;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that scheduled invocations without work are cheap: no logs, no metrics, and few or no store requests.
 *
 * <p>Two kinds of schedule are tested (see infra/modules/tidemark/schedule.tf). One runs maintenance every minute, even
 * if the log is idle. The other sends each HTTP function an empty event once a day. Without it, Lambda would deactivate
 * unused SnapStart functions.
 */
@Isolated // captures the log
class IdleInvocationCostTest {
    private final ManualClock clock = new ManualClock(TestEnvironment.START.toEpochMilli());
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final List<String> metricLines = new ArrayList<>();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TestProcess process = new TestProcess(
            new MeteredObjectStore(store.objects(), meter),
            new MeteredItemStore(store.items(), meter),
            new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run));
    private final HandlerDependencies service = service();
    private final List<HttpEventHandler> handlers = List.of(
            new ProduceHandler(service),
            new FetchHandler(service),
            new OffsetLookupHandler(service),
            new AdminHandler(service),
            new TransactionsHandler(service),
            new SchemasHandler(service),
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

    @Test
    void runThatLeavesOldWorkToOthersSendsItsLag() {
        TopicName name = new TopicName("orders");
        PartitionId id = new PartitionId(new TopicId(new UUID(7, 7)), 0);
        PartitionMaintenanceTask due =
                PartitionMaintenanceTask.exactly(name, id, clock.instant().minusSeconds(3_600));
        PartitionMaintenanceTask claim =
                PartitionMaintenanceTask.exactly(name, id, clock.instant().plusSeconds(60));
        store.items().put(due.key(), due.encode(), List.of());
        store.items().put(claim.key(), claim.encodeAsClaim(), List.of());

        new MaintenanceHandler(service).handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(1)));

        assertThat(metricLines).singleElement().asString().contains("\"MaintenanceLag\":3600");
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

    /**
     * Runs the schedules of one day. The queue has a backlog and an expired lock, but no worker. As in docs/reference/prices.md, each
     * call is assumed to take 100 ms with 1,769 MB. The module's tests check the
     * schedules, and that there are seven alarms.
     */
    @Test
    @Exhaustive
    void deploymentWithAnIdleQueueCostsLessThanADollarAMonth() {
        Duration day = Duration.ofDays(1);
        MaintenanceHandler maintenance = new MaintenanceHandler(service);
        createQueueWithALock();
        for (int hour = 0; hour < 48; hour++) {
            clock.advance(Duration.ofHours(1));
            maintenance.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(15)));
        }
        StoreUsage before = meter.reading();
        metricLines.clear();

        handlers.forEach(IdleInvocationCostTest::statusOfEmptyEvent);
        for (int minute = 0; minute < day.toMinutes(); minute++) {
            clock.advance(Duration.ofMinutes(1));
            maintenance.handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(15)));
        }

        double call = LambdaPrices.SCHEDULED_CALL + LambdaPrices.run(1_769, Duration.ofMillis(100));
        double month = meter.reading().minus(before).dollarsPerMonth(day)
                + ListPrices.perMonth((double) (handlers.size() + day.toMinutes()) * call, day);
        assertThat(handlers).hasSameSizeAs(HttpLambdaFunction.values());
        assertThat(metricLines).as("only the daily sweep reports").hasSizeLessThanOrEqualTo(1);
        assertThat(month).isCloseTo(0.25, within(0.02));
        assertThat(month + 7 * LambdaPrices.ALARM_PER_MONTH).isLessThan(1);
    }

    private void createQueueWithALock() {
        QueueName queue = new QueueName(new TopicName("jobs"), new GroupId("packers"));
        value(process.topics().create(new NewTopic("jobs", Optional.of(4), Map.of())));
        value(process.queues().admin().create(queue, Optional.empty(), List.of()));
        AwkwardRecords.append(process, "jobs", "held", "waiting");
        PageLimits one = new PageLimits(1, 1_000, _ -> 1, RequestDeadline.NONE);
        assertThat(value(process.queues().receive(queue, Acknowledgements.NONE, one))
                        .records())
                .hasSize(1);
    }

    private static int statusOfEmptyEvent(HttpEventHandler handler) {
        return LambdaApiHost.invoke(handler, Map.of(), Duration.ofSeconds(25))
                .path("statusCode")
                .intValue();
    }

    private HandlerDependencies service() {
        InvocationLogger observer = new InvocationLogger(
                clock,
                new JsonLogFormatter(),
                meter,
                Optional.of(new MetricLogLine("Tidemark", "test", Map.of(), false)),
                metricLines::add);
        InvocationRunner invocations = new InvocationRunner(clock, Duration.ofSeconds(6), observer);
        return TestDependencies.of(process, "test", clock, invocations, Duration.ofSeconds(15));
    }

    /** Returns the lines that a function writes at its default level. */
    static List<String> logLinesOf(Runnable calls) {
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            calls.run();
            return Stream.of(Level.INFO, Level.WARNING, Level.SEVERE)
                    .flatMap(level -> log.lines(level).stream())
                    .toList();
        }
    }
}
