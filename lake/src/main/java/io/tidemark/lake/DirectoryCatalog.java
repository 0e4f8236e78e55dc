package io.tidemark.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.apache.iceberg.BaseMetastoreTableOperations;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each table in a folder with its name. Only one process may use the directory. Thread-safe.
 *
 * <p>The file {@code current} names a table's metadata file, and replacing it is the commit. {@code view.sql} and
 * {@code metadata/version-hint.text} are hints for readers, which each run repairs.
 */
public final class DirectoryCatalog implements TableCatalog, AutoCloseable {
    static final String VERSION_HINT = "version-hint.text";

    private final Path root;
    private final DirectoryFiles files;
    private final boolean isTemporary;

    /** Creates nothing until the first table is created. */
    public DirectoryCatalog(Path root) {
        this(root, new DirectoryFiles(true), false);
    }

    DirectoryCatalog(Path root, DirectoryFiles files, boolean isTemporary) {
        this.root = root.toAbsolutePath().normalize();
        this.files = files;
        this.isTemporary = isTemporary;
    }

    /** Creates a catalog for a log that is only in memory. Readers need files, so it uses a temporary directory. */
    public static DirectoryCatalog temporary() {
        try {
            return new DirectoryCatalog(Files.createTempDirectory("tidemark-tables-"), new DirectoryFiles(false), true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public TableOperations open(String name) {
        Operations table = new Operations(name);
        TableMetadata metadata = table.current();
        if (metadata != null && !metadata.location().equals(folderOf(name))) {
            MovedTable.adopt(name, table, folderOf(name));
        }
        return table;
    }

    @Override
    public String locationOf(String name, Instant createdAt) {
        return folderOf(name);
    }

    private String folderOf(String name) {
        return root.resolve(name).toString();
    }

    private Path pointerOf(String name) {
        return root.resolve(name).resolve("current");
    }

    @Override
    public SupportsPrefixOperations files() {
        return files;
    }

    @Override
    public void remove(String name, String location) {
        files.deleteFile(pointerOf(name).toString());
    }

    @Override
    public void publish(String name, TableOperations table) {
        TableMetadata metadata = table.current();
        String version = OrphanSweep.nameOf(metadata.metadataFileLocation()).replace(TableFolder.METADATA_SUFFIX, "");
        Path hint = root.resolve(name).resolve("metadata").resolve(VERSION_HINT);
        if (!files.read(hint).equals(Optional.of(version))) {
            files.replace(hint, version);
        }
        Path view = root.resolve(name).resolve("view.sql");
        String sql = DuckDbView.of(name, metadata, IcebergTable.liveFiles(metadata, files));
        if (!files.read(view).equals(Optional.of(sql))) {
            files.replace(view, sql);
        }
    }

    /** Deletes the directory of a {@link #temporary} catalog. Does nothing for others. */
    @Override
    public void close() {
        if (isTemporary) {
            files.deletePrefix(root + "/");
        }
    }

    private final class Operations extends BaseMetastoreTableOperations {
        private final String name;

        Operations(String name) {
            this.name = name;
        }

        @Override
        protected String tableName() {
            return name;
        }

        @Override
        public FileIO io() {
            return files;
        }

        @Override
        protected void doRefresh() {
            Optional<String> current = files.read(pointerOf(name)).flatMap(DirectoryFiles::targetOf);
            if (current.isPresent()) {
                refreshFromMetadataLocation(folderOf(name) + "/metadata/" + current.get(), 0);
            } else if (currentMetadataLocation() != null) {
                throw new NoSuchTableException("The table %s was dropped", name);
            } else {
                disableRefresh();
            }
        }

        @Override
        protected void doCommit(@Nullable TableMetadata base, TableMetadata metadata) {
            Optional<String> expected =
                    Optional.ofNullable(base).map(old -> OrphanSweep.nameOf(old.metadataFileLocation()));
            String written = OrphanSweep.nameOf(writeNewMetadataIfRequired(base == null, metadata));
            if (!files.compareAndReplace(pointerOf(name), expected, written)) {
                throw new CommitFailedException("Another commit to the table %s succeeded first", name);
            }
        }
    }
}
