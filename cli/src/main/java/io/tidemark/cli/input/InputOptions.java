package io.tidemark.cli.input;

import java.nio.charset.Charset;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that say how to read a file. A command includes them as a mixin. */
public final class InputOptions implements Cloneable {
    /** Which moment a local time means, if the clocks were changed at that time. */
    enum Dst {
        EARLIER,
        LATER
    }

    /** What a line of a log is, if its time has another position or spelling than those of the file. */
    enum OtherTimes {
        JOIN,
        SPLIT
    }

    @Option(
            names = "--time",
            paramLabel = "FIELD",
            description = "the field that contains the timestamp, such as created_at or meta.sent. If it is"
                    + " spread over several fields, list them, as in date,time. For a file without"
                    + " timestamps, pass --time now")
    Optional<String> time = Optional.empty();

    @Option(names = "--key", paramLabel = "FIELD", description = "the field to use as the record's key")
    Optional<String> key = Optional.empty();

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "the time zone for timestamps that have none, such as UTC or Europe/Berlin"
                    + " (default: this machine's time zone)")
    Optional<ZoneId> zone = Optional.empty();

    @Option(
            names = "--time-format",
            paramLabel = "PATTERN",
            description = "the format of the timestamps, such as 'dd/MM/yyyy HH:mm'")
    Optional<String> timeFormat = Optional.empty();

    @Option(
            names = "--time-regex",
            paramLabel = "REGEX",
            description = "a regular expression that finds the timestamp in a log line, as its first group or as"
                    + " the groups named date and time")
    Optional<Pattern> timeRegex = Optional.empty();

    @Option(
            names = "--year",
            paramLabel = "YEAR",
            description = "the year of the first line, if the timestamps have no year")
    Optional<Integer> year = Optional.empty();

    @Option(
            names = "--date",
            paramLabel = "DATE",
            description = "the date of the first line, such as 2024-03-09, if the timestamps have no date")
    Optional<LocalDate> date = Optional.empty();

    @Option(
            names = "--other-times",
            paramLabel = "join|split",
            description = "what to do with a log line whose timestamp has a different position or format"
                    + " than the others: add it to the previous record (join), or start a new record"
                    + " (split)")
    Optional<OtherTimes> otherTimes = Optional.empty();

    @Option(
            names = "--ignore-beside-time",
            description = "use each timestamp as parsed, even if the text next to it looks like a time"
                    + " zone, AM or PM, or more digits. Without this option, such a file is rejected")
    boolean ignoresBesideTime;

    @Option(
            names = "--dst",
            paramLabel = "earlier|later",
            description = "how to interpret a time that a daylight saving change skipped or repeated, if"
                    + " the order of the lines does not show it")
    Optional<Dst> dst = Optional.empty();

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "the file's encoding if it is not UTF-8, such as windows-1252")
    Optional<Charset> encoding = Optional.empty();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "csv, tsv, jsonl, json or log (default: detected automatically)")
    Optional<InputFormat> format = Optional.empty();

    @Option(
            names = "--columns",
            paramLabel = "NAME",
            split = ",",
            description = "the column names, if the file has no header")
    List<String> columns = new ArrayList<>();

    @Option(
            names = "--records",
            paramLabel = "FIELD",
            description = "the field of a JSON object that contains the array of records")
    Optional<String> records = Optional.empty();

    @Option(names = "--skip-bad", description = "skip rows that cannot be parsed, and list them")
    boolean skipsBad;

    /** The advice that these options try out. A trial passes over the doubts that further options will settle. */
    Optional<TimeAdvice.Options> trial = Optional.empty();

    Optional<Decision> decision = Optional.empty();

    /** False if a log is read as up to release 0.5.0, which found only some times of its JSON objects. */
    boolean readsObjects = true;

    /** Whether the time was typed on a command line, and is not from a file. */
    boolean isTyped;

    /** Among so many first records, aborted ones and repeated headers stay. An earlier release has loaded them. */
    long loadedUnfiltered;

    /** So many first lines are read as release 0.12.0 has loaded them. See {@link Release012Lines}. */
    long release012Lines;

    boolean isFollowed;

    /**
     * Whether a log that begins with the entry of a JSON logger has the layout of that entry, whatever follows. Otherwise
     * the majority of its first lines decides, as up to release 0.12.0, and that can change while the log grows.
     */
    boolean trustsFirstEntry;

    /** Whether a followed file will get no more lines, so that no record must wait for them. */
    boolean hasEnded;

    /** Whether the file was loaded before, so that no quote between its tabs may refuse it. See {@link TabRows}. */
    boolean keepsStrayQuotes;

    public InputOptions ended() {
        InputOptions copy = copy();
        copy.hasEnded = true;
        return copy;
    }

    public InputOptions keepingStrayQuotes() {
        InputOptions copy = copy();
        copy.keepsStrayQuotes = true;
        return copy;
    }

    public InputOptions skippingBadRows() {
        InputOptions copy = copy();
        copy.skipsBad = true;
        return copy;
    }

    /** Returns whether the first lines of a followed file, or of its predecessor, have shown that it is a log. */
    boolean isSettledLog() {
        return decision.filter(Decision::isLog).isPresent();
    }

    public InputOptions withRelease012Lines(long lines) {
        InputOptions copy = copy();
        copy.release012Lines = lines;
        return copy;
    }

    public long release012Lines() {
        return release012Lines;
    }

    public InputOptions withFormat(InputFormat other) {
        InputOptions copy = copy();
        copy.format = Optional.of(other);
        return copy;
    }

    public InputOptions withZone(ZoneId other) {
        InputOptions copy = copy();
        copy.zone = Optional.of(other);
        return copy;
    }

    /** Returns the options for {@code load --follow}. */
    public InputOptions followed() {
        InputOptions copy = copy();
        copy.isFollowed = true;
        copy.trustsFirstEntry = true;
        return copy;
    }

    /** Returns the options with the other rule for the layout of a log that begins with a JSON entry. */
    public InputOptions withOtherLayout() {
        InputOptions copy = copy();
        copy.trustsFirstEntry = !trustsFirstEntry;
        return copy;
    }

    /** Returns whether no option says that the file is a table or a JSON document. */
    public boolean mayBeLog() {
        return columns.isEmpty()
                && records.isEmpty()
                && List.of(InputFormat.LOG, InputFormat.JSONL).contains(format.orElse(InputFormat.LOG));
    }

    /** Returns the options for a followed log in which each line is a record with the time of the load. */
    public InputOptions withArrivalTimes() {
        InputOptions copy = keeping(new Decision(Optional.empty(), Optional.empty(), false, false, true));
        copy.format = Optional.of(InputFormat.LOG);
        copy.time = Optional.of("now");
        return copy;
    }

    public boolean isFollowed() {
        return isFollowed;
    }

    public InputOptions withUnfiltered(long records) {
        InputOptions copy = copy();
        copy.loadedUnfiltered = records;
        return copy;
    }

    /** Returns how 0.5.0 may have read a log: with these options, or without those that settle a doubt of today. */
    public List<InputOptions> asEarlierReleases() {
        InputOptions same = copy();
        same.readsObjects = false;
        InputOptions fewer = same.copy();
        fewer.time = Optional.empty();
        fewer.otherTimes = Optional.empty();
        return time.isEmpty() && otherTimes.isEmpty() ? List.of(same) : List.of(same, fewer);
    }

    public InputOptions keeping(Decision settled) {
        InputOptions copy = copy();
        copy.decision = Optional.of(settled);
        return copy;
    }

    boolean asksFor(OtherTimes choice) {
        return otherTimes.equals(Optional.of(choice));
    }

    /** Returns whether --time names this field, alone or as its first. */
    boolean namesTime(String field) {
        return time.isPresent() && (time.get() + ",").regionMatches(true, 0, field + ",", 0, field.length() + 1);
    }

    public boolean leavesOutBadRows() {
        return skipsBad;
    }

    /**
     * {@code load --follow} cannot wait for later lines to confirm a date alone, or to show the order of its day and
     * month.
     */
    boolean isNewToFollower(WrittenTime time) {
        if (decision.isEmpty() || otherTimes.isPresent() || !(time instanceof WrittenTime.Calendar date)) {
            return false;
        }
        boolean needsOrder = date.form() == WrittenTime.Form.UNKNOWN_ORDER && date.day() != date.month();
        return (!date.hasTimeOfDay() && !decision.get().hasDatesAlone())
                || (needsOrder && decision.get().isDayFirst().isEmpty());
    }

    private InputOptions copy() {
        try {
            return (InputOptions) super.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the class is Cloneable", e);
        }
    }

    InputOptions trying(TimeAdvice.Options advice) {
        InputOptions copy = copy();
        copy.decision = Optional.empty();
        copy.trial = Optional.of(advice);
        copy.timeRegex = advice.regex().map(Pattern::compile).or(() -> timeRegex);
        copy.timeFormat = advice.format().or(() -> timeFormat);
        // A leap year in the past has every day.
        copy.year = year.or(() -> Optional.of(2020));
        if (date.isEmpty() && advice.needsDate()) {
            copy.date = Optional.of(LocalDate.of(2020, 1, 1));
        }
        copy.dst = dst.or(() -> Optional.of(Dst.EARLIER));
        return copy;
    }

    /** Returns the date or year that the user gives the first line. A later one is the larger text. */
    public Optional<String> start() {
        return date.map(LocalDate::toString).or(() -> year.map(String::valueOf));
    }

    public boolean isBeforeStart(Instant time, Clock machine) {
        String day = LocalDate.ofInstant(time, zone.orElse(machine.getZone())).toString();
        return start().filter(start -> day.compareTo(start) < 0).isPresent();
    }

    /** Returns whether records get the time of the load. A field that is named "now" counts more. */
    public boolean asksForNow() {
        return time.filter("now"::equalsIgnoreCase).isPresent();
    }
}
