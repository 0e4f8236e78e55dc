package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.Condition;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives hints about values that a condition does not match only because they differ in case. */
record OtherCase(NewestRecords newest, ConditionOptions conditions) {
    /** These two limits keep the search for other capitalizations within the API's limits for filters. */
    private static final int MAX_SEARCHED_CONDITIONS = 5;

    private static final int MAX_SEARCHED_CHARS = 100;

    Optional<String> inSample(Condition condition) {
        return dependsOnCase(condition) ? hintFor(condition, newest.sample()) : Optional.empty();
    }

    /**
     * Searches beyond the sample of recent records, which often lacks rare values such as {@code ERROR}. A single
     * search covers the common capitalizations of all conditions.
     */
    Optional<String> inOlderRecords() {
        List<Condition> suspects = conditions
                .conditions()
                .filter(condition -> dependsOnCase(condition)
                        && otherSpellings(condition).findAny().isPresent())
                .filter(condition ->
                        condition.path().length() + condition.text().length() <= MAX_SEARCHED_CHARS)
                .limit(MAX_SEARCHED_CONDITIONS)
                .toList();
        if (suspects.isEmpty()) {
            return Optional.empty();
        }
        ArrayNode patterns = JsonNodeFactory.instance.arrayNode();
        for (Condition condition : suspects) {
            ArrayNode spellings = JsonNodeFactory.instance.arrayNode();
            otherSpellings(condition).forEach(spellings::add);
            patterns.add(Condition.pattern(condition.path(), spellings));
        }
        RecordSample found = newest.findBeyondSample(patterns, conditions.key());
        return suspects.stream()
                .flatMap(condition -> hintFor(condition, found).stream())
                .findFirst();
    }

    private boolean dependsOnCase(Condition condition) {
        String text = condition.text();
        return !conditions.ignoresCase
                && condition.equalsText()
                && !condition.isKey()
                && !text.toLowerCase(Locale.ROOT).equals(text.toUpperCase(Locale.ROOT));
    }

    /**
     * Returns the value in lowercase, in uppercase and capitalized, except for the forms that a condition already has.
     * A search for these exact strings is faster than a case-insensitive one, for which the API must parse every
     * record.
     */
    private Stream<String> otherSpellings(Condition condition) {
        String lower = condition.text().toLowerCase(Locale.ROOT);
        int second = lower.offsetByCodePoints(0, 1);
        String capitalized = lower.substring(0, second).toUpperCase(Locale.ROOT) + lower.substring(second);
        return Stream.of(lower, lower.toUpperCase(Locale.ROOT), capitalized)
                .distinct()
                .filter(spelling -> !isNamed(condition.path(), spelling));
    }

    private Optional<String> hintFor(Condition condition, RecordSample sample) {
        return sample.textsAt(Condition.fullPath(condition.path()))
                .filter(other -> condition.text().equalsIgnoreCase(other) && !isNamed(condition.path(), other))
                .findFirst()
                .map(other -> condition.with("=", condition.typed()) + " does not find " + TextNode.valueOf(other)
                        + ". "
                        + (conditions.conditions().anyMatch(Condition::needsCase)
                                ? "Name each spelling, with \"or\"."
                                : "--where-ignore-case finds it too."));
    }

    private boolean isNamed(String field, String spelling) {
        return conditions
                .conditions()
                .anyMatch(named -> Condition.fullPath(named.path()).equals(Condition.fullPath(field))
                        && named.text().equals(spelling));
    }
}
