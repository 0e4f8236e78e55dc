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
    private static final String WHO_COPIES = "A local server copies at each maintenance run. On AWS, a function does"
            + " it, if the Terraform module has the input \"tables\".";

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    @Command(name = "list", description = "list the tables (default)")
    public void run() {
        listing.print(
                connection.connect().list("/tables"), "topic_name", "state", "lag", "metadata_location", "last_error");
    }

    @Command(description = "show a table with its columns, and how to open it in DuckDB")
    void describe(@Parameters(paramLabel = "TOPIC") String topic) {
        JsonNode table = connection.connect().json(ApiCall.get(path(topic)));
        listing.print(List.of(table), "table_name", "state", "lag", "missed_offsets", "metadata_location");
        if (!listing.isTable()) {
            return;
        }
        List<JsonNode> columns = new ArrayList<>();
        table.path("columns").forEach(columns::add);
        table.path("derived_columns").forEach(columns::add);
        if (!columns.isEmpty()) {
            listing.note("");
            listing.print(columns, "name", "type", "path");
        }
        listing.note("");
        int held = table.path("held_partitions").asInt();
        if (held > 0) {
            listing.note("Data is held: retention or compaction waits for this table in " + held
                    + (held == 1 ? " partition" : " partitions") + ", at most for " + TopicConfig.TABLE_MAX_HOLD_MS
                    + ".");
        }
        if (!refused(table).isEmpty()) {
            listing.note("Spark refuses these columns: " + refused(table) + ". "
                    + (isRepairing(table)
                            ? "A repair is replacing them."
                            : "To replace them: tidemark tables repair " + topic));
        }
        rowsWithError(table).ifPresent(listing::note);
        if (!error(table).isEmpty()) {
            listing.note("Last error: " + error(table));
        }
        listing.note(exists(table) ? howToOpen(table) : "The table is not created yet. " + WHO_COPIES);
    }

    @Command(description = "start to copy a topic, or add columns")
    void enable(
            @Parameters(paramLabel = "TOPIC") String topic,
            @Option(
                            names = "--columns",
                            paramLabel = "COLUMNS",
                            description = "all typed columns, each as NAME TYPE [/PATH], with commas between them."
                                    + " Types: string, long, double, decimal(P,S), boolean, timestamp,"
                                    + " timestamp(ZONE)")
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
        listing.say("Enabled the table of " + topic + ". The next run copies its records.");
    }

    @Command(
            description =
                    "stop copying, and keep the rows; asks if retention or compaction can then delete records that the table lacks")
    void pause(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Confirmation confirmation) {
        ApiClient api = connection.connect();
        api.json(ApiCall.get(path(topic))); // fails if there is no table
        new ConsentedChanges(api, topic)
                .configure(
                        new ConfigChanges(Map.of(TopicConfig.TABLE_ENABLE, "false"), List.of()),
                        () -> listing.say("Paused the table of " + topic + "."))
                .run(confirmation);
    }

    @Command(name = "wait", description = "wait until a table has the records that its topic has now")
    void await(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Patience patience) throws InterruptedException {
        Duration timeout = patience.timeout;
        ApiClient api = connection.connect();
        Instant end = Instant.now().plus(timeout);
        JsonNode table = api.json(ApiCall.get(path(topic)));
        JsonNode goal = table.path("end_offsets");
        while (!exists(table) || !hasReached(table, goal)) {
            String state = table.path("state").asText();
            if (!state.equals("ACTIVE")) {
                throw new CommandFailure(
                        ("Nothing is copied, because the table is " + state + ". " + error(table)).strip());
            }
            if (Instant.now().isAfter(end)) {
                throw new CommandFailure("The table is still behind after " + timeout.toSeconds() + " s. "
                        + (error(table).isEmpty() ? WHO_COPIES : "Last error: " + error(table)));
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
            table = api.json(ApiCall.get(path(topic)));
            goal = goal.isEmpty() ? table.path("end_offsets") : goal;
        }
        if (!error(table).isEmpty()) {
            throw new CommandFailure("The table has caught up, but its last run has failed: " + error(table));
        }
        long missed = table.path("missed_offsets").asLong();
        String content = missed == 0
                ? "The table has all records. "
                : "The table has caught up. Offsets that were deleted before a run copied them: " + missed + ". ";
        listing.say(content + rowsWithError(table).map(note -> note + " ").orElse("") + howToOpen(table));
    }

    private static Optional<String> rowsWithError(JsonNode table) {
        return Optional.of(table.path("rows_with_error").asLong())
                .filter(rows -> rows > 0)
                .map(rows -> "Rows with a value that does not fit: " + rows + ". The column kafka_error says why.");
    }

    /** There are no offsets if a partition cannot be read. */
    private static boolean hasReached(JsonNode table, JsonNode goal) {
        JsonNode next = table.path("next_offsets");
        return table.path("lag").asText().equals("0")
                || (!goal.isEmpty()
                        && IntStream.range(0, goal.size())
                                .allMatch(partition -> next.path(partition).asLong(-1)
                                        >= goal.path(partition).asLong()));
    }

    @Command(description = "replace the columns that Spark refuses, and keep their values")
    void repair(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Patience patience) throws InterruptedException {
        ApiClient api = connection.connect();
        Instant end = Instant.now().plus(patience.timeout);
        JsonNode before = api.json(ApiCall.get(path(topic)));
        api.bytes(new ApiCall("POST", path(topic) + ":repair", Map.of(), Bytes.EMPTY, /* isRepeatable= */ true));
        JsonNode table = api.json(ApiCall.get(path(topic)));
        while (isRepairing(table)) {
            if (Instant.now().isAfter(end)) {
                throw new CommandFailure(
                        "The repair is not finished after " + patience.timeout.toSeconds() + " s. Runs go on with it. "
                                + (error(table).isEmpty() ? WHO_COPIES : "Last error: " + error(table)));
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
            table = api.json(ApiCall.get(path(topic)));
        }
        sayNewNames(before, table);
        if (!refused(table).isEmpty()) {
            throw new CommandFailure(("Spark still refuses " + refused(table) + ". " + error(table)).strip());
        }
        listing.say("The table of " + topic + " has no column that Spark refuses.");
    }

    /** A reserved name gets an underscore, and a number if another column has that name. */
    private void sayNewNames(JsonNode before, JsonNode after) {
        List<String> added = new ArrayList<>(after.path("derived_columns").findValuesAsText("name"));
        added.removeAll(before.path("derived_columns").findValuesAsText("name"));
        for (String old : before.path("refused_columns").findValuesAsText("name")) {
            added.stream()
                    .filter(name -> name.matches(Pattern.quote(old) + "_(__\\d+)?"))
                    .forEach(name -> listing.say("Renamed " + old + " to " + name + "."));
        }
    }

    private static boolean isRepairing(JsonNode table) {
        return table.path("repairing").asBoolean();
    }

    private static String refused(JsonNode table) {
        return table.path("refused_columns")
                .valueStream()
                .map(column -> column.path("name").asText()
                        + (column.path("reason").asText().equals("TIME") ? " (type time)" : " (reserved name)"))
                .collect(Collectors.joining(", "));
    }

    @Command(description = "delete a table with all its rows; the topic and its configs stay")
    void drop(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Confirmation confirmation) {
        confirmation.require(() -> "Delete the table of " + topic + " with all its rows?");
        connection.connect().bytes(ApiCall.delete(path(topic)));
        listing.say("Dropped the table of " + topic + ". The next run deletes its files.");
    }

    private static String path(String topic) {
        return ApiCall.topicPath(topic) + "/table";
    }

    private static boolean exists(JsonNode table) {
        return table.hasNonNull("metadata_location");
    }

    private static String error(JsonNode table) {
        return table.path("last_error").asText();
    }

    private static String howToOpen(JsonNode table) {
        return "Open it with: " + table.path("duckdb_command").asText();
    }

    /** The option of the commands that wait for runs. */
    static final class Patience {
        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "900",
                converter = Timeout.class,
                description = "fail after this time, such as 90 or 5m (default 900)")
        Duration timeout;
    }

    /** A negative time has passed already. */
    static final class Timeout extends DurationConverter {
        Timeout() {
            super(Optional.of(ChronoUnit.SECONDS), LONGEST.negated(), LONGEST, "is not a time such as 90s or 5m");
        }
    }
}
