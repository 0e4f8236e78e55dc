package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that say what key and value a line of {@code write} becomes. The command includes them as a mixin. */
final class LineFormat {
    /** How deep the JSON is in a request: {@code {"value": {"data": ...}}}. */
    private static final int DEPTH_IN_REQUEST = 2;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "the key of each record")
    Optional<String> key = Optional.empty();

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "SEPARATOR",
            description = "split each line into key and value at this separator. \\t stands for a tab")
    Optional<String> separator = Optional.empty();

    @Option(
            names = {"-Z", "--tombstone"},
            description = "write tombstones, which are records without a value. With --key, write one"
                    + " tombstone. With --key-separator, each line with an empty value becomes a"
                    + " tombstone. With neither, each line is the key of a tombstone")
    boolean tombstone;

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            description = "each value is JSON: encode it with the latest schema of this subject")
    Optional<String> subject = Optional.empty();

    @Option(
            names = "--key-subject",
            paramLabel = "SUBJECT",
            description = "each key is JSON: encode it with the latest schema of this subject")
    Optional<String> keySubject = Optional.empty();

    private record KeyAndValue(Optional<Bytes> key, Optional<Bytes> value) {}

    void validate(CommandLine command, boolean hasValue) {
        if (key.isPresent() && separator.isPresent()) {
            throw new ParameterException(command, "pass either --key or --key-separator, not both");
        }
        if (keySubject.isPresent() && key.isEmpty() && separator.isEmpty() && !tombstone) {
            throw new ParameterException(command, "--key-subject requires --key or --key-separator");
        }
        if (tombstone && hasValue && separator.isEmpty()) {
            throw new ParameterException(command, "a tombstone has no value. Specify its key with --key");
        }
    }

    /** Returns whether the options alone describe the record. */
    boolean needsNoInput() {
        return tombstone && key.isPresent();
    }

    /** Returns the subjects that the options name. */
    List<String> subjects() {
        return Stream.concat(keySubject.stream(), subject.stream()).toList();
    }

    /** Sets the key and the value of a record for the API. The position is how a message names the line. */
    void putInto(ObjectNode record, Bytes line, String position) {
        KeyAndValue content = parse(line, position);
        record.remove(List.of("key", "value"));
        content.key().ifPresent(data -> put(record.putObject("key"), data, keySubject, position + " has a key that"));
        content.value()
                .ifPresent(data -> put(record.putObject("value"), data, subject, position + " has a value that"));
    }

    private static void put(ObjectNode part, Bytes data, Optional<String> subject, String what) {
        if (subject.isEmpty()) {
            part.put("type", "BINARY").put("data", data.toByteArray());
            return;
        }
        String json = StrictUtf8Codec.decode(data.toByteArray())
                .filter(text -> StrictJsonMapper.isJson(text, DEPTH_IN_REQUEST))
                .orElseThrow(() -> new CommandFailure(what + " is not JSON, which the subject " + subject.get()
                        + " requires. A string must be in double quotes."));
        if (json.strip().equals("null")) {
            // The API would store no data. In a compacted topic, that deletes the key.
            throw new CommandFailure(what + " is null. For a record without a value, use --tombstone.");
        }
        // A tree would change the numbers.
        part.put("subject", subject.get()).putRawValue("data", new RawValue(json));
    }

    private KeyAndValue parse(Bytes line, String position) {
        KeyAndValue record = separator
                .map(text -> split(line, text, position))
                .orElseGet(() -> tombstone
                        ? new KeyAndValue(key.map(Bytes::utf8).or(() -> unlessEmpty(line)), Optional.empty())
                        : new KeyAndValue(key.map(Bytes::utf8), Optional.of(line)));
        if (record.key().isEmpty() && record.value().isEmpty()) {
            throw new CommandFailure(position + " has no key, which a tombstone requires.");
        }
        return record;
    }

    private KeyAndValue split(Bytes line, String typed, String location) {
        Bytes mark = Bytes.utf8(typed.replace("\\t", "\t"));
        int position = line.indexOf(mark);
        if (position < 0) {
            throw new CommandFailure(location + " does not contain the separator \"" + typed + "\".");
        }
        Bytes value = line.part(position + mark.size(), Integer.MAX_VALUE);
        return new KeyAndValue(
                unlessEmpty(line.slice(0, position)), tombstone ? unlessEmpty(value) : Optional.of(value));
    }

    private static Optional<Bytes> unlessEmpty(Bytes bytes) {
        return bytes.isEmpty() ? Optional.empty() : Optional.of(bytes);
    }
}
