package io.tidemark.lake;

import java.time.Instant;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Knows the current metadata file of each table, and where its files are. Names consist of {@code [a-z0-9_]}. */
public interface TableCatalog {
    /**
     * Returns the access to one table. Its {@code current()} is null if the table does not exist, and a commit without
     * a base creates its entry. If that metadata was read from a file, the entry names this file.
     *
     * <p>A commit must be atomic, and must fail if another commit came first. It must not delete its metadata file
     * after a failure, because the commit may have been applied.
     */
    TableOperations open(String name);

    /**
     * Returns the folder for all files of a table, without a slash at the end. If several processes use the catalog, it
     * must depend on {@code createdAt}. Otherwise a slow drop could delete the files of the next table of that name.
     */
    String locationOf(String name, Instant createdAt);

    /** Returns the access to the files, to list and delete them. */
    SupportsPrefixOperations files();

    /** Removes the entry of a table, if it exists and its files are in this location. Need not delete files. */
    void remove(String name, String location);

    /** Updates what the catalog keeps for readers beside the table itself. Writes nothing if that is up to date. */
    default void publish(String name, TableOperations table) {}
}
