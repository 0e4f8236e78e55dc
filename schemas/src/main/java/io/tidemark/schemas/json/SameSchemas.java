package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds out whether two schemas have the same constraints. Follows {@code $ref}, and ignores titles and the like. */
final class SameSchemas {
    private final ComparisonBudget budget;
    private final Set<List<Part>> different = new HashSet<>();
    /** A pair is here while it is compared, which ends a recursion. It stays if the outermost pair is the same. */
    private final Set<List<Part>> same = new HashSet<>();

    private final List<List<Part>> assumed = new ArrayList<>();

    SameSchemas(ComparisonBudget budget) {
        this.budget = budget;
    }

    boolean areSame(Part a, Part b) {
        return settle(compare(a, b));
    }

    /** Returns whether each of the keywords is missing in both schemas, or has the same value in both. */
    boolean haveSame(Part a, Part b, List<String> keywords) {
        return settle(compareKeywords(a, b, keywords));
    }

    private boolean settle(boolean result) {
        if (!result) {
            assumed.forEach(same::remove);
        }
        assumed.clear();
        return result;
    }

    private boolean compare(Part a, Part b) {
        List<Part> pair = List.of(a, b);
        budget.spend(1);
        if (different.contains(pair)) {
            return false;
        }
        if (!same.add(pair)) {
            return true;
        }
        assumed.add(pair);
        boolean result = budget.nested(() -> compareConstraints(a, b));
        if (!result) {
            different.add(pair);
        }
        return result;
    }

    private boolean compareConstraints(Part a, Part b) {
        budget.spend(a.node().size() + b.node().size());
        if (a.isOnlyRef() || b.isOnlyRef()) {
            return compare(
                    a.isOnlyRef() ? a.target().orElseThrow() : a,
                    b.isOnlyRef() ? b.target().orElseThrow() : b);
        }
        return a.isFalse() == b.isFalse()
                && a.constraints().size() == b.constraints().size()
                && compareKeywords(a, b, a.constraints());
    }

    private boolean compareKeywords(Part a, Part b, List<String> keywords) {
        for (String keyword : keywords) {
            if (a.has(keyword) != b.has(keyword) || (a.has(keyword) && !compareKeyword(a, b, keyword))) {
                return false;
            }
        }
        return true;
    }

    private boolean compareKeyword(Part a, Part b, String keyword) {
        JsonNode inA = a.value(keyword);
        JsonNode inB = b.value(keyword);
        budget.spend(inA.size());
        if (keyword.equals(Keywords.REF)) {
            return compare(a.target().orElseThrow(), b.target().orElseThrow());
        }
        if (Keywords.WITH_MAP.contains(keyword)) {
            return inA.size() == inB.size()
                    && a.names(keyword).stream()
                            .allMatch(name ->
                                    inB.has(name) && compareEntry(a.inner(inA.get(name)), b.inner(inB.get(name))));
        }
        if (Keywords.WITH_LIST.contains(keyword) || (keyword.equals("items") && (inA.isArray() || inB.isArray()))) {
            return inA.isArray() == inB.isArray()
                    && inA.size() == inB.size()
                    && IntStream.range(0, inA.size()).allMatch(i -> compare(a.inner(inA.get(i)), b.inner(inB.get(i))));
        }
        if (Keywords.WITH_SCHEMA.contains(keyword)) {
            return compare(a.inner(inA), b.inner(inB));
        }
        // The target of a dynamic reference depends on the way to it.
        return !keyword.endsWith("Ref") && inA.equals(inB);
    }

    private boolean compareEntry(Part a, Part b) {
        return (a.node().isArray() || b.node().isArray()) ? a.node().equals(b.node()) : compare(a, b);
    }
}
