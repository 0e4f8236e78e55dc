package io.tidemark.api.search;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.http.StrictJsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Turns typed conditions into the parameters {@code key} and {@code filters} of a read.
 *
 * @param all a record must meet each of them
 * @param otherKey a key that is requested in addition to the conditions
 * @param otherPatterns patterns of which a record must match one too, if there are any
 */
public record Where(
        List<Condition.AnyOf> all, boolean ignoresCase, Optional<String> otherKey, ArrayNode otherPatterns) {
    /** More would not fit into the characters that filters may have. */
    private static final int MAX_CONDITIONS = 250;

    /** @throws IllegalArgumentException if the parts do not go together */
    public void check(boolean hasDecimalComma) {
        if (ignoresCase && conditions().anyMatch(Condition::needsCase)) {
            throw new IllegalArgumentException("a case-insensitive search does not support != or key=."
                    + " Use a case-sensitive search, and list each spelling");
        }
        if (hasDecimalComma
                && conditions().anyMatch(condition -> condition.typed().matches("-?[1-9]\\d{0,2}\\.\\d{3}"))) {
            throw new IllegalArgumentException("in a condition, a point is always the decimal separator."
                    + " Write thousands as 1200, and a fraction as 1.2 or 1.2000");
        }
        // Each lower bound is combined with each upper bound, and each pattern is nested in the next, so the size grows
        // quickly.
        if (conditions()
                        .mapToLong(
                                one -> 1 + conditions().filter(one::isOpposite).count())
                        .sum()
                > MAX_CONDITIONS) {
            throw new IllegalArgumentException("there are too many conditions for one search. Use fewer");
        }
        patterns();
    }

    /** The condition {@code key=…} stands for the parameter {@code key}, which can use the key index. */
    public Optional<String> key() {
        return otherKey.or(() -> keyCondition().map(Condition::text));
    }

    private Optional<Condition> keyCondition() {
        return conditions()
                .filter(condition -> otherKey.isEmpty() && condition.isKey())
                .findFirst();
    }

    public Stream<Condition> conditions() {
        return all.stream().flatMap(each -> each.alternatives().stream()).flatMap(List::stream);
    }

    public ArrayNode patterns() {
        List<Condition> common = new ArrayList<>();
        all.stream()
                .filter(each -> each.alternatives().size() == 1)
                .forEach(each -> common.addAll(each.alternatives().get(0)));
        keyCondition().ifPresent(common::remove);
        ArrayNode patterns = otherPatterns;
        for (Condition.AnyOf each : all) {
            if (each.alternatives().size() != 1) {
                patterns = anyOf(each.alternatives(), common, patterns);
            }
        }
        return allOf(common, patterns);
    }

    /** A pattern has only one {@code $or}, so each alternative repeats the filters that must match too. */
    private ArrayNode anyOf(List<List<Condition>> alternatives, List<Condition> common, ArrayNode inner) {
        if ((long) StrictJsonMapper.text(inner).length() * alternatives.size() > EventFilter.MAX_CHARS) {
            throw new IllegalArgumentException("the alternatives have too many combinations for one search. Use fewer");
        }
        ArrayNode patterns = JsonNodeFactory.instance.arrayNode();
        ArrayNode any = patterns.addObject().putArray("$or");
        for (List<Condition> own : alternatives) {
            Stream<Condition> bounds =
                    common.stream().filter(bound -> own.stream().anyMatch(bound::isOpposite));
            any.addAll(allOf(Stream.concat(own.stream(), bounds).toList(), inner));
        }
        return patterns;
    }

    private ArrayNode allOf(List<Condition> conditions, ArrayNode inner) {
        ArrayNode patterns = inner;
        for (Condition condition : conditions) {
            patterns = condition.and(patterns, conditions, ignoresCase);
        }
        return patterns;
    }
}
