package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.wire.RecordShape;
import io.tidemark.wire.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Prints JSON objects: as a table on a terminal, and as JSON lines in a pipe. A command includes it as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Listing {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            description = "table, or jsonl (or json) for one object per line (default: table on a"
                    + " terminal, otherwise jsonl)")
    Optional<Format> format = Optional.empty();

    enum Format {
        TABLE,
        JSONL,
        /** The same as JSONL. */
        JSON
    }

    public static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    public boolean isTable() {
        return format.map(Format.TABLE::equals).orElseGet(Terminal::showsOutput);
    }

    /** A table shows the given fields. JSON lines have all fields that this release knows. */
    public void print(List<? extends Record> rows, String... columns) {
        if (isTable()) {
            rows.stream().map(Record::getClass).distinct().forEach(type -> requireFields(type, columns));
        }
        printTrees(rows.stream().map(WireJson::tree).toList(), columns);
    }

    /** A misspelled column would otherwise be blank. */
    private static void requireFields(Class<?> type, String... columns) {
        List<String> fields = RecordShape.of(type).names();
        if (!fields.containsAll(List.of(columns))) {
            throw new IllegalArgumentException(type + " lacks one of the columns " + List.of(columns));
        }
    }

    /** Works like {@link #print} for rows that a command has built or extended itself. */
    public void printTrees(List<? extends JsonNode> rows, String... columns) {
        Output out = Output.of(spec);
        if (isTable()) {
            table(rows, List.of(columns)).forEach(out::line);
        } else {
            rows.forEach(row -> out.line(Terminal.safe(row.toString())));
        }
        out.send();
    }

    /** Prints a line for people. A pipe gets only JSON lines. */
    public void note(String text) {
        if (isTable()) {
            say(text);
        }
    }

    /** Prints the sum of a table below it. In a pipe, the line goes to standard error. */
    public void summarize(String text) {
        if (isTable()) {
            say(text);
        } else {
            spec.commandLine().getErr().println(Terminal.safe(text));
        }
    }

    public void warn(String text) {
        spec.commandLine().getErr().println("tidemark: " + Terminal.safe(text));
    }

    /** Prints what a command has done. */
    public void say(String text) {
        Output.of(spec).println(Terminal.safe(text));
    }

    private static List<String> table(List<? extends JsonNode> rows, List<String> columns) {
        List<List<String>> cells = new ArrayList<>();
        cells.add(columns.stream()
                .map(name -> name.replaceAll("_(name|id)$", "")
                        .replaceAll("s?_count$", "s")
                        .replace('_', ' ')
                        .toUpperCase(Locale.ROOT))
                .toList());
        rows.forEach(row -> cells.add(columns.stream()
                .map(name -> Terminal.safe(row.path(name).asText("")))
                .toList()));
        return aligned(cells).toList();
    }

    /** Returns a line for each row of cells. A cell of more than 200 characters widens only its own line. */
    public static Stream<String> aligned(List<List<String>> cells) {
        int[] widths = IntStream.range(0, cells.get(0).size())
                .map(i -> cells.stream()
                        .mapToInt(row -> Math.min(200, row.get(i).length()))
                        .max()
                        .orElseThrow())
                .toArray();
        return cells.stream()
                .map(row -> IntStream.range(0, widths.length)
                        .mapToObj(i -> padded(row.get(i), widths[i]))
                        .collect(Collectors.joining("  "))
                        .stripTrailing());
    }
}
