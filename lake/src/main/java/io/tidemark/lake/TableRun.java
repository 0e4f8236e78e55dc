package io.tidemark.lake;

import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of one run on one table: expiry, copying, removals, a repair, merging and the sweep. A step that fails
 * does not stop the others.
 *
 * <p>A table rests if it is paused, or if its topic is deleted. Then nothing is copied or merged.
 */
final class TableRun {
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(TableRun.class);

    private final RunContext run;
    private final boolean hasTopic;
    private final Optional<Topic> source;
    private final Optional<TableCopy> copy;
    private final Optional<RowExpiry> expiry;
    private final Instant start;
    private final Map<Step, String> errors = new EnumMap<>(Step.class);

    /** The table with the progress that was last reported. */
    private StoredTable stored;

    /** When a user has asked for a repair, until that has ended. */
    private Optional<Instant> repairRequest;

    private long rowsWithError;
    private Optional<String> obstacle;

    private String published = "";

    /** If several fail, users see the error of the first in this order. */
    private enum Step {
        OPEN,
        COPY,
        REMOVE,
        EXPIRE,
        REPAIR,
        PUBLISH,
        MERGE,
        SWEEP,
        COUNT
    }

    /** @param topic empty if it is deleted */
    TableRun(RunContext run, StoredTable stored, Optional<Topic> topic) {
        this.run = run;
        this.stored = stored;
        this.hasTopic = topic.isPresent();
        this.source = topic.filter(found -> found.config().isTableEnabled());
        this.copy = source.map(found -> new TableCopy(run, found));
        this.expiry = topic.flatMap(found -> found.config().tableRetention()).map(RowExpiry::new);
        this.repairRequest = stored.progress().refusedColumns().repairRequestedAt();
        this.rowsWithError = stored.progress().rowsWithError();
        this.obstacle = stored.progress().obstacle();
        this.start = run.clock().instant();
    }

    /** Writes at most one data file in each step, and reports the progress or the error. Returns whether work is left. */
    boolean takeTurn() {
        if (!hasDuties() && !isSweepDue()) {
            return false;
        }
        boolean hasMore = attempt(
                Step.OPEN,
                () -> work(new TableOpener(run.tables(), run.log().partitions(), run.catalog(), run.clock())
                        .open(stored, source)));
        if (errors.containsKey(Step.OPEN)) {
            report(stored.progress());
        }
        return hasMore;
    }

    /** A table without them is visited only as often as it is swept, and its failure raises no alarm. */
    private boolean hasDuties() {
        return copy.isPresent()
                || expiry.isPresent()
                || stored.progress().refusedColumns().repairRequestedAt().isPresent()
                || !run.tables().removals(stored).isEmpty();
    }

    private boolean work(IcebergTable table) {
        noteRollback(table);
        boolean hasOverdue =
                expiry.isPresent() && attempt(Step.EXPIRE, () -> expiry.get().runOnce(table, start));
        boolean hasRecords =
                copy.isPresent() && attempt(Step.COPY, () -> copy.get().copyOnce(table));
        boolean hasRemovals = attempt(Step.REMOVE, new RowRemover(run, stored, hasTopic, table)::runOnce);
        boolean hasRepair = repairRequest.isPresent() && attempt(Step.REPAIR, () -> repair(table));
        publish(table);
        // The file of a merge would need a copy of its own.
        boolean hasMerges = copy.isPresent()
                && !hasRecords
                && !hasRemovals
                && !hasRepair
                && attempt(Step.MERGE, () -> merge(table));
        boolean sweeps = isSweepDue();
        boolean hasOrphans = sweeps && attempt(Step.SWEEP, () -> !sweep(table));
        publish(table);
        TableProgress progress = table.progress();
        // The count reads all manifests, so an unchanged table gets it only with its sweep.
        if (sweeps || !progress.metadataLocation().equals(stored.progress().metadataLocation())) {
            attempt(Step.COUNT, () -> {
                rowsWithError = table.rowsWithError();
                obstacle = Optional.of(RowRemover.obstacleIn(table).orElse(""));
                return false;
            });
        }
        report(progress);
        return hasOverdue || hasRecords || hasRemovals || hasRepair || hasMerges || hasOrphans;
    }

    /** Reports the lower offsets at once, so that retention waits for them. */
    private void noteRollback(IcebergTable table) {
        TableProgress progress = table.progress();
        List<Long> reported = stored.progress().nextOffsets();
        if (IntStream.range(0, reported.size())
                .anyMatch(partition -> progress.nextOffset(partition) < reported.get(partition))) {
            LOG.atWarn()
                    .addKeyValue("table", stored.name())
                    .log(
                            "a table was rolled back, so its records are copied again from offsets {}",
                            progress.nextOffsets());
            report(progress);
        }
    }

    private void publish(IcebergTable table) {
        attempt(Step.PUBLISH, () -> {
            String current = table.metadata().metadataFileLocation();
            if (!current.equals(published)) {
                run.catalog().publish(stored.name(), table.operations());
                published = current;
            }
            return false;
        });
    }

    /** A failure of a store leaves the request for the next run. A refusal ends it, and is the error of this run. */
    private boolean repair(IcebergTable table) {
        try {
            if (new ColumnRepair(run.catalog().files(), repairRequest.orElseThrow(), start).runOnce(table)) {
                return true;
            }
        } catch (TableException e) {
            repairRequest = Optional.empty();
            throw e;
        }
        repairRequest = Optional.empty();
        return false;
    }

    private boolean merge(IcebergTable table) {
        return !run.hasTime().getAsBoolean()
                || FileMerger.mergeOnce(table, run.limits().largeFileBytes(), expiry, start, run.hasTime());
    }

    private boolean isSweepDue() {
        Instant last = run.sweeps().getOrDefault(stored.name(), Instant.EPOCH);
        return Duration.between(last, start).abs().compareTo(SWEEP_INTERVAL) >= 0;
    }

    /** Returns false if the time has ended first. */
    private boolean sweep(IcebergTable table) {
        table.forgetRowsExpiredBefore(start.minus(OrphanSweep.MIN_AGE));
        boolean isDone = OrphanSweep.run(table, run.catalog().files(), stored.createdAt(), start, run.hasTime());
        if (isDone) {
            run.sweeps().put(stored.name(), start);
        }
        return isDone;
    }

    /** Runs a step unless it has failed in this run. Returns whether it has more to do. */
    private boolean attempt(Step step, BooleanSupplier work) {
        try {
            return !errors.containsKey(step) && work.getAsBoolean();
        } catch (LostRaceException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            errors.put(step, e instanceof TableException ? String.valueOf(e.getMessage()) : e.toString());
            if (hasDuties()) {
                run.tally().failed(stored.name(), e);
            } else {
                run.sweeps().put(stored.name(), start);
            }
            return false;
        }
    }

    private void report(TableProgress reached) {
        TableProgress progress = reached.with(
                errors.values().stream().findFirst().or(reached::error), repairRequest, rowsWithError, obstacle);
        run.tables().report(stored, progress);
        stored = new StoredTable(stored.topic(), stored.topicId(), stored.createdAt(), stored.dropping(), progress);
    }
}
