package io.tidemark.api.json;

import io.tidemark.table.TableStatus;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.TableColumnData;
import io.tidemark.wire.TableData;
import io.tidemark.wire.TableList;
import java.util.List;

/** Writes the JSON of tables. */
public final class TableJson {
    private final String clusterId;

    public TableJson(String clusterId) {
        this.clusterId = clusterId;
    }

    public TableList list(List<TableStatus> tables) {
        return RestResourcePathAndName.cluster(clusterId)
                .page("tables", tables.stream().map(this::table), TableData::topicName, TableList::new);
    }

    public TableData table(TableStatus table) {
        return new TableData(
                RestResourcePathAndName.topic(clusterId, table.topic())
                        .part("table")
                        .metadata(),
                clusterId,
                table.topic().value(),
                table.name(),
                OpenEnum.of(state(table)),
                table.metadataLocation().orElse(null),
                table.lag().orElse(null),
                table.missedOffsets(),
                table.rowsWithError(),
                table.heldPartitions(),
                table.error().orElse(""),
                table.metadataLocation()
                        .map(location -> duckDbCommand(table, location))
                        .orElse(null),
                table.columns().list().stream()
                        .map(column -> new TableColumnData(column.name(), column.typeName(), column.pointer()))
                        .toList(),
                table.derivedColumns().entrySet().stream()
                        .map(column -> new TableData.DerivedColumn(column.getKey(), column.getValue()))
                        .toList(),
                table.refusedColumns().repairRequestedAt().isPresent(),
                table.refusedColumns().reasons().entrySet().stream()
                        .map(column -> new TableData.RefusedColumn(column.getKey(), column.getValue()))
                        .toList(),
                table.nextOffsets(),
                table.endOffsets());
    }

    private static TableData.State state(TableStatus table) {
        return switch (table.state()) {
            case ACTIVE -> TableData.State.ACTIVE;
            case PAUSED -> TableData.State.PAUSED;
            case BLOCKED -> TableData.State.BLOCKED;
            case TOPIC_DELETED -> TableData.State.TOPIC_DELETED;
            case DROPPING -> TableData.State.DROPPING;
        };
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
