package io.tidemark.cli.input;

import java.nio.charset.Charset;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that say how to read a file. A command includes them as a mixin. */
public final class InputOptions {
    /** Which moment a local time means, if the clocks were changed at that time. */
    enum Dst {
        EARLIER,
        LATER
    }

    @Option(
            names = "--time",
            paramLabel = "FIELD",
            description = "the field with the time, such as sent or meta.sent; or two, such as date,time")
    Optional<String> time = Optional.empty();

    @Option(names = "--key", paramLabel = "FIELD", description = "the field that becomes the key of the record")
    Optional<String> key = Optional.empty();

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "the zone of times that name none, such as UTC or Europe/Berlin (default: that of this machine)")
    Optional<ZoneId> zone = Optional.empty();

    @Option(
            names = "--time-format",
            paramLabel = "PATTERN",
            description = "how times are written, such as 'dd/MM/yyyy HH:mm'")
    Optional<String> timeFormat = Optional.empty();

    @Option(
            names = "--time-regex",
            paramLabel = "REGEX",
            description = "finds the time in a log line; its first group, if it has one")
    Optional<Pattern> timeRegex = Optional.empty();

    @Option(names = "--year", paramLabel = "YEAR", description = "the year of the first line, if the times have none")
    Optional<Integer> year = Optional.empty();

    @Option(
            names = "--dst",
            paramLabel = "earlier|later",
            description = "which moment a time means, if the clocks skipped or repeated it")
    Optional<Dst> dst = Optional.empty();

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "the encoding if it is not UTF-8, such as windows-1252")
    Optional<Charset> encoding = Optional.empty();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "csv, tsv, jsonl, json or log (default: what the content shows)")
    Optional<InputFormat> format = Optional.empty();

    @Option(
            names = "--columns",
            paramLabel = "NAME",
            split = ",",
            description = "the names of the columns, if the file has no header")
    List<String> columns = new ArrayList<>();

    @Option(
            names = "--records",
            paramLabel = "FIELD",
            description = "the field of a JSON object that has the array of records")
    Optional<String> records = Optional.empty();
}
