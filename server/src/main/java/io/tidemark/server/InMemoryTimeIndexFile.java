package io.tidemark.server;

import io.tidemark.common.Bytes;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.store.embedded.files.FileModes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the in-memory time index of a data directory from a clean stop to the next start. Without the file, lookups are
 * only slower.
 */
record InMemoryTimeIndexFile(Path path, InMemoryTimeIndex index) {
    private static final Logger LOG = LoggerFactory.getLogger(InMemoryTimeIndexFile.class);

    void load() {
        try {
            // A file that was written by a process with a much larger heap would not fit into memory.
            if (Files.exists(path) && Files.size(path) < Runtime.getRuntime().maxMemory() / 8) {
                index.load(Bytes.wrap(Files.readAllBytes(path)));
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot use {}; lookups of older times are slower: {}", path, e.toString());
        }
    }

    /**
     * Call this once the server is running. Otherwise the file would keep the timestamps of records that are deleted
     * later.
     */
    void delete() {
        var _ = path.toFile().delete();
    }

    void save() {
        try {
            FileModes.prepare(path, path.resolveSibling("items.mv"));
            Files.write(path, index.save().toByteArray());
            FileModes.copy(path, path.resolveSibling("items.mv"));
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot write {}; lookups of older times will be slower: {}", path, e.toString());
            delete();
        }
    }
}
