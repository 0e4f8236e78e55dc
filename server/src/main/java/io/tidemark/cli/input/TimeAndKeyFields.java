package io.tidemark.cli.input;

import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes records from rows or objects: finds the fields with the time and the key. Used for one pass. */
final class TimeAndKeyFields {
    private final InputOptions options;
    private final TimeParser times;
    private final boolean checksOtherFields;
    private List<String> timeFields = List.of();
    private boolean hasSeenKey;

    /** Only the first pass over a file needs to check that no other field looks like a time. */
    TimeAndKeyFields(InputOptions options, TimeParser times, boolean isFirstPass) {
        this.options = options;
        this.times = times;
        this.checksOtherFields = isFirstPass && options.time.isEmpty();
    }

    InputRecord record(long line, String value, Map<String, String> fields) {
        if (timeFields.isEmpty()) {
            timeFields = chooseTimeFields(line, fields);
        }
        String time = timeText(fields);
        if (checksOtherFields) {
            requireOnlyTime(line, timeFields.get(0), time, fields);
        }
        long timestampMs = times.parse(line, time);
        Optional<String> key =
                options.key.flatMap(wanted -> find(fields, wanted)).map(fields::get);
        hasSeenKey |= key.isPresent();
        return new InputRecord(
                line,
                new NewRecord(
                        timestampMs,
                        key.filter(text -> !text.isEmpty()).map(Bytes::utf8),
                        Optional.of(Bytes.utf8(value)),
                        List.of()));
    }

    /** Returns whether the user leaves time and key to the file. */
    boolean acceptsExports() {
        return options.time.isEmpty() && options.key.isEmpty();
    }

    /** Call this after the last record. A key may be missing in some records, but not in all. */
    void finish() {
        if (!timeFields.isEmpty() && options.key.isPresent() && !hasSeenKey) {
            throw new InputException(
                    "no record has the field " + InputException.quote(options.key.get()) + " that --key names.");
        }
    }

    List<String> notes() {
        String names = timeFields.stream().map(InputException::quote).collect(Collectors.joining(" and "));
        return timeFields.isEmpty()
                ? List.of()
                : List.of("time in the field" + (timeFields.size() == 1 ? " " : "s ") + names);
    }

    private List<String> chooseTimeFields(long line, Map<String, String> fields) {
        if (options.time.isEmpty()) {
            return List.of(fields.keySet().stream()
                    .filter(name -> isTime(name, fields))
                    .findFirst()
                    .orElseThrow(() -> missingField(line, whyNoTime(), fields)));
        }
        String wanted = options.time.get();
        return (find(fields, wanted).isPresent() ? Stream.of(wanted) : Stream.of(wanted.split(",", -1)))
                .map(name -> find(fields, name)
                        .orElseThrow(() -> missingField(
                                line, "there is no field " + InputException.quote(name) + " for --time.", fields)))
                .toList();
    }

    private String whyNoTime() {
        return options.timeFormat
                .map(pattern -> "no field fits --time-format " + InputException.quote(pattern)
                        + ". In a pattern, dd, MM and HH need two digits; d, M and H also take one.")
                .orElse("no field has a time in a clear spelling. Name it with --time, and give --time-format if"
                        + " necessary.");
    }

    private static InputException missingField(long line, String reason, Map<String, String> fields) {
        String names =
                fields.keySet().stream().limit(20).map(InputException::quote).collect(Collectors.joining(", "));
        return new InputException(line, reason + (names.isEmpty() ? "" : " The fields are " + names + "."));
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

    private void requireOnlyTime(long line, String chosen, String time, Map<String, String> fields) {
        boolean isDateAlone = !time.isEmpty() && !time.contains(":") && !TimeSpellings.isNumber(time);
        fields.forEach((name, value) -> {
            if (name.equalsIgnoreCase(chosen)) {
                return;
            }
            if (isTime(name, fields)) {
                throw new InputException(
                        line,
                        "both " + InputException.quote(chosen) + " and " + InputException.quote(name)
                                + " look like a time. Choose one with --time.");
            }
            if (isDateAlone && TimeSpellings.isTimeOfDay(value.strip())) {
                throw new InputException(
                        line,
                        InputException.quote(chosen) + " has a date, and " + InputException.quote(name)
                                + " may be its time of day. Join them with --time "
                                + InputException.quote(chosen + "," + name) + ", or give --time "
                                + InputException.quote(chosen) + " for the date alone.");
            }
        });
    }

    private boolean isTime(String name, Map<String, String> fields) {
        return times.looksLikeTime(name, fields.getOrDefault(name, "").strip());
    }

    private static Optional<String> find(Map<String, String> fields, String wanted) {
        return fields.containsKey(wanted)
                ? Optional.of(wanted)
                : fields.keySet().stream()
                        .filter(name -> name.strip().equalsIgnoreCase(wanted.strip()))
                        .findFirst();
    }
}
