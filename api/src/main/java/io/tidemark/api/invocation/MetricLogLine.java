package io.tidemark.api.invocation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Formats the metrics of one invocation as a log line in CloudWatch's embedded metric format.
 *
 * <p>Metrics cost money. So a value becomes a metric only if it is not zero and its {@link InvocationMetric} has a
 * unit. The exceptions are the lags of subscriptions and queues.
 *
 * @param functionName the value of the dimension {@code FunctionName}, which every metric has; dashboards and alarms
 *     use it
 * @param dimensions additional dimensions. If there are any, each metric is sent twice: once with the function name
 *     only, and once with all dimensions
 * @param isEssentialOnly whether a call that has only {@link #ROUTINE} values gets no line. The other lines then have
 *     these values as fields, but not as metrics, because a sum over some of the calls would be wrong.
 */
public record MetricLogLine(
        String namespace, String functionName, Map<String, String> dimensions, boolean isEssentialOnly) {
    /** The values of a request that succeeds. No alarm of the Terraform module may read one of them. */
    private static final Set<InvocationMetric> ROUTINE = EnumSet.of(
            InvocationMetric.REQUESTS,
            InvocationMetric.COLD_STARTS,
            InvocationMetric.BYTES_IN,
            InvocationMetric.BYTES_OUT,
            InvocationMetric.RECORDS,
            InvocationMetric.READ_UNITS,
            InvocationMetric.WRITE_UNITS,
            InvocationMetric.OBJECT_READS,
            InvocationMetric.OBJECT_WRITES,
            InvocationMetric.CONFLICTS,
            InvocationMetric.SEAL_LAG,
            InvocationMetric.QUEUE_ACCEPTED,
            InvocationMetric.QUEUE_RENEWED);

    private static final String FUNCTION_NAME = "FunctionName";
    private static final String ERRORS_OF = "Errors.";
    private static final Set<String> OTHER_FIELDS =
            Set.of("_aws", FUNCTION_NAME, "request_id", "function", "cold_start", "operation", "topic", "partition");

    public MetricLogLine {
        dimensions = Map.copyOf(dimensions);
    }

    /**
     * Returns whether the JSON log line with the metrics already uses this field name. A custom CloudWatch dimension
     * becomes a field of the same line, so it needs another name.
     */
    public static boolean isReservedName(String name) {
        return OTHER_FIELDS.contains(name)
                || name.startsWith(ERRORS_OF)
                || Arrays.stream(InvocationMetric.values())
                        .anyMatch(metric -> metric.fieldName().equals(name));
    }

    /** Returns whether this call gets a line. */
    public boolean isDue(FunctionInvocation invocation) {
        if (invocation.isIdle()) {
            return false;
        }
        return !isEssentialOnly
                || invocation.queueLag().isPresent()
                || Arrays.stream(InvocationMetric.values())
                        .anyMatch(metric -> !ROUTINE.contains(metric) && hasValue(invocation, metric));
    }

    public String of(FunctionInvocation invocation, Duration elapsed, Instant now) {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        ObjectNode aws = line.putObject("_aws").put("Timestamp", now.toEpochMilli());
        ArrayNode directives = aws.putArray("CloudWatchMetrics");
        ObjectNode directive = directives.addObject().put("Namespace", namespace);
        ArrayNode sets = directive.putArray("Dimensions");
        sets.addArray().add(FUNCTION_NAME);
        line.put(FUNCTION_NAME, functionName);
        if (!dimensions.isEmpty()) {
            ArrayNode all = sets.addArray().add(FUNCTION_NAME);
            new TreeMap<>(dimensions).forEach((name, value) -> {
                all.add(name);
                line.put(name, value);
            });
        }
        ArrayNode metrics = directive.putArray("Metrics");
        for (InvocationMetric metric : InvocationMetric.values()) {
            long value = metric == InvocationMetric.LATENCY ? elapsed.toMillis() : invocation.count(metric);
            if (metric == InvocationMetric.LATENCY || hasValue(invocation, metric)) {
                line.put(metric.fieldName(), value);
                if (!(isEssentialOnly && ROUTINE.contains(metric))) {
                    metric.unit()
                            .ifPresent(unit -> metrics.addObject()
                                    .put("Name", metric.fieldName())
                                    .put("Unit", unit.text()));
                }
            }
        }
        invocation.queueLag().ifPresent(lag -> putQueueLag(line, directives.addObject(), lag));
        new TreeMap<>(invocation.errors()).forEach((error, count) -> line.put(ERRORS_OF + error, count));
        JsonLogLine.putSubject(line, invocation);
        return line.toString();
    }

    private static boolean hasValue(FunctionInvocation invocation, InvocationMetric metric) {
        return metric == InvocationMetric.SUBSCRIPTION_LAG ? invocation.has(metric) : invocation.count(metric) != 0;
    }

    private void putQueueLag(ObjectNode line, ObjectNode directive, FunctionInvocation.QueueLag lag) {
        directive.put("Namespace", namespace);
        directive.putArray("Dimensions").addArray().add(FUNCTION_NAME).add("Queue");
        line.put("Queue", lag.queue());
        ArrayNode metrics = directive.putArray("Metrics");
        lag.offsets().ifPresent(value -> putMetric(line, metrics, "QueueLag", InvocationMetric.Unit.COUNT, value));
        lag.seconds()
                .ifPresent(value -> putMetric(line, metrics, "QueueLagSeconds", InvocationMetric.Unit.SECONDS, value));
    }

    private static void putMetric(
            ObjectNode line, ArrayNode metrics, String name, InvocationMetric.Unit unit, long value) {
        metrics.addObject().put("Name", name).put("Unit", unit.text());
        line.put(name, value);
    }
}
