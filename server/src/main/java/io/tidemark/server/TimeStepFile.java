package io.tidemark.server;

import io.tidemark.common.Bytes;
import io.tidemark.partition.TimeStepIndex;
import io.tidemark.store.embedded.files.FileModes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the steps of a data directory from a clean stop to the next start. Without the file, lookups are only slower. */
record TimeStepFile(Path path, TimeStepIndex steps) {
    private static final Logger LOG = LoggerFactory.getLogger(TimeStepFile.class);

    void load() {
        try {
            // The file of a much larger heap would not fit.
            if (Files.exists(path) && Files.size(path) < Runtime.getRuntime().maxMemory() / 8) {
                steps.load(Bytes.wrap(Files.readAllBytes(path)));
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot use {}; lookups of older times are slower: {}", path, e.toString());
        }
    }

    /** Call it once the server runs. The file would keep the times of records that are deleted from now on. */
    void delete() {
        var _ = path.toFile().delete();
    }

    void save() {
        try {
            FileModes.prepare(path, path.resolveSibling("items.mv"));
            Files.write(path, steps.save().toByteArray());
            FileModes.copy(path, path.resolveSibling("items.mv"));
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot write {}; lookups of older times will be slower: {}", path, e.toString());
            delete();
        }
    }
}
