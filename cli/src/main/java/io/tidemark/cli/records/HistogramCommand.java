package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitPages;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import io.tidemark.wire.ReadProgress;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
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
            "A count such as 10-25 is a range, because an exact count would take more than one"
                    + " request. Use --exact to get it.",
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
            converter = BucketWidth.Converter.class,
            description = "one bar for each " + BucketWidth.DESCRIPTION + ", in the time zone of --zone")
    Optional<BucketWidth> by = Optional.empty();

    @Mixin
    TextFilter filter;

    @Mixin
    ConditionOptions conditions;

    @Option(names = "--newest", description = "show the newest bar first")
    boolean newest;

    @Option(names = "--exact", description = "count exactly, however many requests it takes. A search is always exact")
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

    @Override
    public void run() {
        if (by.isPresent() && spec.commandLine().getParseResult().hasMatchedOption("--buckets")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--by cannot be combined with --buckets, because it determines the number of bars");
        }
        parallel.check();
        filter.check();
        conditions.check();

        Map<String, String> query = range.parameters(times);
        ApiClient api = connection.connect();
        SearchHints hints = new SearchHints(api, range.source, query, filter, conditions);
        ReadProgress histogram = count(api, query);
        List<HistogramBucket> counted = HistogramSum.bucketsOf(histogram);
        List<HistogramBucket> rows = newest ? counted.reversed() : counted;
        long largest = rows.stream().mapToLong(HistogramBucket::atMost).max().orElse(0);
        if (!listing.isTable()) {
            listing.print(rows);
        } else if (largest == 0) {
            Output.of(spec).println("No records.");
        } else {
            printBars(rows, largest);
        }
        if (histogram.nextPageToken().isPresent() && Terminal.showsErrors()) {
            spec.commandLine().getErr().println("Some counts are only ranges. For exact counts, use --exact.");
        }
        UncomparedWarning uncompared = new UncomparedWarning(conditions);
        uncompared.add(histogram);
        uncompared.print();
        heldBack.print(spec.commandLine().getErr());
        hints.print(largest > 0);
        if (largest == 0 && heldBack.isEmpty() && listing.isTable() && isSearch() && Terminal.showsErrors()) {
            hints.whyEmpty().ifPresent(spec.commandLine().getErr()::println);
        }
        uncompared.requireParsed(UncomparedWarning.INCOMPLETE);
    }

    private void printBars(List<HistogramBucket> rows, long largest) {
        // Where the clocks change, only the offset says which time is meant.
        boolean needsOffset = rows.stream()
                        .map(this::start)
                        .flatMap(start -> times.zone().getRules().getValidOffsets(start.toLocalDateTime()).stream())
                        .distinct()
                        .count()
                > 1;
        boolean needsMillis = by.map(width -> width.unit() == ChronoUnit.MILLIS)
                .orElseGet(() -> rows.get(0).to() - rows.get(0).from() < 10_000);
        String moment = "uuuu-MM-dd HH:mm:ss" + (needsMillis ? ".SSS" : "") + (needsOffset ? "xxx" : "");
        listing.printTrees(
                rows.stream()
                        .map(row -> bar(row, largest, label(start(row), moment)))
                        .toList(),
                "from",
                "records",
                "");
    }

    private ZonedDateTime start(HistogramBucket bucket) {
        return Instant.ofEpochMilli(bucket.from()).atZone(times.zone());
    }

    /** A bar that begins inside its unit is not named as the whole unit. */
    private String label(ZonedDateTime start, String moment) {
        boolean beginsDay = start.isEqual(start.toLocalDate().atStartOfDay(times.zone()));
        ChronoUnit unit = beginsDay && by.isPresent() ? by.get().unit() : ChronoUnit.SECONDS;
        String pattern = switch (unit) {
            case YEARS -> start.getDayOfYear() == 1 ? "uuuu" : DATE;
            case MONTHS -> start.getDayOfMonth() == 1 ? "uuuu-MM" : DATE;
            case WEEKS, DAYS -> DATE;
            default -> moment;
        };
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).format(start);
    }

    private boolean isSearch() {
        return !conditions.parameters().isEmpty() || filter.isSearch();
    }

    private ReadProgress count(ApiClient api, Map<String, String> query) {
        query.putAll(filter.parameters());
        query.putAll(
                by.map(width -> Map.of("by", width.text(), "zone", times.zone().getId()))
                        .orElseGet(() -> Map.of("buckets", Integer.toString(buckets))));
        query.putAll(conditions.parameters());
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        query.forEach(request::put);
        Page page = fetchInChain(api, request);
        if (page.isLast() || (!isSearch() && !exact)) {
            return page.fields();
        }
        PrintWriter err = spec.commandLine().getErr();
        KeyIndexHint.afterLongScan(api, range.source, conditions).ifPresent(err::println);
        HistogramSum ofSplits = new HistogramSum(HistogramSum.bucketsOf(page.fields()));
        SplitPages.Route route = (next, headers) -> fetch(api.withoutRetries(), next, headers);
        try (Progress progress = new Progress(err);
                SplitPages splits = new SplitPages(api, route, /* isAggregation= */ true, parallel.requests)) {
            SplitProgress bytes = new SplitProgress(progress, err);
            long ofChain = 0;
            while (!page.isLast()) {
                ofChain = Math.max(ofChain, total(page.fields()));
                long counted = ofChain + total(ofSplits.sum());
                progress.show(() -> "counting: " + counted + " records"
                        + splits.progress().map(bytes::describe).orElse(""));
                splits.offer(page, request.put("page_token", page.nextToken().orElseThrow()), Map.of(), Long.MAX_VALUE);
                page = splits.next(Long.MAX_VALUE).orElseGet(() -> fetchInChain(api.patient(), request));
                page.lastResponses().forEach(ofSplits::add);
            }
        }
        return page.lastResponses().isEmpty() ? page.fields() : ofSplits.sum();
    }

    private Page fetchInChain(ApiClient api, ObjectNode request) {
        Page page = fetch(api, request, Map.of());
        heldBack.add(page.heldBack());
        return page;
    }

    private Page fetch(ApiClient api, ObjectNode request, Map<String, String> headers) {
        Map<String, String> query = new LinkedHashMap<>();
        request.forEachEntry((name, value) -> query.put(name, value.asText()));
        byte[] answer =
                api.bytes(ApiCall.get(range.source.path() + "/histogram", query).withHeaders(headers));
        // Until it is parsed, the tree of the buckets is much larger than their text.
        return new Page(api.parse(answer, HistogramData.class), List.of(), 4L * answer.length);
    }

    private static long total(ReadProgress histogram) {
        return HistogramSum.bucketsOf(histogram).stream()
                .mapToLong(HistogramBucket::atLeast)
                .sum();
    }

    private static JsonNode bar(HistogramBucket bucket, long largest, String label) {
        long atLeast = bucket.atLeast();
        long atMost = bucket.atMost();
        int certain = (int) Math.ceil((double) BAR_WIDTH * atLeast / largest);
        int possible = (int) Math.ceil((double) BAR_WIDTH * atMost / largest);
        return JsonNodeFactory.instance
                .objectNode()
                .put("from", label)
                .put("records", atLeast == atMost ? Long.toString(atLeast) : atLeast + "-" + atMost)
                .put("", "█".repeat(certain) + "░".repeat(possible - certain));
    }
}
