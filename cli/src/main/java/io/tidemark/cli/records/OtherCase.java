package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.Condition;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Hints at values that a condition misses only because of their case. */
record OtherCase(NewestRecords newest, ConditionOptions conditions) {
    /** These two keep a search for other spellings within the API's limits for filters. */
    private static final int MAX_SEARCHED_CONDITIONS = 5;

    private static final int MAX_SEARCHED_CHARS = 100;

    Optional<String> inSample(Condition condition) {
        return dependsOnCase(condition) ? hintFor(condition, newest.sample()) : Optional.empty();
    }

    /** Errors are rare, so the sample often has none. One search covers the usual spellings of all conditions. */
    Optional<String> inOlderRecords() {
        List<Condition> doubtful = conditions
                .conditions()
                .filter(condition -> dependsOnCase(condition)
                        && otherSpellings(condition).findAny().isPresent())
                .filter(condition ->
                        condition.path().length() + condition.text().length() <= MAX_SEARCHED_CHARS)
                .limit(MAX_SEARCHED_CONDITIONS)
                .toList();
        if (doubtful.isEmpty()) {
            return Optional.empty();
        }
        ArrayNode patterns = JsonNodeFactory.instance.arrayNode();
        for (Condition condition : doubtful) {
            ArrayNode spellings = JsonNodeFactory.instance.arrayNode();
            otherSpellings(condition).forEach(spellings::add);
            patterns.add(Condition.pattern(condition.path(), spellings));
        }
        RecordSample found = newest.findBeyondSample(patterns, conditions.key());
        return doubtful.stream()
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

    /** The API finds exact strings without parsing most records, which it cannot do for a string in any case. */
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
