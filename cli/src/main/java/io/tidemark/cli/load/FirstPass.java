package io.tidemark.cli.load;

import io.tidemark.cli.client.Progress;
import io.tidemark.cli.input.Decision;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputFile;
import io.tidemark.cli.input.InputFormat;
import io.tidemark.cli.input.InputOptions;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.LineEnds;
import io.tidemark.cli.input.Spool;
import io.tidemark.produce.ProduceLimits;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Checks a file. A last line without an end belongs to a finished file, but not to one whose writer is in the middle
 * of that line. Only the signs of a writer tell the two apart.
 *
 * @param spool keeps the records of all checks of this command
 * @param olderFiles the files of this command that were checked before
 */
record FirstPass(
        InputOptions options,
        FileSchemas.OfCommand schemas,
        boolean again,
        LoadHistory history,
        LoadClock clock,
        Report report,
        Spool spool,
        List<CheckedFile> olderFiles) {
    /** A file that has not changed for so long has no writer in the middle of a line. */
    static final Duration AT_REST = Duration.ofMinutes(1);

    /** A file that has just changed is watched for so long. */
    private static final Duration WATCH = Duration.ofSeconds(1);

    private static final Duration WATCH_STEP = Duration.ofMillis(50);

    FirstPass with(LoadHistory ofTopic) {
        return new FirstPass(options, schemas, again, ofTopic, clock, report, spool, olderFiles);
    }

    FirstPass after(List<CheckedFile> older) {
        return new FirstPass(options, schemas, again, history, clock, report, spool, List.copyOf(older));
    }

    FirstPass with(InputOptions other) {
        return new FirstPass(other, schemas, again, history, clock, report, spool, olderFiles);
    }

    /** Returns a pass that prints nothing, for a file that may have nothing to do with the load. */
    FirstPass quiet() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return new FirstPass(options, schemas, again, history, clock, new Report(nowhere, nowhere), spool, olderFiles);
    }

    /** Returns what a beginning of the file settles, if one can be read. */
    Optional<Decision> decisionOfBeginning(SourceFile file) {
        return LongStream.iterate(file.size() - 1, size -> size > 0, size -> size * 3 / 4)
                .map(size -> sizeOfWholeLines(file, size))
                .distinct()
                .mapToObj(size -> tryCheck(file, size, true))
                .flatMap(Optional::stream)
                .map(beginning -> beginning.content().decision())
                .findFirst();
    }

    /** Returns what the good rows of the file settle, if they are at least half of its rows. */
    Optional<Decision> decisionOfGoodRows(SourceFile file) {
        return with(options.skippingBadRows())
                .tryCheck(file, sizeOfWholeLines(file, file.size()), true)
                .map(CheckedFile::content)
                .filter(content -> content.skippedRows() <= content.summary().records())
                .map(InputFile::decision);
    }

    /** Checks the file as it is now. Leaves out a last line that is probably being written, and says so. */
    CheckedFile check(SourceFile file) {
        long size = file.size();
        boolean isFresh = !clock.hasPassed(AT_REST, file.modified());
        boolean isOpenLine = sizeOfWholeLines(file, size) < size;
        if (isOpenLine && !file.isPipe() && OpenFiles.hasWriter(file.path())) {
            return withoutOpenLine(file, size, "its writer has closed the file");
        }
        if (!isFresh || !(history.hasGrown(file.path(), size) || (isOpenLine && grows(file, size)))) {
            CheckedFile checked = checkAll(file, size, isFresh || history.knows(file.name()));
            if (!isFresh || !isOpenLine || !checked.content().endsInsideTime()) {
                return checked;
            }
        }
        return withoutOpenLine(file, size, "the file has not changed for a minute");
    }

    private CheckedFile withoutOpenLine(SourceFile file, long size, String until) {
        CheckedFile checked = checkWholeLines(file);
        if (checked.bytes() < size) {
            report.warn(
                    file.path(),
                    "the last line has no line ending yet. A later load will write it once it is" + " complete or "
                            + until + ".");
        }
        return checked;
    }

    /** Checks a file that nobody will complete. A last line that was cut off and cannot be read is left out. */
    CheckedFile checkEnded(SourceFile file) {
        return with(options.ended()).checkAll(file, file.size(), true);
    }

    /** Checks a file that has a writer, up to its last line end. */
    CheckedFile checkWholeLines(SourceFile file) {
        long size = file.size();
        long wholeLines = sizeOfWholeLines(file, size);
        try {
            return check(file, wholeLines, true);
        } catch (InputException e) {
            // A JSON document is not made of lines, and a row of CSV can have several.
            Optional<CheckedFile> whole = size > wholeLines ? tryCheck(file, size, false) : Optional.empty();
            return whole.filter(checked -> checked.summary().format() == InputFormat.JSON)
                    .or(() -> LineEnds.startOfOpenQuote(file.firstBytes(wholeLines))
                            .flatMap(wholeRows -> tryCheck(file, wholeRows, true))
                            .filter(checked -> List.of(InputFormat.CSV, InputFormat.TSV)
                                    .contains(checked.summary().format())))
                    .orElseThrow(() -> e);
        }
    }

    private CheckedFile checkAll(SourceFile file, long size, boolean mayBeCut) {
        long wholeLines = sizeOfWholeLines(file, size);
        try {
            return check(file, size, wholeLines == size);
        } catch (InputException e) {
            if (!mayBeCut || wholeLines == size) {
                throw e;
            }
            CheckedFile checked = tryCheck(file, wholeLines, true).orElseThrow(() -> e);
            report.warn(
                    file.path(),
                    "the last line has no line ending and cannot be parsed yet, so it is skipped."
                            + " A later load will write it once it is complete. The error was: " + e.getMessage());
            return checked;
        }
    }

    private Optional<CheckedFile> tryCheck(SourceFile file, long size, boolean isLineEnd) {
        try {
            return Optional.of(check(file, size, isLineEnd));
        } catch (InputException _) {
            return Optional.empty();
        }
    }

    private CheckedFile check(SourceFile file, long size, boolean isLineEnd) {
        return new FirstReading(reading -> with(reading).checkDated(file, size, isLineEnd), history, again)
                .find(options);
    }

    /** If the times have no year or no date, a file that was loaded before must get the same ones again. */
    private CheckedFile checkDated(SourceFile file, long size, boolean isLineEnd) {
        CheckedFile asNew = readAsNew(file, above -> read(file, size, isLineEnd, above));
        List<Instant> otherStarts = history.undated().startsOf(asNew).stream()
                .filter(this::outweighsOption)
                .map(UndatedLogs.Start::time)
                .filter(start -> !start.equals(TimeSpan.of(asNew.hashes()).first()))
                .toList();
        if (otherStarts.isEmpty() || CheckpointComparison.isKnownLog(asNew, history)) {
            return asNew;
        }
        return otherStarts.stream()
                .map(start -> read(file, size, isLineEnd, Optional.of(start)))
                .filter(known -> CheckpointComparison.isKnownLog(known, history))
                .findFirst()
                .orElse(asNew);
    }

    /** A file goes on where its log has ended, in the checkpoints or in this command. */
    private CheckedFile readAsNew(SourceFile file, Function<Optional<Instant>, CheckedFile> readBelow) {
        Optional<Instant> checkpointed =
                options.start().flatMap(option -> history.undated().endOfLog(file, option));
        Optional<CheckedFile> before = UndatedFiles.lastOfLog(olderFiles, file);
        Optional<Instant> end = before.map(older -> TimeSpan.of(older.hashes()).last())
                .filter(time -> checkpointed.filter(time::isBefore).isEmpty());
        if (end.isEmpty()) {
            return readBelow.apply(checkpointed);
        }
        CheckedFile next = readBelow.apply(end);
        if (options.isBeforeStart(TimeSpan.of(next.hashes()).first(), clock.source())) {
            return readBelow.apply(checkpointed);
        }
        return before.filter(older -> UndatedLogs.firstLineOf(older).equals(UndatedLogs.firstLineOf(next)))
                .flatMap(older -> Optional.of(readBelow.apply(
                                Optional.of(TimeSpan.of(older.hashes()).first())))
                        .filter(copy -> UndatedFiles.beginAlike(copy.hashes(), older.hashes())))
                .orElse(next);
    }

    /** A later option means that time has passed, as with --year $(date +%Y). An earlier one corrects a mistake. */
    private boolean outweighsOption(UndatedLogs.Start start) {
        int order = options.start().orElseThrow().compareTo(start.option());
        return order == 0 || (order > 0 && !again);
    }

    private CheckedFile read(SourceFile file, long size, boolean isLineEnd, Optional<Instant> above) {
        FileSchemas ofFile = new FileSchemas(schemas, history, again);
        InputFile content;
        try (Progress progress = report.progress()) {
            content = InputFile.check(
                    file.firstBytes(size),
                    options,
                    clock.source(),
                    above,
                    Optional.of(ofFile),
                    spool,
                    record -> progress.show(() -> "checking line " + record.line()));
        }
        CheckedFile checked = new CheckedFile(
                file,
                content,
                content.summary().hashes(),
                size,
                LastValue.Growth.of(content, isLineEnd),
                options.start(),
                ofFile.choices());
        requireFitsRequest(checked, content.summary());
        return checked.asKnownTo(history);
    }

    /** The large records of a followed log are stored in pieces. */
    static void requireFitsRequest(CheckedFile file, InputSummary summary) {
        if (!file.isFollowedLog() && summary.largestRecordBytes() > ProduceLimits.MAX_RECORD_BYTES) {
            throw new InputException(
                    summary.largestRecordLine(), "the record is larger than 4.4 MB. Write it with a Kafka client.");
        }
    }

    private boolean grows(SourceFile file, long size) {
        // The time of a file can be in the future, so the number of steps has a limit too.
        for (long i = 0; i < WATCH.dividedBy(WATCH_STEP) && !clock.hasPassed(WATCH, file.modified()); i++) {
            if (file.size() != size) {
                break;
            }
            clock.sleep(WATCH_STEP);
        }
        return file.size() != size;
    }

    private long sizeOfWholeLines(SourceFile file, long size) {
        return LineEnds.sizeOfWholeLines(file.firstBytes(size), options);
    }
}
