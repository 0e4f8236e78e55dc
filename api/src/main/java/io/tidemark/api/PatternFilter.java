package io.tidemark.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.DecimalMark;
import io.tidemark.api.search.EventFilter;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.Uncompared;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Selects the records of one page by the parameter {@code filters}, which has the patterns of subscriptions. Thread-safe. */
final class PatternFilter implements RecordFilter {
    private final String id;
    private final EventFilter.RecordTest patterns;

    private PatternFilter(List<String> patterns, DecimalMark mark, SchemaLookup schemas) {
        this.id = "FILTERS " + patterns + (mark == DecimalMark.UNNAMED ? "" : " " + mark);
        this.patterns = HttpErrorConverter.valueOf(EventFilter.compileForSearch(patterns, mark, schemas));
    }

    /** Returns empty without a pattern. */
    static Optional<RecordFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        DecimalMark mark = parameters
                .choice("decimal_mark", Map.of("point", DecimalMark.POINT, "comma", DecimalMark.COMMA))
                .orElse(DecimalMark.UNNAMED);
        String text = parameters.formText("filters").orElse("[]");
        JsonNode list = StrictJsonMapper.isJson(text, 0) ? StrictJsonMapper.read(text) : StrictJsonMapper.object();
        if (!list.isArray()) {
            throw parameters.invalid(
                    "filters", "is not a list of patterns in JSON, such as [{\"value\":{\"city\":[\"Oslo\"]}}]");
        }
        return list.isEmpty()
                ? Optional.empty()
                : Optional.of(new PatternFilter(
                        list.valueStream().map(StrictJsonMapper::text).toList(), mark, schemas));
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean matches(StoredRecord record) {
        Verdict verdict = test(record, /* isTooLarge= */ false);
        return verdict == Verdict.YES || verdict == Verdict.UNKNOWN;
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        return isTooLarge ? Verdict.UNKNOWN : patterns.test(record).verdict();
    }

    @Override
    public Optional<Uncompared.Example> uncomparedIn(StoredRecord record) {
        return patterns.test(record).uncompared();
    }

    /** The request's CPU time ends a page. */
    @Override
    public boolean isSpent() {
        return false;
    }
}
