package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.table.TableStatus;
import io.tidemark.topic.TableColumn;
import java.util.List;

/** Writes the JSON of tables. */
public final class TableJson {
    private final String clusterId;

    public TableJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public ObjectNode list(List<TableStatus> tables) {
        return RestResourcePathAndName.cluster(clusterId)
                .page("tables", "KafkaTableList", tables.stream().map(this::table), "topic_name");
    }

    public ObjectNode table(TableStatus table) {
        ObjectNode json = RestResourcePathAndName.topic(clusterId, table.topic())
                .part("table")
                .describe("KafkaTable")
                .put("cluster_id", clusterId)
                .put("topic_name", table.topic().value())
                .put("table_name", table.name())
                .put("state", table.state().name())
                .put("metadata_location", table.metadataLocation().orElse(null))
                .put("lag", table.lag().orElse(null))
                .put("missed_offsets", table.missedOffsets())
                .put("rows_with_error", table.rowsWithError())
                .put("held_partitions", table.heldPartitions())
                .put("last_error", table.error().orElse(""))
                .put(
                        "duckdb_command",
                        table.metadataLocation()
                                .map(location -> duckDbCommand(table, location))
                                .orElse(null));
        ArrayNode columns = json.putArray("columns");
        for (TableColumn column : table.columns().list()) {
            columns.addObject()
                    .put("name", column.name())
                    .put("type", column.typeName())
                    .put("path", column.pointer());
        }
        ArrayNode derived = json.putArray("derived_columns");
        table.derivedColumns()
                .forEach((name, type) -> derived.addObject().put("name", name).put("type", type));
        json.put("repairing", table.refusedColumns().repairRequestedAt().isPresent());
        ArrayNode refused = json.putArray("refused_columns");
        table.refusedColumns()
                .reasons()
                .forEach((name, reason) -> refused.addObject().put("name", name).put("reason", reason));
        table.nextOffsets().forEach(json.putArray("next_offsets")::add);
        table.endOffsets().forEach(json.putArray("end_offsets")::add);
        return json;
    }

    /** Returns a line for a shell, which opens DuckDB with a view that has the name of the table. */
    private static String duckDbCommand(TableStatus table, String metadata) {
        if (metadata.startsWith("s3://")) {
            return "duckdb -cmd "
                    + shellWord("CREATE SECRET (TYPE s3, PROVIDER credential_chain); CREATE VIEW \"" + table.name()
                            + "\" AS FROM iceberg_scan('" + metadata.replace("'", "''") + "')");
        }
        String folder = metadata.replaceFirst("^file:(//)?", "").replaceFirst("metadata/[^/]*$", "");
        return "duckdb -init " + shellWord(folder + "view.sql");
    }

    private static String shellWord(String text) {
        return text.matches("[A-Za-z0-9_./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
