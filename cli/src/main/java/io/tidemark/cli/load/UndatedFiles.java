package io.tidemark.cli.load;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.RecordHashes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Relates the files of one command whose times have no year or no date. --year and --date are for the oldest file of
 * each log, and a newer one goes on where the one before it ends.
 */
final class UndatedFiles {
    /** Files that are further apart would be closer if one had another year. */
    private static final Duration MAX_GAP = Duration.ofDays(183);

    private UndatedFiles() {}

    static Optional<CheckedFile> lastOfLog(List<CheckedFile> older, SourceFile file) {
        Path log = file.log();
        return older.stream()
                .filter(other -> other.isUndated() && other.source().log().equals(log))
                .reduce((_, second) -> second);
    }

    /** Returns whether one file is a copy of the other: all their records are equal, or the first four. */
    static boolean beginAlike(RecordHashes one, RecordHashes other) {
        return one.all().equals(other.all())
                || one.milestones().stream().skip(2).anyMatch(other.milestones()::contains);
    }

    /**
     * Throws if the files, the oldest first, can be dated in another way. The checkpoints settle that for a known log.
     */
    static void requireClearOrder(List<CheckedFile> checked, LoadHistory history) {
        List<CheckedFile> files =
                checked.stream().filter(CheckedFile::isUndated).toList();
        if (files.stream()
                .allMatch(file -> history.knows(file.name()) || history.knows(RotatedFiles.logName(file.name())))) {
            return;
        }
        for (int i = 0; i < files.size(); i++) {
            CheckedFile file = files.get(i);
            // Some programs number their files the other way. The months show that, but times of day do not.
            boolean hasOnlyTimesOfDay = file.startOption().orElseThrow().contains("-");
            lastOfLog(files.subList(0, i), file.source())
                    .filter(older -> hasOnlyTimesOfDay
                            && older.source().modified().isAfter(file.source().modified()))
                    .ifPresent(older -> refuse(
                            older, file, "is older according to its name, but was modified later than", "--date"));
        }
        List<CheckedFile> byStart = files.stream()
                .sorted(Comparator.comparingLong(file -> file.summary().minTimestampMs()))
                .toList();
        CheckedFile latest = byStart.get(0);
        for (CheckedFile file : byStart) {
            if (file.summary().minTimestampMs() - latest.summary().maxTimestampMs() > MAX_GAP.toMillis()) {
                refuse(latest, file, "would end more than half a year before", "--year");
            }
            if (file.summary().maxTimestampMs() > latest.summary().maxTimestampMs()) {
                latest = file;
            }
        }
    }

    private static void refuse(CheckedFile one, CheckedFile other, String relation, String option) {
        throw new CommandFailure(SourceFile.label(one.source().path()) + " " + relation + " "
                + SourceFile.label(other.source().path())
                + ", so their order is ambiguous. Nothing was written. Load them one by one, each with its own "
                + option + ".");
    }
}
