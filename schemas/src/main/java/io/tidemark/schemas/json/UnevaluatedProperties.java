package io.tidemark.schemas.json;

import static io.tidemark.schemas.json.PropertySchemas.BY_PATTERN;
import static io.tidemark.schemas.json.PropertySchemas.DECLARED;
import static io.tidemark.schemas.json.PropertySchemas.OTHERS;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rewrites {@code unevaluatedProperties} as {@code additionalProperties} of a schema that declares all the names around
 * it. Names in branches count only for some values, so a reader is taken to be stricter than it is, and a writer looser.
 * Used by one thread.
 */
final class UnevaluatedProperties {
    static final String KEYWORD = "unevaluatedProperties";

    private final ComparisonBudget budget;

    // A recursive comparison ends only if it meets the same parts again.
    private final Map<Part, Optional<Part>> ofReaders = new HashMap<>();
    private final Map<Part, Optional<Part>> ofWriters = new HashMap<>();

    UnevaluatedProperties(ComparisonBudget budget) {
        this.budget = budget;
    }

    /** Returns a schema that demands at least what the keyword does; empty if it demands nothing. */
    Optional<Part> ofReader(Part object) {
        return ofReaders.computeIfAbsent(object, _ -> rewrite(object, /* withBranches= */ false));
    }

    /** Returns a schema that demands at most what the keyword does; empty if that is nothing. */
    Optional<Part> ofWriter(Part object) {
        boolean applies =
                object.has(KEYWORD) && !object.document().draftOf(object.node()).ignoresKeywordsBesideRef();
        return applies
                ? ofWriters.computeIfAbsent(object, _ -> rewrite(object, /* withBranches= */ true))
                : Optional.empty();
    }

    private Optional<Part> rewrite(Part object, boolean withBranches) {
        ObjectNode rewritten = JsonNodeFactory.instance.objectNode().set(OTHERS, object.value(KEYWORD));
        Set<Part> seen = new HashSet<>();
        for (Queue<Part> open = new ArrayDeque<>(List.of(object)); !open.isEmpty(); ) {
            Part part = open.remove();
            budget.spend(
                    1 + part.value(DECLARED).size() + part.value(BY_PATTERN).size());
            if (!seen.add(part)) {
                continue;
            }
            part.target().ifPresent(open::add);
            if (part.isOnlyRef() && !withBranches) {
                continue;
            }
            if (part.has(OTHERS) || (withBranches && mayEvaluateAnyName(part, object))) {
                return Optional.empty();
            }
            for (String keyword : List.of(DECLARED, BY_PATTERN)) {
                part.names(keyword)
                        .forEach(name -> rewritten.withObjectProperty(keyword).put(name, true));
            }
            open.addAll(part.all("allOf"));
            if (withBranches) {
                branchesOf(part).forEach(open::add);
            }
        }
        return Optional.of(object.inner(rewritten));
    }

    private static boolean mayEvaluateAnyName(Part part, Part object) {
        return (part.has(KEYWORD) && !part.equals(object)) || part.has("$dynamicRef") || part.has("$recursiveRef");
    }

    private static Stream<Part> branchesOf(Part part) {
        return Stream.concat(
                Stream.of("anyOf", "oneOf", "dependentSchemas", "dependencies")
                        .flatMap(list -> part.all(list).stream()),
                Stream.of("if", "then", "else").map(keyword -> part.inner(part.value(keyword))));
    }
}
