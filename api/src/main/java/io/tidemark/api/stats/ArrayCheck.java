package io.tidemark.api.stats;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.search.Condition;
import io.tidemark.api.search.FieldValue;
import io.tidemark.common.ErrorName;
import io.tidemark.record.StoredRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rejects an aggregation over several elements of an array that a condition or a group also refers to. Conditions and
 * groups apply to whole records, so the sum of {@code items.price} where {@code items.sku=tea} would include other
 * items too.
 */
final class ArrayCheck {
    private final List<String> namedPaths;

    /** For each array seen so far, the first path in {@link #namedPaths} that leads into it. */
    private final Map<String, Optional<String>> conflicts = new HashMap<>();

    /** @param tested the full paths that the conditions test */
    ArrayCheck(List<String> groupBy, List<String> tested) {
        this.namedPaths = Stream.concat(groupBy.stream().map(Condition::fullPath), tested.stream())
                .flatMap(path -> Condition.meaningsOf(path).stream())
                .toList();
    }

    /**
     * Returns the error if the field's value is in such an array.
     *
     * @param name that of the aggregated field
     */
    Optional<HttpErrorException> refusal(String name, FieldValue field, int partition, StoredRecord record) {
        if (field.array().isEmpty()) {
            return Optional.empty();
        }
        String array = field.array().get();
        Optional<String> conflict = conflicts.computeIfAbsent(
                array,
                _ -> namedPaths.stream()
                        .filter(path -> (path + ".").startsWith(array + "."))
                        .findFirst());
        return conflict.map(path -> HttpErrorException.badRequest(
                        "Cannot aggregate " + name + " with a condition or a group on " + Condition.nameOf(path) + ": "
                                + Condition.nameOf(array) + " has several elements in the record at offset "
                                + record.offset() + " of partition " + partition
                                + ". Conditions and groups apply to whole records, so the result would include all elements."
                                + " To aggregate by element, write each element as a separate record.")
                .named(ErrorName.AMBIGUOUS_ARRAY));
    }
}
