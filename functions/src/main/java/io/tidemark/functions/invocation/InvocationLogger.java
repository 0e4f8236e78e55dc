package io.tidemark.functions.invocation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.InvocationObserver;
import io.tidemark.api.invocation.JsonLogLine;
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
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Adds the request id and the function name to log lines. Prints the metrics when an invocation ends. A slow call or
 * a cold start gets a line also if its metrics are not due.
 *
 * <p>Requires one invocation at a time, as on Lambda. Otherwise the metrics of concurrent invocations get mixed.
 */
public final class InvocationLogger implements InvocationObserver, QueueEvent.Listener {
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
     * @param output receives these lines, at most one for each invocation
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
        Optional<MetricLogLine> due = metrics.filter(line -> line.isDue(invocation));
        if (due.isPresent()) {
            output.accept(due.get().of(invocation, elapsed, clock.instant()));
        } else if (!invocation.isIdle() && (invocation.coldStart() || elapsed.compareTo(SLOW) >= 0)) {
            output.accept(lineOfSlowOrColdCall(invocation, elapsed));
        }
        log.ended();
    }

    /** It has the names of the line of metrics, so that one query finds both. */
    private String lineOfSlowOrColdCall(FunctionInvocation invocation, Duration elapsed) {
        LogRecord logged = new LogRecord(Level.INFO, invocation.coldStart() ? "cold start" : "slow call");
        logged.setLoggerName(InvocationLogger.class.getName());
        logged.setInstant(clock.instant());
        ObjectNode line = JsonLogLine.of(logged, logged.getMessage());
        JsonLogLine.putSubject(line, invocation);
        for (InvocationMetric metric : InvocationMetric.values()) {
            if (invocation.count(metric) != 0) {
                line.put(metric.fieldName(), invocation.count(metric));
            }
        }
        return line.put(InvocationMetric.LATENCY.fieldName(), elapsed.toMillis())
                .toString();
    }
}
