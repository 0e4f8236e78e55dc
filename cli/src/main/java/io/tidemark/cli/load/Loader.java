package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.input.InputFormat;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.producer.ProducerIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Writes the records of files that a topic does not have yet. Used by one thread at a time. */
final class Loader {
    /** Each attempt but the last has lost against a checkpoint of another run. */
    private static final int MAX_ATTEMPTS = 1_000;

    private final ApiClient api;
    private final TargetTopic topic;
    private final LoadCheckpoints checkpoints;
    private final LoadHistory history;
    private final boolean again;
    private final boolean hasNewRows;
    private final Partitioning partitioning;
    private final FileSchemas.OfCommand schemas;
    private final DeletedRecords deleted;
    private final FutureTimes futureTimes;
    private final LoadClock clock;
    private final Report report;

    /** The producer of the last part that this run has begun. It is idle once all records of that part are stored. */
    private Optional<Part.Producer> ownProducer = Optional.empty();

    private boolean hasMovedRecord;
    private boolean hasOldRecord;
    private boolean isOwnProducerIdle;
    private Optional<EqualRows> equalRows;

    /** Thrown if the file may be an older copy of one whose records are not all in the topic. */
    static final class UndecidedException extends CommandFailure {
        private static final long serialVersionUID = 1L;

        UndecidedException(CheckedFile file) {
            super("This file may be the beginning of a longer one, whose load is unfinished or whose"
                    + " records have been deleted. Load the longer file, or pass --again to write this"
                    + " file's records anyway." + adviceForExport(file));
        }
    }

    /** Thrown if the topic has a record of the file that the checkpoints do not know. */
    static final class DoubledException extends CommandFailure {
        private static final long serialVersionUID = 1L;

        DoubledException(String message) {
            super(message);
        }
    }

    /** Thrown if only the user knows whether the first rows of a file are loaded. */
    static final class EqualRowsException extends CommandFailure {
        private static final long serialVersionUID = 1L;

        EqualRowsException(String problem, String newFile) {
            super(problem + " Nothing was written from this file. If it is " + newFile
                    + ", pass --equal-rows new. If it is the loaded file, possibly with more rows, pass"
                    + " --equal-rows loaded.");
        }
    }

    /** With {@code again}, it also loads a file that may repeat stored records. */
    Loader(
            ApiClient api,
            TargetTopic topic,
            boolean again,
            Optional<EqualRows> equalRows,
            Partitioning partitioning,
            FileSchemas.OfCommand schemas,
            LoadClock clock,
            Report report) {
        this.equalRows = equalRows;
        this.api = api;
        this.topic = topic;
        this.checkpoints = new LoadCheckpoints(api, topic);
        this.history = checkpoints.history();
        this.again = again;
        this.hasNewRows = equalRows.equals(Optional.of(EqualRows.NEW));
        this.partitioning = partitioning;
        this.schemas = schemas;
        this.deleted = new DeletedRecords(api, topic);
        this.futureTimes = new FutureTimes(topic, clock, report);
        this.clock = clock;
        this.report = report;
    }

    LoadCheckpoints checkpoints() {
        return checkpoints;
    }

    FutureTimes futureTimes() {
        return futureTimes;
    }

    /**
     * Throws if the file must not be loaded. Returns empty if the checkpoints show at once that all its records are
     * stored.
     */
    Optional<CheckpointComparison> plan(CheckedFile file) {
        partitioning.requireFits(file.summary(), topic.partitions());
        if (history.isFinished(file.hashes().all())) {
            requireSamePartitioning(file);
            return Optional.empty();
        }
        CheckpointComparison comparison = CheckpointComparison.of(file, history);
        comparison.loaded().map(Part::producer).ifPresent(partitioning::requireSameAs);
        if (!again && !hasNewRows && !file.hashes().first().hasOwnTime()) {
            requireNoRowsOfSnapshot(file, comparison);
        }
        if (!again
                && !file.isUniquePipe()
                && comparison.repeatsNamesake()
                && !history.offsets().areBefore(comparison.newRecords())
                && !isOlderCopy(file, comparison)
                && !isPipeOfOtherHost(file)) {
            String cause = comparison.isNamesakeOfOlderRelease()
                    ? " by an older release. That file had different content or options, or that"
                            + " release misread its timestamps. In the latter case, load it into a new topic."
                    : " with different content or options.";
            throw new CommandFailure("A file with this name was loaded into " + topic.name() + cause
                    + " Nothing was written. To write all its records, including those that are already in"
                    + " the topic, pass --again." + adviceForExport(file)
                    + (file.hashes().first().hasOwnTime()
                            ? ""
                            : " If each file is a new snapshot, pass --equal-rows new."));
        }
        requireKept(file, comparison.newRecords());
        return Optional.of(comparison);
    }

    /** All pipes have one name. If the topic has exactly one record of this pipe, it is no edited form of the last. */
    private boolean isPipeOfOtherHost(CheckedFile file) {
        if (!file.source().isPipe()
                || file.summary().isExport()
                || !file.hashes().first().hasOwnTime()) {
            return false;
        }
        Optional<Long> shared = storedLine(file, 0);
        return shared.isPresent() && storedLine(file, shared.get()).isEmpty();
    }

    /** Returns a line of the file, other than the given one, whose record the topic has. */
    private Optional<Long> storedLine(CheckedFile file, long except) {
        Consumer<CheckedFile.RecordSink> others = sink -> file.read((number, record) -> {
            if (record.line() != except) {
                sink.accept(number, record);
            }
        });
        return new DoubledRecords(
                        api,
                        topic,
                        record -> schemas.encode(record, file.schemas()),
                        false,
                        _ -> false,
                        DoubledRecords.CHUNK_RECORDS)
                .find(others, 0, file.summary());
    }

    /** A snapshot has hashes of its own, so a comparison misses it, and goes on from an earlier file. */
    private void requireNoRowsOfSnapshot(CheckedFile file, CheckpointComparison comparison) {
        long repeated = history.lastLoad(file.source().path())
                        .filter(last -> last.part().filter(history::lacksOrigin).isPresent())
                        .flatMap(LoadHistory.LastLoad::modified)
                        .map(modified -> CheckpointComparison.loadedRecords(file.asSnapshotOf(modified), history))
                        .orElse(0L)
                - comparison.loaded().map(part -> part.to().records()).orElse(0L);
        if (repeated > 0) {
            throw new CommandFailure("This file was last loaded as a snapshot, which cannot be continued: "
                    + Report.count(repeated) + " would be written twice. Nothing was written from this file."
                    + " If it is a new snapshot, pass --equal-rows new. To accept the duplicates, add --again once.");
        }
    }

    private static String adviceForExport(CheckedFile file) {
        return file.summary().isExport()
                ? " If the file comes from read --cursor-file, its records are new: remove repeated"
                        + " lines with awk '!seen[$0]++', and load it once with --again."
                        + " Otherwise, --again duplicates the records that an earlier export also had."
                        + " To avoid that, export with a cursor file, as described in docs/copy.md."
                : "";
    }

    private void requireSamePartitioning(CheckedFile loaded) {
        if (partitioning == Partitioning.AS_EXPORTED) {
            history.recall(OldFiles.keysOf(loaded.hashes()));
        }
        history.firstProducerOf(loaded.hashes()).ifPresent(partitioning::requireSameAs);
    }

    /** Prints the result of {@link #load}. */
    void reportWritten(CheckedFile file, boolean namesFile, long written) {
        if (written < file.summary().records()) {
            try {
                deleted.noteFor(file.asKnownTo(history), history).ifPresent(report::print);
            } catch (CommandFailure e) {
                report.print("  Could not check whether the topic still has the loaded records. " + e.getMessage());
            }
        }
        report.written(file, namesFile, topic.name(), written);
    }

    /** The later files of a followed log are its own, whatever other directories have. */
    void takeEqualRowsAsNew() {
        if (equalRows.isEmpty()) {
            equalRows = Optional.of(EqualRows.NEW);
        }
    }

    /**
     * Returns the file with hashes of its own if its equal rows are new. Without times, it can be a loaded file that has
     * grown, or the next snapshot. Only the name of a log, or earlier growth, decides that without the user.
     */
    CheckedFile identify(CheckedFile checked) {
        CheckedFile file = identifyByPosition(identifyAmongDirectories(checked));
        Path log = file.source().log();
        boolean isKnownLog = SourceFile.name(log).endsWith(".log") && history.knows(SourceFile.name(log));
        if (file.hashes().first().hasOwnTime()
                || equalRows.map(EqualRows.LOADED::equals).orElse(isKnownLog)
                || history.isLastLoad(file)) {
            return file;
        }
        CheckpointComparison comparison = CheckpointComparison.of(file, history);
        boolean mayGrow = equalRows.isEmpty()
                && !file.source().isPipe()
                && (file.name().endsWith(".log") || history.wasContinued(log) || hasLinesOfOlderRelease(file));
        if ((mayGrow && comparison.extendsNamesake()) || !hasEqualRows(file, comparison)) {
            return file;
        }
        if (equalRows.isEmpty()) {
            throw new EqualRowsException(
                    "Its rows have no timestamps, and begin like those of a loaded file.", "a new snapshot");
        }
        return file.asSnapshot();
    }

    /** Up to release 0.4.0, lines grew without an option. A cron job that relies on that must go on after an upgrade. */
    private boolean hasLinesOfOlderRelease(CheckedFile file) {
        return List.of(InputFormat.LOG, InputFormat.JSONL)
                        .contains(file.summary().format())
                && history.lastLoad(file.source().path())
                        .filter(last -> last.decision().isEmpty())
                        .isPresent();
    }

    /**
     * Equal rows in another directory can be a copy, or those of another machine. The checkpoints keep the user's
     * answer.
     */
    private CheckedFile identifyAmongDirectories(CheckedFile checked) {
        CheckedFile file = checked.asKnownTo(history);
        Origin origin = Origin.of(file);
        if (!file.hashes().salt().isEmpty()
                || file.source().isPipe()
                || !history.hasMark(origin.beginning())
                || history.hasMark(origin.plain())
                || (equalRows.isEmpty() && isArchived(file))) {
            return file;
        }
        CheckpointComparison comparison = CheckpointComparison.of(file, history);
        if (comparison.loaded().filter(history::lacksOrigin).isPresent() || !hasEqualRows(file, comparison)) {
            return file;
        }
        if (equalRows.isEmpty()) {
            throw new EqualRowsException(
                    "It begins like a file that was loaded from another directory.", "a different file");
        }
        if (equalRows.get() == EqualRows.NEW) {
            return file.withSalt(origin.directory());
        }
        checkpoints.write(LoadHistory.originCheckpoint(file));
        return file;
    }

    /**
     * Up to release 0.11.0, checkpoints have no offsets. An export that begins like such a file can be that file, or a
     * later one.
     */
    private CheckedFile identifyByPosition(CheckedFile file) {
        if (file.position().isEmpty() || history.hasMark(Origin.exported(file))) {
            return file;
        }
        history.recall(OldFiles.keysOf(file.hashes()));
        Optional<List<Long>> starts = history.firstProducerOf(file.hashes()).map(Part.Producer::startOffsets);
        if (starts.isEmpty() || !hasEqualRows(file, CheckpointComparison.of(file, history))) {
            return file;
        }
        List<Long> copy = starts.get();
        // A copy never has higher offsets than its source, so a later export begins behind the loaded file's position.
        boolean isSame = history.isLastLoad(file)
                || file.summary().offsets().entrySet().stream()
                        .allMatch(range -> range.getValue().getMin()
                                == (range.getKey() < copy.size() ? copy.get(Math.max(0, range.getKey())) : 0L));
        if (!isSame && hasNewRows && again) { // A script can have --equal-rows new for other reasons.
            return file.withSalt(file.position());
        }
        if (!isSame && !equalRows.equals(Optional.of(EqualRows.LOADED))) {
            throw new EqualRowsException(
                    "It begins like a loaded file whose offsets are unknown, so loading its rows"
                            + " as new also requires --again, once.",
                    "from different offsets, like the next file of a cursor");
        }
        checkpoints.write(LoadHistory.originCheckpoint(file));
        return file;
    }

    /** Returns whether the file is a rotation of a known log that is not beside it, as old/app.log.1 is. */
    private boolean isArchived(CheckedFile file) {
        Path log = file.source().log();
        return !log.endsWith(file.name()) && history.knows(SourceFile.name(log)) && !Files.exists(log);
    }

    private boolean hasEqualRows(CheckedFile file, CheckpointComparison comparison) {
        return comparison.loaded().isPresent() || isOlderCopy(file, comparison);
    }

    void requireKept(CheckedFile file, InputSummary records) {
        if (records.records() == 0) {
            return;
        }
        partitioning.requireFits(records, topic.partitions());
        topic.requireKeeps(records, futureTimes.newestStoredMs(file, records), clock.now());
        // At the first load of a log, the user can still choose another topic. Later, one old line must not end it.
        if (file.isFollowedLog() && history.lastLoad(file.source().log()).isPresent()) {
            warnIfOld(file, records);
        } else {
            topic.requireRetains(records, clock.now());
        }
        if (!file.isFollowedLog()) {
            topic.requireFitsLargestRecord(records);
        }
    }

    private void warnIfOld(CheckedFile file, InputSummary records) {
        if (!hasOldRecord && topic.expiresSoon(records, clock.now())) {
            hasOldRecord = true;
            report.warn(
                    file.source().path(),
                    "a line with the timestamp " + Instant.ofEpochMilli(records.minTimestampMs())
                            + " is older than the retention of " + topic.name()
                            + ". Such lines are stored, but may be deleted immediately.");
        }
    }

    /** Stores all records of the file, and returns how many this run has written. */
    long load(CheckedFile file, Optional<CheckpointComparison> firstPlan) {
        long written = 0;
        Optional<CheckpointComparison> plan = firstPlan;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            // Each new checkpoint can be that of another directory.
            CheckedFile own = identifyByPosition(identifyAmongDirectories(file));
            if (!own.hashes().equals(file.hashes())) {
                return written + load(own, plan(own));
            }
            if (plan.isEmpty() || history.isFinished(file.hashes().all())) {
                return written;
            }
            CheckpointComparison comparison = plan.get();
            Optional<Part> loaded = comparison.loaded();
            if (comparison.isOutdated()) {
                plan = plan(file);
            } else if (loaded.isPresent()
                    && !history.isFinished(loaded.get().to().hash())) {
                written += complete(file, loaded.get());
            } else if (comparison.newRecords().records() == 0) {
                return written;
            } else if (isOlderCopy(file, comparison)) {
                requireSamePartitioning(file);
                finish(file.hashes().all());
            } else if (hasNewCheckpointsAboutDoubles(file, comparison)) {
                plan = plan(file);
            } else {
                Optional<Part> begun =
                        begin(file, file.bytes(), loaded.map(Part::to), file.hashes(), comparison.newRecords());
                if (begun.isPresent()) {
                    written += complete(file, begun.get());
                }
            }
        }
        throw new CommandFailure("Too many other loads are writing to " + topic.name() + " at the same time.");
    }

    /** Throws if the topic has one of the new records, unless another run has just begun and may have written it. */
    private boolean hasNewCheckpointsAboutDoubles(CheckedFile file, CheckpointComparison comparison) {
        long loaded = comparison.loaded().map(part -> part.to().records()).orElse(0L);
        Optional<Long> line = doubledLine(file, file::read, loaded, comparison.newRecords());
        if (line.isEmpty()) {
            return false;
        }
        int knownParts = history.parts().size();
        checkpoints.readNew();
        if (history.parts().size() == knownParts) {
            throw new DoubledException("The topic " + topic.name()
                    + ", or an earlier line of the file, already has the record of line " + line.get()
                    + ". Nothing new was written from this file. To write its records anyway, pass --again."
                    + adviceForExport(file));
        }
        return true;
    }

    /** Checkpoints know only files. The records of an export, or of a topic without any, can have come in other ways. */
    Optional<Long> doubledLine(
            CheckedFile file, Consumer<CheckedFile.RecordSink> records, long loaded, InputSummary rest) {
        boolean mayBeStored = rest.isExport()
                || (history.isEmpty() && !hasNewRows && file.hashes().first().hasOwnTime());
        if (again || !mayBeStored) {
            return Optional.empty();
        }
        // After a load by key, a stored copy can be in any partition.
        boolean keepsPartitions = partitioning == Partitioning.AS_EXPORTED
                && history.parts().stream().allMatch(part -> part.producer().keepsPartitions());
        LoadedOffsets offsets = history.offsets();
        return DoubledRecords.findInFile(records, loaded, (loaded == 0 ? rest : file.summary()).stepsBack())
                .or(() -> new DoubledRecords(
                                api,
                                topic,
                                record -> schemas.encode(record, file.schemas()),
                                keepsPartitions,
                                offsets.areBefore(rest) ? offsets.at(topic.endOffsets(api), 0)::cover : _ -> false,
                                DoubledRecords.CHUNK_RECORDS)
                        .find(records, loaded, rest));
    }

    private boolean isOlderCopy(CheckedFile file, CheckpointComparison comparison) {
        List<OlderCopy.Verdict> verdicts = comparison.longerParts().stream()
                .map(part -> new OlderCopy(file, part)
                        .compare(api, topic, history.isFinished(part.to().hash())))
                .toList();
        if (verdicts.contains(OlderCopy.Verdict.STORED)) {
            return true;
        }
        if (!again && verdicts.contains(OlderCopy.Verdict.UNKNOWN)) {
            throw new UndecidedException(file);
        }
        return false;
    }

    /**
     * Writes a checkpoint for a part that ends with the last hashed record. Returns empty if the checkpoint of another
     * run came first.
     *
     * @param from a prefix whose records are all stored. The caller has made sure that no known part after it has the
     *     new records.
     */
    Optional<Part> begin(
            CheckedFile file, long fileBytes, Optional<Prefix> from, RecordHashes hashes, InputSummary records) {
        Part part = Part.of(from, hashes, file.growth(), nextProducer(file));
        ObjectNode checkpoint = history.beginCheckpoint(
                part, file.name(), fileBytes, file.source().modified());
        checkpoint.put("path_sha256", SourceFile.pathHash(file.source().path()));
        checkpoint.put(LoadHistory.FIRST_LINE, OldFiles.mark(file.content().firstLine()));
        checkpoint.setAll(LoadHistory.originCheckpoint(file));
        checkpoint.set("decision", file.content().decision().encode());
        checkpoint.set("times", TimeSpan.of(hashes).encode());
        if (records.hasPositions()) {
            checkpoint.set("offsets", history.offsets().checkpointFor(part, records));
        }
        if (file.content().options().release012Lines() > 0) {
            checkpoint.put(
                    LoadHistory.RELEASE_012_LINES, file.content().options().release012Lines());
        }
        UndatedLogs.describe(file).ifPresent(description -> checkpoint.set("undated", description));
        file.schemas()
                .forEach((encoded, schema) -> checkpoint.set(LoadHistory.SCHEMA_FIELDS.get(encoded), schema.encode()));
        checkpoints.write(checkpoint);
        return history.part(part.to().hash()).filter(part::equals);
    }

    /**
     * A new epoch begins its sequences at 0, like a new producer, but needs no further place in the partitions. It also
     * fences the epoch before it, so that one must have nothing left to write.
     */
    private Part.Producer nextProducer(CheckedFile file) {
        OptionalInt maxRecordBytes =
                file.isFollowedLog() ? OptionalInt.of(topic.maxRecordBytes()) : OptionalInt.empty();
        List<Long> ends = topic.endOffsets(api);
        Part.Producer next = ownProducer
                .filter(producer -> isOwnProducerIdle && producer.epoch() < Short.MAX_VALUE - 1)
                .map(producer -> new Part.Producer(
                        producer.id(),
                        (short) (producer.epoch() + 1),
                        ends,
                        producer.keepsPartitions(),
                        true,
                        maxRecordBytes))
                .orElseGet(() -> new Part.Producer(
                        ProducerIds.newUnregistered(new SecureRandom()),
                        (short) 0,
                        ends,
                        partitioning == Partitioning.AS_EXPORTED,
                        true,
                        maxRecordBytes));
        ownProducer = Optional.of(next);
        isOwnProducerIdle = false;
        return next;
    }

    private long complete(CheckedFile file, Part part) {
        long total = part.to().records();
        try (Progress progress = report.progress()) {
            long written = write(
                    file,
                    part,
                    sink -> file.read((number, record) -> {
                        sink.accept(number, record);
                        progress.show(() ->
                                "writing " + Report.count(total) + ": " + Math.min(100, number * 100 / total) + " %");
                    }));
            finish(part.to().hash());
            return written;
        }
    }

    /**
     * Stores what the partitions lack of a part, and returns how many records that was.
     *
     * @param records gives the records of the file to a sink; at least those of the part
     */
    long write(CheckedFile file, Part part, Consumer<CheckedFile.RecordSink> records) {
        futureTimes.beginPart();
        try (BatchSender sender = new BatchSender(api, topic, part.producer(), clock.source())) {
            records.accept((number, record) -> part.share(number, record).ifPresent(share -> {
                part.from()
                        .filter(from -> from.records() == number)
                        .ifPresent(from -> warnOfGrowth(file, share, from.last().growth()));
                warnIfMoved(file, part.producer(), number, share);
                if (part.producer().cuts(share)) {
                    report.warn(
                            file.source().path(),
                            "line " + share.line()
                                    + ": the record is too large for the topic, so it is stored in pieces."
                                    + " Records of up to 4.4 MB stay whole if max.message.bytes allows them.");
                }
                for (InputRecord stored : part.producer().stored(share)) {
                    sender.add(number, futureTimes.corrected(file, stored));
                }
            }));
            long written = sender.finish();
            futureTimes.finishPart(written);
            isOwnProducerIdle |= ownProducer.equals(Optional.of(part.producer()));
            return written;
        }
    }

    /** Text below a JSON line is a record of its own in any case. */
    private void warnOfGrowth(CheckedFile file, InputRecord gain, LastValue.Growth growth) {
        if (!gain.isMixed() || growth != LastValue.Growth.LINES) {
            report.grown(file.source().path(), gain.line(), growth);
        }
    }

    private void warnIfMoved(CheckedFile file, Part.Producer producer, long number, InputRecord record) {
        if (hasMovedRecord || record.exportedPartition().isEmpty()) {
            return;
        }
        int from = record.exportedPartition().getAsInt();
        int to = producer.partitionOf(number, record);
        if (from != to) {
            hasMovedRecord = true;
            report.warn(
                    file.source().path(),
                    "records are moving to different partitions, first on line " + record.line() + ", from partition "
                            + from + " to " + to + ". This can reorder them, so that a key ends up with an old value."
                            + " To avoid that, load into a new topic with --keep-partitions.");
        }
    }

    void finish(String hash) {
        checkpoints.write(LoadHistory.finishCheckpoint(hash));
    }
}
