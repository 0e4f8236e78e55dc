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
 * Finds the file that was last loaded at the path of a log, after a rotation has given it another name. Only its content
 * identifies it. Its new name then shows {@link RotatedFiles} how the files that were rotated after it are named.
 */
final class PreviousFile {
    private final Path log;
    private final LoadHistory history;
    private final RotatedFiles rotated;

    /** The last part of the file that was last found. */
    private Optional<Part> found = Optional.empty();

    PreviousFile(Path log, LoadHistory history, RotatedFiles rotated) {
        this.log = log;
        this.history = history;
        this.rotated = rotated;
    }

    /**
     * Returns false if the log has such a file, and it is not among the other files in or below the log's directory.
     *
     * @param current the file that has the path now
     */
    boolean locate(Optional<SourceFile> current, FirstPass pass) {
        Optional<LoadHistory.LastLoad> lastLoad = history.lastLoad(log);
        if (lastLoad.isEmpty() || lastLoad.get().part().equals(found)) {
            return true;
        }
        LoadHistory.LastLoad last = lastLoad.get();
        // Some compressors keep only the seconds of a file's time.
        Instant since = last.modified().orElseThrow().truncatedTo(ChronoUnit.SECONDS);
        List<RotatedFiles.Found> changed = rotated.everyFileSince(since);
        List<Path> matches = changed.stream()
                .filter(file -> current.isEmpty() || !current.get().is(file.attributes()))
                .map(RotatedFiles.Found::path)
                .filter(path -> continues(path, last, pass))
                .toList();
        // While the log still has that content, another file with it is only a copy.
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
            // The first line spares a pass over each unrelated file.
            String firstLine = OldFiles.mark(InputFile.firstLineOf(file.firstBytes(file.size()), pass.options()));
            if (last.firstLine().isPresent() && !last.firstLine().get().equals(firstLine)) {
                return false;
            }
            return Comparison.beginsWith(pass.quiet().checkEnded(file), last, history);
        } catch (InputException | FileBytes.ChangedException _) {
            return false;
        }
    }
}
