package io.tidemark.schemas.json;

import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.SchemaPath;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Proves that a reader's JSON Schema accepts every value that a writer's schema allows. What it cannot prove is a
 * conflict. Used by one thread.
 */
final class JsonCompatibility {
    /** Keywords that are not analysed, in groups that act together. A group is fine if the writer has the same. */
    private static final List<List<String>> OPAQUE = List.of(
            List.of("not"),
            List.of("if", "then", "else"),
            List.of("contains", "minContains", "maxContains"),
            List.of("propertyNames"),
            List.of("dependencies"),
            List.of("dependentRequired"),
            List.of("dependentSchemas"));

    /** Keywords whose meaning depends on all around them. They are fine only in a schema that is unchanged. */
    private static final List<String> CONTEXTUAL = List.of("unevaluatedItems", "$dynamicRef", "$recursiveRef");

    private record Pair(Values writer, Part reader) {}

    private final boolean isLenient;
    private final ComparisonBudget budget = new ComparisonBudget();
    private final SameSchemas same = new SameSchemas(budget);
    private final PropertySchemas properties = new PropertySchemas(budget);
    private final UnevaluatedProperties unevaluated = new UnevaluatedProperties(budget);
    private final ObjectRules objects;

    /** A pair has no conflicts while it is compared, which ends a recursion. */
    private final Map<Pair, Conflicts> results = new HashMap<>();
    /** The pairs without conflicts, oldest first. Each may rely on those before it. */
    private final Deque<Pair> proven = new ArrayDeque<>();

    private JsonCompatibility(RegistrySettings.Policy policy) {
        this.isLenient = policy == RegistrySettings.Policy.LENIENT;
        this.objects = new ObjectRules(this::compare, isLenient, budget);
    }

    static Conflicts conflicts(JsonSchemaDocument reader, JsonSchemaDocument writer, RegistrySettings.Policy policy) {
        JsonCompatibility check = new JsonCompatibility(policy);
        try {
            Values written = Values.ANY.and(List.of(new Part(writer, writer.root())), check.budget);
            return check.compare(written, new Part(reader, reader.root()), SchemaPath.ROOT);
        } catch (ComparisonBudget.Exhausted _) {
            return Conflicts.tooComplex();
        }
    }

    private Conflicts compare(Values writer, Part reader, SchemaPath path) {
        budget.spend(1 + writer.parts().size() + reader.node().size());
        if (writer.kinds().isEmpty()) {
            return Conflicts.NONE;
        }
        if (reader.constraints().isEmpty()) {
            return reader.isFalse()
                    ? Conflicts.of(path, "the writer allows a value here, and the reader allows none")
                    : Conflicts.NONE;
        }
        Pair pair = new Pair(writer, reader);
        Conflicts known = results.putIfAbsent(pair, Conflicts.NONE);
        if (known != null) {
            return known;
        }
        int provenBefore = proven.size();
        proven.addLast(pair);
        Conflicts conflicts = budget.nested(() -> compareFirstTime(writer, reader, path));
        if (!conflicts.isEmpty()) {
            while (proven.size() > provenBefore) {
                results.remove(proven.removeLast());
            }
            results.put(pair, conflicts);
        }
        return conflicts;
    }

    private Conflicts compareFirstTime(Values given, Part reader, SchemaPath path) {
        List<Part> closures = given.parts().stream()
                .flatMap(part -> unevaluated.ofWriter(part).stream())
                .toList();
        Values writer = closures.isEmpty() ? given : given.and(closures, budget);
        if (reader.isOnlyRef()) {
            return compare(writer, reader.target().orElseThrow(), path);
        }
        if (writer.parts().stream().anyMatch(part -> same.areSame(part, reader))) {
            return Conflicts.NONE;
        }
        Optional<List<Values>> branches = writer.byBranch(budget);
        if (branches.isPresent()) {
            return forEach(branches.get(), values -> compare(values, reader, path));
        }
        if (writer.kinds().size() > 1 && (reader.has("anyOf") || reader.has("oneOf"))) {
            return forEach(writer.byKind(), values -> compare(values, reader, path));
        }
        return forEach(reader.constraints(), keyword -> compareKeyword(writer, reader, keyword, path))
                .and(forEach(OPAQUE, group -> compareOpaque(writer, reader, group, path)))
                .and(writer.canBe(Kind.OBJECT) ? objects.compare(writer, reader, path) : Conflicts.NONE)
                .and(writer.canBe(Kind.ARRAY) ? compareItems(writer, reader, path) : Conflicts.NONE);
    }

    private Conflicts compareKeyword(Values writer, Part reader, String keyword, SchemaPath path) {
        budget.spend(reader.value(keyword).size() + writer.parts().size());
        if (CONTEXTUAL.contains(keyword)) {
            return Conflicts.of(path, "a schema with " + keyword + " has changed, and its effect cannot be checked");
        }
        return switch (keyword) {
            case Keywords.REF -> compare(writer, reader.target().orElseThrow(), path);
            case "allOf" -> forEach(reader.all(keyword), part -> compare(writer, part, path));
            case UnevaluatedProperties.KEYWORD ->
                unevaluated
                        .ofReader(reader)
                        .map(closed -> compare(writer, closed, path))
                        .orElse(Conflicts.NONE);
            case "anyOf", "oneOf" -> compareBranches(writer, reader, keyword, path);
            default ->
                ValueRules.misfit(writer, reader, keyword, budget)
                        .map(cause -> Conflicts.of(path, cause))
                        .orElse(Conflicts.NONE);
        };
    }

    private Conflicts compareOpaque(Values writer, Part reader, List<String> group, SchemaPath path) {
        return !reader.has(group.get(0)) || writerHasSame(writer, reader, group)
                ? Conflicts.NONE
                : Conflicts.of(
                        path, "the reader's " + group.get(0) + " is new or changed, and its effect cannot be checked");
    }

    private boolean writerHasSame(Values writer, Part reader, List<String> keywords) {
        return writer.parts().stream().anyMatch(part -> same.haveSame(part, reader, keywords));
    }

    private Conflicts compareItems(Values writer, Part reader, SchemaPath path) {
        int tupleSize = writer.parts().stream().map(Part::tupleSize).reduce(reader.tupleSize(), Math::max);
        return forEach(
                IntStream.rangeClosed(0, tupleSize).boxed().toList(),
                index -> compare(
                        writer.inner(part -> part.item(index), budget),
                        reader.item(index),
                        path.child(index < tupleSize ? index.toString() : "items")));
    }

    private Conflicts compareBranches(Values writer, Part reader, String keyword, SchemaPath path) {
        if (writerHasSame(writer, reader, List.of(keyword))) {
            return Conflicts.NONE;
        }
        List<Part> candidates = reader.all(keyword).stream()
                .filter(branch -> !areDisjoint(writer, branch))
                .toList();
        if (candidates.size() == 1) {
            return compare(writer, candidates.get(0), path);
        }
        if (candidates.stream()
                .noneMatch(branch -> compare(writer, branch, path).isEmpty())) {
            return Conflicts.of(
                    path, "no branch of the reader's " + keyword + " accepts everything that the writer allows");
        }
        return keyword.equals("anyOf") || isLenient
                ? Conflicts.NONE
                : Conflicts.of(
                        path,
                        "a value of the writer may match several branches of the reader's oneOf."
                                + " Use anyOf, or set the subject's compatibilityPolicy to LENIENT");
    }

    /** Returns whether it is certain that none of the writer's values fits the branch. */
    private boolean areDisjoint(Values writer, Part branch) {
        Values other = Values.ANY.and(List.of(branch), budget);
        return differ(writer, other)
                || differInRequiredProperty(writer, other)
                || writer.excluded().anyMatch(excluded -> same.areSame(excluded, branch));
    }

    private boolean differInRequiredProperty(Values a, Values b) {
        return a.kinds().stream().filter(b::canBe).allMatch(Kind.OBJECT::equals)
                && Stream.concat(a.required().stream(), b.required().stream())
                        .anyMatch(name -> differ(properties.written(a, name), properties.written(b, name)));
    }

    private boolean differ(Values a, Values b) {
        return Collections.disjoint(a.kinds(), b.kinds())
                || a.listed(budget)
                        .flatMap(inA -> b.listed(budget).map(inB -> Collections.disjoint(inA, inB)))
                        .orElse(false);
    }

    private static <T> Conflicts forEach(List<T> all, Function<T, Conflicts> comparison) {
        Conflicts conflicts = Conflicts.NONE;
        for (T each : all) {
            conflicts = conflicts.and(comparison.apply(each));
        }
        return conflicts;
    }
}
