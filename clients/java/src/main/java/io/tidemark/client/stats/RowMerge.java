package io.tidemark.client.stats;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Merges the rows of all pages into groups, in any order. Used by one thread at a time. */
final class RowMerge {
    private final RowLayout layout;
    private final StatsLimits limits;
    private final Map<GroupKey, MergedGroup> groups = new HashMap<>();

    /** A query without time buckets and group keys always has one group, even if no record matches. */
    RowMerge(RowLayout layout, StatsLimits limits) {
        this.layout = layout;
        this.limits = limits;
        if (!layout.hasTime() && layout.groupBy().isEmpty()) {
            GroupKey all = new GroupKey(null, new String[0]);
            groups.put(all, newGroup(all));
        }
    }

    void add(JsonNode row) {
        int firstName = layout.hasTime() ? 1 : 0;
        Long timeMs = layout.hasTime() && !row.get(0).isNull() ? row.get(0).asLong() : null;
        @Nullable String[] names = new String[layout.groupBy().size()];
        for (int i = 0; i < names.length; i++) {
            names[i] = row.get(firstName + i).textValue();
        }
        MergedGroup group = groups.computeIfAbsent(new GroupKey(timeMs, names), this::newGroup);
        int countAt = firstName + names.length;
        group.count += row.get(countAt).asLong();
        for (int i = 0; i < group.cells.length; i++) {
            group.cells[i].add(row.get(countAt + 1 + i), limits);
        }
        limits.check();
    }

    private MergedGroup newGroup(GroupKey key) {
        limits.addGroup();
        for (String name : key.names) {
            limits.addChars(name == null ? 0 : name.length());
        }
        return new MergedGroup(layout, key);
    }

    List<MergedGroup> sortedGroups() {
        List<MergedGroup> sorted = new ArrayList<>(groups.values());
        sorted.sort(Comparator.comparing(group -> group.key));
        return sorted;
    }

    /** Returns the fields for which no group has a value, although there are records. */
    Set<String> emptyFields() {
        Set<String> fields = new LinkedHashSet<>();
        if (isTrueOfAll(group -> group.count == 0)) {
            return fields;
        }
        for (String field : layout.groupBy()) {
            if (isTrueOfAll(group -> group.name(field).isEmpty())) {
                fields.add(field);
            }
        }
        for (RowLayout.Result result : layout.results()) {
            if (isTrueOfAll(group -> group.cell(result.kind(), result.field()).isEmpty())) {
                fields.add(result.field());
            }
        }
        return fields;
    }

    private boolean isTrueOfAll(Predicate<MergedGroup> test) {
        return groups.values().stream().allMatch(test);
    }
}
