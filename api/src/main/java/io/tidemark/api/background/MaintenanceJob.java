package io.tidemark.api.background;

import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.maintenance.MaintenanceHelpers;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceReport.Incident;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.sweep.OrphanSweepResult;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Runs maintenance. If its input event is empty, it runs all steps for all partitions that need
 * maintenance. An operator can send an event with lists of {@code topics} and {@code steps}, to run only these.
 *
 * <p>If one partition fails, the job still processes the remaining partitions. Then it fails the invocation, which
 * raises an alarm.
 */
public final class MaintenanceJob implements Job {
    public static final String NAME = "maintenance";

    private static final String HELPER = "helper";
    private static final String DEADLINE = "deadline_ms";

    private static final System.Logger LOG = System.getLogger(MaintenanceJob.class.getName());

    private final MaintenanceRunner runner;
    private final Clock clock;
    private final Duration maintenanceMargin;
    private final MaintenanceHelpers helpers;

    public MaintenanceJob(
            MaintenanceRunner runner, Clock clock, Duration maintenanceMargin, MaintenanceHelpers helpers) {
        this.runner = runner;
        this.clock = clock;
        this.maintenanceMargin = maintenanceMargin;
        this.helpers = helpers;
    }

    /** Returns the event that starts a helper. */
    public static String helperEvent(Instant deadline) {
        return StrictJsonMapper.text(Map.<String, Object>of(HELPER, true, DEADLINE, deadline.toEpochMilli()));
    }

    @Override
    public String name() {
        return NAME;
    }

    /**
     * Returns a warning if the event has unknown fields. A typo such as {@code topcis} starts maintenance for all topics.
     * Events from EventBridge are not checked, because they have their own fields, such as {@code source}.
     */
    private static Optional<String> warning(Map<String, Object> event) {
        Set<String> unknown = new TreeSet<>(event.keySet());
        unknown.removeAll(Set.of("steps", "topics"));
        if (unknown.isEmpty() || unknown.contains("source")) {
            return Optional.empty();
        }
        return Optional.of("The event can have the fields \"steps\" and \"topics\". These fields are ignored: "
                + ErrorTextShortener.text(String.join(", ", unknown)) + ".");
    }

    @Override
    public Map<String, Object> run(Map<String, Object> event, FunctionInvocation invocation) {
        boolean isHelper = event.containsKey(HELPER);
        Optional<String> warning = isHelper ? Optional.empty() : warning(event);
        warning.ifPresent(text -> LOG.log(System.Logger.Level.WARNING, text));
        Duration left = invocation.context().timeLimit();
        Duration margin = maintenanceMargin;
        Duration budget = left.compareTo(margin.multipliedBy(2)) > 0 ? left.minus(margin) : left.dividedBy(2);

        MaintenanceReport report = isHelper
                ? runner.help(
                        Collections.min(List.of(deadline(event), clock.instant().plus(budget))))
                : runner.run(new MaintenanceRequest(budget, steps(event), topics(event)), helpers);
        invocation.add(InvocationMetric.MAINTENANCE_SKIPPED, report.skipped().size());
        invocation.add(InvocationMetric.MAINTENANCE_FAILED, report.failed().size());
        // The scheduled run counts the same queue.
        invocation.add(InvocationMetric.MAINTENANCE_LEFT_DUE, isHelper ? 0 : report.leftDue());
        report.lags().oldestDue().ifPresent(lag -> invocation.add(InvocationMetric.MAINTENANCE_LAG, lag.toSeconds()));
        invocation.add(InvocationMetric.TABLE_HOLDS, report.heldForTables());
        report.lags().merge().ifPresent(lag -> invocation.add(InvocationMetric.MERGE_LAG, lag.toSeconds()));
        report.swept().ifPresent(swept -> invocation.add(InvocationMetric.GARBAGE_BYTES, swept.bytesDeleted()));
        if (isIdle(report)) {
            invocation.setIdle();
        }
        Map<String, Object> answer = toJson(report);
        warning.ifPresent(text -> answer.put("warning", text));
        if (!report.failed().isEmpty()) {
            throw new IncompleteMaintenanceException(
                    "maintenance failed for some partitions: " + StrictJsonMapper.text(answer));
        }
        return answer;
    }

    /**
     * Returns whether a maintenance run changed nothing, had no errors, and left no work. No metrics are sent for such
     * a run, because metrics cost money.
     */
    private static boolean isIdle(MaintenanceReport report) {
        boolean hasCommits = report.done().keySet().stream().anyMatch(step -> step != MaintenanceStepName.SWEEP);
        boolean hasIncidents = !report.skipped().isEmpty() || !report.failed().isEmpty() || report.leftDue() > 0;
        boolean hasSwept = report.swept()
                .filter(swept -> !swept.finished() || swept.objectsDeleted() > 0 || swept.queueEntriesRestored() > 0)
                .isPresent();
        // The alarm must also see old work that other runs have claimed.
        boolean seesBacklog = report.partitionsVisited() == 0
                && report.lags()
                        .oldestDue()
                        .filter(lag -> lag.compareTo(MaintenanceRunner.MAX_RUN_TIME) > 0)
                        .isPresent();
        return !hasCommits && !seesBacklog && !hasIncidents && !hasSwept && report.heldForTables() == 0;
    }

    private static Instant deadline(Map<String, Object> event) {
        if (event.get(DEADLINE) instanceof Number ms) {
            return Instant.ofEpochMilli(ms.longValue());
        }
        throw new IllegalArgumentException(
                "Only maintenance itself can start a \"helper\". To start a full run, send {}.");
    }

    private static Set<MaintenanceStepName> steps(Map<String, Object> event) {
        return texts(event, "steps").stream().map(MaintenanceJob::step).collect(Collectors.toSet());
    }

    private static MaintenanceStepName step(String name) {
        return MaintenanceStepName.parse(name)
                .orElseThrow(() -> new IllegalArgumentException("There is no maintenance step \"" + name
                        + "\"; the steps are "
                        + Arrays.stream(MaintenanceStepName.values())
                                .map(MaintenanceStepName::text)
                                .collect(Collectors.joining(", "))
                        + "."));
    }

    private static Set<TopicName> topics(Map<String, Object> event) {
        Set<TopicName> topics = new LinkedHashSet<>();
        for (String text : texts(event, "topics")) {
            topics.add(TopicName.parse(text).orElseThrow(refusal -> new IllegalArgumentException(refusal.message())));
        }
        return topics;
    }

    private static List<String> texts(Map<String, Object> event, String name) {
        Object value = event.getOrDefault(name, List.of());
        if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw new IllegalArgumentException("\"" + name + "\" must be a list of names.");
    }

    private static Map<String, Object> toJson(MaintenanceReport report) {
        Map<String, Integer> done = new LinkedHashMap<>();
        for (MaintenanceStepName step : MaintenanceStepName.values()) {
            done.put(step.text(), report.done().getOrDefault(step, 0));
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("partitions_visited", report.partitionsVisited());
        answer.put("partitions_left_due", report.leftDue());
        answer.put("done", done);
        answer.put("skipped", incidents(report.skipped()));
        answer.put("failed", incidents(report.failed()));
        report.swept().ifPresent(swept -> answer.put("swept", toJson(swept)));
        report.lags().sinceLastRun().ifPresent(since -> answer.put("seconds_since_last_run", since.toSeconds()));
        report.lags().merge().ifPresent(lag -> answer.put("merge_lag_seconds", lag.toSeconds()));
        report.lags().oldestDue().ifPresent(lag -> answer.put("oldest_due_seconds", lag.toSeconds()));
        answer.put("elapsed_ms", report.elapsed().toMillis());
        return answer;
    }

    private static Map<String, Object> toJson(OrphanSweepResult swept) {
        return Map.of(
                "finished", swept.finished(),
                "partitions_marked", swept.partitionsRead(),
                "objects_listed", swept.objectsListed(),
                "objects_deleted", swept.objectsDeleted(),
                "bytes_deleted", swept.bytesDeleted(),
                "due_restored", swept.queueEntriesRestored(),
                "begun_at", swept.cursor().begunAt().toString(),
                "from_slice", swept.cursor().fromPrefix(),
                "to_slice", swept.cursor().toPrefix(),
                "listed_to", swept.cursor().after());
    }

    private static List<Map<String, Object>> incidents(List<Incident> incidents) {
        return incidents.stream()
                .map(incident -> Map.<String, Object>of(
                        "topic_name", incident.topic(),
                        "partition_id", incident.partition(),
                        "step", incident.step().map(MaintenanceStepName::text).orElse(""),
                        "reason", incident.reason()))
                .toList();
    }
}
