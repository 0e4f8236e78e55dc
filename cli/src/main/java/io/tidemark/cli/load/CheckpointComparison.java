package io.tidemark.cli.load;

import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.RecordHashes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Compares a file with the checkpoints: finds the longest loaded file that it begins with. */
final class CheckpointComparison {
    private final CheckedFile file;
    private final LoadHistory history;
    private final List<Part> candidates;
    private final Map<String, Part.Producer> wholeFiles;
    private final Optional<Part> namesake;
    private final Optional<TimeSpan> timesOfNamesake;
    private final boolean isNameKnown;
    private final RecordHashes hashes;
    private Optional<Part> loaded = Optional.empty();
    private Optional<InputRecord> loadedEnd = Optional.empty();
    private InputSummary.Builder newRecords = new InputSummary.Builder();
    private long firstTimestampMs;
    private boolean beginsWithNamesake;
    private boolean overlapsNamesake;

    /** Reads the file, unless the checkpoints show that no loaded file has anything to do with it. */
    static CheckpointComparison of(CheckedFile file, LoadHistory history) {
        return of(file, history, history.lastLoad(file.source().path()));
    }

    /** Returns whether the file is a loaded one, or its continuation. Its path does not matter for that. */
    static boolean isKnownLog(CheckedFile file, LoadHistory history) {
        return history.isFinished(file.hashes().all())
                || of(file, history, Optional.empty()).beginsLikeALog();
    }

    /** Returns whether the file begins with all records of that load. */
    static boolean beginsWith(CheckedFile file, LoadHistory.LastLoad load, LoadHistory history) {
        return of(file, history, Optional.of(load)).beginsWithNamesake;
    }

    /**
     * Returns the other reading of a file if it succeeds, and the checkpoints know more of it than of the usual one.
     */
    static CheckedFile furtherLoaded(CheckedFile usual, LoadHistory history, Supplier<CheckedFile> otherReading) {
        if (history.isFinished(usual.hashes().all())) {
            return usual;
        }
        try {
            CheckedFile other = otherReading.get();
            return loadedLength(other, history) > loadedLength(usual, history) ? other : usual;
        } catch (InputException _) {
            return usual;
        }
    }

    /** Returns how many of the file's first records the checkpoints know. */
    static long loadedRecords(CheckedFile file, LoadHistory history) {
        return history.isFinished(file.hashes().all())
                ? file.hashes().count()
                : of(file, history).loaded.map(part -> part.to().records()).orElse(0L);
    }

    /** Returns the last line of the file that the checkpoints know, or 0. */
    static long loadedLines(CheckedFile file, LoadHistory history) {
        return history.isFinished(file.hashes().all())
                ? lastLineOf(file.hashes().last())
                : of(file, history)
                        .loadedEnd
                        .map(CheckpointComparison::lastLineOf)
                        .orElse(0L);
    }

    private static long lastLineOf(InputRecord record) {
        return record.line()
                + record.value().utf8().chars().filter(each -> each == '\n').count();
    }

    /** Returns whether the file is a loaded one, or begins with one that no load has continued. */
    static boolean continuesAnEnd(CheckedFile file, LoadHistory history) {
        return history.isFinished(file.hashes().all()) || of(file, history).continuesAnEnd();
    }

    private boolean continuesAnEnd() {
        return loaded.isPresent() && history.childCount(loaded.map(Part::to)) == 0;
    }

    /** Of two parts with the same number of records, the later one has a longer last value. */
    private static long loadedLength(CheckedFile file, LoadHistory history) {
        if (history.isFinished(file.hashes().all())) {
            return Long.MAX_VALUE;
        }
        Optional<Prefix> end = of(file, history).loaded.map(Part::to);
        return end.map(to -> (to.records() << 24) + to.last().whole().size()).orElse(0L);
    }

    private static CheckpointComparison of(CheckedFile file, LoadHistory history, Optional<LoadHistory.LastLoad> last) {
        history.recall(OldFiles.keysOf(file.hashes()));
        CheckpointComparison comparison = new CheckpointComparison(file, history, last);
        if (comparison.loaded.isEmpty()) {
            return comparison;
        }
        boolean hasReadMore = history.completeAfter(comparison.loaded.get());
        return hasReadMore ? new CheckpointComparison(file, history, last) : comparison;
    }

    private CheckpointComparison(CheckedFile file, LoadHistory history, Optional<LoadHistory.LastLoad> last) {
        this.file = file;
        this.history = history;
        this.hashes = new RecordHashes(file.hashes().salt());
        this.candidates = candidates();
        this.wholeFiles = Map.copyOf(history.wholeFiles());
        this.namesake = last.flatMap(LoadHistory.LastLoad::part);
        this.timesOfNamesake = last.flatMap(LoadHistory.LastLoad::times);
        this.isNameKnown = last.isPresent();
        if (!candidates.isEmpty() || !wholeFiles.isEmpty() || namesake.isPresent()) {
            Map<Long, List<Part>> byRecords = candidates.stream()
                    .collect(Collectors.groupingBy(part -> part.to().records()));
            file.read((number, record) -> take(record, byRecords.getOrDefault(number, List.of())));
        }
    }

    private List<Part> candidates() {
        return history.parts().stream()
                .filter(part -> !part.differsFrom(file.hashes()))
                .toList();
    }

    private void take(InputRecord record, List<Part> endingHere) {
        hashes.add(record);
        newRecords.accept(record);
        Part.Producer producer = wholeFiles.isEmpty() ? null : wholeFiles.get(hashes.all());
        if (producer != null) {
            beginsWith(Part.of(Optional.empty(), hashes, LastValue.Growth.of(file.content(), true), producer));
        }
        for (Part part : endingHere) {
            if (part.to().matches(hashes)) {
                beginsWith(part);
            }
        }
        namesake.ifPresent(part -> overlapsNamesake |= isEndOf(part.to(), record) || hasTimesOf(part.to()));
    }

    private void beginsWith(Part part) {
        loaded = Optional.of(part);
        loadedEnd = Optional.of(part.to().last().before(hashes.last()));
        beginsWithNamesake |= loaded.equals(namesake);
        newRecords = new InputSummary.Builder();
        part.to().last().gain(hashes.last()).ifPresent(newRecords);
    }

    /** A new log can repeat the last line of the old one in its first moment, so such a line proves nothing. */
    private boolean isEndOf(Prefix other, InputRecord record) {
        long timestampMs = record.record().timestampMs();
        if (hashes.count() == 1) {
            firstTimestampMs = timestampMs;
        }
        // An export has its times beside its values, so an equal value at another time is another record.
        if (file.summary().isExport()
                && timesOfNamesake
                        .filter(times -> times.last().toEpochMilli() != timestampMs)
                        .isPresent()) {
            return false;
        }
        boolean isAtSamePosition = hashes.count() == other.records();
        return ((isAtSamePosition || timestampMs != firstTimestampMs)
                        && other.last().isValueOf(record))
                || (isAtSamePosition
                        && hashes.count() > 2
                        && hashes.beforeLast().equals(other.hashBeforeLast()));
    }

    /** An export with one more column has other values, but the same times at the same positions. */
    private boolean hasTimesOf(Prefix other) {
        return hashes.count() == other.records()
                && timesOfNamesake
                        .filter(times -> !times.first().equals(times.last()) && times.equals(TimeSpan.of(hashes)))
                        .isPresent();
    }

    /** Returns whether a checkpoint that was read since may change the result. */
    boolean isOutdated() {
        return !candidates.equals(candidates()) || !wholeFiles.equals(history.wholeFiles());
    }

    /** Returns the last part of the longest loaded file that this one begins with. It may be unfinished. */
    Optional<Part> loaded() {
        return loaded;
    }

    /** Returns the summary of what follows {@link #loaded}. */
    InputSummary newRecords() {
        return loaded.isEmpty()
                ? file.summary()
                : newRecords.build(file.summary().format(), List.of(), List.of());
    }

    /** Returns the parts that may have all new records, because this file is an older copy of theirs. */
    List<Part> longerParts() {
        return history.childrenOf(loaded.map(Part::to)).stream()
                .filter(part -> part.mayContainEndOf(file.hashes()) || mayEndInFirstRecordOf(part))
                .toList();
    }

    /** A record that lacks its last lines has another hash, so only its first line can show that. */
    private boolean mayEndInFirstRecordOf(Part part) {
        return file.hashes().count() == 1
                && file.position().isEmpty()
                && part.from().isEmpty()
                && history.hasOrigin(part, Origin.keysOf(file));
    }

    /** Other files can have a few equal first lines. */
    private boolean beginsLikeALog() {
        return loaded.filter(part -> part.sharesBeginningWith(file.hashes())
                                || history.childCount(Optional.of(part.to())) == 0
                                || newRecords().records() == 0)
                        .isPresent()
                || candidates.stream().anyMatch(part -> part.sharesBeginningWith(file.hashes()));
    }

    /** Returns whether the file is neither a continuation nor an older copy of a loaded one. */
    boolean isNewFile() {
        return loaded.isEmpty() && longerParts().isEmpty();
    }

    /** Returns whether the file is the last one with its path, and more. */
    boolean extendsNamesake() {
        return beginsWithNamesake && newRecords().records() > 0;
    }

    boolean isNamesakeOfOlderRelease() {
        return namesake.isEmpty() && isNameKnown;
    }

    /**
     * Returns whether the file seems to be an edited form of the last one with its path, or to be read with other
     * options. A log that has begun anew is not, because it shares no records with the old one.
     */
    boolean repeatsNamesake() {
        if (namesake.isEmpty()) {
            // A checkpoint of release 0.3.0 has too little to tell the two cases apart.
            return loaded.isEmpty() && isNameKnown;
        }
        // Older checkpoints have no path. The logs of two machines can have one name, and some equal lines.
        return !beginsWithNamesake
                && !continuesAnEnd()
                && (overlapsNamesake || namesake.get().sharesBeginningWith(file.hashes()));
    }
}
