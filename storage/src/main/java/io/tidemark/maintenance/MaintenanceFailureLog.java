package io.tidemark.maintenance;

import io.tidemark.maintenance.DeadlineEnforcingItemStore.RunTooOldException;
import io.tidemark.maintenance.MaintenanceReport.Incident;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the steps of one maintenance run that failed or were skipped, and keeps them for the report. Throttling is no
 * failure: the work is only unfinished, and the next run continues it. Thread-safe.
 */
final class MaintenanceFailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceFailureLog.class);

    private final List<Incident> skipped = new ArrayList<>();
    private final List<Incident> failed = new ArrayList<>();
    private int throttled;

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

    synchronized void skippedAll(String reason) {
        LOG.warn("maintenance skipped, reason={}", reason);
        skipped.add(new Incident("", -1, Optional.empty(), reason));
    }

    /** Logs that maintenance of a partition timed out before it could write its result. It is retried later. */
    synchronized void missedDeadline(MaintenanceStepInput job, MaintenanceStepName step, RunTooOldException e) {
        LOG.warn(
                "maintenance missed its write deadline, topic={} partition={} step={} unwritten={}",
                job.topic().name(),
                job.partition().partition(),
                step.text(),
                e.getMessage());
    }

    synchronized void failed(MaintenanceStepInput job, MaintenanceStepName step, RuntimeException e) {
        failed(job.topic().name(), job.partition().partition(), Optional.of(step), e);
    }

    /**
     * Reports that maintenance of a partition failed before any step (such as sealing or merging) had started.
     *
     * @param partition the partition number, or -1 if the failure affects the whole topic
     */
    synchronized void failed(TopicName topic, int partition, RuntimeException e) {
        failed(topic, partition, Optional.empty(), e);
    }

    private void failed(TopicName topic, int partition, Optional<MaintenanceStepName> step, RuntimeException e) {
        String stepText = step.map(MaintenanceStepName::text).orElse("none");
        if (countIfThrottled(stepText, topic + "-" + partition, e)) {
            return;
        }
        LOG.error("maintenance failed, topic={} partition={} step={}", topic, partition, stepText, e);
        failed.add(new Incident(topic.value(), partition, step, String.valueOf(e.getMessage())));
    }

    synchronized void failed(TransactionalId id, RuntimeException e) {
        String step = MaintenanceStepName.END_TRANSACTIONS.text();
        if (countIfThrottled(step, id.toString(), e)) {
            return;
        }
        LOG.error("maintenance failed, transactionalId={} step={}", id, step, e);
        failed.add(new Incident("", -1, Optional.of(MaintenanceStepName.END_TRANSACTIONS), id + ": " + e.getMessage()));
    }

    /**
     * Reports a failure that does not belong to a partition or transactional id.
     *
     * @param subject what could not be read or changed, for example an entry of the maintenance queue
     */
    synchronized void failed(Optional<MaintenanceStepName> step, String subject, RuntimeException e) {
        String stepText = step.map(MaintenanceStepName::text).orElse("none");
        if (countIfThrottled(stepText, subject, e)) {
            return;
        }
        LOG.error("maintenance failed, step={} subject={}", stepText, subject, e);
        failed.add(new Incident("", -1, step, subject + ": " + e.getMessage()));
    }

    private boolean countIfThrottled(String step, String subject, RuntimeException e) {
        if (!StoreUnavailableException.isThrottling(e)) {
            return false;
        }
        LOG.warn("maintenance is throttled, step={} subject={} reason={}", step, subject, e.getMessage());
        throttled++;
        return true;
    }

    /** Returns how often work was left unfinished because of throttling. */
    synchronized int throttled() {
        return throttled;
    }

    synchronized List<Incident> skippedSteps() {
        return List.copyOf(skipped);
    }

    synchronized List<Incident> failedSteps() {
        return List.copyOf(failed);
    }
}
