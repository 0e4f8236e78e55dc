package io.tidemark.schemas.json;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The values that satisfy several schemas at once. Its methods may know too little, but never too much.
 *
 * @param parts the schemas, including those in their {@code allOf} and {@code $ref}
 * @param kinds the kinds that the values can have; empty if there is no value
 * @param decided the {@code anyOf} and {@code oneOf} of which a branch is among the parts
 */
record Values(List<Part> parts, Set<Kind> kinds, List<Decision> decided) {
    static final Values ANY = new Values(List.of(), Set.copyOf(EnumSet.allOf(Kind.class)), List.of());
    static final Values NONE = new Values(List.of(), Set.of(), List.of());

    /** The values satisfy this branch of the owner's {@code anyOf} or {@code oneOf}. */
    record Decision(Part owner, String keyword, Part branch) {}

    /** Returns those of the values that also satisfy the given schemas. */
    Values and(List<Part> schemas, ComparisonBudget budget) {
        Set<Part> all = new LinkedHashSet<>(parts);
        Set<Kind> possible = new HashSet<>(kinds);
        Set<Part> seen = new HashSet<>();
        budget.spend(parts.size());
        for (Queue<Part> open = new ArrayDeque<>(schemas); !open.isEmpty(); ) {
            Part part = open.remove();
            budget.spend(1
                    + part.node().size()
                    + part.value("enum").size()
                    + part.value("type").size());
            if (part.isFalse()) {
                return NONE;
            }
            if (seen.add(part)) {
                part.target().ifPresent(open::add);
                if (part.node().isObject() && !part.isOnlyRef() && all.add(part)) {
                    open.addAll(part.all("allOf"));
                    possible.retainAll(kindsOf(part));
                }
            }
        }
        return new Values(List.copyOf(all), possible, decided);
    }

    private static Set<Kind> kindsOf(Part part) {
        Set<Kind> kinds = part.has("type") ? Kind.allowedBy(part.value("type")) : EnumSet.allOf(Kind.class);
        listedBy(part)
                .ifPresent(
                        listed -> kinds.retainAll(listed.stream().map(Kind::of).collect(toSet())));
        return kinds;
    }

    private static Optional<List<JsonNode>> listedBy(Part part) {
        if (part.has("const")) {
            return Optional.of(List.of(part.value("const")));
        }
        return part.has("enum") ? Optional.of(part.value("enum").valueStream().toList()) : Optional.empty();
    }

    /** Divides the values by the branches of an {@code anyOf} or {@code oneOf}; empty if all are decided. */
    Optional<List<Values>> byBranch(ComparisonBudget budget) {
        for (Part owner : parts) {
            for (String keyword : List.of("anyOf", "oneOf")) {
                budget.spend(1 + decided.size());
                if (owner.has(keyword)
                        && decided.stream()
                                .noneMatch(d ->
                                        d.owner().equals(owner) && d.keyword().equals(keyword))) {
                    return Optional.of(owner.all(keyword).stream()
                            .map(branch -> decide(new Decision(owner, keyword, branch), budget))
                            .toList());
                }
            }
        }
        return Optional.empty();
    }

    private Values decide(Decision decision, ComparisonBudget budget) {
        List<Decision> more =
                Stream.concat(decided.stream(), Stream.of(decision)).toList();
        return new Values(parts, kinds, more).and(List.of(decision.branch()), budget);
    }

    List<Values> byKind() {
        return kinds.stream()
                .sorted()
                .map(kind -> new Values(parts, Set.of(kind), decided))
                .toList();
    }

    /** Returns schemas that no value satisfies: the other branches of each decided {@code oneOf}. */
    Stream<Part> excluded() {
        return decided.stream()
                .filter(decision -> decision.keyword().equals("oneOf"))
                .flatMap(decision ->
                        decision.owner().all("oneOf").stream().filter(branch -> !branch.equals(decision.branch())));
    }

    boolean canBe(Kind kind) {
        return kinds.contains(kind);
    }

    /** Returns the normal forms of the values, if a schema lists them. */
    Optional<Set<String>> listed(ComparisonBudget budget) {
        budget.spend(parts.stream().mapToInt(part -> part.value("enum").size()).sum());
        return parts.stream()
                .flatMap(part -> listedBy(part).stream())
                .min(Comparator.comparingInt(List::size))
                .map(listed -> budget.normalForms(listed.stream().filter(value -> canBe(Kind.of(value)))));
    }

    /** Returns the value of a keyword in each schema that has it. */
    Stream<JsonNode> valuesOf(String keyword) {
        return parts.stream().filter(part -> part.has(keyword)).map(part -> part.value(keyword));
    }

    Set<String> required() {
        return valuesOf("required")
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asText)
                .collect(toSet());
    }

    /** Returns the values at an inner place. The function gives the schema for that place in each part. */
    Values inner(Function<Part, Part> place, ComparisonBudget budget) {
        return ANY.and(parts.stream().map(place).toList(), budget);
    }
}
