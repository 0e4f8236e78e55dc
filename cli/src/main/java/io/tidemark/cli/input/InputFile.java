package io.tidemark.cli.input;

import io.tidemark.cli.input.TimeParser.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.CharBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A file whose records have all been checked. Methods throw {@link InputException}, whose message does not name the
 * file. It keeps the records in the spool if there is space, and else parses them in each pass.
 */
public final class InputFile {
    /** So much of its beginning decides on the format of a file. */
    public static final int SAMPLE_CHARS = 1 << 18;

    private final Source source;
    private final Reading reading;
    private final InputSummary summary;
    private final Pass firstPass;
    private final Optional<SpooledRecords> kept;

    private record Source(
            FileBytes file,
            InputOptions options,
            Clock clock,
            Optional<Instant> above,
            InputFormat format,
            String beginning,
            Optional<SchemaStep> schemas,
            Spool spool,
            Consumer<InputRecord> progress) {
        static Source of(
                FileBytes file,
                InputOptions options,
                Clock clock,
                Optional<Instant> above,
                Optional<SchemaStep> schemas,
                Spool spool,
                Consumer<InputRecord> progress) {
            String beginning = InputFile.beginning(file, options);
            Optional<String> option = schemas.flatMap(SchemaStep::optionForJson);
            InputFormat format = FormatDetector.detect(
                    file.name(), beginning, options, spellings(options, clock), option.isPresent());
            if (option.isPresent()
                    && format != InputFormat.JSON
                    && format != InputFormat.JSONL
                    && !beginning.isBlank()) {
                throw new InputException(
                        option.get() + " requires JSON objects, but the file's format is " + format + ".");
            }
            return new Source(file, options, clock, above, format, beginning, schemas, spool, progress);
        }
    }

    /** The state of one reading of the file, from its start. */
    private record Pass(
            TimeParser times,
            BadRows badRows,
            TimeAndKeyFields fields,
            Release012Lines oldLines,
            TextAmongObjects text,
            RecordParser parser) {
        /** The last argument is false if an earlier pass has checked all records that this one gets. */
        static Pass of(Source source, InputOptions options, Reading reading, boolean checksRecords) {
            BadRows badRows = new BadRows(options);
            Release012Lines oldLines = new Release012Lines(options);
            TimeParser times = new TimeParser(options, source.clock(), reading, source.above(), badRows, oldLines);
            // In a followed log, a doubt joins a line of a log to its record. So each pass must raise it.
            TimeAndKeyFields fields = new TimeAndKeyFields(
                    options,
                    times,
                    badRows,
                    checksRecords || source.format() == InputFormat.LOG || options.decision.isPresent());
            TextAmongObjects text = new TextAmongObjects(options, times, fields, badRows, oldLines);
            String beginning = source.beginning();
            RecordParser parser = switch (source.format()) {
                case CSV, TSV ->
                    new TableParser(beginning, source.format(), options, times.spellings(), fields, badRows);
                case JSONL, JSON ->
                    new JsonRecordParser(
                            source.format(),
                            JsonEnvelope.recordsField(beginning, source.format(), options, times.spellings()),
                            fields,
                            source.schemas(),
                            badRows,
                            options.loadedUnfiltered,
                            text);
                case LOG -> LogParser.ofFile(beginning, options, times, fields, badRows);
            };
            return new Pass(times, badRows, fields, oldLines, text, parser);
        }
    }

    private InputFile(Source source, Reading reading, InputSummary summary, Pass pass, Optional<SpooledRecords> kept) {
        this.source = source;
        this.reading = reading;
        this.summary = summary;
        this.firstPass = pass;
        this.kept = kept;
    }

    /**
     * Reads the whole file.
     *
     * @param clock gives the time of day and the zone of this machine
     * @param above the time of a line before the first one. It counts more than --year and --date.
     * @param schemas gets each JSON object, in each pass
     * @param spool keeps the records for later passes
     * @param progress gets each record, perhaps more than once
     */
    public static InputFile check(
            FileBytes file,
            InputOptions options,
            Clock clock,
            Optional<Instant> above,
            Optional<SchemaStep> schemas,
            Spool spool,
            Consumer<InputRecord> progress) {
        Source source = Source.of(file, options, clock, above, schemas, spool, progress);
        InputFile checked;
        try {
            checked = checkInEitherOrder(source);
        } catch (InputException e) {
            e.example().ifPresent(example -> e.advise(advice(source, example, e.guesses())));
            throw e;
        }
        // The first pass has only found out what the times in a repeated hour mean.
        return checked.reading.repeatedHours().orders().isEmpty()
                ? checked
                : run(source, Pass.of(source, source.options(), checked.reading, false));
    }

    private static String advice(Source source, String example, String guesses) {
        TimeSpellings spellings = spellings(source.options(), source.clock());
        List<String> lines = source.format() == InputFormat.LOG
                ? new LogLayout(source.beginning(), source.options(), spellings, true).lines()
                : List.of();
        return TimeAdvice.find(example, lines, spellings, advice -> passesTrial(source, advice))
                .orElseGet(() -> guesses + TimeAdvice.general(example, !lines.isEmpty()));
    }

    /** Reads the whole file with the advice. In a log, {@link TrialOfLog} watches the lines. */
    private static boolean passesTrial(Source source, TimeAdvice.Options advice) {
        try {
            InputFile tried = checkInEitherOrder(Source.of(
                    source.file(),
                    source.options().trying(advice),
                    source.clock(),
                    Optional.empty(),
                    Optional.empty(),
                    Spool.none(),
                    source.progress()));
            // The zone may still be wrong.
            return tried.firstPass.badRows().count() == 0
                    && tried.summary.maxTimestampMs()
                            <= source.clock().millis() + Duration.ofDays(1).toMillis();
        } catch (InputException _) {
            return false;
        }
    }

    private static TimeSpellings spellings(InputOptions options, Clock clock) {
        return new TimeParser(options, clock, Reading.DAY_FIRST).spellings();
    }

    /** Returns what {@link #firstLine} would, without a check of the file. */
    public static String firstLineOf(FileBytes file, InputOptions options) {
        return firstLineOf(beginning(file, options));
    }

    private static String firstLineOf(String beginning) {
        return beginning.stripLeading().lines().findFirst().orElse("");
    }

    /** Returns the first line that is not blank, which can be a header. */
    public String firstLine() {
        return firstLineOf(source.beginning());
    }

    /** Returns whether the file has text, but its first lines have no times that any option could read. */
    public static boolean lacksTimes(FileBytes file, InputOptions options, Clock clock) {
        TimeSpellings spellings = spellings(options, clock);
        LogLayout layout = new LogLayout(beginning(file, options), options, spellings, true);
        // An error message can mention a time, or a number that looks like one.
        long mentions = layout.lines().stream()
                .filter(line -> TimeAdvice.mayHaveTime(line, spellings))
                .count();
        return layout.timedLines().isEmpty() && mentions * 2 < layout.lines().size();
    }

    public InputSummary summary() {
        return summary;
    }

    /** Returns the field of a JSON object that has the array of records. */
    public Optional<String> recordsField() {
        return source.format() == InputFormat.JSON
                ? JsonEnvelope.recordsField(
                        source.beginning(),
                        source.format(),
                        source.options(),
                        firstPass.times().spellings())
                : Optional.empty();
    }

    public Decision decision() {
        TimeParser times = firstPass.times();
        return new Decision(
                firstPass
                        .fields()
                        .foundField()
                        .or(() -> source.options().decision.flatMap(Decision::timeField)),
                times.isOrderProven()
                        ? Optional.of(reading.isDayFirst())
                        : source.options().decision.flatMap(Decision::isDayFirst),
                times.spellings().zones().expectsZones(),
                times.hasDatesAlone(),
                acceptsText());
    }

    /** Returns the text of the first time, if the times have no year or no date. */
    public Optional<String> firstUndatedTime() {
        return firstPass.times().firstUndatedTime();
    }

    public boolean usesMachineZone() {
        return firstPass.times().usedMachineZone() || firstPass.text().usedMachineZone();
    }

    /** Returns whether the last line was cut off before the end of its time. */
    public boolean endsInsideTime() {
        return firstPass.parser().endsInsideTime();
    }

    /** Returns whether the file is a log of which release 0.5.0 may have made other records. */
    public boolean isLogWithObjects() {
        return firstPass.parser() instanceof LogParser log && log.hasObjects();
    }

    /** Returns whether {@link InputOptions#withOtherLayout} may give other records. */
    public boolean hasAmbiguousLayout() {
        return firstPass.parser() instanceof LogParser log && log.hasAmbiguousLayout();
    }

    /** Returns whether aborted records, or the headers or byte order marks of joined files, are left out. */
    public boolean isFiltered() {
        return firstPass.badRows().aborted() > 0 || firstPass.badRows().isJoined;
    }

    /** Returns whether it has read a line that release 0.12.0 took for a bad row. */
    public boolean differsFromRelease012() {
        return firstPass.oldLines().hasNewRecord();
    }

    /** Returns how many rows --skip-bad has left out. */
    public long skippedRows() {
        return firstPass.badRows().count();
    }

    /** Returns whether cells between tabs were read with the quoting of CSV, although no option says so. */
    public boolean hasQuotedCellsBetweenTabs() {
        return firstPass.parser() instanceof TableParser table && table.hasQuotedCellsBetweenTabs();
    }

    /** Returns whether a quote between tabs opens a cell that would swallow whole rows. */
    public boolean hasStrayQuote() {
        return firstPass.parser() instanceof TableParser table && table.hasStrayQuote();
    }

    /** Returns whether an appended line of text can belong to the last record. */
    public boolean acceptsText() {
        return firstPass.parser().acceptsText();
    }

    public InputOptions options() {
        return source.options();
    }

    /** Gives each checked record to the action. */
    public void read(Consumer<InputRecord> action) {
        if (kept.isPresent()) {
            // If the file was overwritten during the check, the kept records mix its old and its new content.
            source.file().requireUnchanged();
            kept.get().forEach(source.clock(), action);
            return;
        }
        Pass pass = Pass.of(source, source.options(), reading, false);
        parse(source.options(), source.file().open(), pass.parser(), action);
    }

    /**
     * Reads the file again, and goes on with what is appended to it.
     *
     * @param skippedRows gets a message for each appended row that is left out, and for doubts
     * @param awaitMore is called when all bytes are read. It gets the last record if more lines can belong to it; the
     *     action has not got that one yet. The reading returns only at a date whose order of day and month is not
     *     settled. The file then needs a new check.
     */
    public void follow(
            Consumer<InputRecord> action, Consumer<String> skippedRows, Consumer<Optional<InputRecord>> awaitMore) {
        InputOptions asFollowed = source.options().keeping(decision());
        Pass pass = Pass.of(source, asFollowed, reading, true);
        pass.badRows().announceAfter(firstPass.badRows(), skippedRows);
        RecordParser parser = pass.parser();
        InputStream bytes = source.file().follow(() -> {
            requireSettledOrder(pass);
            awaitMore.accept(parser.openRecord());
        });
        try {
            parse(asFollowed, bytes, parser, record -> {
                requireSettledOrder(pass);
                action.accept(record);
            });
        } catch (InputException e) {
            if (!pass.times().isOrderOpen()) {
                throw e;
            }
        }
    }

    private static void requireSettledOrder(Pass pass) {
        if (pass.times().isOrderOpen()) {
            throw new InputException("the order of day and month is ambiguous");
        }
    }

    /** If both orders of day and month fail, the one that came further has the better message. */
    private static InputFile checkInEitherOrder(Source source) {
        Optional<Boolean> settled = source.options().decision.flatMap(Decision::isDayFirst);
        if (settled.isPresent()) {
            Reading reading = settled.get() ? Reading.DAY_FIRST : Reading.MONTH_FIRST;
            return run(source, Pass.of(source, source.options(), reading, true));
        }
        Pass pass = Pass.of(source, source.options(), Reading.DAY_FIRST, true);
        InputFile checked;
        try {
            checked = run(source, pass);
        } catch (InputException ofDayFirst) {
            if (pass.times().orderMatters().isEmpty() || pass.times().isOrderProven()) {
                throw ofDayFirst;
            }
            pass = Pass.of(source, source.options(), Reading.MONTH_FIRST, true);
            try {
                checked = run(source, pass);
            } catch (InputException e) {
                throw e.line() > ofDayFirst.line() || pass.times().isOrderProven() ? e : ofDayFirst;
            }
        }
        Optional<String> unclear = pass.times().orderMatters();
        if (unclear.isPresent()
                && !pass.times().isOrderProven()
                && source.options().trial.isEmpty()) {
            throw new InputException("the order of day and month is ambiguous in " + InputException.quote(unclear.get())
                            + " and all other timestamps.")
                    .withExample(unclear.get());
        }
        return checked;
    }

    private static InputFile run(Source source, Pass pass) {
        InputSummary.Builder builder = new InputSummary.Builder();
        SpooledRecords.Writer kept =
                new SpooledRecords.Writer(source.spool(), source.file().size());
        Consumer<InputRecord> takers = builder.andThen(kept).andThen(source.progress());
        parse(source.options(), source.file().open(), pass.parser(), takers);
        Reading reading = pass.times().finish();
        List<String> notes = new ArrayList<>(pass.times().notes());
        notes.addAll(pass.parser().notes());
        InputSummary summary =
                builder.build(source.format(), notes, pass.badRows().report());
        if (summary.records() == 0) {
            pass.badRows().requireNone();
            throw new InputException.NoRecords(pass.badRows().aborted());
        }
        return new InputFile(source, reading, summary, pass, kept.finish());
    }

    private static void parse(
            InputOptions options, InputStream bytes, RecordParser parser, Consumer<InputRecord> records) {
        try (FileText text = FileText.open(bytes, options)) {
            parser.parse(text, records);
        } catch (IOException e) {
            throw new InputException(Archives.describe(e));
        }
    }

    private static String beginning(FileBytes file, InputOptions options) {
        try (FileText text = FileText.open(file.open(), options)) {
            CharBuffer sample = CharBuffer.allocate(SAMPLE_CHARS);
            int count = 0;
            while (sample.hasRemaining() && count >= 0) {
                count = text.read(sample);
            }
            return sample.flip().toString();
        } catch (IOException e) {
            throw new InputException(Archives.describe(e));
        }
    }
}
