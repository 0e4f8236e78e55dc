package io.tidemark.cli.records;

import io.tidemark.api.json.RecordSearch;
import io.tidemark.api.json.SearchText;
import io.tidemark.cli.client.ApiRefusal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select records by their text. A command includes them as a mixin. Thread-safe. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TextFilter {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description = "only records whose key or value contains this text, also inside a JSON string")
    Optional<String> grep = Optional.empty();

    @Option(
            names = "--grep-in",
            paramLabel = "PLACES",
            description = "all: decoded keys and values, and headers. stored: the stored keys and values."
                    + " auto (default): all for a record with a schema, else stored")
    RecordSearch.Scope scope = RecordSearch.Scope.AUTO;

    @Option(
            names = {"-i", "--ignore-case"},
            description = "--grep takes capital and small letters as equal")
    boolean ignoresCase;

    private final AtomicBoolean searchesHere = new AtomicBoolean();

    /** Returns whether the API selects the records, so that its limit counts only matches. */
    boolean isInApi() {
        return !searchesHere.get();
    }

    void warnOfMistakes() {
        if (ignoresCase && grep.isEmpty()) {
            spec.commandLine().getErr().println("tidemark: -i applies only to --grep, so it has no effect here");
        }
    }

    /** Returns what to try if nothing was found. */
    Optional<String> advice() {
        return grep.map(text -> "No records have this text."
                + (ignoresCase ? "" : " -i ignores case.")
                + (scope == RecordSearch.Scope.ALL ? "" : " --grep-in all also looks into all headers."));
    }

    /** Returns the parameters of the API for these options; none without a text. */
    Map<String, String> parameters() {
        return grep.map(text -> Map.of(
                        "search", text,
                        "search_in", scope.name().toLowerCase(Locale.ROOT),
                        "ignore_case", Boolean.toString(ignoresCase)))
                .orElse(Map.of());
    }

    /**
     * Returns a page with only the selected records.
     *
     * @param request reads the page, with these further parameters of the API
     */
    RecordPage read(Function<Map<String, String>, RecordPage> request) {
        if (grep.isEmpty()) {
            return request.apply(Map.of());
        }
        if (isInApi()) {
            try {
                return request.apply(parameters());
            } catch (ApiRefusal e) {
                searchHereAfter(e);
            }
        }
        SearchText text = new SearchText(grep.get(), ignoresCase);
        RecordPage page = request.apply(Map.of());
        // A record that is too large for HTTP may have the text.
        List<ReadRecord> matches = page.records().stream()
                .filter(record -> text.isIn(record.key().bytes())
                        || text.isIn(record.value().bytes())
                        || record.flags().contains("too_large"))
                .toList();
        return new RecordPage(matches, page.fields(), page.length());
    }

    /** A URL has no room for a very long text. */
    private void searchHereAfter(ApiRefusal refusal) {
        if (refusal.status() != 414) {
            throw refusal;
        }
        if (!searchesHere.getAndSet(true) && scope != RecordSearch.Scope.STORED) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "tidemark: the text is too long for a URL, so --grep looks only into the stored keys and values");
        }
    }
}
