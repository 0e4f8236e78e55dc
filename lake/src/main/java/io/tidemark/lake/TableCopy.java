package io.tidemark.lake;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.schemas.record.ShapedDecoder;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies into a table the records that its topic has at the start of one run, one data file at a time. */
final class TableCopy {
    private static final Logger LOG = LoggerFactory.getLogger(TableCopy.class);

    private final RunContext run;
    private final Topic topic;

    /** Where the partitions ended in the first turn. The run stops there, so it ends even if producers are faster. */
    private List<PartitionOffsets> ends = List.of();

    TableCopy(RunContext run, Topic topic) {
        this.run = run;
        this.topic = topic;
    }

    /** Returns whether records are left. */
    boolean copyOnce(IcebergTable table) {
        CopyPosition from = table.position();
        // Read the ends after the table. Otherwise a rival could have copied beyond them.
        if (ends.isEmpty()) {
            ends = LogCopier.offsetsOf(run.log().partitions(), topic);
            checkNotAhead(from);
        }
        TableColumns listed = topic.config().tableColumns();
        if (from.hasReached(ends) && from.columnsFor(listed).equals(from.columns())) {
            return false;
        }
        // The job was listed before the ends were read. A record must get each column that was declared before it.
        TopicConfig config = currentTopic().config();
        if (!config.isTableEnabled()
                || config.tableColumns().firstNotKept(listed).isPresent()) {
            throw new LostRaceException("it was paused or dropped");
        }
        TableColumns columns = from.columnsFor(config.tableColumns());
        table.extend(layout -> new TableLayout(TableSchema.withDeclared(layout.schema(), columns), layout.tags()));
        LogCopier.Copied copied = write(table, from, config, columns);
        CopyPosition to =
                new CopyPosition(copied.nextOffsets(), columns, from.missedOffsets() + copied.missedOffsets());
        if (!to.equals(from)) {
            // A fetch finds the topic by its name, so it could have read a new topic with the same name.
            currentTopic();
            table.append(from, to, copied.file());
            run.tally().committed(copied);
            copied.gaps().forEach(this::logGap);
        }
        copied.lacksColumns().ifPresent(extension -> {
            currentTopic();
            table.extend(extension);
        });
        return !to.hasReached(ends);
    }

    private LogCopier.Copied write(IcebergTable table, CopyPosition from, TopicConfig config, TableColumns columns) {
        Instant now = run.clock().instant();
        boolean hasDerived = config.hasColumnsFromSchemas();
        Schema row = TableSchema.select(table.metadata().schema(), columns, hasDerived);
        Optional<ShapedDecoder> decoder = hasDerived || !columns.list().isEmpty()
                ? Optional.of(new ShapedDecoder(run.schemas(), topic.name()))
                : Optional.empty();
        long expiredBeforeMs = config.tableRetention()
                .map(retention -> new RowExpiry(retention).cutoffMs(now))
                .orElse(Long.MIN_VALUE);
        LogCopier.Bounds bounds =
                new LogCopier.Bounds(run.limits().bytesPerCommit(), expiredBeforeMs, table.firstEnds());
        TableLayout layout =
                new TableLayout(row, ColumnTags.decode(table.metadata().properties()));
        return new LogCopier(
                        run.log().multiFetcher(),
                        topic.name(),
                        new RowConverter(layout, columns, decoder, hasDerived),
                        bounds,
                        run.hasTime())
                .copy(from, ends, table.newFile(row, DataFileNames.create(now.toEpochMilli())));
    }

    private void logGap(LogCopier.Gap gap) {
        LOG.atError()
                .addKeyValue("table", StoredTable.nameFor(topic.name()))
                .addKeyValue("partition", gap.partition())
                .log(
                        "{} of the offsets {} to {} were deleted from the log before they were copied",
                        gap.count(),
                        gap.from(),
                        gap.to() - 1);
    }

    private void checkNotAhead(CopyPosition position) {
        for (int partition = 0; partition < ends.size(); partition++) {
            long end = ends.get(partition).highWatermark();
            if (position.nextOffset(partition) > end) {
                throw new TableException("The table has rows of partition " + partition + " up to offset "
                        + (position.nextOffset(partition) - 1) + ", but the partition's end offset is " + end
                        + ". Was the log restored from a backup? Drop the table to copy the topic again.");
            }
        }
    }

    /** @throws LostRaceException if the topic was deleted */
    private Topic currentTopic() {
        if (run.log().topics().describe(topic.name()) instanceof ResultOrError.Success<Topic> found
                && found.value().id().equals(topic.id())) {
            return found.value();
        }
        throw new LostRaceException("its topic was deleted");
    }
}
