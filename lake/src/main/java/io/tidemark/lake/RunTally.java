package io.tidemark.lake;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.iceberg.DataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds up the {@link LakeReport} of one run. */
final class RunTally {
    private static final Logger LOG = LoggerFactory.getLogger(RunTally.class);

    private final Set<String> failedTables = new TreeSet<>();
    private long rows;
    private long bytes;
    private long rowsWithError;
    private long missedOffsets;

    void committed(LogCopier.Copied copied) {
        rows += copied.file().map(DataFile::recordCount).orElse(0L);
        bytes += copied.bytes();
        rowsWithError += copied.rowsWithError();
        missedOffsets += copied.missedOffsets();
    }

    /** Also logs the failure. */
    void failed(String table, Throwable failure) {
        if (failure instanceof TableException) {
            LOG.atError().addKeyValue("table", table).log("cannot update a table: {}", failure.getMessage());
        } else {
            LOG.atError().addKeyValue("table", table).setCause(failure).log("cannot update a table");
        }
        failedTables.add(table);
    }

    LakeReport report(boolean hasMore) {
        return new LakeReport(rows, bytes, rowsWithError, missedOffsets, List.copyOf(failedTables), hasMore);
    }
}
