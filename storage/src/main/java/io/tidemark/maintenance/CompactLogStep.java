package io.tidemark.maintenance;

import io.tidemark.maintenance.compaction.CompactionInput;
import io.tidemark.maintenance.compaction.CompactionOutcome;
import io.tidemark.maintenance.compaction.CompactionOutcome.Completed;
import io.tidemark.maintenance.compaction.CompactionOutcome.NotDue;
import io.tidemark.maintenance.compaction.CompactionOutcome.Overtaken;
import io.tidemark.maintenance.compaction.LogCompactor;
import java.time.Instant;
import java.util.Optional;

/** Maintenance step that compacts a partition, keeping only the newest record of each key. Thread-safe. */
final class CompactLogStep implements MaintenanceStep {
    private final LogCompactor compaction;

    CompactLogStep(LogCompactor compaction) {
        this.compaction = compaction;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.COMPACT;
    }

    @Override
    public Optional<Instant> behindSince(MaintenanceStepInput job) {
        return compaction.nextPassDueSince(inputOf(job));
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        return switch (compaction.run(inputOf(job))) {
            case NotDue notDue -> new MaintenanceStepResult.Idle(notDue.next());
            case CompactionOutcome.Held _ -> new MaintenanceStepResult.Held();
            case Overtaken overtaken -> new MaintenanceStepResult.Skipped(overtaken.reason());
            case Completed completed -> new MaintenanceStepResult.Done(completed.head(), completed.more());
            case CompactionOutcome.TimeLimitReached _ -> MaintenanceStepResult.Unfinished.INSTANCE;
        };
    }

    private static CompactionInput inputOf(MaintenanceStepInput job) {
        return new CompactionInput(job.topic(), job.partition(), job.head(), job.now(), job.end());
    }
}
