package io.tidemark.functions.invocation;

import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.InvocationObserver;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.queue.QueueEvent;
import io.tidemark.queue.QueueName;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the request id and the function name to log lines. Prints the metrics when an invocation ends.
 *
 * <p>Requires one invocation at a time, as on Lambda. Otherwise the metrics of concurrent invocations get mixed.
 */
public final class InvocationLogger implements InvocationObserver, QueueEvent.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(InvocationLogger.class);
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final Clock clock;
    private final JsonLogFormatter log;
    private final StoreUsageCounter meter;
    private final Optional<MetricLogLine> metrics;
    private final Consumer<String> output;
    private final Map<InvocationMetric, Long> ofQueues = new ConcurrentHashMap<>();
    private StoreUsage before;

    /**
     * Creates a logger for the invocations of a Lambda function.
     *
     * @param metrics formats the metrics; empty turns metrics off
     * @param output receives the lines of metrics, at most one for each invocation
     */
    public InvocationLogger(
            Clock clock,
            JsonLogFormatter log,
            StoreUsageCounter meter,
            Optional<MetricLogLine> metrics,
            Consumer<String> output) {
        this.clock = clock;
        this.log = log;
        this.meter = meter;
        this.metrics = metrics;
        this.output = output;
        this.before = meter.reading();
    }

    @Override
    public void started(FunctionInvocation invocation) {
        log.started(invocation);
        before = meter.reading();
        ofQueues.clear();
    }

    @Override
    public void count(QueueName queue, QueueEvent event, long offsets) {
        ofQueues.merge(InvocationMetric.of(event), offsets, Long::sum);
    }

    @Override
    public void ended(FunctionInvocation invocation, Duration elapsed) {
        StoreUsage used = meter.reading().minus(before);
        invocation.add(
                InvocationMetric.READ_UNITS, (long) Math.ceil(used.itemReads().chargedUnits()));
        invocation.add(InvocationMetric.WRITE_UNITS, used.itemWrites().writeUnits());
        invocation.add(InvocationMetric.CONFLICTS, used.itemWrites().conditionsFailed());
        invocation.add(InvocationMetric.OBJECT_READS, used.objectReads().gets());
        invocation.add(InvocationMetric.OBJECT_WRITES, used.objectWrites().puts());
        ofQueues.forEach(invocation::add);
        metrics.filter(line -> line.isDue(invocation))
                .ifPresent(line -> output.accept(line.of(invocation, elapsed, clock.instant())));
        logIfSlowOrCold(invocation, elapsed);
        log.ended();
    }

    /** By default, a call that succeeds has no other line in the function's log. Nobody waits for an idle call. */
    private static void logIfSlowOrCold(FunctionInvocation invocation, Duration elapsed) {
        if (!invocation.isIdle() && (invocation.coldStart() || elapsed.compareTo(SLOW) >= 0)) {
            LOG.info(
                    "{}, elapsedMs={} readUnits={} writeUnits={} conflicts={} objectReads={} objectWrites={}",
                    invocation.coldStart() ? "cold start" : "slow call",
                    elapsed.toMillis(),
                    invocation.count(InvocationMetric.READ_UNITS),
                    invocation.count(InvocationMetric.WRITE_UNITS),
                    invocation.count(InvocationMetric.CONFLICTS),
                    invocation.count(InvocationMetric.OBJECT_READS),
                    invocation.count(InvocationMetric.OBJECT_WRITES));
        }
    }
}
