package io.tidemark.cli.records;

import io.tidemark.api.json.RecordSearch;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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
            names = "--grep-in",
            paramLabel = "PLACES",
            description = "all (default): decoded keys and values, and headers. stored: the stored keys and values."
                    + " auto: all for a record with a schema, else stored")
    Optional<RecordSearch.Scope> scope = Optional.empty();

    @Option(
            names = {"-i", "--ignore-case"},
            description = "--grep takes capital and small letters as equal")
    boolean ignoresCase;

    void check() {
        if (ignoresCase && grep.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "-i needs --grep. For --where, use --where-ignore-case");
        }
    }

    /** Returns what to try if nothing was found. */
    Optional<String> advice() {
        return grep.map(text -> "No records have this text." + (ignoresCase ? "" : " -i ignores case."));
    }

    /** Returns the parameters of the API for these options; none without a text. */
    Map<String, String> parameters() {
        return grep.map(text -> Map.of(
                        "search", text,
                        "search_in", scope.orElse(RecordSearch.Scope.ALL).name().toLowerCase(Locale.ROOT),
                        "ignore_case", Boolean.toString(ignoresCase)))
                .orElse(Map.of());
    }
}
