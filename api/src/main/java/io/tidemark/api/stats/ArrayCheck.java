package io.tidemark.api.stats;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.search.Condition;
import io.tidemark.api.search.StatsField;
import io.tidemark.common.ErrorName;
import io.tidemark.record.StoredRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses to aggregate over several elements of an array that a condition or a group also names. Both take whole
 * records, so the sum of {@code items.price} where {@code items.sku=tea} would include the items that are no tea.
 */
final class ArrayCheck {
    private final List<String> namedPaths;

    /** For each array that the records have shown, the first of those paths that leads into it. */
    private final Map<String, Optional<String>> conflicts = new HashMap<>();

    /** @param patterns those of the parameter {@code filters} */
    ArrayCheck(List<String> groupBy, JsonNode patterns) {
        this.namedPaths = Stream.concat(
                        groupBy.stream().map(Condition::fullPath),
                        patterns.valueStream().flatMap(pattern -> pathsIn(pattern, "")))
                .toList();
    }

    private static Stream<String> pathsIn(JsonNode pattern, String prefix) {
        return pattern.propertyStream().flatMap(field -> {
            if (field.getKey().equals("$or")) {
                return field.getValue().valueStream().flatMap(alternative -> pathsIn(alternative, prefix));
            }
            String path = prefix + field.getKey();
            return field.getValue().isObject() ? pathsIn(field.getValue(), path + ".") : Stream.of(path);
        });
    }

    /**
     * Returns the error if the field's present value is in such an array.
     *
     * @param name that of the aggregated field
     */
    Optional<HttpErrorException> refusal(String name, StatsField field, int partition, StoredRecord record) {
        if (field.array().isEmpty()) {
            return Optional.empty();
        }
        String array = field.array().get();
        Optional<String> conflict = conflicts.computeIfAbsent(
                array,
                _ -> namedPaths.stream()
                        .filter(path -> (path + ".").startsWith(array + "."))
                        .findFirst());
        return conflict.map(path -> HttpErrorException.badRequest("Cannot aggregate " + name
                        + " with a condition or a group on "
                        + Condition.nameOf(path) + ": " + Condition.nameOf(array)
                        + " has several elements in the record at offset " + record.offset() + " of partition "
                        + partition + ". Conditions and groups take whole records, so the result would include all"
                        + " elements. For results by element, write each element as a record of its own.")
                .named(ErrorName.AMBIGUOUS_ARRAY));
    }
}
