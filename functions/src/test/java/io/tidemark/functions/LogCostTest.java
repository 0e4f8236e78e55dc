package io.tidemark.functions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.MetricSettings;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.functions.invocation.InvocationLogger;
import io.tidemark.functions.invocation.JsonLogFormatter;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.LambdaPrices;
import io.tidemark.store.metered.StoreUsageCounter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the log bytes of a small write, with the module's defaults and with all logs, for docs/reference/prices.md. */
@Isolated // captures the log
@Exhaustive
class LogCostTest {
    private static final Path MODULE = Path.of("../infra/modules/tidemark");
    private static final Clock CLOCK = Clock.fixed(TestEnvironment.START, ZoneOffset.UTC);
    private static final String PATH = "/v3/clusters/tidemark/topics/orders/records";
    private static final String RECORD = "{\"value\":{\"type\":\"STRING\",\"data\":\"" + "x".repeat(800) + "\"}}";

    /** CloudWatch adds this to the size of each line. */
    private static final int BYTES_BESIDE_A_LINE = 26;

    /** An assumption: the lines platform.start and platform.report of a traced call, as Lambda documents them. */
    private static final int PLATFORM_BYTES = 800;

    /** The table, the API and Lambda, from docs/reference/prices.md. */
    private static final double WITHOUT_LOGS = 3.84;

    private static final double TRACES = 4.20;
    private static final double IDEMPOTENCY_KEYS = 1.50;

    /** What API Gateway fills in. Any other variable is "-" if the request succeeds. */
    private static final Map<String, String> CONTEXT = Map.ofEntries(
            entry("requestId", "Kx1aBcDeFiAEMbQ="),
            entry("extendedRequestId", "Kx1aBcDeFiAEMbQ="),
            entry("requestTime", "01/May/2026:12:00:00 +0000"),
            entry("identity.userArn", "arn:aws:sts::111122223333:assumed-role/orders-application/orders-application"),
            entry("identity.sourceIp", "203.0.113.100"),
            entry("routeKey", "POST /v3/clusters/{cluster_id}/topics/{topic_name}/records"),
            entry("path", PATH),
            entry("status", "200"),
            entry("responseLength", "200"),
            entry("responseLatency", "30"),
            entry("integrationLatency", "28"));

    private final List<String> lines = new ArrayList<>();

    @Test
    void smallWriteWithAllLogsAndTracesCostsWhatTheManualSays() throws IOException {
        int metrics = metricBytesOfAWrite("all");
        int access = accessLogBytes("short_access_log", "more_access_log");

        assertThat(Files.readString(Path.of("../docs/reference/prices.md")))
                .contains(cell(PLATFORM_BYTES), cell(metrics))
                .contains(total(WITHOUT_LOGS + TRACES + price(PLATFORM_BYTES) + price(metrics) + price(access)));
    }

    @Test
    void millionSmallWritesWithTheDefaultsCostWhatTheManualSays() throws IOException {
        int access = accessLogBytes("short_access_log", "more_access_log");

        assertThat(metricBytesOfAWrite("essential")).isZero();
        assertThat(WITHOUT_LOGS + IDEMPOTENCY_KEYS + price(access)).isLessThanOrEqualTo(5.60);
        assertThat(Files.readString(Path.of("../docs/reference/prices.md")))
                .contains(cell(access), cell(accessLogBytes("short_access_log")), total(WITHOUT_LOGS + price(access)));
    }

    @Test
    void coldStartsAndSlowCallsGetALineAlsoWithoutMetrics() {
        ManualClock clock = new ManualClock(0);
        InvocationLogger logger = new InvocationLogger(
                clock, new JsonLogFormatter(), new StoreUsageCounter(), Optional.empty(), lines::add);
        InvocationRunner runner = new InvocationRunner(clock, Duration.ZERO, logger);
        CallContext context = new CallContext("request", Caller.ANONYMOUS, Duration.ofSeconds(25));

        for (int ms : List.of(30, 999, 1_000)) {
            runner.run("fetch", context, _ -> {
                clock.advance(Duration.ofMillis(ms));
                return "";
            });
        }

        assertThat(lines)
                .map(StrictJsonMapper::read)
                .map(line -> line.path("message").asText() + " " + line.path("Latency") + " "
                        + line.path("request_id").asText())
                .containsExactly("cold start 30 request", "slow call 1000 request");
    }

    @Test
    void essentialLineOfAFailedRecordHasRoutineValuesOnlyAsFields() {
        ProduceHandler handler = new ProduceHandler(service("essential"));
        String entries = """
            {"entries":[{"id":"1","value":{"type":"STRING","data":"a"}},{"id":"2","partition_id":9}]}""";

        post(handler, PATH + ":batch", entries);

        assertThat(lines).hasSize(1);
        JsonNode line = StrictJsonMapper.read(lines.get(0));
        assertThat(line.path("Errors.UNKNOWN_TOPIC_OR_PARTITION").intValue()).isOne();
        assertThat(line.path("Records").intValue()).isOne();
        assertThat(line.findValuesAsText("Name")).containsExactly("Errors");
    }

    @Test
    void essentialLinesHaveEachMetricThatAnAlarmReads() throws IOException {
        StringBuilder module = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(MODULE, "*.tf")) {
            for (Path file : files) {
                module.append(Files.readString(file));
            }
        }
        List<InvocationMetric> read = Arrays.stream(InvocationMetric.values())
                .filter(metric -> Pattern.compile("metric(_name)? += .*\"" + metric.fieldName() + "\"")
                        .matcher(module)
                        .find())
                .toList();

        assertThat(read).contains(InvocationMetric.SUBSCRIPTION_LAG);
        assertThat(read)
                .isNotEmpty()
                .allSatisfy(metric -> assertThat(essentialMetricsOf(call -> call.add(metric, 1)))
                        .contains(metric.fieldName()));
    }

    @Test
    void essentialLinesHaveLagsOfZero() {
        assertThat(essentialMetricsOf(call -> call.add(InvocationMetric.SUBSCRIPTION_LAG, 0)))
                .containsExactly("SubscriptionLag");
        assertThat(essentialMetricsOf(call -> call.setQueueLag(
                        new FunctionInvocation.QueueLag("orders/billing", Optional.of(0L), Optional.empty()))))
                .contains("QueueLag");
    }

    private List<String> essentialMetricsOf(Consumer<FunctionInvocation> work) {
        lines.clear();
        service("essential")
                .invocations()
                .run("wake", new CallContext("request", Caller.ANONYMOUS, Duration.ofSeconds(25)), call -> {
                    work.accept(call);
                    return "";
                });
        assertThat(lines).hasSize(1);
        return StrictJsonMapper.read(lines.get(0)).findValuesAsText("Name");
    }

    /** Returns the mean of 100 writes, so that it includes those that seal a tail. */
    private int metricBytesOfAWrite(String metricLines) {
        ProduceHandler handler = new ProduceHandler(service(metricLines));
        List<String> otherLines = IdleInvocationCostTest.logLinesOf(() -> {
            for (int i = 0; i < 100; i++) {
                assertThat(post(handler, PATH, RECORD)).contains("\"offset\":" + i);
            }
        });
        assertThat(otherLines).isEmpty();
        // Lambda's request ids are UUIDs.
        int bytes = lines.stream()
                .filter(line -> !line.contains("\"message\":\"cold start\""))
                .map(line -> line.replace("\"request\"", '"' + "0".repeat(36) + '"'))
                .mapToInt(LogCostTest::billedBytes)
                .sum();
        return bytes / 100;
    }

    private static int accessLogBytes(String... locals) throws IOException {
        String terraform = Files.readString(MODULE.resolve("api.tf"));
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        for (String local : locals) {
            int start = terraform.indexOf(local + " = {");
            Matcher fields = Pattern.compile("(\\w+) += \"\\$context\\.(.*)\"")
                    .matcher(terraform.substring(start, terraform.indexOf('}', start)));
            while (fields.find()) {
                line.put(fields.group(1), CONTEXT.getOrDefault(fields.group(2), "-"));
            }
        }
        return billedBytes(line.toString());
    }

    private static int billedBytes(String line) {
        return line.getBytes(UTF_8).length + BYTES_BESIDE_A_LINE;
    }

    /** Returns the price for a million requests, rounded to cents as in the manual. */
    private static double price(int bytes) {
        return Math.round(bytes * LambdaPrices.LOGGED_BYTE * 1e8) / 100.0;
    }

    private static String cell(int bytes) {
        return String.format(Locale.ROOT, "$%.2f for %d bytes |", price(bytes), Math.round(bytes / 10.0) * 10);
    }

    private static String total(double dollars) {
        return String.format(Locale.ROOT, "| **$%.2f** |", dollars + IDEMPOTENCY_KEYS);
    }

    private static String post(ProduceHandler handler, String path, String body) {
        Object event = LambdaApiHost.event("POST", path, Map.of("content-type", "application/json"), body, false);
        return Objects.requireNonNull(LambdaApiHost.invoke(handler, event, Duration.ofSeconds(25))
                .path("body")
                .textValue());
    }

    private HandlerDependencies service(String metricLines) {
        EmbeddedStore store = EmbeddedStore.inMemory();
        StoreUsageCounter meter = new StoreUsageCounter();
        TestProcess log = new TestProcess(
                meter.metered(store.objects()),
                meter.metered(store.items()),
                new RuntimeEnvironment(CLOCK, new Random(1), _ -> {}, Runnable::run));
        TestEnvironment.value(log.topics().create(new NewTopic("orders", Optional.of(1), Map.of())));
        EnvironmentVariables variables = new EnvironmentVariables(Map.of(
                "AWS_LAMBDA_FUNCTION_NAME", "tidemark-produce",
                "TIDEMARK_METRICS_NAMESPACE", "Tidemark",
                "TIDEMARK_METRIC_LINES", metricLines));
        InvocationLogger logger =
                new InvocationLogger(CLOCK, new JsonLogFormatter(), meter, MetricSettings.of(variables), lines::add);
        return TestDependencies.of(
                log, "tidemark", CLOCK, new InvocationRunner(CLOCK, Duration.ZERO, logger), Duration.ZERO);
    }
}
