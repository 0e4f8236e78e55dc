package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.TableItem;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumn;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import java.util.Map;
import java.util.Optional;

/** The rules for the table configs that depend on the store or on earlier values. Thread-safe. */
final class TableConfigRules {
    private final ItemStore items;

    TableConfigRules(ItemStore items) {
        this.items = items;
    }

    /** Returns the new topic, or INVALID_CONFIG. */
    ResultOrError<Topic> checkNew(Topic topic) {
        return checkChange(topic.withConfig(TopicConfig.DEFAULTS), topic.config())
                .map(_ -> topic);
    }

    /** Returns {@code wanted}, or INVALID_CONFIG. Reads the store only if a table config changes. */
    ResultOrError<TopicConfig> checkChange(Topic topic, TopicConfig wanted) {
        TopicConfig current = topic.config();
        if (!wanted.tableColumns().equals(current.tableColumns())) {
            Optional<String> refusal = refusalOf(topic, wanted.tableColumns());
            if (refusal.isPresent()) {
                return invalid(refusal.get());
            }
        }
        if (wanted.isTableEnabled() && !current.isTableEnabled()) {
            // An earlier topic with the same name is no reason to refuse: tests and tools recreate their topics.
            Optional<StoredTable> other =
                    liveTable(topic).filter(table -> !table.topic().equals(topic.name()));
            if (other.isPresent()) {
                return invalid("The Iceberg table name " + other.get().name() + " is already used by the topic "
                        + other.get().topic() + ". Drop that table, or use a topic with a different name.");
            }
        }
        return ResultOrError.of(wanted);
    }

    private Optional<String> refusalOf(Topic topic, TableColumns wanted) {
        Optional<StoredTable> table = liveTable(topic).filter(found -> found.belongsTo(topic));
        Map<String, String> derived =
                table.map(found -> found.progress().derivedColumns()).orElse(Map.of());
        // If the table is enabled, a run may be creating it right now.
        boolean hasTable = table.isPresent() || topic.config().isTableEnabled();
        // A run can derive a column while a user declares it. The user must be able to take that declaration back.
        Optional<TableColumn> lost = wanted.firstNotKept(topic.config().tableColumns())
                .filter(column -> hasTable && !clashes(column, derived));
        if (lost.isPresent()) {
            return Optional.of("The table's column '" + lost.get() + "' cannot be changed, moved or removed. Add new"
                    + " columns at the end of " + TopicConfig.TABLE_COLUMNS + ", or drop the table first.");
        }
        return wanted.list().stream()
                .filter(column -> clashes(column, derived))
                .findFirst()
                .map(column -> "The Iceberg table already has a column " + column.name() + " of type "
                        + derived.get(column.name())
                        + ". Declare your column with a different name and a path, or drop the table first.");
    }

    private static boolean clashes(TableColumn column, Map<String, String> derived) {
        String type = column.withoutZone().typeName();
        return !derived.getOrDefault(column.name(), type).equals(type);
    }

    private Optional<StoredTable> liveTable(Topic topic) {
        ItemKey key = TableItem.key(topic.name());
        return items.get(key).map(item -> TableItem.decode(key, item)).filter(table -> !table.dropping());
    }

    private static ResultOrError<TopicConfig> invalid(String message) {
        return ResultOrError.failure(KafkaError.INVALID_CONFIG, message);
    }
}
