package io.tidemark.client.stats;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;

/** The columns of a query's rows: the time if it has buckets, the group key, the count, and a cell for each result. */
record RowLayout(boolean hasTime, List<String> groupBy, List<Result> results, OptionalInt digits) {
    record Result(Kind kind, String field) {}

    /** @param stats the parameter of that name */
    RowLayout(JsonNode stats) {
        this(
                stats.has("by"),
                stats.path("group_by").valueStream().map(JsonNode::asText).toList(),
                stats.path("results")
                        .valueStream()
                        .flatMap(JsonNode::propertyStream)
                        .map(result -> new Result(
                                Kind.valueOf(result.getKey().toUpperCase(Locale.ROOT)),
                                result.getValue().asText()))
                        .toList(),
                stats.has("digits") ? OptionalInt.of(stats.get("digits").asInt()) : OptionalInt.empty());
    }

    int indexOfName(String field) {
        int index = groupBy.indexOf(field);
        if (index < 0) {
            throw new IllegalArgumentException("The query has no field " + field + " in groupBy.");
        }
        return index;
    }

    int indexOfCell(Kind kind, String field) {
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i).kind() == kind && results.get(i).field().equals(field)) {
                return i;
            }
        }
        String option = switch (kind) {
            case NUMBERS, SUM, MIN, MAX -> "numbers";
            case LAST -> "last";
            case TALLY -> "percentiles";
            case DISTINCT -> "distinct";
        };
        throw new IllegalArgumentException("The query has no field " + field + " in " + option + ".");
    }
}
