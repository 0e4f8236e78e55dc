package io.tidemark.cli.input;

import io.tidemark.cli.input.InputException.BadRow;
import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Zone;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes records from rows or objects: finds the fields with the time and the key. Used for one pass. */
final class TimeAndKeyFields {
    private static final List<String> CLOUD_TRAIL_FIELDS = List.of("eventVersion", "eventTime");
    private static final Pattern TIME_OF_READ = Pattern.compile("[\\d-]{10} [\\d:.]{12}[-+]\\d\\d:\\d\\d");
    private static final Set<String> ZONE_FIELDS = Set.of(
            "tz", "zone", "timezone", "time_zone", "time zone", "offset", "utc_offset", "utc offset", "tz_offset");
    private static final Pattern OFFSET_FIELD = Pattern.compile("(?i)(?:tz|utc|gmt|time_?zone)[_ ]?offset.*");
    private static final Pattern ZONE_IN_NAME = Pattern.compile(
            "(?i)(?<![a-z])(?:UTC|GMT)(?<offset> ?[-+]\\d[\\d:]*)?(?![a-z])|(?-i:(?<=[a-z])(?:Utc|UTC)$|(?<=[ (_])[A-Z]{3,5}\\b)");

    /** A time that also names its zone in words, such as …+01:00[Europe/Berlin], is mostly a copy for people to read. */
    private static final Pattern ZONE_IN_WORDS = Pattern.compile("[(\\[]|[A-Za-z]/[A-Z]");

    private final InputOptions options;
    private final TimeParser times;
    private final TimeSpellings spellings;
    private final BadRows badRows;
    private final Optional<String> settledField;
    private boolean checksOtherFields;
    private List<String> timeFields = List.of();
    private Optional<Zone> zoneInName = Optional.empty();
    private boolean usesNow;
    private boolean hasRecords;
    private boolean hasSeenKey;
    private long withoutKey;

    /** Only the first pass over a file needs to check that no other field looks like a time. */
    TimeAndKeyFields(InputOptions options, TimeParser times, BadRows badRows, boolean isFirstPass) {
        this.badRows = badRows;
        this.settledField = options.decision.flatMap(Decision::timeField);
        this.options = options;
        this.times = times;
        this.spellings = times.spellings();
        this.checksOtherFields = isFirstPass && options.time.isEmpty() && options.trial.isEmpty();
    }

    /** Returns a copy for the text among JSON lines, which must not change the time field of the JSON lines. */
    TimeAndKeyFields forText(TimeParser timesOfText) {
        TimeAndKeyFields copy = new TimeAndKeyFields(options, timesOfText, badRows, false);
        copy.timeFields = timeFields;
        copy.usesNow = usesNow;
        return copy;
    }

    InputRecord record(long line, String value, Map<String, String> fields) {
        if (!hasChosen()) {
            choose(line, fields);
        }
        long timestampMs = usesNow ? times.nowMs() : timestamp(line, writtenTime(line, fields));
        Optional<Bytes> key = key(wanted -> find(fields, wanted).map(fields::get));
        NewRecord record = new NewRecord(timestampMs, key, Optional.of(Bytes.utf8(value)), List.of());
        return new InputRecord(line, record, !usesNow);
    }

    /** The argument gives the value of a field of the record. */
    Optional<Bytes> key(Function<String, Optional<String>> field) {
        Optional<String> key = options.key.flatMap(field);
        hasRecords = true;
        hasSeenKey |= key.isPresent();
        if (options.key.isPresent() && key.orElse("").isEmpty()) {
            withoutKey++;
        }
        return key.filter(text -> !text.isEmpty()).map(Bytes::utf8);
    }

    /** Returns the fields that count for the time of an object in a log. There, a usual name outweighs the others. */
    static Map<String, String> inLog(Map<String, String> fields, InputOptions options, TimeSpellings spellings) {
        Map<String, String> usual = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (TimeSpellings.isUsualName(name)
                    && !usual.containsValue(value)
                    && spellings.looksLikeTime(name, value)) {
                usual.put(name, value);
            }
        });
        return usual.isEmpty() || options.time.isPresent() ? fields : usual;
    }

    /** Returns the time of an object in a log. Two programs can write to it, so a usual name may follow another. */
    WrittenTime timeInLog(long line, Map<String, String> all) {
        Map<String, String> fields = inLog(all, options, spellings);
        if (!hasChosen()
                || options.asksFor(InputOptions.OtherTimes.SPLIT)
                || (TimeSpellings.isUsualName(timeFields.get(0))
                        && fields.keySet().stream().allMatch(TimeSpellings::isUsualName))) {
            choose(line, fields);
        }
        if (options.time.isEmpty() && timeText(fields).isEmpty()) {
            String chosen = InputException.quote(timeFields.get(0));
            throw new InputException(
                    line,
                    "the preceding objects have their timestamp in " + chosen
                            + ", but this one has it in another field. To use that field, pass --other-times"
                            + " split. To join the line to the previous record, pass --time " + chosen
                            + " --other-times join.");
        }
        return writtenTime(line, fields);
    }

    /** Returns whether a record has shown where the times are. */
    boolean hasChosen() {
        return usesNow || !timeFields.isEmpty();
    }

    /** Returns whether the user leaves time and key to the file. */
    boolean acceptsExports() {
        return options.time.isEmpty() && options.key.isEmpty();
    }

    /** Call this after the last record. A key may be missing in all records only in a later file of a followed log. */
    void finish() {
        if (hasRecords && options.key.isPresent() && !hasSeenKey && !options.isSettledLog()) {
            throw missing(options.key.get(), "--key");
        }
    }

    static InputException missing(String name, String option) {
        return new InputException("no record has the field " + InputException.quote(name) + " for " + option + ".");
    }

    /** Returns the field that was found to have the time. */
    Optional<String> foundField() {
        return options.time.isEmpty() ? timeFields.stream().findFirst() : Optional.empty();
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        String names = timeFields.stream().map(InputException::quote).collect(Collectors.joining(" and "));
        if (usesNow || (options.asksForNow() && timeFields.isEmpty())) {
            notes.add("each record gets the time of the load as its timestamp");
        } else if (!timeFields.isEmpty()) {
            notes.add("timestamp field" + (timeFields.size() == 1 ? ": " : "s: ") + names);
        }
        if (withoutKey > 0) {
            notes.add("records without a key: " + withoutKey);
        }
        return notes;
    }

    private void choose(long line, Map<String, String> fields) {
        if (options.time.isPresent()) {
            String wanted = options.time.get();
            boolean isOneField = find(fields, wanted).isPresent();
            usesNow = options.asksForNow() && !isOneField;
            timeFields = usesNow
                    ? List.of()
                    : named(line, isOneField ? List.of(wanted) : List.of(wanted.split(",", -1)), fields);
        } else if (fields.keySet().containsAll(CLOUD_TRAIL_FIELDS)) {
            timeFields = List.of("eventTime");
            checksOtherFields = false;
        } else if (isCsvOfRead(fields)) {
            timeFields = List.of("time");
            checksOtherFields = false;
        } else {
            timeFields = List.of(settledField
                    .filter(fields::containsKey)
                    .or(() -> firstField(fields, this::isPlainTime))
                    .or(() -> firstField(fields, spellings::looksLikeTime))
                    .or(() -> firstField(fields, spellings::isNumberOfEvent))
                    .orElseThrow(() -> noTime(line, fields)));
        }
        timeFields.forEach(this::readZoneInName);
    }

    /** In the output of {@code read --format csv}, the first column is the timestamp, whatever the fields contain. */
    private boolean isCsvOfRead(Map<String, String> fields) {
        return fields.keySet().stream().limit(3).toList().equals(List.of("time", "partition", "offset"))
                && TIME_OF_READ.matcher(fields.getOrDefault("time", "")).matches()
                && options.timeFormat.isEmpty();
    }

    private static List<String> named(long line, List<String> names, Map<String, String> fields) {
        return names.stream()
                .map(name -> find(fields, name)
                        .orElseThrow(() -> missingField(
                                line, "there is no field " + InputException.quote(name) + " for --time.", fields)))
                .toList();
    }

    /** A name such as "Time (UTC)" or "sent_utc" says what the times in the field mean. */
    private void readZoneInName(String name) {
        if (options.zone.isPresent()) {
            return;
        }
        Matcher zone = ZONE_IN_NAME.matcher(name);
        while (zone.find()) {
            String found = zone.group().toUpperCase(Locale.ROOT);
            if (found.equals("UTC") || found.equals("GMT")) {
                times.assumeZone(ZoneOffset.UTC);
            } else if (zoneInName.isEmpty()) {
                zoneInName = spellings.zones().whole(found);
            }
        }
    }

    private InputException noTime(long line, Map<String, String> fields) {
        String reason = options.timeFormat
                .map(pattern -> "no field matches --time-format " + InputException.quote(pattern)
                        + ". In a pattern, dd, MM and HH require two digits, while d, M and H also accept one.")
                .orElse("no field has a timestamp in a recognized format."
                        + " Specify the field with --time, and if necessary its format with --time-format."
                        + " If there is none, pass --time now. For a log, pass --format log.");
        Optional<String> likely = firstField(fields, TimeAndKeyFields::mayBeDate);
        String skipping = badRows.skips()
                ? ""
                : " If only this row has no timestamp, such as a row of units, skip it with"
                        + " --skip-bad, which also works with --time.";
        return missingField(line, reason + skipping, fields)
                .withExample(likely.map(fields::get).map(String::strip).orElse(null));
    }

    /** Many numbers fit a pattern such as yyMMdd. Without a century, only the name of a date makes them one. */
    private static boolean mayBeDate(String name, String value) {
        String names = value.matches("(?!(?:19|20)\\d{6})[\\d.]{1,11}") ? "date|day" : "date|time|day";
        return !isDuration(name, value)
                && (TimeAdvice.resemblesDate(value, 0)
                        || (name.matches("(?i).*(" + names + ").*")
                                && !TimeAdvice.patterns(value).isEmpty()));
    }

    private static boolean isDuration(String name, String value) {
        return value.matches("[\\d:]+(?:\\.\\d+)?") && TimeSpellings.namesDuration(name, value);
    }

    private static BadRow missingField(long line, String reason, Map<String, String> fields) {
        String names = fields.entrySet().stream()
                .limit(20)
                .map(field -> InputException.quote(field.getKey())
                        + (isDuration(field.getKey(), field.getValue()) ? " (a duration, not a timestamp)" : ""))
                .collect(Collectors.joining(", "));
        return new BadRow(line, reason + (names.isEmpty() ? "" : " The fields are " + names + "."), false);
    }

    private WrittenTime writtenTime(long line, Map<String, String> fields) {
        WrittenTime time = spellings.read(timeText(fields));
        if (checksOtherFields) {
            try {
                fields.forEach((name, value) -> requireNoPartOfTime(line, time, name, value.strip()));
            } catch (InputException e) {
                if (!settledField.equals(foundField())) {
                    throw e;
                }
                badRows.doubt(e);
            }
        }
        if (options.trial.isEmpty() && zoneInName.isPresent() && isChangedBy(time, zoneInName.get())) {
            throw new TimeDoubt(
                    line,
                    time.text(),
                    "has no time zone, but the name of its field contains "
                            + zoneInName.get().name() + ". Specify the time zone with --zone.");
        }
        return time;
    }

    private long timestamp(long line, WrittenTime time) {
        try {
            return times.parse(line, time);
        } catch (TimeDoubt e) {
            // While the order of day and month is open, another pass tries the other one.
            if (times.isOrderOpen()) {
                throw e;
            }
            badRows.doubt(e);
            throw new BadRow(line, "its timestamp is ambiguous.");
        }
    }

    /** Returns the text of the time, which is empty if one of its fields is. */
    private String timeText(Map<String, String> fields) {
        StringJoiner time = new StringJoiner(" ");
        for (String name : timeFields) {
            String part = find(fields, name).map(fields::get).orElse("").strip();
            if (part.isEmpty()) {
                return "";
            }
            time.add(part);
        }
        return time.toString();
    }

    /** Throws if another field may be the time, or a part of it. */
    private void requireNoPartOfTime(long line, WrittenTime time, String name, String value) {
        String chosen = timeFields.get(0);
        if (name.equalsIgnoreCase(chosen)) {
            return;
        }
        if (isPlainTime(name, value)
                || (spellings.isNumberOfEvent(name, value) && !TimeSpellings.isUsualName(chosen))) {
            throw new InputException.TwoTimes(line, chosen, name);
        }
        if (!(time instanceof Calendar calendar) || calendar.zone().isPresent()) {
            return;
        }
        if (options.zone.isEmpty()
                && time.hasTimeOfDay()
                && OFFSET_FIELD.matcher(name).matches()
                && value.matches("-?[1-9]\\d*(?:\\.\\d+)?")) {
            throw new TimeDoubt(
                    line,
                    time.text(),
                    "has no time zone, but " + InputException.quote(name)
                            + " may be its UTC offset. Specify the time zone with --zone.");
        }
        partOfTime(calendar, name, value).ifPresent(part -> {
            throw new InputException(
                    line,
                    InputException.quote(chosen) + " has a " + (time.hasTimeOfDay() ? "time" : "date") + ", and "
                            + InputException.quote(name) + " may be its " + part + ". Combine them with --time "
                            + InputException.quote(chosen + "," + name) + ", or pass --time "
                            + InputException.quote(chosen) + " to use only that field.");
        });
    }

    private Optional<String> partOfTime(Calendar time, String name, String value) {
        if (!time.hasTimeOfDay()) {
            boolean isClock = TimeSpellings.isTimeOfDay(value)
                    || (name.equalsIgnoreCase("time")
                            && value.matches("\\d{4}|\\d{6}|\\d\\d?([.-]\\d\\d){2}|\\d\\d? ?[AP]M"))
                    || (name.equalsIgnoreCase("hour") && value.matches("\\d\\d?"));
            return isClock ? Optional.of("time of day") : Optional.empty();
        }
        if (value.equalsIgnoreCase("PM") && time.timeOfDay().orElseThrow().getHour() < 12) {
            return Optional.of("AM/PM marker");
        }
        boolean isZone = options.zone.isEmpty()
                && ZONE_FIELDS.contains(name.toLowerCase(Locale.ROOT))
                && spellings
                        .zones()
                        .whole(value)
                        .filter(zone -> isChangedBy(time, zone))
                        .isPresent();
        return isZone ? Optional.of("time zone") : Optional.empty();
    }

    private boolean isChangedBy(WrittenTime time, Zone zone) {
        return time instanceof Calendar calendar && calendar.zone().isEmpty() && times.isChangedBy(calendar, zone);
    }

    private boolean isPlainTime(String name, String value) {
        return spellings.looksLikeTime(name, value)
                && !ZONE_IN_WORDS.matcher(value).find();
    }

    private static Optional<String> firstField(Map<String, String> fields, BiPredicate<String, String> fits) {
        return fields.entrySet().stream()
                .filter(field -> fits.test(field.getKey(), field.getValue().strip()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Optional<String> find(Map<String, String> fields, String wanted) {
        return fields.containsKey(wanted)
                ? Optional.of(wanted)
                : fields.keySet().stream()
                        .filter(name -> name.strip().equalsIgnoreCase(wanted.strip()))
                        .findFirst();
    }
}
