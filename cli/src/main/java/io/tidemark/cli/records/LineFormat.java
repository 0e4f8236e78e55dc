package io.tidemark.cli.records;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.record.Bytes;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that say what key and value a line of {@code write} becomes. The command includes them as a mixin. */
final class LineFormat {
    @Option(names = "--key", paramLabel = "TEXT", description = "the key of each record")
    Optional<String> key = Optional.empty();

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "SEPARATOR",
            description = "each line is a key, this text, and a value. \\t is a tab")
    Optional<String> separator = Optional.empty();

    @Option(
            names = {"-Z", "--tombstone"},
            description = "write a record without a value: for --key, for each line with an empty value after"
                    + " --key-separator, or else for the key on each line")
    boolean tombstone;

    record KeyAndValue(Optional<Bytes> key, Optional<Bytes> value) {}

    void validate(CommandLine command, boolean hasValue) {
        if (key.isPresent() && separator.isPresent()) {
            throw new ParameterException(command, "give --key or --key-separator, not both");
        }
        if (tombstone && hasValue && separator.isEmpty()) {
            throw new ParameterException(command, "a tombstone has no value. Name its key with --key");
        }
    }

    /** Returns whether the options alone describe the record. */
    boolean needsNoInput() {
        return tombstone && key.isPresent();
    }

    /** The place is how a message names the line. */
    KeyAndValue parse(Bytes line, String place) {
        KeyAndValue record = separator
                .map(text -> split(line, text, place))
                .orElseGet(() -> tombstone
                        ? new KeyAndValue(key.map(Bytes::utf8).or(() -> unlessEmpty(line)), Optional.empty())
                        : new KeyAndValue(key.map(Bytes::utf8), Optional.of(line)));
        if (record.key().isEmpty() && record.value().isEmpty()) {
            throw new CommandFailure(place + " has no key, which a tombstone needs.");
        }
        return record;
    }

    private KeyAndValue split(Bytes line, String typed, String place) {
        Bytes mark = Bytes.utf8(typed.replace("\\t", "\t"));
        int position = IntStream.rangeClosed(0, line.size() - mark.size())
                .filter(i ->
                        line.at(i) == mark.at(0) && line.slice(i, mark.size()).equals(mark))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(place + " does not have the separator \"" + typed + "\"."));
        Bytes value = line.part(position + mark.size(), Integer.MAX_VALUE);
        return new KeyAndValue(
                unlessEmpty(line.slice(0, position)), tombstone ? unlessEmpty(value) : Optional.of(value));
    }

    private static Optional<Bytes> unlessEmpty(Bytes bytes) {
        return bytes.isEmpty() ? Optional.empty() : Optional.of(bytes);
    }
}
