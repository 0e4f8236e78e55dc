package io.tidemark.ops.audit;

import io.tidemark.layout.SchemaGuidItem;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.SubjectItem;
import io.tidemark.registry.subject.Subject;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Checks that the items of the schema registry can be read, and that each id in them has its schema. */
final class RegistryAudit {
    private static final int ITEMS_PER_QUERY = 1_000;

    private final ItemStore items;
    private final AuditReportBuilder findings;
    private final Set<ItemKey> schemas = new HashSet<>();

    RegistryAudit(ItemStore items, AuditReportBuilder findings) {
        this.items = items;
        this.findings = findings;
    }

    void check() {
        new ItemIterator(items, SchemaItem.newestFirst(ITEMS_PER_QUERY)).forEachRemaining(entry -> {
            schemas.add(entry.key());
            findings.decode(where(entry.key()), () -> SchemaItem.decode(entry.key(), entry.item()));
        });
        checkIds(SchemaGuidItem.range(ITEMS_PER_QUERY), (key, item) -> Stream.of(SchemaGuidItem.decode(key, item)));
        checkIds(
                SubjectItem.range(ITEMS_PER_QUERY),
                (key, item) -> SubjectItem.decode(key, item).subject().versions().stream()
                        .flatMap(version -> Stream.concat(Stream.of(version.id()), version.referencedIds().stream())));
        ItemKey global = SubjectItem.key(Subject.GLOBAL);
        items.get(global).ifPresent(item -> findings.decode(where(global), () -> SubjectItem.decode(global, item)));
    }

    private void checkIds(ItemRangeQuery range, BiFunction<ItemKey, Item, Stream<Integer>> idsOf) {
        new ItemIterator(items, range)
                .forEachRemaining(entry -> findings.decode(
                                where(entry.key()), () -> idsOf.apply(entry.key(), entry.item()))
                        .orElseGet(Stream::empty)
                        .distinct()
                        .filter(id -> !exists(SchemaItem.key(id)))
                        .forEach(id -> findings.add(
                                AuditRule.SCHEMA_EXISTS, where(entry.key()), "schema " + id + " is missing")));
    }

    /** Reads again, because the schema may have been registered during the audit. */
    private boolean exists(ItemKey schema) {
        return schemas.contains(schema) || items.get(schema).isPresent();
    }

    private static String where(ItemKey key) {
        return "registry item " + key.partitionKey() + " " + key.sortKey();
    }
}
