package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.split.SplitRead;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark histogram}: shows how many records there are over time. */
@Command(
        name = "histogram",
        description = "show the number of records over time",
        footer = {
            "A count such as 10-25 was too expensive for one request. --exact counts on.",
            "",
            "  tidemark histogram packages --from 2026-05-20 --to 2026-05-21 --buckets 24",
            "  tidemark histogram packages --by month --from 2026 --zone Europe/Berlin",
            "  tidemark histogram app --where level=error --from -1d"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class HistogramCommand implements Runnable {
    private static final int BAR_WIDTH = 44;
    private static final String DATE = "uuuu-MM-dd";

    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(names = "--buckets", paramLabel = "N", description = "the number of bars (default 20)")
    int buckets = 20;

    @Option(
            names = "--by",
            paramLabel = "UNIT",
            description = "one bar for each minute, hour, day, week, month or year in --zone")
    Optional<Unit> unit = Optional.empty();

    @Mixin
    TextFilter filter;

    @Mixin
    ConditionOptions conditions;

    @Option(names = "--newest", description = "show the newest bar first")
    boolean newest;

    @Option(names = "--exact", description = "count to the end, however many requests it takes. A search always does")
    boolean exact;

    @Mixin
    ParallelOption parallel;

    @Mixin
    Listing listing;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    private final HeldBackWarning heldBack = new HeldBackWarning();

    enum Unit {
        MINUTE,
        HOUR,
        DAY,
        WEEK,
        MONTH,
        YEAR
    }

    @Override
    public void run() {
        if (unit.isPresent() && spec.commandLine().getParseResult().hasMatchedOption("--buckets")) {
            throw new ParameterException(
                    spec.commandLine(), "--by decides the number of bars, so it cannot have --buckets");
        }
        parallel.check();
        filter.check();
        conditions.check();
        List<JsonNode> rows = new ArrayList<>();
        Map<String, String> query = range.parameters(times);
        ApiClient api = connection.connect();
        SearchHints hints = new SearchHints(api, range.source, query, conditions);
        JsonNode histogram = count(api, query);
        histogram.path("data").forEach(rows::add);
        if (newest) {
            Collections.reverse(rows);
        }
        long largest = rows.stream()
                .mapToLong(row -> row.path("at_most").asLong())
                .max()
                .orElse(0);
        if (!listing.isTable()) {
            listing.print(rows);
        } else if (largest == 0) {
            Output.of(spec).println("No records.");
        } else {
            printBars(rows, largest);
        }
        if (histogram.has("next_page_token") && Terminal.showsErrors()) {
            spec.commandLine().getErr().println("Some counts are only bounds. --exact counts to the end.");
        }
        UncomparedWarning uncompared = new UncomparedWarning(conditions);
        uncompared.add(histogram);
        uncompared.print();
        heldBack.print(spec.commandLine().getErr());
        hints.print(largest > 0);
        if (largest == 0 && heldBack.isEmpty() && listing.isTable() && isSearch() && Terminal.showsErrors()) {
            hints.whyEmpty(filter).ifPresent(spec.commandLine().getErr()::println);
        }
    }

    private void printBars(List<JsonNode> rows, long largest) {
        // Where the clocks change, only the offset says which time is meant.
        boolean needsOffset = rows.stream()
                        .map(this::start)
                        .flatMap(start -> times.zone().getRules().getValidOffsets(start.toLocalDateTime()).stream())
                        .distinct()
                        .count()
                > 1;
        boolean needsMillis = unit.isEmpty()
                && rows.get(0).path("to").asLong() - rows.get(0).path("from").asLong() < 10_000;
        String moment = "uuuu-MM-dd HH:mm:ss" + (needsMillis ? ".SSS" : "") + (needsOffset ? "xxx" : "");
        listing.print(
                rows.stream()
                        .map(row -> bar(row, largest, label(start(row), moment)))
                        .toList(),
                "from",
                "records",
                "");
    }

    private ZonedDateTime start(JsonNode bucket) {
        return Instant.ofEpochMilli(bucket.path("from").asLong()).atZone(times.zone());
    }

    /** A bar that begins inside its unit is not named as the whole unit. */
    private String label(ZonedDateTime start, String moment) {
        boolean beginsDay = start.isEqual(start.toLocalDate().atStartOfDay(times.zone()));
        String pattern = unit.filter(any -> beginsDay)
                .map(by -> switch (by) {
                    case YEAR -> start.getDayOfYear() == 1 ? "uuuu" : DATE;
                    case MONTH -> start.getDayOfMonth() == 1 ? "uuuu-MM" : DATE;
                    case WEEK, DAY -> DATE;
                    case HOUR, MINUTE -> moment;
                })
                .orElse(moment);
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).format(start);
    }

    private boolean isSearch() {
        return !conditions.parameters().isEmpty() || filter.grep.isPresent();
    }

    private JsonNode count(ApiClient api, Map<String, String> query) {
        query.putAll(filter.parameters());
        query.putAll(unit.map(by -> Map.of(
                        "by",
                        by.name().toLowerCase(Locale.ROOT),
                        "zone",
                        times.zone().getId()))
                .orElseGet(() -> Map.of("buckets", Integer.toString(buckets))));
        query.putAll(conditions.parameters());
        String path = range.source.path() + "/histogram";
        int maxParallel = parallel.requests;
        try (Progress progress = new Progress(spec.commandLine().getErr())) {
            while (true) {
                ApiClient client = query.containsKey("page_token") ? api.patient() : api;
                JsonNode histogram = client.json(ApiCall.get(path, query));
                UncomparedWarning.requireDecimalMark(histogram);
                heldBack.add(histogram);
                if (!histogram.has("next_page_token") || (!isSearch() && !exact)) {
                    return histogram;
                }
                if (!query.containsKey("page_token")) {
                    KeyIndexHint.afterLongScan(api, range.source, conditions)
                            .ifPresent(spec.commandLine().getErr()::println);
                }
                if (SplitRead.isWorthIt(histogram, 0, Long.MAX_VALUE, maxParallel)) {
                    SplitProgress bytes =
                            new SplitProgress(progress, spec.commandLine().getErr());
                    Optional<JsonNode> counted = new HistogramSplits(api.withoutRetries(), path, query)
                            .count(
                                    histogram,
                                    parallel.requests,
                                    (sum, now) -> progress.show(() -> "counting: " + (total(histogram) + total(sum))
                                            + " records" + bytes.describe(now.get())));
                    if (counted.isPresent()) {
                        return counted.get();
                    }
                    maxParallel = 1;
                }
                query.put("page_token", histogram.path("next_page_token").asText());
                progress.show(() -> "counting: " + total(histogram) + " records");
            }
        }
    }

    private static long total(JsonNode histogram) {
        return histogram
                .path("data")
                .valueStream()
                .mapToLong(row -> row.path("at_least").asLong())
                .sum();
    }

    private static JsonNode bar(JsonNode bucket, long largest, String label) {
        long atLeast = bucket.path("at_least").asLong();
        long atMost = bucket.path("at_most").asLong();
        int certain = (int) Math.ceil((double) BAR_WIDTH * atLeast / largest);
        int possible = (int) Math.ceil((double) BAR_WIDTH * atMost / largest);
        return JsonNodeFactory.instance
                .objectNode()
                .put("from", label)
                .put("records", atLeast == atMost ? Long.toString(atLeast) : atLeast + "-" + atMost)
                .put("", "█".repeat(certain) + "░".repeat(possible - certain));
    }
}
