package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiOutage;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.input.Decision;
import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputFile;
import io.tidemark.cli.input.InputFormat;
import io.tidemark.cli.input.LineEnds;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Keeps loading a log, over its rotations. It keeps no position: whenever something unusual happens, it loads the files
 * again, and the checkpoints say what is new. A start after a kill does the same.
 */
final class Follower {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration LOOK_FOR_ROTATED = Duration.ofSeconds(5);
    private static final Duration AFTER_OUTAGE = Duration.ofSeconds(5);

    /** A pipe that still prints no time after so long has no banner, but a log without times. */
    private static final Duration MAX_BANNER_TIME = Duration.ofMinutes(1);

    private final Path path;

    private final FirstPass withoutDecision;
    private final Loader loader;
    private final LoadHistory history;
    private final LoadClock clock;
    private final Report report;
    private final RotatedFiles rotated;
    private final PreviousFile previous;
    private final Set<List<Object>> loadedStates = new HashSet<>();
    private Instant lookedAt = Instant.EPOCH;
    private boolean hasReportedContent;
    private boolean hadOutage;
    private String lastWarning = "";

    /** It keeps the decision about the log, as soon as there is one. */
    private FirstPass firstPass;

    private boolean isSettled;

    /** False at the first look at a log that the checkpoints do not know. The user can then still choose options. */
    private boolean isRunning;

    /** When a pipe first had text without a time. */
    private Optional<Instant> untimedSince = Optional.empty();

    /** Not empty for a pipe without times. A service that fails twice in the same way prints the same lines. */
    private String salt = "";

    /** What was last seen of the open file, and since when. */
    private List<Object> state = List.of();

    private Instant changedAt = Instant.EPOCH;

    Follower(Path path, FirstPass firstPass, Loader loader) {
        this.path = path;
        this.firstPass = firstPass.with(loader.checkpoints().history());
        this.withoutDecision = this.firstPass;
        this.loader = loader;
        this.history = loader.checkpoints().history();
        this.clock = firstPass.clock();
        this.report = firstPass.report();
        this.rotated = new RotatedFiles(path, loader.checkpoints());
        this.previous = new PreviousFile(path, history, rotated);
    }

    /** Returns only at the end of a pipe. Closes the file. */
    void run(Optional<SourceFile> first) {
        // Each pipe has the same name.
        Optional<LoadHistory.LastLoad> last = history.lastLoad(path);
        boolean isPipe = first.filter(SourceFile::isPipe).isPresent();
        if (!isPipe) {
            last.flatMap(LoadHistory.LastLoad::decision).ifPresent(this::settle);
        }
        isRunning = isPipe || last.isPresent();
        if (last.isPresent()) {
            loader.takeEqualRowsAsNew();
        }
        if (history.firstSeen(SourceFile.name(path)).isEmpty()) {
            Instant modified = first.map(SourceFile::modified).orElseGet(clock::now);
            loader.checkpoints().write(LoadHistory.seenCheckpoint(SourceFile.name(path), modified));
        }
        for (Optional<SourceFile> next = first; ; next = SourceFile.find(path)) {
            if (next.isEmpty()) {
                if (clock.hasPassed(LOOK_FOR_ROTATED, lookedAt)) {
                    attempt(() -> catchUp(Optional.empty()));
                }
                clock.sleep(POLL);
                continue;
            }
            try (SourceFile file = next.get()) {
                followToItsEnd(file);
                if (file.isPipe()) {
                    return;
                }
            }
        }
    }

    private void followToItsEnd(SourceFile file) {
        state = List.of();
        while (!hasEnded(file)) {
            attempt(() -> follow(file));
        }
        file.awaitCopy();
        while (!attempt(() -> loadEnded(file))) {
            clock.sleep(POLL);
        }
        loader.futureTimes().reportRest();
    }

    /** Returns whether the step has succeeded. Throws unless another attempt can succeed. */
    private boolean attempt(Runnable step) {
        try {
            if (hadOutage) {
                // It may have stopped a reading of all checkpoints halfway.
                loader.checkpoints().readNew();
                hadOutage = false;
            }
            step.run();
            return true;
        } catch (FileBytes.ChangedException _) {
            clock.sleep(POLL);
        } catch (ApiOutage e) {
            hadOutage = true;
            warnOnce(e.getMessage() + " The load will continue when the server responds.");
            clock.sleep(AFTER_OUTAGE);
        }
        return false;
    }

    /** Loads the file, and returns when it must be looked at from its beginning again. */
    private void follow(SourceFile file) {
        List<Object> checkedState = state;
        if (!file.isPipe()) {
            catchUp(Optional.of(file));
        }
        Optional<CheckedFile> checked = loadWholeLines(file);
        loader.takeEqualRowsAsNew();
        Optional<Prefix> end = checked.filter(this::growsByLines).flatMap(this::loadedPrefix);
        if (end.isPresent()) {
            try (Progress progress = report.progress()) {
                new GrowingEnd(checked.orElseThrow(), end.get(), loader, clock, progress)
                        .follow(() -> awaitMore(file), row -> report.warn(file.path(), row));
            }
            return;
        }
        boolean goesOn = true;
        while (goesOn && state.equals(checkedState)) {
            goesOn = awaitMore(file);
        }
    }

    private Optional<CheckedFile> loadWholeLines(SourceFile file) {
        boolean wasRunning = isRunning;
        try {
            CheckedFile checked = check(file, FirstPass::checkWholeLines);
            load(checked);
            return Optional.of(checked.asKnownTo(history));
        } catch (InputException.NoRecords _) {
            return Optional.empty();
        } catch (InputException e) {
            boolean mayPass = mayPassWithMoreLines(e, file, wasRunning);
            if (untimedSince.isEmpty()) {
                untimedSince = Optional.of(clock.now());
            }
            if ((!mayPass || clock.hasPassed(MAX_BANNER_TIME, untimedSince.get())) && isPipeWithoutTimes(file)) {
                useArrivalTimes();
                return loadWholeLines(file);
            }
            if (!mayPass) {
                throw e;
            }
            warnOnce(e.getMessage() + " Waiting for more lines.");
        } catch (Loader.UndecidedException e) {
            warnOnce(e.getMessage() + " Waiting for more lines.");
        }
        return Optional.empty();
    }

    private boolean mayPassWithMoreLines(InputException problem, SourceFile file, boolean wasRunning) {
        // The banner of a service can be long, and it can look like anything.
        boolean mayBeBanner = wasRunning && !isSettled && file.size() <= InputFile.SAMPLE_CHARS;
        boolean isYoung = file.isYoung() || mayBeBanner;
        return switch (problem) {
            case InputException.TwoTimes _ -> false;
            case InputException.NotText _ -> mayBeBanner;
            case InputException.RefusedRow _ -> isYoung && !isSettled;
            case InputException.BadRow _, InputException.NoTime _ -> isYoung || isSettled;
            default -> isYoung;
        };
    }

    /** If odd lines arrive together with the first ones, the first good ones decide. */
    private CheckedFile check(SourceFile file, BiFunction<FirstPass, SourceFile, CheckedFile> pass) {
        try {
            CheckedFile checked = pass.apply(firstPass, file);
            settle(checked.content().decision());
            return salt.isEmpty() ? checked : checked.withSalt(salt);
        } catch (InputException e) {
            boolean needsOption = !isRunning && (!file.isYoung() || e instanceof InputException.NotText);
            if (isSettled || needsOption) {
                throw e;
            }
            settle(firstPass
                    .decisionOfBeginning(file)
                    .or(() -> firstPass.decisionOfGoodRows(file))
                    .orElseThrow(() -> e));
            return check(file, pass);
        } finally {
            isRunning = true;
        }
    }

    private void settle(Decision decision) {
        firstPass = firstPass.with(firstPass.options().keeping(decision));
        isSettled = true;
    }

    private boolean isPipeWithoutTimes(SourceFile file) {
        return file.isPipe()
                && !isSettled
                && firstPass.options().mayBeLog()
                && firstPass.schemas().subjects().isEmpty()
                && InputFile.lacksTimes(file.firstBytes(file.size()), firstPass.options(), clock.source());
    }

    /** A refusal would destroy the output, such as the error of a service that fails at its start. */
    private void useArrivalTimes() {
        report.warn(path, "the lines have no timestamps, so each is stored with its arrival time, as with --time now.");
        firstPass = firstPass.with(firstPass.options().withArrivalTimes());
        isSettled = true;
        salt = UUID.randomUUID().toString();
    }

    private boolean growsByLines(CheckedFile file) {
        return file.summary().format() != InputFormat.JSON
                && !LineEnds.isPacked(file.source().firstBytes(file.bytes()));
    }

    /** Returns empty if no part ends exactly where the file does, as for an older copy. */
    private Optional<Prefix> loadedPrefix(CheckedFile file) {
        String hash = file.hashes().all();
        return history.part(hash).isPresent() || history.wholeFiles().containsKey(hash)
                ? Optional.of(Prefix.of(file.hashes(), file.growth()))
                : Optional.empty();
    }

    /** Pauses, and returns false if the file will get no more lines. */
    private boolean awaitMore(SourceFile file) {
        clock.sleep(POLL);
        loader.futureTimes().reportIfDue();
        if (clock.hasPassed(LOOK_FOR_ROTATED, lookedAt) && !file.isReplaced()) {
            loadRotated(Optional.of(file));
        }
        return !hasEnded(file);
    }

    /** A writer goes on with a renamed file until it is told to open the new one. */
    private boolean hasEnded(SourceFile file) {
        Optional<BasicFileAttributes> atPath = file.atPath();
        List<Object> now = List.of(file.size(), atPath.filter(file::is).map(BasicFileAttributes::lastModifiedTime));
        if (!now.equals(state)) {
            state = now;
            changedAt = clock.now();
        }
        boolean hasSuccessor = atPath.filter(next -> next.size() > 0).isPresent();
        return file.isReplaced()
                && (file.isPipe() || clock.hasPassed(hasSuccessor ? GrowingEnd.QUIET : FirstPass.AT_REST, changedAt));
    }

    private void loadEnded(SourceFile file) {
        try {
            load(checkEnded(file));
        } catch (InputException.NoRecords _) {
            // A log that got no line before its rotation is as it should be.
        } catch (InputException.BadRow e) {
            if (!isSettled) {
                throw e;
            }
            warnOnce(e.getMessage() + " The file has no valid rows.");
        }
    }

    private CheckedFile checkEnded(SourceFile file) {
        try {
            return check(file, FirstPass::checkEnded);
        } catch (InputException e) {
            if (!isPipeWithoutTimes(file)) {
                throw e;
            }
            useArrivalTimes();
            return check(file, FirstPass::checkEnded);
        }
    }

    /** Loads what precedes the current file, which may have replaced the last one. */
    private void catchUp(Optional<SourceFile> current) {
        previous.locate(current, firstPass);
        loadRotated(current);
    }

    /** Loads the rotated files, which have lines that this run has not seen if it was behind or not running. */
    private void loadRotated(Optional<SourceFile> current) {
        lookedAt = clock.now();
        if (current.filter(SourceFile::isPipe).isPresent()) {
            return;
        }
        List<RotatedFiles.Found> files =
                rotated.since(history.firstSeen(SourceFile.name(path)).orElse(lookedAt));
        for (RotatedFiles.Found found : files) {
            boolean isCurrent =
                    current.filter(file -> file.is(found.attributes())).isPresent();
            if (isCurrent || loadedStates.contains(found.state())) {
                continue;
            }
            boolean isDone = loadRotated(found);
            if (isDone) {
                loadedStates.add(found.state());
            }
        }
        loadedStates.retainAll(files.stream().map(RotatedFiles.Found::state).collect(Collectors.toSet()));
    }

    /** Returns whether the file needs no further look while it stays as it is. */
    private boolean loadRotated(RotatedFiles.Found found) {
        boolean isAtRest = clock.hasPassed(GrowingEnd.QUIET, found.modified());
        try {
            Optional<SourceFile> opened = SourceFile.find(found.path());
            if (opened.isEmpty()) {
                return false;
            }
            try (SourceFile file = opened.get().asFileOf(path)) {
                // A file that has just changed may be a copy that is not complete.
                CheckedFile checked = checkRotated(file, isAtRest ? FirstPass::checkEnded : FirstPass::checkWholeLines);
                load(checked);
                return file.is(found.attributes())
                        && (isAtRest || checked.bytes() == found.attributes().size());
            }
        } catch (InputException.NoRecords _) {
            return isAtRest;
        } catch (InputException | Loader.UndecidedException e) {
            if (isAtRest && e instanceof InputException && !firstPass.options().leavesOutBadRows()) {
                throw new CommandFailure(found.path() + ": " + e.getMessage()
                        + " To skip what cannot be read and continue, pass --skip-bad.");
            }
            if (isAtRest) {
                report.warn(found.path(), e.getMessage() + " This rotated file is skipped.");
            }
            return isAtRest;
        }
    }

    /** A load before the follower may have read the file without a doubt. Its records must stay the same. */
    private CheckedFile checkRotated(SourceFile file, BiFunction<FirstPass, SourceFile, CheckedFile> pass) {
        CheckedFile asFollowed = pass.apply(firstPass, file);
        return asFollowed.summary().badRows().isEmpty()
                ? asFollowed
                : CheckpointComparison.furtherLoaded(asFollowed, history, () -> pass.apply(withoutDecision, file));
    }

    private void load(CheckedFile file) {
        boolean isFirst = !hasReportedContent && file.source().path().equals(path);
        if (isFirst) {
            hasReportedContent = true;
            report.content(file, List.of());
        }
        loader.checkpoints().readNew();
        Optional<CheckpointComparison> plan = loader.plan(file);
        if (plan.filter(CheckpointComparison::isNewFile).isPresent()) {
            warnIfPreviousIsMissing(file.source());
        }
        long written = loader.load(file, plan);
        lastWarning = "";
        if (isFirst || written > 0) {
            file.summary().badRows().forEach(row -> report.warn(file.source().path(), row.strip()));
            loader.reportWritten(file, true, written);
        }
    }

    /** Once a new file has a checkpoint, no later run can tell that something is missing before it. */
    private void warnIfPreviousIsMissing(SourceFile file) {
        if (file.path().equals(path) && !file.isPipe() && !previous.locate(Optional.of(file), firstPass)) {
            report.warn(
                    path,
                    "the log was replaced, and its previous file was not found in or below its directory. The last"
                            + " lines of that file, and files rotated after it, may be missing. If you have those"
                            + " files, load them without --follow, and with --equal-rows loaded.");
        }
    }

    private void warnOnce(String warning) {
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            report.warn(path, warning);
        }
    }
}
