package io.tidemark.lake;

import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTransaction;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.Transactions;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;

/**
 * Repairs a table whose folder was moved or copied. Iceberg's metadata has absolute paths, so the table would otherwise
 * be unreadable, or go on writing into the original.
 */
final class MovedTable {
    private MovedTable() {}

    /** Replaces all snapshots with one that has the same data files, in their new place. Reads nothing in the old. */
    static void adopt(String name, TableOperations table, String location) {
        TableMetadata old = table.current();
        UnaryOperator<String> move =
                path -> location + path.substring(old.location().length());
        FileIO moved = new DirectoryFiles(false) {
            private static final long serialVersionUID = 1;

            @Override
            public InputFile newInputFile(String path) {
                return table.io().newInputFile(move.apply(path));
            }
        };
        List<DataFile> live = IcebergTable.filesOf(old, old.currentSnapshot(), moved, file -> file);
        TableMetadata empty = TableMetadata.buildFrom(old)
                .setLocation(location)
                .removeSnapshots(old.snapshots())
                .build();
        BaseTransaction transaction = (BaseTransaction) Transactions.replaceTableTransaction(name, table, empty);
        Table staged = IcebergTable.staged(transaction);
        AppendFiles append = staged.newAppend();
        live.forEach(file -> append.appendFile(DataFiles.builder(old.spec())
                .copy(file)
                .withPath(move.apply(file.location()))
                .build()));
        SnapshotPositions.commit(staged, append, SnapshotPositions.read(old, moved));
        table.commit(old, transaction.currentMetadata());
    }
}
