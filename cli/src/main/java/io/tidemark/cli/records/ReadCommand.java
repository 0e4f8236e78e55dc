package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command {@code tidemark read}: prints the records between two times. */
@Command(
        name = "read",
        description = "print exactly the records between two times, or from an offset",
        footer = {
            "  tidemark read packages --from 2026-05-20 --to 2026-05-21",
            "  tidemark read orders --from -1h --grep customer-41",
            "  tidemark read orders --key o-4711",
            "  tidemark read app --where level=error --newest -n 20",
            "  tidemark read games --where 'home=Peru or away=Peru' --fields home,away",
            "  tidemark read orders --from 09:00 --follow",
            "  tidemark read orders --partition 2 --offset 4711 --limit 1",
            "  tidemark read orders -o -5 -f",
            "  tidemark read orders -o @2026-05-20:1h",
            "  tidemark read orders --order partition > orders.jsonl"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ReadCommand implements Runnable {
    private static final int PAGE_RECORDS = 20_000;
    private static final Duration POLL_PAUSE = Duration.ofMillis(500);
    private static final TypedOffset START = new TypedOffset(TypedOffset.Origin.START, 0);
    private static final TypedOffset END = new TypedOffset(TypedOffset.Origin.END, 0);

    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(
            names = {"-o", "--offset"},
            paramLabel = "N",
            description =
                    "begin at this offset of one partition; or in each at start, end, or -5 for five before the end."
                            + " @TIME and @TIME:TIME stand for --from and --to")
    Optional<String> typedOffset = Optional.empty();

    @Option(
            names = {"-f", "--follow"},
            description = "go on with new records, until Ctrl-C or --limit")
    boolean follow;

    @Mixin
    TextFilter filter;

    @Mixin
    ConditionOptions conditions;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "N",
            description = "at most this many records")
    long limit = Long.MAX_VALUE;

    @Option(
            names = "--order",
            paramLabel = "time|partition",
            description = "mix the partitions by time (default), or read one after the other, which is faster")
    String order = "time";

    @Option(names = "--newest", description = "read each partition from its end backwards, newest records first")
    boolean newest;

    @Mixin
    RecordPrinter.FormatOption output;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    private final HeldBackWarning heldBack = new HeldBackWarning();
    private Optional<TypedOffset> offset = Optional.empty();
    private long gaps;
    private Optional<ReadRecord> previous = Optional.empty();
    private boolean hasRisen;
    private boolean hasScannedLong;

    @Override
    public void run() {
        filter.warnOfMistakes();
        conditions.warnOfMistakes();
        if (limit < 1) {
            throw new ParameterException(spec.commandLine(), "--limit must be 1 or more");
        }
        typedOffset.ifPresent(this::parseOffset);
        if (follow && range.hasEnd()) {
            throw new ParameterException(spec.commandLine(), "--follow has no end, so it cannot have --to");
        }
        if (newest && (follow || spec.commandLine().getParseResult().hasMatchedOption("--order"))) {
            throw new ParameterException(
                    spec.commandLine(), "--newest reads backwards, so it cannot have --follow or --order");
        }
        // The route of a partition has no conditions, and reads only forwards.
        boolean needsRange = isBackward() || !conditions.parameters().isEmpty();
        if (needsRange
                && offset.filter(first -> !first.equals(START) && !(follow && first.equals(END)))
                        .isPresent()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--key, --where, --filters and --newest cannot begin at an offset. Give a time, or -o end --follow");
        }
        RecordPrinter printer = output.printer(spec, times.zone());
        Map<String, String> selected = range.parameters(times);
        ApiClient api = connection.connect();
        SearchHints hints = new SearchHints(api, range.source, selected, conditions);
        long count;
        try {
            count = offset.isPresent() && !needsRange
                    ? readFrom(api, offset.get(), printer)
                    : readRange(api, selected, printer, hints);
        } finally {
            // A read that follows gets these records when their transaction has ended.
            if (!follow) {
                heldBack.print(spec.commandLine().getErr());
            }
        }
        hints.print(count > 0);
        printer.warnOfUnseenFields(spec.commandLine().getErr());
        if (count == 0 && heldBack.isEmpty() && Terminal.showsErrors()) {
            whyEmpty(hints).ifPresent(spec.commandLine().getErr()::println);
        }
        if (gaps > 0) {
            throw new CommandFailure("The output is not complete.");
        }
    }

    private void parseOffset(String typed) {
        if (typed.startsWith("@")) {
            range.useSpan(typed, spec, times);
            return;
        }
        try {
            offset = Optional.of(new TypedOffset.Converter().convert(typed));
        } catch (TypeConversionException e) {
            throw new ParameterException(spec.commandLine(), "--offset " + e.getMessage());
        }
    }

    private boolean isBackward() {
        return newest || order.equalsIgnoreCase("newest");
    }

    private Optional<String> whyEmpty(SearchHints hints) {
        if (offset.equals(Optional.of(END))) {
            return Optional.of("No records follow the end. --follow waits for new ones.");
        }
        return conditions.parameters().isEmpty() && (filter.grep.isEmpty() || offset.isPresent())
                ? filter.advice()
                        .or(() -> Optional.of("No records. \"tidemark histogram " + range.source.topic
                                + "\" shows when there are some."))
                : hints.whyEmpty(filter);
    }

    private long readFrom(ApiClient api, TypedOffset first, RecordPrinter printer) {
        Predicate<ReadRecord> selection = range.selection(times);
        List<PartitionTail> partitions = PartitionTail.of(api, range.source, filter);
        if (first.isAbsolute() && partitions.size() > 1) {
            throw new CommandFailure("Each partition has its own offsets, so --offset needs one --partition.");
        }
        partitions.forEach(partition -> partition.seek(first));
        heldBack.add(partitions);
        AtomicLong count = new AtomicLong();
        PartitionMixer mixer = new PartitionMixer(partitions, records -> {
            synchronized (printer) {
                List<ReadRecord> wanted = records.stream()
                        .filter(selection)
                        .limit(limit - count.get())
                        .toList();
                printer.print(wanted);
                return count.addAndGet(wanted.size()) < limit;
            }
        });
        if (mixer.readToEnds(!order.equalsIgnoreCase("partition")) && follow) {
            mixer.follow();
        }
        return count.get();
    }

    private long readRange(ApiClient api, Map<String, String> selected, RecordPrinter printer, SearchHints hints) {
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", newest ? "newest" : order);
        offset.filter(END::equals).ifPresent(end -> query.put("page_token", "latest"));
        selected.forEach(query::put);
        RecordPage.FORMATS.forEach(query::put);
        if (follow) {
            query.put("follow", true);
        }
        UncomparedWarning uncompared = new UncomparedWarning(conditions);
        Function<ApiCall, RecordPage> pages = printer.printsRawValues()
                ? call -> RecordPage.readRaw(api, call)
                : call -> RecordPage.parse(api.bytes(call));
        long count = 0;
        try (Progress progress = new Progress(spec.commandLine().getErr())) {
            Optional<CompletableFuture<RecordPage>> next = Optional.of(request(pages, query, limit, Duration.ZERO));
            while (next.isPresent()) {
                RecordPage page = CommandFailure.await(next.get());
                List<ReadRecord> records =
                        page.records().stream().limit(limit - count).toList();
                long read = count += records.size();
                Duration pause = page.fields().path("caught_up").asBoolean() ? POLL_PAUSE : Duration.ZERO;
                // The next page is on its way while this one is printed.
                next = Optional.ofNullable(page.fields().path("next_page_token").textValue())
                        .filter(token -> read < limit)
                        .map(token -> request(pages, query.put("page_token", token), limit - read, pause));
                progress.clear();
                uncompared.add(page.fields());
                heldBack.add(page.fields());
                // A read that follows has no end, and the next program of a pipe can end this one.
                if (!pause.isZero() || (read > 0 && !Terminal.showsOutput())) {
                    hints.print(read > 0);
                }
                printer.print(records);
                reportGaps(page.fields(), records);
                if (!hasScannedLong && next.isPresent() && pause.isZero() && records.size() < PAGE_RECORDS) {
                    hasScannedLong = true;
                    KeyIndexHint.afterLongScan(api, range.source, conditions)
                            .ifPresent(spec.commandLine().getErr()::println);
                }
                if (isBackward()) {
                    records.forEach(this::warnIfTimeRises);
                }
                if (!follow) {
                    progress.show(() -> "reading: " + read + " records");
                }
            }
        } finally {
            uncompared.print();
        }
        if (isBackward() && limit == 1) {
            previous.flatMap(answer -> newerBefore(answer, pages, query)).ifPresent(this::warnIfTimeRises);
        }
        return count;
    }

    /** One record cannot show that times rise. On sorted data, this looks only at the time that the read has searched. */
    private Optional<ReadRecord> newerBefore(ReadRecord answer, Function<ApiCall, RecordPage> pages, ObjectNode query) {
        ObjectNode newer = query.deepCopy()
                .put("order", "partition")
                .put("partition", answer.partition())
                .put(
                        "from",
                        Instant.ofEpochMilli(answer.timestampMs()).plusMillis(1).toString())
                .without("page_token");
        try {
            return CommandFailure.await(request(pages, newer, 1, Duration.ZERO)).records().stream()
                    .findFirst()
                    .filter(found -> found.offset() < answer.offset());
        } catch (CommandFailure onlyAWarningIsLost) {
            return Optional.empty();
        }
    }

    private void warnIfTimeRises(ReadRecord record) {
        if (!hasRisen
                && previous.filter(last -> last.timestampMs() < record.timestampMs())
                        .isPresent()) {
            hasRisen = true;
            spec.commandLine()
                    .getErr()
                    .println("tidemark: partition " + record.partition() + " is not sorted by time: offset "
                            + record.offset() + " has a later time than a record that --newest puts before it."
                            + " --newest begins with the record that was written last, whatever its time is.");
        }
        previous = Optional.of(record);
    }

    private CompletableFuture<RecordPage> request(
            Function<ApiCall, RecordPage> pages, ObjectNode query, long recordsLeft, Duration pause) {
        Function<Map<String, String>, RecordPage> read = search -> {
            ObjectNode body = query.deepCopy()
                    .put("limit", filter.isInApi() ? Math.min(recordsLeft, PAGE_RECORDS) : PAGE_RECORDS);
            search.forEach(body::put);
            return conditions.call(selected -> {
                selected.forEach(body::put);
                return pages.apply(range.source.read(body));
            });
        };
        return CompletableFuture.supplyAsync(
                () -> filter.read(read), CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void reportGaps(JsonNode page, List<ReadRecord> records) {
        List<String> found = new ArrayList<>();
        for (JsonNode lost : page.path("lost")) {
            found.add("partition " + lost.path("partition_id") + ": the offsets from " + lost.path("from_offset")
                    + " to " + lost.path("to_offset") + " were deleted during the read");
        }
        records.stream()
                .filter(record -> record.flags().contains("too_large"))
                .forEach(record -> found.add("partition " + record.partition() + ": the record at offset "
                        + record.offset() + " is too large for HTTP. Read it with a Kafka client."));
        found.forEach(gap -> spec.commandLine().getErr().println("tidemark: " + gap));
        gaps += found.size();
    }
}
