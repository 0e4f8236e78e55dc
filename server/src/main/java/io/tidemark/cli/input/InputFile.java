package io.tidemark.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.CharBuffer;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A file whose records have all been checked. Methods throw {@link InputException}, whose message does not name the
 * file. Only one record is in memory at a time.
 */
public final class InputFile {
    private static final int SAMPLE_CHARS = 1 << 18;

    private final Source source;
    private final boolean isDayFirst;
    private final InputSummary summary;

    private record Source(
            FileBytes file,
            InputOptions options,
            Clock clock,
            InputFormat format,
            String beginning,
            Consumer<InputRecord> progress) {}

    private InputFile(Source source, boolean isDayFirst, InputSummary summary) {
        this.source = source;
        this.isDayFirst = isDayFirst;
        this.summary = summary;
    }

    /**
     * Reads the whole file.
     *
     * @param clock gives the time of day and the zone of this machine
     * @param progress gets each record, perhaps more than once
     */
    public static InputFile check(FileBytes file, InputOptions options, Clock clock, Consumer<InputRecord> progress) {
        String beginning = beginning(file, options);
        TimeParser dayFirst = new TimeParser(options, clock, true);
        InputFormat format = FormatDetector.detect(file.name(), beginning, options, dayFirst);
        Source source = new Source(file, options, clock, format, beginning, progress);
        InputFile checked;
        try {
            checked = new InputFile(source, true, summarize(source, dayFirst, "day before month"));
        } catch (InputException e) {
            if (dayFirst.orderMatters().isEmpty()) {
                throw e;
            }
            return checkMonthFirst(source, e);
        }
        dayFirst.orderMatters().ifPresent(time -> requireOneOrder(source, time));
        return checked;
    }

    public InputSummary summary() {
        return summary;
    }

    /** Reads the checked bytes again, and gives each record to the action. */
    public void read(Consumer<InputRecord> action) {
        parse(source, source.file().open(), laterParser(false), action);
    }

    /**
     * Reads the file again, and goes on with what is appended to it.
     *
     * @param awaitMore is called when all bytes are read. It gets the last record if more lines can belong to it; the
     *     action has not got that one yet. The reading ends only with an exception.
     */
    public void follow(Consumer<InputRecord> action, Consumer<Optional<InputRecord>> awaitMore) {
        RecordParser parser = laterParser(true);
        parse(source, source.file().follow(() -> awaitMore.accept(parser.openRecord())), parser, action);
    }

    private RecordParser laterParser(boolean seesNewRecords) {
        return parser(source, new TimeParser(source.options(), source.clock(), isDayFirst), seesNewRecords);
    }

    /** If both orders fail, the one that came further has the better message. */
    private static InputFile checkMonthFirst(Source source, InputException ofDayFirst) {
        try {
            return new InputFile(source, false, summarizeMonthFirst(source));
        } catch (InputException e) {
            throw e.line() > ofDayFirst.line() ? e : ofDayFirst;
        }
    }

    private static void requireOneOrder(Source source, String time) {
        try {
            summarizeMonthFirst(source);
        } catch (InputException e) {
            return;
        }
        String format = time.replaceFirst("\\d+(\\D)\\d+(\\D)\\d+", "%s$1%s$2yyyy")
                .replaceFirst("\\d+:\\d\\d", time.matches("(?i).*[AP]M.*") ? "h:mm" : "H:mm")
                .replaceFirst(":\\d\\d", ":ss")
                .replaceFirst("(?i)[AP]M", "a");
        throw new InputException("in " + InputException.quote(time)
                + " and all other times, either number can be the month." + " Give --time-format '"
                + format.formatted("d", "M") + "' or '" + format.formatted("M", "d") + "'.");
    }

    private static InputSummary summarizeMonthFirst(Source source) {
        return summarize(source, new TimeParser(source.options(), source.clock(), false), "month before day");
    }

    private static InputSummary summarize(Source source, TimeParser times, String order) {
        InputSummary.Builder builder = new InputSummary.Builder();
        RecordParser parser = parser(source, times, true);
        parse(source, source.file().open(), parser, builder.andThen(source.progress()));
        List<String> notes = new ArrayList<>(parser.notes());
        times.firstTime().ifPresent(time -> notes.add("times like " + InputException.quote(time)));
        times.unit().ifPresent(unit -> notes.add(unit + " since 1970"));
        times.orderMatters().ifPresent(time -> notes.add(order));
        times.usedZone().ifPresent(zone -> notes.add("in the zone " + (zone.equals(ZoneOffset.UTC) ? "UTC" : zone)));
        InputSummary summary = builder.build(source.format(), notes);
        if (summary.records() == 0) {
            throw new InputException.NoRecords();
        }
        return summary;
    }

    private static RecordParser parser(Source source, TimeParser times, boolean isFirstPass) {
        InputOptions options = source.options();
        TimeAndKeyFields fields = new TimeAndKeyFields(options, times, isFirstPass);
        return switch (source.format()) {
            case CSV, TSV ->
                new TableParser(TableShape.of(source.beginning(), source.format()), options.columns, times, fields);
            case JSONL, JSON -> new JsonRecordParser(source.format(), options.records, fields);
            case LOG -> new LogParser(options, times);
        };
    }

    private static void parse(Source source, InputStream bytes, RecordParser parser, Consumer<InputRecord> records) {
        try (FileText text = FileText.open(bytes, source.options().encoding)) {
            parser.parse(text, records);
        } catch (IOException e) {
            throw new InputException(Archives.describe(e));
        }
    }

    private static String beginning(FileBytes file, InputOptions options) {
        try (FileText text = FileText.open(file.open(), options.encoding)) {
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
