package io.tidemark.cli.input;

import io.tidemark.cli.input.LineTimeFinder.Found;
import io.tidemark.cli.input.LineTimeFinder.Position;
import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Form;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the first lines of a log show: its header, and the position and spelling of its times.
 *
 * <p>Where it can, it goes by the first line with a time. So a log keeps its layout when it grows.
 */
final class LogLayout {
    static final int SAMPLE_LINES = 1_000;

    private static final Pattern W3C_HEADER = Pattern.compile("#[A-Za-z-]+:.*");
    private static final Pattern HTTP_HEADER = Pattern.compile("(?i)(?:Last-Modified|Expires|If-Modified-Since): ");
    private static final Pattern ZEEK_HEADER = Pattern.compile("#[a-z_]+\\t.*");
    private static final Pattern FLOW_LOG_HEADER =
            Pattern.compile("(?=.*\\bstart\\b)(?=.*\\b(?:interface-id|srcaddr|log-status)\\b)[a-z][a-z\\d -]{1,2000}");
    private static final Pattern FLOW_LOG_ROW =
            Pattern.compile("2 (?:\\d+|unknown) eni-\\w+ (?:\\S+ ){7}\\d{10} \\d{10} \\S+ \\S+");
    private static final int FLOW_LOG_START_COLUMN = 10;

    /** The position and spelling of a time. */
    record Style(Position position, Form form, boolean hasTimeOfDay, boolean hasZone) {
        static Style of(Found found) {
            WrittenTime time = found.time();
            boolean hasZone =
                    time instanceof Calendar calendar && calendar.zone().isPresent();
            return new Style(found.position(), time.form(), time.hasTimeOfDay(), hasZone);
        }

        /** Returns whether a time in this position is seldom a part of a message. */
        boolean isUsualPosition() {
            return switch (position) {
                case AFTER_WORD, AFTER_LABEL, AFTER_SERVICE, JSON, OTHER_JSON_FIELD -> false;
                case START, AFTER_TAGS, ACCESS_LOG, LOGFMT, STATED -> true;
            };
        }

        boolean isAfterOneWord() {
            return position == Position.AFTER_TAGS
                    || position == Position.AFTER_WORD
                    || position == Position.AFTER_LABEL;
        }

        boolean hasFormOf(Style other) {
            return form == other.form && hasTimeOfDay == other.hasTimeOfDay;
        }
    }

    private final List<String> lines;
    private final Optional<String> flowLogHeader;
    private final LineTimeFinder timeFinder;
    private final boolean hashMarksHeader;
    private final List<String> timedLines;
    private final boolean trustsFirstEntry;

    /** The last argument is false if the file may be a table. */
    LogLayout(String beginning, InputOptions options, TimeSpellings spellings, boolean isLog) {
        this.trustsFirstEntry = options.trustsFirstEntry;
        this.lines = beginning
                .lines()
                .map(line -> LineTimeFinder.visible(line, options))
                .filter(line -> !line.isBlank())
                .limit(SAMPLE_LINES)
                .toList();
        this.flowLogHeader = lines.stream()
                .limit(1)
                .filter(FLOW_LOG_HEADER.asMatchPredicate())
                .findFirst();
        this.timeFinder = new LineTimeFinder(options, spellings, statedColumn(), isLog);
        List<String> timed = lines.stream()
                .filter(line -> !W3C_HEADER.matcher(line).matches()
                        && !HTTP_HEADER.matcher(line).lookingAt()
                        && timeFinder.find(line).isPresent())
                .toList();
        List<String> rows = timed.stream().filter(line -> !line.startsWith("#")).toList();
        this.hashMarksHeader = !hasRecordsWithHash(timed, rows, options);
        List<String> all = hashMarksHeader ? rows : timed;
        List<String> settled = all.stream()
                .filter(line ->
                        canBeginRecord(timeFinder.find(line).orElseThrow().time(), options))
                .toList();
        this.timedLines =
                settled.stream().anyMatch(line -> style(line).position() != Position.AFTER_LABEL) ? settled : all;
    }

    /** A later file of a followed log can begin with a quoted line whose time the options cannot read. */
    private static boolean canBeginRecord(WrittenTime time, InputOptions options) {
        boolean lacksYear = time instanceof Calendar date
                && date.year() == Calendar.NO_YEAR
                && options.start().isEmpty();
        return !options.isNewToFollower(time) && !(options.isSettledLog() && lacksYear);
    }

    /** Lines with # and a time can be the records themselves, as in MySQL's log of slow queries. */
    private boolean hasRecordsWithHash(List<String> timed, List<String> timedWithoutHash, InputOptions options) {
        if (timed.stream().anyMatch(line -> line.startsWith("# Time:"))) {
            return true;
        }
        List<String> top = headerLines();
        boolean areOnlyAtTop = top.size() < lines.size()
                && timed.stream().filter(line -> line.startsWith("#")).allMatch(top::contains);
        return (!areOnlyAtTop || options.timeRegex.isPresent())
                && timedWithoutHash.size() * 2 < timed.size()
                && timedWithoutHash.stream().noneMatch(line -> style(line).isUsualPosition());
    }

    private Optional<Integer> statedColumn() {
        if (flowLogHeader.isPresent()) {
            return Optional.of(List.of(flowLogHeader.get().split(" +", -1)).indexOf("start"))
                    .filter(column -> column >= 0);
        }
        if (lines.stream().limit(1).anyMatch(FLOW_LOG_ROW.asMatchPredicate())) {
            return Optional.of(FLOW_LOG_START_COLUMN);
        }
        // The first two columns are usual positions.
        return w3cDateColumn().filter(column -> column > 1);
    }

    private Optional<Integer> w3cDateColumn() {
        return headerLines().stream()
                .filter(line -> line.startsWith("#Fields:"))
                .map(line -> List.of(line.substring("#Fields:".length()).strip().split("\\s+", -1)))
                .filter(names -> names.contains("date") && names.contains("time"))
                .map(names -> names.indexOf("date"))
                .findFirst();
    }

    private List<String> headerLines() {
        return lines.stream().takeWhile(line -> line.startsWith("#")).toList();
    }

    LineTimeFinder timeFinder() {
        return timeFinder;
    }

    /** Returns the first lines that are not blank. */
    List<String> lines() {
        return lines;
    }

    /**
     * Returns those of the first lines that have a time. In a followed log, the kinds that it has settled count more.
     */
    List<String> timedLines() {
        return timedLines;
    }

    boolean isFlowLog() {
        return flowLogHeader.isPresent();
    }

    /** Returns whether the header says that times are in UTC. The W3C format of IIS and CloudFront prescribes it. */
    boolean statesUtc() {
        return w3cDateColumn().isPresent() && headerLines().stream().noneMatch("#Time Format: Local"::equals);
    }

    /** Returns whether most of the first times of day have a zone. */
    boolean hasZones() {
        List<Style> styles = timedLines.stream()
                .map(this::style)
                .filter(style -> style.hasTimeOfDay() && style.position() != Position.OTHER_JSON_FIELD)
                .toList();
        return styles.isEmpty() || styles.stream().filter(Style::hasZone).count() * 2 > styles.size();
    }

    /** Returns whether the line describes the file, and so belongs to no record. */
    boolean isHeader(String line, boolean isBeforeRecords) {
        if (!line.startsWith("#")) {
            return flowLogHeader.isPresent() && line.equals(flowLogHeader.get());
        }
        if (W3C_HEADER.matcher(line).matches()) {
            return true;
        }
        if (isBeforeRecords) {
            return hashMarksHeader || timeFinder.find(line).isEmpty();
        }
        // Other lines with # can be a part of a record, such as a stack trace of PHP.
        return hashMarksHeader
                && lines.get(0).startsWith("#")
                && (ZEEK_HEADER.matcher(line).matches() || timeFinder.find(line).isPresent());
    }

    /** Returns the first time that has the position and spelling of the file. A time in a banner does not. */
    Optional<Found> typicalTime() {
        return trustsFirstEntry && beginsWithJsonEntry() ? timeFinder.find(timedLines.getFirst()) : likeliestTime();
    }

    /** Returns whether {@link InputOptions#trustsFirstEntry} matters. */
    boolean isAmbiguous() {
        return beginsWithJsonEntry() && likeliestTime().orElseThrow().position() != Position.JSON;
    }

    private boolean beginsWithJsonEntry() {
        return !timedLines.isEmpty()
                && style(timedLines.getFirst()).position() == Position.JSON
                && RecordStarts.isJsonEntry(timedLines.getFirst());
    }

    private Optional<Found> likeliestTime() {
        List<Style> styles = timedLines.stream().map(this::style).toList();
        if (styles.isEmpty()) {
            return Optional.empty();
        }
        Style typical = styles.get(0).isUsualPosition() && styles.get(0).hasTimeOfDay()
                ? styles.get(0)
                : styles.stream()
                        .distinct()
                        .max(Comparator.comparingDouble(style -> weight(style, styles)))
                        .orElseThrow();
        return timeFinder.find(timedLines.get(styles.indexOf(typical)));
    }

    /** A record can mention several times, so a time in an unusual position counts less. */
    private static double weight(Style style, List<Style> styles) {
        double count = styles.stream().filter(style::equals).count();
        boolean isFirst = style.equals(styles.get(0));
        return count
                * (style.isUsualPosition() ? 2 : 1)
                * (style.hasTimeOfDay() ? 2 : 1)
                * ((style.position() == Position.AFTER_LABEL || style.position() == Position.OTHER_JSON_FIELD)
                                && !isFirst
                        ? 0.1
                        : 1);
    }

    private Style style(String line) {
        return Style.of(timeFinder.find(line).orElseThrow());
    }
}
