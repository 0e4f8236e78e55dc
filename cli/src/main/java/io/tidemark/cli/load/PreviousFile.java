package io.tidemark.cli.load;

import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputFile;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Finds the file that was last loaded from a log's path, after a rotation has renamed it. The file is identified by its
 * content alone. From its new name, {@link RotatedFiles} learns how the files that were rotated after it are named.
 */
final class PreviousFile {
    private final Path log;
    private final LoadHistory history;
    private final RotatedFiles rotated;

    /** The last loaded part of the most recently located file, so that the same file is not searched for again. */
    private Optional<Part> found = Optional.empty();

    PreviousFile(Path log, LoadHistory history, RotatedFiles rotated) {
        this.log = log;
        this.history = history;
        this.rotated = rotated;
    }

    /**
     * Searches for the previous file in and below the log's directory. Returns false if a file has been loaded from the
     * log's path, but is not among the other files there.
     *
     * @param current the file that is now at the log's path
     */
    boolean locate(Optional<SourceFile> current, FirstPass pass) {
        Optional<LoadHistory.LastLoad> lastLoad = history.lastLoad(log);
        if (lastLoad.isEmpty() || lastLoad.get().part().equals(found)) {
            return true;
        }
        LoadHistory.LastLoad last = lastLoad.get();
        // Some compression tools truncate a file's modification time to seconds.
        Instant since = last.modified().orElseThrow().truncatedTo(ChronoUnit.SECONDS);
        List<RotatedFiles.Found> changed = rotated.everyFileSince(since);
        List<Path> matches = changed.stream()
                .filter(file -> current.isEmpty() || !current.get().is(file.attributes()))
                .map(RotatedFiles.Found::path)
                .filter(path -> continues(path, last, pass))
                .toList();
        // If the current file still begins with the loaded records, it has not been rotated, and a match is only a
        // copy.
        if (!matches.isEmpty() && (current.isEmpty() || !continues(current.get(), last, pass))) {
            for (Path match : matches) {
                if (rotated.learnName(match)) {
                    found = last.part();
                }
            }
        }
        rotated.watchDirectoriesOf(changed);
        return last.part().equals(found);
    }

    private boolean continues(Path path, LoadHistory.LastLoad last, FirstPass pass) {
        try (SourceFile file = SourceFile.open(path).asFileOf(log)) {
            return continues(file, last, pass);
        } catch (InputException _) {
            // The file is gone, or belongs to another user.
            return false;
        }
    }

    private boolean continues(SourceFile file, LoadHistory.LastLoad last, FirstPass pass) {
        try {
            // Comparing the first line avoids parsing each unrelated file.
            String firstLine = OldFiles.mark(InputFile.firstLineOf(file.firstBytes(file.size()), pass.options()));
            if (last.firstLine().isPresent() && !last.firstLine().get().equals(firstLine)) {
                return false;
            }
            return CheckpointComparison.beginsWith(pass.quiet().checkEnded(file), last, history);
        } catch (InputException | FileBytes.ChangedException _) {
            return false;
        }
    }
}
