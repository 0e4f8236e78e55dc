package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.json.RecordSearch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The options that select records by their text. A command includes them as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TextFilter {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description = "only records whose key, value or headers contain this text, also inside a JSON string")
    Optional<String> grep = Optional.empty();

    @Option(
            names = "--regex",
            paramLabel = "PATTERN",
            description = "like --grep, but with a regular expression in RE2 syntax, such as 'error|fatal'")
    Optional<String> regex = Optional.empty();

    @Option(
            names = "--exclude",
            paramLabel = "TEXT",
            description = "exclude the records in which --grep would find this text. Can be repeated")
    List<String> excluded = new ArrayList<>();

    @Option(
            names = "--grep-in",
            paramLabel = "PLACES",
            description = {
                "where to search:",
                "all: decoded keys and values, and headers (default)",
                "stored: the stored bytes of keys and values",
                "auto: \"all\" if the record has a schema, else \"stored\""
            })
    Optional<RecordSearch.Scope> scope = Optional.empty();

    @Option(
            names = {"-i", "--ignore-case"},
            description = "make --grep, --regex and --exclude case-insensitive")
    boolean ignoresCase;

    void check() {
        // A script may give -i with an optional search. But with a condition or a key, it may be meant for those.
        ParseResult given = spec.commandLine().getParseResult();
        if (ignoresCase
                && !isSearch()
                && Stream.of("--where", "--filters", "--key").anyMatch(given::hasMatchedOption)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "-i requires --grep, --regex or --exclude. For --where, use --where-ignore-case");
        }
    }

    boolean isSearch() {
        return grep.isPresent() || regex.isPresent() || !excluded.isEmpty();
    }

    /** Returns what to try if nothing was found. */
    Optional<String> advice() {
        if (!excluded.isEmpty()) {
            return Optional.of("No records match.");
        }
        return grep.or(() -> regex)
                .map(_ -> "No records contain this text." + (ignoresCase ? "" : " Use -i to ignore case."));
    }

    /** Returns a hint for an empty result, if the text of {@code --grep} looks like a regular expression. */
    Optional<String> regexHint() {
        return grep.filter(text -> text.contains("|") || text.contains(".*"))
                .map(text -> "--grep finds the exact text " + text + ". For a regular expression, use --regex.");
    }

    /** Returns the parameters of the API for these options; none if they select all records. */
    Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        grep.ifPresent(text -> parameters.put("search", text));
        regex.ifPresent(text -> parameters.put("regex", text));
        if (!excluded.isEmpty()) {
            parameters.put(
                    "exclude", JsonNodeFactory.instance.pojoNode(excluded).toString());
        }
        if (isSearch()) {
            parameters.put(
                    "search_in", scope.orElse(RecordSearch.Scope.ALL).name().toLowerCase(Locale.ROOT));
            parameters.put("ignore_case", Boolean.toString(ignoresCase));
        }
        return parameters;
    }
}
