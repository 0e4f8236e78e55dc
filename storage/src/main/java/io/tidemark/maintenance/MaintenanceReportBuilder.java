package io.tidemark.maintenance;

import io.tidemark.maintenance.DeadlineEnforcingItemStore.RunTooOldException;
import io.tidemark.maintenance.MaintenanceReport.Incident;
import io.tidemark.producer.TransactionalId;
import io.tidemark.sweep.OrphanSweepResult;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the results of one maintenance run for its report. Also logs failures and skipped steps. Thread-safe. */
final class MaintenanceReportBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceReportBuilder.class);

    private final Map<MaintenanceStepName, Integer> done = new EnumMap<>(MaintenanceStepName.class);
    private final List<Incident> skipped = new ArrayList<>();
    private final List<Incident> failed = new ArrayList<>();
    private Optional<OrphanSweepResult> swept = Optional.empty();
    private Optional<Instant> oldestUnmerged = Optional.empty();
    private int visited;
    private int leftDue;

    synchronized void visited() {
        visited++;
    }

    synchronized void leftDue() {
        leftDue++;
    }

    synchronized void done(MaintenanceStepName step) {
        done.merge(step, 1, Integer::sum);
    }

    synchronized boolean hasDone(MaintenanceStepName step) {
        return done.containsKey(step);
    }

    synchronized void skipped(MaintenanceStepInput job, MaintenanceStepName step, String reason) {
        String topic = job.topic().name().value();
        int partition = job.partition().partition();
        LOG.warn("maintenance skipped, topic={} partition={} step={} reason={}", topic, partition, step.text(), reason);
        skipped.add(new Incident(topic, partition, Optional.of(step), reason));
    }

    synchronized void skipped(TransactionalId id, String reason) {
        String step = MaintenanceStepName.END_TRANSACTIONS.text();
        LOG.warn("maintenance skipped, transactionalId={} step={} reason={}", id, step, reason);
        skipped.add(new Incident("", -1, Optional.of(MaintenanceStepName.END_TRANSACTIONS), id + ": " + reason));
    }

    /** Reports that a maintenance step missed the deadline for its write. The next run retries the partition. */
    synchronized void tooOld(MaintenanceStepInput job, MaintenanceStepName step, RunTooOldException e) {
        LOG.warn(
                "maintenance missed its write deadline, topic={} partition={} step={} unwritten={}",
                job.topic().name(),
                job.partition().partition(),
                step.text(),
                e.getMessage());
        leftDue++;
    }

    synchronized void failed(MaintenanceStepInput job, MaintenanceStepName step, RuntimeException e) {
        failed(job.topic().name(), job.partition().partition(), Optional.of(step), e);
    }

    /**
     * Reports a failure that happened before the partition's first {@link MaintenanceStep}.
     *
     * @param partition the partition number, or -1 if the failure affects the whole topic
     */
    synchronized void failed(TopicName topic, int partition, RuntimeException e) {
        failed(topic, partition, Optional.empty(), e);
    }

    private void failed(TopicName topic, int partition, Optional<MaintenanceStepName> step, RuntimeException e) {
        String stepText = step.map(MaintenanceStepName::text).orElse("none");
        LOG.error("maintenance failed, topic={} partition={} step={}", topic, partition, stepText, e);
        failed.add(new Incident(topic.value(), partition, step, String.valueOf(e.getMessage())));
    }

    synchronized void failed(TransactionalId id, RuntimeException e) {
        String step = MaintenanceStepName.END_TRANSACTIONS.text();
        LOG.error("maintenance failed, transactionalId={} step={}", id, step, e);
        failed.add(new Incident("", -1, Optional.of(MaintenanceStepName.END_TRANSACTIONS), id + ": " + e.getMessage()));
    }

    /**
     * Reports a failure that does not belong to a partition or transactional id.
     *
     * @param subject what could not be read or changed, for example an entry of the maintenance queue
     */
    synchronized void failed(Optional<MaintenanceStepName> step, String subject, RuntimeException e) {
        LOG.error(
                "maintenance failed, step={} subject={}",
                step.map(MaintenanceStepName::text).orElse("none"),
                subject,
                e);
        failed.add(new Incident("", -1, step, subject + ": " + e.getMessage()));
    }

    synchronized void swept(OrphanSweepResult result) {
        swept = Optional.of(result);
    }

    /** Reports since when a partition has had batches to merge into a segment. Keeps only the earliest time. */
    synchronized void unmergedSince(Instant time) {
        if (oldestUnmerged.isEmpty() || time.isBefore(oldestUnmerged.get())) {
            oldestUnmerged = Optional.of(time);
        }
    }

    synchronized MaintenanceReport build(MaintenanceTimeLimits time, Optional<Duration> sinceLastRun) {
        Optional<Duration> mergeLag = oldestUnmerged.map(oldest -> Duration.between(oldest, time.start()));
        return new MaintenanceReport(
                visited,
                leftDue,
                done,
                skipped,
                failed,
                swept,
                new MaintenanceReport.Lags(sinceLastRun, mergeLag),
                time.elapsed());
    }
}
