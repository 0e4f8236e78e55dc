package io.tidemark.maintenance;

import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.transaction.ExpiredTransactionCleaner;
import java.time.Instant;
import java.util.Optional;

/**
 * Maintenance step for transactional ids: aborts transactions after their timeout, writes missing markers, and deletes
 * expired transactional ids. Thread-safe.
 */
final class EndTransactionsStep {
    private final MaintenanceQueue queue;
    private final ExpiredTransactionCleaner expiry;

    EndTransactionsStep(MaintenanceQueue queue, ExpiredTransactionCleaner expiry) {
        this.queue = queue;
        this.expiry = expiry;
    }

    /**
     * Runs maintenance for one transactional id. Adds failures to the report instead of throwing them. After a failure,
     * the id stays in the maintenance queue and is retried later.
     */
    void run(TransactionMaintenanceTask entry, Instant now, MaintenanceReportBuilder report) {
        try {
            Optional<ExpiredTransactionCleaner.CheckResult> checked = expiry.check(entry.id(), now);
            if (checked.isEmpty()) {
                report.failures().skipped(entry.id(), "its transaction was ended or started concurrently");
                return;
            }
            queue.replace(entry, checked.get().next());
            if (checked.get().changed()) {
                report.done(MaintenanceStepName.END_TRANSACTIONS);
            }
        } catch (RuntimeException e) {
            report.failures().failed(entry.id(), e);
        }
    }
}
