package io.tidemark.cli.input;

import io.tidemark.cli.input.InputException.BadRow;
import io.tidemark.cli.input.LineTimeFinder.Found;
import io.tidemark.cli.input.LineTimeFinder.Position;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceLimits;
import io.tidemark.record.NewRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reads a log file. A line with a time begins a record, and lines without one belong to the record before. Lines above
 * the first time, such as a banner, belong to the first record. If a JSON line has the time, the record is marked for
 * {@link MixedLines}.
 */
final class LogParser implements RecordParser {
    private static final int MAX_JOINED_LINES = 1_000;

    /** Further lines begin a new entry. No release has loaded a longer one, so this changes no hash in a checkpoint. */
    private static final long MAX_ENTRY_CHARS = ProduceLimits.MAX_RECORD_BYTES;

    /** If more of the log's own times in a row are unclear, a followed log would join all its further lines. */
    private static final int MAX_UNCLEAR_TIMES = 10;

    private final InputOptions options;
    private final TimeParser times;
    private final TimeAndKeyFields fields;
    private final BadRows badRows;
    private final LogLayout layout;
    private final RecordStarts starts;
    private final TextBesideTime beside;
    private final Optional<TrialOfLog> trial;

    /** Whether this parser gets only the text of a file of JSON lines. */
    private final boolean hasOnlyText;

    private final StringBuilder value = new StringBuilder();
    private Optional<Bytes> key = Optional.empty();

    /** The line with the time of the last record, or 0 above the first one. */
    private long timeLine;

    private long lastLine;
    private long timestampMs;
    private boolean hasOwnTime;
    private boolean isInBadRow;
    private boolean isBelowObject;
    private boolean hasSeenField;
    private boolean hasObjects;
    private boolean endsInsideTime;
    private int unclearTimes;
    private long bannerStart;
    private String firstOfBanner = "";
    private long bannerLines;
    private long joinedLines;
    private long linesBesideObjects;
    private long headerLines;
    private long linesOfBadRows;

    /** Returns the parser for a whole file. Its first lines show whether times have time zones. */
    static LogParser ofFile(
            String beginning, InputOptions options, TimeParser times, TimeAndKeyFields fields, BadRows badRows) {
        LogLayout layout = new LogLayout(beginning, options, times.spellings(), true);
        times.spellings()
                .zones()
                .expectZones(options.asksFor(InputOptions.OtherTimes.SPLIT)
                        || options.decision.map(Decision::hasZones).orElseGet(layout::hasZones));
        return new LogParser(layout, options, times, fields, badRows, false);
    }

    /** Returns the parser for the text in a file of JSON lines. */
    static LogParser ofTextBelow(
            String objectLine, InputOptions options, TimeParser times, TimeAndKeyFields fields, BadRows badRows) {
        return new LogParser(
                new LogLayout(objectLine, options, times.spellings(), true), options, times, fields, badRows, true);
    }

    private LogParser(
            LogLayout layout,
            InputOptions options,
            TimeParser times,
            TimeAndKeyFields fields,
            BadRows badRows,
            boolean hasOnlyText) {
        this.hasOnlyText = hasOnlyText;
        this.fields = fields;
        this.options = options;
        this.times = times;
        this.badRows = badRows;
        this.layout = layout;
        if (layout.statesUtc()) {
            times.assumeZone(ZoneOffset.UTC);
        }
        this.starts = new RecordStarts(options, times, layout, badRows);
        this.beside = new TextBesideTime(options, times, badRows);
        this.trial = options.trial.map(TrialOfLog::new);
    }

    @Override
    public void parse(FileText text, Consumer<InputRecord> records) throws IOException {
        requireOneTimeKey();
        BufferedReader lines = text.lines(this::acceptsText);
        long number = 0;
        for (String next = lines.readLine(); next != null; next = lines.readLine()) {
            number++;
            next = badRows.decoded(number, badRows.unmarked(next));
            String line = LineTimeFinder.visible(next, options);
            endsInsideTime = starts.endsInsideTime(line);
            if (!next.isBlank()) {
                take(number, next, line, records);
            }
            if (timeLine > 0 || value.isEmpty()) {
                text.beginRecord(number + 1);
            }
        }
        if (timeLine == 0 && bannerLines > 0) {
            if (!options.hasEnded || !options.isSettledLog()) {
                badRows.requireNone();
                throw noTime();
            }
            giveBannerArrivalTime();
        }
        starts.finish();
        beside.finish().ifPresent(badRows::doubt);
        fields.finish();
        boolean needsField = options.time.isPresent() && !options.asksForNow() && !options.isSettledLog();
        if (timeLine > 0 && needsField && !hasSeenField) {
            throw TimeAndKeyFields.missing(options.time.get(), "--time");
        }
        finishRecord(records);
    }

    /** Begins a record for the text that follows a JSON line, which another parser has read. */
    void beginTextBelow(String objectLine, InputRecord object, long number) {
        timeLine = number;
        timestampMs = object.record().timestampMs();
        hasOwnTime = object.hasOwnTime();
        key = object.record().key();
        unclearTimes = 0;
        isInBadRow = false;
        isBelowObject = true;
        starts.continueBelow(objectLine, timestampMs);
    }

    /** Takes a line that is not blank, after {@link #beginTextBelow}. */
    void takeText(long number, String raw, Consumer<InputRecord> records) {
        take(number, raw, LineTimeFinder.visible(raw, options), records);
    }

    private void requireOneTimeKey() {
        if (options.time.isEmpty()
                && layout.typicalTime()
                        .filter(time -> time.position() == Position.LOGFMT)
                        .isPresent()) {
            String line = layout.timedLines().get(0);
            String key = layout.timeFinder().timeKey(line, "").orElse("");
            layout.timeFinder()
                    .timeKey(line, key)
                    .ifPresent(other -> badRows.doubt(new InputException.TwoTimes(1, key, other)));
        }
    }

    /** The record gets the raw line, and all decisions look at the visible one. */
    private void take(long number, String raw, String line, Consumer<InputRecord> records) {
        if (timeLine == 0) {
            beside.noteLineAbove(line);
        }
        if (!options.asksForNow() && layout.isHeader(line, timeLine == 0)) {
            trial.ifPresent(watch -> watch.skipped(line));
            headerLines++;
            return;
        }
        try {
            badRows.requireText(number, raw);
            Optional<Long> timeMs = timeOf(number, line);
            if (timeMs.isPresent()) {
                begin(number, raw, timeMs.get(), records);
            } else {
                trial.ifPresent(watch -> watch.joined(line));
                join(number, raw, records);
            }
        } catch (BadRow e) {
            badRows.add(e);
            isInBadRow = true;
        }
    }

    private Optional<Long> timeOf(long number, String line) {
        if (options.asksForNow()) {
            return Optional.of(times.nowMs());
        }
        if (isTextAmongObjects(line)) {
            return badRows.despiteDoubts(() -> timeDespiteDoubts(number, line));
        }
        return timeDespiteDoubts(number, line);
    }

    private boolean isTextAmongObjects(String line) {
        return hasOnlyText || (isBelowObject && starts.hasStyleOfObjects() && !JsonRecordParser.beginsLikeObject(line));
    }

    /** Where a doubt is only a warning, the line that raises it is a part of a record. */
    private Optional<Long> timeDespiteDoubts(long number, String line) {
        try {
            return timeOfNewRecord(number, line);
        } catch (InputException e) {
            if (e instanceof TimeDoubt && starts.hasUsualStyle(line)) {
                unclearTimes++;
            }
            if (!hasOnlyText && forbidsJoining(e)) {
                throw e;
            }
            badRows.doubt(e);
            return Optional.empty();
        }
    }

    private boolean forbidsJoining(InputException problem) {
        return switch (problem) {
            case BadRow _ -> options.skipsBad;
            case TimeDoubt _ -> times.isOrderOpen() || unclearTimes > MAX_UNCLEAR_TIMES;
            default -> false;
        };
    }

    /** Returns empty if the line is a part of a record. */
    private Optional<Long> timeOfNewRecord(long number, String line) {
        if (line.isBlank()) {
            return Optional.empty();
        }
        Optional<Found> found = layout.timeFinder().find(line);
        if (found.isEmpty()) {
            starts.requireNoTime(number, line);
            return Optional.empty();
        }
        if (hasOnlyText && !found.get().time().isComplete()) {
            // The JSON line above gives a better time than a guess, and one that later lines cannot change.
            return Optional.empty();
        }
        Position position = found.get().position();
        hasObjects |= position.isInObject() || (options.time.isPresent() && position != Position.LOGFMT);
        hasSeenField |= position.isInObject() || position == Position.LOGFMT || options.timeRegex.isPresent();
        Found time = found.get();
        if (!starts.beginsRecord(number, line, time)) {
            return Optional.empty();
        }
        long timeMs = times.parse(number, beside.check(number, line, chosen(number, line, time)));
        starts.begin(number, line, time, timeMs);
        trial.ifPresent(watch -> watch.begun(line, time));
        return Optional.of(timeMs);
    }

    /** A time that is not a whole field, as in a line that is cut off, stays as it was found. */
    private Found chosen(long number, String line, Found found) {
        if (!found.position().isInObject()) {
            return found;
        }
        return layout.timeFinder()
                .fields(line)
                .filter(all -> all.containsValue(found.time().text()))
                .map(all -> new Found(found.position(), found.start(), found.end(), fields.timeInLog(number, all)))
                .orElse(found);
    }

    private void begin(long number, String line, long timeMs, Consumer<InputRecord> records) {
        finishRecord(records);
        append(number, line);
        isBelowObject = options.readsObjects && JsonRecordParser.beginsLikeObject(line);
        if (isBelowObject && timeLine == 0) {
            linesBesideObjects += bannerLines;
            bannerLines = 0;
        }
        timeLine = number;
        timestampMs = timeMs;
        hasOwnTime = !options.asksForNow();
        unclearTimes = 0;
        isInBadRow = false;
        key = fields.key(name ->
                layout.timeFinder().fields(line).map(all -> all.get(name)).or(() -> LogfmtPair.value(line, name)));
    }

    private void join(long number, String line, Consumer<InputRecord> records) {
        if (isInBadRow) {
            linesOfBadRows++;
            return;
        }
        if (timeLine == 0 && bannerLines == 0) {
            bannerStart = number;
            firstOfBanner = LineTimeFinder.visible(line, options);
        }
        long first = timeLine == 0 ? bannerStart : timeLine;
        if (number - first > MAX_JOINED_LINES && lastLine - first <= MAX_JOINED_LINES) {
            noteManyLinesWithoutTime(number);
        }
        if (timeLine > 0 && value.length() > MAX_ENTRY_CHARS) {
            finishRecord(records);
            timeLine = number;
        }
        append(number, line);
        if (timeLine == 0) {
            bannerLines++;
        } else if (isBelowObject) {
            linesBesideObjects++;
        } else {
            joinedLines++;
        }
    }

    private void noteManyLinesWithoutTime(long number) {
        if (options.otherTimes.isPresent() || isMixed()) {
            return;
        }
        if (timeLine > 0) {
            badRows.doubt(new InputException(
                    number,
                    "no timestamp was found in 1,000 lines. Specify its position with"
                            + " --time-regex, or its format with --time-format."
                            + " If a record really has that many lines, pass --other-times join."));
        } else if (options.isSettledLog()) {
            giveBannerArrivalTime();
        } else {
            throw noTime();
        }
    }

    /** A log can be rotated while its service prints nothing but stack traces. */
    private void giveBannerArrivalTime() {
        badRows.doubt(new InputException(
                bannerStart,
                "the file begins with text that has no timestamp, so that text is stored with its" + " arrival time."));
        timeLine = bannerStart;
        timestampMs = times.nowMs();
        hasOwnTime = false;
        bannerLines = 0;
    }

    /** Returns whether the lines of the open entry are JSON lines and the text around them. */
    private boolean isMixed() {
        return isBelowObject || hasOnlyText;
    }

    private void append(long number, String line) {
        if (!value.isEmpty()) {
            value.append("\n".repeat(Math.toIntExact(number - lastLine)));
        }
        value.append(line);
        lastLine = number;
    }

    private InputException noTime() {
        String cause = options.timeRegex.isPresent()
                ? " does not match --time-regex, nor do the following lines."
                : " does not begin with a date and time, nor do the following lines.";
        String ofFields = options.time
                .map(name -> "No line is JSON or logfmt with the field " + InputException.quote(name) + ".")
                .orElse("If the timestamp is in a JSON or logfmt field, specify that field with --time.");
        String guesses = "If the lines have no timestamps, pass --time now. " + ofFields
                + " For a CSV or TSV file, pass its --format. ";
        return new InputException.NoTime(bannerStart, InputException.quote(firstOfBanner) + cause, guesses)
                .withExample(firstOfBanner);
    }

    void finishRecord(Consumer<InputRecord> records) {
        Optional<InputRecord> record = openRecord();
        if (record.isPresent()) {
            records.accept(record.get());
            value.setLength(0);
        }
    }

    @Override
    public Optional<InputRecord> openRecord() {
        if (timeLine == 0 || value.isEmpty()) {
            return Optional.empty();
        }
        NewRecord record = new NewRecord(timestampMs, key, Optional.of(Bytes.utf8(value.toString())), List.of());
        boolean isOneJsonLine = !hasOnlyText && value.charAt(0) == '{' && value.indexOf("\n") < 0;
        return Optional.of(new InputRecord(
                timeLine, record, hasOwnTime, OptionalInt.empty(), OptionalLong.empty(), isMixed() && !isOneJsonLine));
    }

    @Override
    public boolean endsInsideTime() {
        return endsInsideTime;
    }

    @Override
    public boolean acceptsText() {
        return true;
    }

    boolean hasAmbiguousLayout() {
        return layout.isAmbiguous();
    }

    boolean hasObjects() {
        return hasObjects;
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(fields.notes());
        notes.addAll(notesOnLines());
        return notes;
    }

    List<String> notesOnLines() {
        List<String> notes = new ArrayList<>();
        if (!options.readsObjects) {
            notes.add("this continues an earlier load, so JSON lines may be joined to the previous record, as in"
                    + " release 0.5.0. They become separate records in the log's next file, or in a new topic");
        }
        RecordParser.noteCount(notes, "lines before the first timestamp, joined to the first record", bannerLines);
        RecordParser.noteCount(notes, "lines without a timestamp, joined to the previous record", joinedLines);
        RecordParser.noteCount(notes, "plain-text lines, stored with the timestamp of a JSON line", linesBesideObjects);
        notes.addAll(starts.notes());
        beside.note().ifPresent(notes::add);
        RecordParser.noteCount(notes, "skipped header lines" + (layout.isFlowLog() ? "" : " with #"), headerLines);
        RecordParser.noteCount(notes, "lines without a timestamp, skipped with the preceding bad row", linesOfBadRows);
        return notes;
    }
}
