package io.tidemark.api.invocation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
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
 */
public record MetricLogLine(String namespace, String functionName, Map<String, String> dimensions) {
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
            boolean isMeasuredLag = metric == InvocationMetric.SUBSCRIPTION_LAG && invocation.has(metric);
            if (value != 0 || metric == InvocationMetric.LATENCY || isMeasuredLag) {
                line.put(metric.fieldName(), value);
                metric.unit()
                        .ifPresent(unit -> metrics.addObject()
                                .put("Name", metric.fieldName())
                                .put("Unit", unit.text()));
            }
        }
        invocation.queueLag().ifPresent(lag -> putQueueLag(line, directives.addObject(), lag));
        new TreeMap<>(invocation.errors()).forEach((error, count) -> line.put(ERRORS_OF + error, count));
        JsonLogLine.putSubject(line, invocation);
        return line.toString();
    }

    private void putQueueLag(ObjectNode line, ObjectNode directive, FunctionInvocation.QueueLag lag) {
        directive.put("Namespace", namespace);
        directive.putArray("Dimensions").addArray().add(FUNCTION_NAME).add("Queue");
        directive
                .putArray("Metrics")
                .addObject()
                .put("Name", "QueueLag")
                .put("Unit", InvocationMetric.Unit.COUNT.text());
        line.put("Queue", lag.queue()).put("QueueLag", lag.offsets());
    }
}
