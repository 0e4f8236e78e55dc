package io.tidemark.layout;

import static java.util.stream.Collectors.joining;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Stores a {@link StoredTable}. The item has the partition key {@code L}, and the table's name as sort key. */
public final class TableItem {
    public static final String PARTITION_KEY = "L";
    private static final String TOPIC = "topic";
    private static final AttributePath TOPIC_ID = AttributePath.of("id");
    private static final AttributePath CREATED = AttributePath.of("created");
    private static final AttributePath DROPPING = AttributePath.of("dropping");
    private static final AttributePath METADATA = AttributePath.of("metadata");
    private static final String NEXT = "next";
    private static final String COLUMNS = "columns";
    private static final String MISSED = "missed";
    private static final AttributePath ERROR = AttributePath.of("error");

    /** A line for each column, with its name, a space and its type. Absent if there is no such column. */
    private static final AttributePath DERIVED = AttributePath.of("derived");

    /** The same for the columns that Spark refuses, each with its reason. */
    private static final AttributePath REFUSED = AttributePath.of("refused");

    /** When a user has asked for a repair, in epoch milliseconds. Absent if none is due. */
    private static final AttributePath REPAIR = AttributePath.of("repair");

    /** The number of rows with a note in {@code kafka_error}. Absent if there is none. */
    private static final AttributePath ERROR_ROWS = AttributePath.of("errorRows");

    private static final AttributePath OBSTACLE = AttributePath.of("obstacle");

    private TableItem() {}

    public static ItemKey key(TopicName topic) {
        return new ItemKey(PARTITION_KEY, StoredTable.nameFor(topic));
    }

    /** Returns the query for all tables, in the order of their names. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(PARTITION_KEY, "0", "~", limit);
    }

    /** Returns the conditions that this table is still stored, and that nobody has dropped it since it was read. */
    public static List<ItemCondition> unchangedConditions(StoredTable table) {
        return List.of(
                ItemCondition.equal(TOPIC_ID, ItemValue.of(table.topicId().toString())),
                ItemCondition.equal(CREATED, ItemValue.of(table.createdAt().toEpochMilli())),
                ItemCondition.equal(DROPPING, ItemValue.of(table.dropping() ? 1 : 0)));
    }

    /** Returns the conditions of a report. It replaces the item, so it must not miss a request for a repair. */
    public static List<ItemCondition> reportConditions(StoredTable table) {
        ItemCondition sameRequest = table.progress()
                .refusedColumns()
                .repairRequestedAt()
                .map(time -> ItemCondition.equal(REPAIR, ItemValue.of(time.toEpochMilli())))
                .orElse(ItemCondition.absent(REPAIR));
        return Stream.concat(unchangedConditions(table).stream(), Stream.of(sameRequest))
                .toList();
    }

    /** Returns the update that asks for a repair, unless one is due already. */
    public static ItemUpdate repair(StoredTable table, Instant now) {
        ItemUpdate.Builder update = ItemUpdate.builder().when(ItemCondition.absent(REPAIR));
        unchangedConditions(table).forEach(update::when);
        return update.set(REPAIR, ItemValue.of(now.toEpochMilli())).build();
    }

    /** Returns the update that asks the next run to remove this table. */
    public static ItemUpdate drop(StoredTable table) {
        ItemUpdate.Builder update = ItemUpdate.builder();
        unchangedConditions(table).forEach(update::when);
        return update.set(DROPPING, ItemValue.of(1)).build();
    }

    public static Item encode(StoredTable table) {
        TableProgress progress = table.progress();
        ItemBuilder item = new ItemBuilder()
                .set(TOPIC, ItemValue.of(table.topic().value()))
                .set(TOPIC_ID, ItemValue.of(table.topicId().toString()))
                .set(CREATED, ItemValue.of(table.createdAt().toEpochMilli()))
                .set(DROPPING, ItemValue.of(table.dropping() ? 1 : 0))
                .set(NEXT, ItemValue.of(text(progress.nextOffsets())))
                .set(COLUMNS, ItemValue.of(progress.columns().toString()))
                .set(MISSED, ItemValue.of(progress.missedOffsets()));
        progress.metadataLocation().ifPresent(location -> item.set(METADATA, ItemValue.of(location)));
        progress.error().ifPresent(error -> item.set(ERROR, ItemValue.of(error)));
        progress.obstacle().ifPresent(obstacle -> item.set(OBSTACLE, ItemValue.of(obstacle)));
        setColumns(item, DERIVED, progress.derivedColumns());
        setColumns(item, REFUSED, progress.refusedColumns().reasons());
        progress.refusedColumns()
                .repairRequestedAt()
                .ifPresent(time -> item.set(REPAIR, ItemValue.of(time.toEpochMilli())));
        if (progress.rowsWithError() > 0) {
            item.set(ERROR_ROWS, ItemValue.of(progress.rowsWithError()));
        }
        return item.build();
    }

    private static void setColumns(ItemBuilder item, AttributePath attribute, Map<String, String> columns) {
        if (!columns.isEmpty()) {
            String lines = columns.entrySet().stream()
                    .map(column -> column.getKey() + " " + column.getValue())
                    .collect(joining("\n"));
            item.set(attribute, ItemValue.of(lines));
        }
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static StoredTable decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("table " + key.sortKey(), item);
        TableColumns columns = TableColumns.parse(attributes.text(COLUMNS))
                .orElseThrow(_ -> attributes.damaged(COLUMNS, "a declaration of columns"));
        try {
            return new StoredTable(
                    new TopicName(attributes.text(TOPIC)),
                    TopicId.parse(attributes.text(TOPIC_ID.attribute())),
                    Instant.ofEpochMilli(attributes.number(CREATED)),
                    attributes.number(DROPPING) != 0,
                    new TableProgress(
                            attributes.optionalText(METADATA),
                            offsets(attributes.text(NEXT)),
                            columns,
                            attributes.number(MISSED),
                            attributes.optionalText(ERROR),
                            columnsOf(attributes, DERIVED),
                            new RefusedColumns(
                                    columnsOf(attributes, REFUSED),
                                    item.attribute(REPAIR.attribute())
                                            .map(_ -> Instant.ofEpochMilli(attributes.number(REPAIR)))),
                            attributes.numberOrZero(ERROR_ROWS.attribute()),
                            attributes.optionalText(OBSTACLE)));
        } catch (IllegalArgumentException e) {
            throw new UnreadableItemException(attributes.name() + ": " + e.getMessage());
        }
    }

    private static Map<String, String> columnsOf(AttributeReader attributes, AttributePath attribute) {
        Map<String, String> columns = new HashMap<>();
        attributes.optionalText(attribute).orElse("").lines().forEach(line -> {
            String[] nameAndType = line.split(" ", 2);
            if (nameAndType.length != 2) {
                throw attributes.damaged(attribute.attribute(), "a list of columns");
            }
            columns.put(nameAndType[0], nameAndType[1]);
        });
        return columns;
    }

    static String text(List<Long> offsets) {
        return offsets.stream().map(String::valueOf).collect(joining(","));
    }

    static List<Long> offsets(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(Long::valueOf).toList();
    }
}
