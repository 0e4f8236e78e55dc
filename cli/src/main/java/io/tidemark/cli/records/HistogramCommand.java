package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.ZoneOption;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code tidemark histogram}: shows how many records there are over time. */
@Command(
        name = "histogram",
        description = "show the number of records over time",
        footer = {
            "A count such as 10-25 was too expensive to find exactly. A shorter range helps.",
            "",
            "  tidemark histogram packages --from 2026-05-20 --to 2026-05-21 --buckets 24"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class HistogramCommand implements Runnable {
    private static final int BAR_WIDTH = 44;

    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(names = "--buckets", paramLabel = "N", description = "the number of bars (default 20)")
    int buckets = 20;

    @Mixin
    Listing listing;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        Map<String, String> query = range.parameters(times);
        query.put("buckets", Integer.toString(buckets));
        List<JsonNode> rows = new ArrayList<>();
        connection
                .connect()
                .json(ApiCall.get(range.source.path() + "/histogram", query))
                .path("data")
                .forEach(rows::add);
        if (!listing.isTable()) {
            listing.print(rows);
            return;
        }
        long largest = rows.stream()
                .mapToLong(row -> row.path("at_most").asLong())
                .max()
                .orElse(0);
        if (largest == 0) {
            Output.of(spec).println("No records.");
            return;
        }
        boolean needsMillis =
                rows.get(0).path("to").asLong() - rows.get(0).path("from").asLong() < 10_000;
        DateTimeFormatter time = DateTimeFormatter.ofPattern(
                        "uuuu-MM-dd HH:mm:ss" + (needsMillis ? ".SSS" : ""), Locale.ROOT)
                .withZone(times.zone());
        listing.print(rows.stream().map(row -> bar(row, largest, time)).toList(), "from", "records", "");
    }

    private static JsonNode bar(JsonNode bucket, long largest, DateTimeFormatter time) {
        long atLeast = bucket.path("at_least").asLong();
        long atMost = bucket.path("at_most").asLong();
        int certain = (int) Math.ceil((double) BAR_WIDTH * atLeast / largest);
        int possible = (int) Math.ceil((double) BAR_WIDTH * atMost / largest);
        return JsonNodeFactory.instance
                .objectNode()
                .put(
                        "from",
                        time.format(Instant.ofEpochMilli(bucket.path("from").asLong())))
                .put("records", atLeast == atMost ? Long.toString(atLeast) : atLeast + "-" + atMost)
                .put("", "█".repeat(certain) + "░".repeat(possible - certain));
    }
}
