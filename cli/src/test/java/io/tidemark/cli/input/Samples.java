package io.tidemark.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Writes files into a directory, and reads them as {@code load} does on a machine in the given zone. */
public record Samples(Path directory, ZoneId machineZone) {
    static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");

    private static final String VALUE = "'[^']+'|\"[^\"]+\"|[A-Z][a-z]+/[\\w/]+";

    /** What both passes over a file have found. */
    public record Loaded(InputSummary summary, List<InputRecord> records) {
        public List<Instant> times() {
            return records.stream()
                    .map(input -> Instant.ofEpochMilli(input.record().timestampMs()))
                    .toList();
        }

        List<String> values() {
            return records.stream()
                    .map(input -> input.record().value().map(Bytes::utf8).orElseThrow())
                    .toList();
        }
    }

    public Loaded load(String name, String content, String... arguments) {
        return load(name, content.getBytes(UTF_8), List.of(arguments), NOW);
    }

    Loaded load(String name, byte[] content, List<String> arguments, Instant now) {
        Loaded parsedTwice = load(name, content, arguments, now, 0);
        assertThat(load(name, content, arguments, now, Long.MAX_VALUE).records())
                .as("the kept records")
                .isEqualTo(parsedTwice.records());
        return parsedTwice;
    }

    private Loaded load(String name, byte[] content, List<String> arguments, Instant now, long spoolBytes) {
        try (FileChannel channel = FileChannel.open(Files.write(directory.resolve(name), content));
                Spool spool = new Spool(directory, spoolBytes)) {
            InputFile file = InputFile.check(
                    new FileBytes(name, channel, channel.size()),
                    options(arguments),
                    Clock.fixed(now, machineZone),
                    Optional.empty(),
                    Optional.empty(),
                    spool,
                    _ -> {});
            List<InputRecord> records = new ArrayList<>();
            file.read(records::add);
            return new Loaded(file.summary(), records);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static InputOptions options(List<String> arguments) {
        InputOptions options = new InputOptions();
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .parseArgs(arguments.toArray(String[]::new));
        return options;
    }

    /** Returns the arguments that a message suggests for this option, such as --zone=Europe/Berlin. */
    static List<String> suggestions(String message, String option) {
        Matcher list = Pattern.compile(
                        "(?:[Pp]ass|and|such as) " + option + " ((?:" + VALUE + ")(?: or (?:" + VALUE + "))*)")
                .matcher(message);
        return !list.find()
                ? List.of()
                : Pattern.compile(VALUE)
                        .matcher(list.group(1))
                        .results()
                        .map(MatchResult::group)
                        .map(value -> option + "=" + value.replaceAll("^(['\"])(.*)\\1$", "$2"))
                        .toList();
    }
}
