package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.input.DurationConverter;
import io.tidemark.common.Bytes;
import io.tidemark.topic.TopicConfig;
import io.tidemark.wire.TableData;
import io.tidemark.wire.TableList;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark tables}. */
@Command(
        name = "tables",
        description = "copy topics into Iceberg tables, to query them in SQL",
        addMethodSubcommands = false,
        footer = {
            "  tidemark tables enable orders --columns 'id long, city string /to/city'",
            "  tidemark tables enable payments --from-schema",
            "  tidemark tables wait orders",
            "  tidemark tables describe orders"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TablesCommand implements Runnable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final String WHO_COPIES = "A local server updates tables during each maintenance run."
            + " On AWS, a function updates them, if the Terraform module's \"tables\" input is set.";

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    @Command(name = "list", description = "list the tables (default)")
    public void run() {
        listing.print(
                connection.connect().list("/tables", TableList.class),
                "topic_name",
                "state",
                "lag",
                "metadata_location",
                "last_error");
    }

    @Command(description = "show a table with its columns, and how to open it in DuckDB")
    void describe(@Parameters(paramLabel = "TOPIC") String topic) {
        TableData table = connection.connect().get(path(topic), TableData.class);
        listing.print(List.of(table), "table_name", "state", "lag", "missed_offsets", "metadata_location");
        if (!listing.isTable()) {
            return;
        }
        List<JsonNode> columns = new ArrayList<>();
        table.columns().forEach(column -> columns.add(WireJson.tree(column)));
        table.derivedColumns().forEach(column -> columns.add(WireJson.tree(column)));
        if (!columns.isEmpty()) {
            listing.note("");
            listing.printTrees(columns, "name", "type", "path");
        }
        listing.note("");
        int held = table.heldPartitions();
        if (held > 0) {
            listing.note("Data is held: retention or compaction is waiting for this table in " + held
                    + (held == 1 ? " partition" : " partitions") + ", for at most " + TopicConfig.TABLE_MAX_HOLD_MS
                    + ".");
        }
        if (!refused(table).isEmpty()) {
            listing.note("Spark cannot read these columns: " + refused(table) + ". "
                    + (table.repairing()
                            ? "A repair is replacing them."
                            : "To replace them: tidemark tables repair " + topic));
        }
        rowsWithError(table).ifPresent(listing::note);
        if (!table.lastError().isEmpty()) {
            listing.note("Last error: " + table.lastError());
        }
        listing.note(exists(table) ? howToOpen(table) : "The table has not been created yet. " + WHO_COPIES);
    }

    @Command(description = "start copying a topic into its table, or add columns")
    void enable(
            @Parameters(paramLabel = "TOPIC") String topic,
            @Option(
                            names = "--columns",
                            paramLabel = "COLUMNS",
                            description = "the complete list of typed columns, each as NAME TYPE [/PATH],"
                                    + " separated by commas. Types: string, long, double, decimal(P,S),"
                                    + " boolean, timestamp, timestamp(ZONE)")
                    Optional<String> columns,
            @Option(
                            names = "--from-schema",
                            description =
                                    "add a column for each field of values that have an Avro, Protobuf or JSON schema")
                    boolean fromSchema) {
        Map<String, String> configs = new HashMap<>(Map.of(TopicConfig.TABLE_ENABLE, "true"));
        columns.ifPresent(declaration -> configs.put(TopicConfig.TABLE_COLUMNS, declaration));
        if (fromSchema) {
            configs.put(TopicConfig.TABLE_SCHEMA, "true");
        }
        connection.connect().bytes(new ConfigChanges(configs, List.of()).callFor(ApiCall.topicPath(topic)));
        listing.say("Enabled the table of " + topic + ". The next table update copies its records.");
    }

    @Command(
            description = "stop copying, but keep the rows; asks for confirmation if retention or"
                    + " compaction could then delete records that have not been copied")
    void pause(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Confirmation confirmation) {
        ApiClient api = connection.connect();
        api.bytes(ApiCall.get(path(topic))); // fails if there is no table
        new ConfirmedChanges(api, topic)
                .configure(
                        new ConfigChanges(Map.of(TopicConfig.TABLE_ENABLE, "false"), List.of()),
                        () -> listing.say("Paused the table of " + topic + "."))
                .run(confirmation);
    }

    @Command(name = "wait", description = "wait until a table has all records that are currently in its topic")
    void await(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Patience patience) throws InterruptedException {
        Duration timeout = patience.timeout;
        ApiClient api = connection.connect();
        Instant end = Instant.now().plus(timeout);
        TableData table = api.get(path(topic), TableData.class);
        List<Long> goal = table.endOffsets();
        while (!exists(table) || !hasReached(table, goal)) {
            if (!table.state().is(TableData.State.ACTIVE)) {
                throw new CommandFailure(
                        ("Nothing is being copied, because the table is " + table.state() + ". " + table.lastError())
                                .strip());
            }
            if (Instant.now().isAfter(end)) {
                throw new CommandFailure("The table is still behind after " + timeout.toSeconds() + " s. "
                        + (table.lastError().isEmpty() ? WHO_COPIES : "Last error: " + table.lastError()));
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
            table = api.get(path(topic), TableData.class);
            if (goal.isEmpty()) {
                goal = table.endOffsets();
            }
        }
        if (!table.lastError().isEmpty()) {
            throw new CommandFailure("The table has caught up, but its last update failed: " + table.lastError());
        }
        long missed = table.missedOffsets();
        String content = missed == 0
                ? "The table has all records. "
                : "The table has caught up. Offsets that were deleted before they were copied: " + missed + ". ";
        listing.say(content + rowsWithError(table).map(note -> note + " ").orElse("") + howToOpen(table));
    }

    private static Optional<String> rowsWithError(TableData table) {
        if (table.rowsWithError() <= 0) {
            return Optional.empty();
        }
        return Optional.of("Rows with a value that does not match its column's type: " + table.rowsWithError()
                + ". See the kafka_error column for the reason.");
    }

    /** There are no offsets if a partition cannot be read. */
    private static boolean hasReached(TableData table, List<Long> goal) {
        if (table.lag() != null && table.lag() == 0) {
            return true;
        }
        List<Long> next = table.nextOffsets();
        return !goal.isEmpty()
                && next.size() >= goal.size()
                && IntStream.range(0, goal.size()).allMatch(partition -> next.get(partition) >= goal.get(partition));
    }

    @Command(description = "replace the columns that Spark cannot read, and keep their values")
    void repair(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Patience patience) throws InterruptedException {
        ApiClient api = connection.connect();
        Instant end = Instant.now().plus(patience.timeout);
        TableData before = api.get(path(topic), TableData.class);
        api.bytes(new ApiCall("POST", path(topic) + ":repair", Map.of(), Bytes.EMPTY, /* isRepeatable= */ true));
        TableData table = api.get(path(topic), TableData.class);
        while (table.repairing()) {
            if (Instant.now().isAfter(end)) {
                throw new CommandFailure("The repair has not finished after " + patience.timeout.toSeconds()
                        + " s. It continues in the next table updates. "
                        + (table.lastError().isEmpty() ? WHO_COPIES : "Last error: " + table.lastError()));
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
            table = api.get(path(topic), TableData.class);
        }
        sayNewNames(before, table);
        if (!refused(table).isEmpty()) {
            throw new CommandFailure(("Spark still cannot read " + refused(table) + ". " + table.lastError()).strip());
        }
        listing.say("Spark can read all columns in the table of " + topic + ".");
    }

    /** A reserved name gets an underscore, and a number if another column has that name. */
    private void sayNewNames(TableData before, TableData after) {
        List<String> added = new ArrayList<>();
        after.derivedColumns().forEach(column -> added.add(column.name()));
        before.derivedColumns().forEach(column -> added.remove(column.name()));
        for (TableData.RefusedColumn refused : before.refusedColumns()) {
            String old = refused.name();
            added.stream()
                    .filter(name -> name.matches(Pattern.quote(old) + "_(__\\d+)?"))
                    .forEach(name -> listing.say("Renamed " + old + " to " + name + "."));
        }
    }

    private static String refused(TableData table) {
        return table.refusedColumns().stream()
                .map(column -> column.name() + (column.reason().equals("TIME") ? " (type time)" : " (reserved name)"))
                .collect(Collectors.joining(", "));
    }

    @Command(description = "delete a table and all its rows; the topic and its configs are kept")
    void drop(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Confirmation confirmation) {
        confirmation.require(() -> "Delete the table of " + topic + " with all its rows?");
        connection.connect().bytes(ApiCall.delete(path(topic)));
        listing.say("Dropped the table of " + topic + ". The next table update deletes its files.");
    }

    private static String path(String topic) {
        return ApiCall.topicPath(topic) + "/table";
    }

    private static boolean exists(TableData table) {
        return table.metadataLocation() != null;
    }

    private static String howToOpen(TableData table) {
        return "Open it with: " + table.duckdbCommand();
    }

    /** The option of the commands that wait for runs. */
    static final class Patience {
        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "900",
                converter = Timeout.class,
                description = "how long to wait before failing, such as 90 or 5m (default 900)")
        Duration timeout;
    }

    /** A negative time has passed already. */
    static final class Timeout extends DurationConverter {
        Timeout() {
            super(Optional.of(ChronoUnit.SECONDS), LONGEST.negated(), LONGEST, "is not a time such as 90s or 5m");
        }
    }
}
