package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.RecordJson;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.Condition;
import io.tidemark.api.search.DecimalMark;
import io.tidemark.api.search.ReadConditions;
import io.tidemark.api.search.Where;
import io.tidemark.common.ErrorName;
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
    private final ReadConditions conditions;

    private PatternFilter(String id, ReadConditions conditions) {
        this.id = id;
        this.conditions = conditions;
    }

    /** Returns empty without a pattern. */
    static Optional<PatternFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        DecimalMark mark = mark(parameters);
        LogFormats formats = RecordJson.formats(parameters);
        List<String> patterns =
                patterns(parameters).valueStream().map(StrictJsonMapper::text).toList();
        if (patterns.isEmpty()) {
            return Optional.empty();
        }
        // The formats are no part of it, so that a read can continue with one for the lines that it has reported.
        String id = "FILTERS " + patterns + (mark == DecimalMark.UNNAMED ? "" : " " + mark);
        ReadConditions conditions =
                HttpErrorConverter.valueOf(ReadConditions.compile(patterns, mark, formats, schemas));
        return Optional.of(new PatternFilter(id, conditions));
    }

    ReadConditions conditions() {
        return conditions;
    }

    /** Returns the parameters with {@code key} and {@code filters} in the place of {@code where}. */
    static QueryParameters withoutWhere(QueryParameters parameters) {
        boolean ignoresCase = parameters.flag("where_ignore_case");
        Optional<String> typed = parameters.formText("where");
        if (typed.isEmpty()) {
            if (ignoresCase) {
                throw parameters.invalid("where_ignore_case", "requires where. For search, use ignore_case");
            }
            return parameters;
        }
        try {
            Where where = new Where(
                    typedConditions(parameters), ignoresCase, parameters.formText("key"), patterns(parameters));
            where.check(mark(parameters) == DecimalMark.COMMA);
            QueryParameters filtered = parameters.with("filters", StrictJsonMapper.text(where.patterns()));
            return where.key().map(key -> filtered.with("key", key)).orElse(filtered);
        } catch (IllegalArgumentException e) {
            throw invalidCondition(parameters, e);
        }
    }

    /** Reads the parameter {@code where}. */
    static List<Condition.AnyOf> typedConditions(QueryParameters parameters) {
        try {
            return parameters.texts("where").stream().map(Condition::parse).toList();
        } catch (IllegalArgumentException e) {
            throw invalidCondition(parameters, e);
        }
    }

    private static HttpErrorException invalidCondition(QueryParameters parameters, IllegalArgumentException cause) {
        return parameters
                .invalid("where", "is not valid: " + cause.getMessage())
                .named(ErrorName.INVALID_CONDITION);
    }

    static DecimalMark mark(QueryParameters parameters) {
        return parameters
                .choice("decimal_mark", Map.of("point", DecimalMark.POINT, "comma", DecimalMark.COMMA))
                .orElse(DecimalMark.UNNAMED);
    }

    private static ArrayNode patterns(QueryParameters parameters) {
        String text = parameters.formText("filters").orElse("[]");
        if (StrictJsonMapper.isJson(text, 0) && StrictJsonMapper.read(text) instanceof ArrayNode list) {
            return list;
        }
        throw parameters.invalid(
                "filters", "is not a list of patterns in JSON, such as [{\"value\":{\"city\":[\"Oslo\"]}}]");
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
        if (isTooLarge) {
            return Verdict.UNKNOWN;
        }
        if (conditions.rulesOut(record)) {
            return Verdict.NO;
        }
        return conditions.test(record).verdict();
    }

    @Override
    public Optional<Uncompared.Example> uncomparedIn(StoredRecord record) {
        return conditions.test(record).uncompared();
    }

    /** The request's CPU time ends a page. */
    @Override
    public boolean isSpent() {
        return false;
    }
}
