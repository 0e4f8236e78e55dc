package io.tidemark.cli.input;

import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Makes records from rows or objects: finds the fields with the time and the key. Used for one pass. */
final class TimeAndKeyFields {
    private final InputOptions options;
    private final TimeParser times;
    private final boolean checksOtherFields;
    private Optional<String> timeField = Optional.empty();
    private boolean hasSeenKey;

    /** Only the first pass over a file needs to check that no other field looks like a time. */
    TimeAndKeyFields(InputOptions options, TimeParser times, boolean isFirstPass) {
        this.options = options;
        this.times = times;
        this.checksOtherFields = isFirstPass && options.time.isEmpty();
    }

    InputRecord record(long line, String value, Map<String, String> fields) {
        if (timeField.isEmpty()) {
            timeField = Optional.of(chooseTimeField(line, fields));
        }
        String name = timeField.get();
        if (checksOtherFields) {
            requireOnlyTime(line, name, fields);
        }
        long timestampMs =
                times.parse(line, find(fields, name).map(fields::get).orElse("").strip());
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
        if (timeField.isPresent() && options.key.isPresent() && !hasSeenKey) {
            throw new InputException(
                    "no record has the field " + InputException.quote(options.key.get()) + " that --key names.");
        }
    }

    List<String> notes() {
        return timeField.map(name -> "time in the field " + InputException.quote(name)).stream()
                .toList();
    }

    private String chooseTimeField(long line, Map<String, String> fields) {
        Optional<String> found = options.time.isPresent()
                ? find(fields, options.time.get())
                : fields.keySet().stream().filter(name -> isTime(name, fields)).findFirst();
        String names =
                fields.keySet().stream().limit(20).map(InputException::quote).collect(Collectors.joining(", "));
        return found.orElseThrow(() -> new InputException(
                line,
                options.time
                                .map(name -> "there is no field " + InputException.quote(name) + " for --time.")
                                .orElse(
                                        "no field has a time in a clear spelling. Name it with --time, and give --time-format if necessary.")
                        + (names.isEmpty() ? "" : " The fields are " + names + ".")));
    }

    private void requireOnlyTime(long line, String chosen, Map<String, String> fields) {
        for (String name : fields.keySet()) {
            if (!name.equalsIgnoreCase(chosen) && isTime(name, fields)) {
                throw new InputException(
                        line,
                        "both " + InputException.quote(chosen) + " and " + InputException.quote(name)
                                + " look like a time. Choose one with --time.");
            }
        }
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
