package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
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
            "  tidemark read orders --order partition > orders.jsonl",
            "  tidemark read orders --from -1d --grep refund --cursor-file refunds.cursor >> refunds.jsonl"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ReadCommand implements Runnable {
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

    @Option(
            names = "--cursor-file",
            paramLabel = "FILE",
            description = "save the place in this file, so that the same command goes on there")
    Optional<Path> cursorFile = Optional.empty();

    @Mixin
    ParallelOption parallel;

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
        parallel.check();
        if (cursorFile.isPresent() && (typedOffset.isPresent() || isBackward() || range.source.uncommitted)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--cursor-file goes on with later committed records, so it cannot have --offset, --newest or --uncommitted");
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
        if (cursorFile.isEmpty()) {
            read(range.parameters(times), printer, needsRange, Optional.empty());
        } else {
            try (ReadPlace place = new ReadPlace(cursorFile.get(), typedSelection(), () -> range.parameters(times))) {
                resume(place, printer);
            }
        }
        if (gaps > 0) {
            throw new CommandFailure("The output is not complete.");
        }
    }

    /** Returns the options that decide the records and their order, as they were typed. */
    private Map<String, String> typedSelection() {
        Map<String, String> typed = new LinkedHashMap<>();
        typed.put("topic", range.source.topic);
        typed.put("--from", range.from.orElse(""));
        typed.put("--to", range.to.orElse(""));
        boolean hasZone = (range.from.isPresent() || range.to.isPresent())
                && spec.commandLine().getParseResult().hasMatchedOption("--zone");
        typed.put("--zone", hasZone ? times.zone().getId() : "");
        typed.put("--partition", new TreeSet<>(range.source.partitions).toString());
        typed.put("--order", order.toLowerCase(Locale.ROOT));
        Map<String, String> search = new TreeMap<>(filter.parameters());
        search.putAll(conditions.parameters());
        typed.put(
                "search",
                search.isEmpty()
                        ? ""
                        : JsonNodeFactory.instance.pojoNode(search).toString());
        return typed;
    }

    private void resume(ReadPlace place, RecordPrinter printer) {
        if (place.isFinished()) {
            if (Terminal.showsErrors()) {
                spec.commandLine().getErr().println("This read has ended. To read again, delete " + place.name() + ".");
            }
            return;
        }
        if (place.hasPrinted() && !AppendedOutput.isEmptyFile()) {
            printer.continueOutput();
        }
        if (place.isResumed() && !printer.printsRawValues() && AppendedOutput.endsInsideALine()) {
            spec.commandLine()
                    .getErr()
                    .println("tidemark: the output file ends inside a line. Delete that line; its record comes again.");
            Output.of(spec).line("");
        }
        try {
            read(place.range(), printer, /* needsRange= */ true, Optional.of(place));
        } catch (ApiRefusal e) {
            String advice = "Leave it out to start again.";
            String message = String.valueOf(e.getMessage());
            throw message.contains("page token")
                    ? new CommandFailure(message.replace(advice, "").strip() + " That token is in " + place.name()
                            + ". Delete this file to start again.")
                    : e;
        }
    }

    private void read(
            Map<String, String> selected, RecordPrinter printer, boolean needsRange, Optional<ReadPlace> place) {
        ApiClient api = connection.connect();
        SearchHints hints = new SearchHints(api, range.source, selected, conditions);
        // The hints explain a whole answer, and a later run has only a part.
        Optional<SearchHints> firstHints = Optional.of(hints)
                .filter(any -> place.filter(ReadPlace::isResumed).isEmpty());
        long count;
        try {
            count = offset.isPresent() && !needsRange
                    ? readFrom(api, offset.get(), printer)
                    : readRange(api, selected, printer, firstHints, place);
        } finally {
            // A read that follows gets these records when their transaction has ended.
            if (!follow) {
                heldBack.print(spec.commandLine().getErr());
            }
        }
        firstHints.ifPresent(own -> own.print(count > 0));
        printer.warnOfUnseenFields(spec.commandLine().getErr());
        if (count == 0 && heldBack.isEmpty() && Terminal.showsErrors()) {
            (firstHints.isPresent() ? whyEmpty(hints) : Optional.of("No new records."))
                    .ifPresent(spec.commandLine().getErr()::println);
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
        List<PartitionTail> partitions = PartitionTail.of(api, api.patient(), range.source, filter);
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

    private long readRange(
            ApiClient api,
            Map<String, String> selected,
            RecordPrinter printer,
            Optional<SearchHints> hints,
            Optional<ReadPlace> place) {
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", newest ? "newest" : order);
        selected.forEach(query::put);
        RecordPage.FORMATS.forEach(query::put);
        // Only a read that follows has a token at its end.
        if (follow || (place.isPresent() && !range.hasEnd())) {
            query.put("follow", true);
        }
        Map<Integer, Long> seen = place.map(ReadPlace::seenBefore).orElse(Map.of());
        boolean knowsTheEnd = place.map(ReadPlace::isCaughtUp).orElse(true);
        UncomparedWarning uncompared = new UncomparedWarning(conditions);
        long count = 0;
        try (Progress progress = new Progress(spec.commandLine().getErr());
                RangePages pages = new RangePages(
                        api,
                        new RangePages.Selection(range.source, query, filter, conditions, printer.printsRawValues()),
                        parallel.requests)) {
            SplitProgress bytes = new SplitProgress(progress, spec.commandLine().getErr());
            pages.begin(
                    place.flatMap(ReadPlace::token)
                            .or(() -> offset.filter(END::equals).map(end -> "latest")),
                    limit);
            for (boolean goesOn = true; goesOn; ) {
                RecordPage page = pages.take(limit - count);
                List<ReadRecord> unseen = page.records().stream()
                        .filter(record ->
                                seen.isEmpty() || record.offset() > seen.getOrDefault(record.partition(), -1L))
                        .toList();
                List<ReadRecord> records = unseen.stream().limit(limit - count).toList();
                long read = count += records.size();
                boolean isCaughtUp = page.fields().path("caught_up").asBoolean();
                goesOn =
                        page.fields().has("next_page_token") && read < limit && (follow || !isCaughtUp || !knowsTheEnd);
                knowsTheEnd |= isCaughtUp;
                if (goesOn) {
                    // Small pages would take long to pass what an earlier run has printed.
                    long wanted = unseen.size() < page.records().size() ? Long.MAX_VALUE : limit - read;
                    pages.askAfter(page, wanted, isCaughtUp && follow ? POLL_PAUSE : Duration.ZERO, seen);
                }
                progress.clear();
                uncompared.add(page.fields());
                heldBack.add(page.fields());
                // A read that follows has no end, and the next program of a pipe can end this one.
                if ((isCaughtUp && follow) || (read > 0 && !Terminal.showsOutput())) {
                    hints.ifPresent(own -> own.print(read > 0));
                }
                Runnable print = () -> {
                    printer.print(records);
                    reportGaps(page.fields(), records, seen);
                };
                place.ifPresentOrElse(
                        saved -> saved.move(
                                page.fields(), records, records.size() == unseen.size(), pages.passed(), print),
                        print);
                if (!hasScannedLong && goesOn && !isCaughtUp && records.size() < RangePages.PAGE_RECORDS) {
                    hasScannedLong = true;
                    KeyIndexHint.afterLongScan(api, range.source, conditions)
                            .ifPresent(spec.commandLine().getErr()::println);
                }
                if (isBackward()) {
                    records.forEach(this::warnIfTimeRises);
                }
                if (!follow || pages.isSplit()) {
                    progress.show(() -> "reading: " + read + " records"
                            + pages.progress().map(bytes::describe).orElse(""));
                }
            }
            progress.clear();
            if (isBackward() && limit == 1) {
                previous.flatMap(answer -> newerBefore(answer, pages, query)).ifPresent(this::warnIfTimeRises);
            }
        } finally {
            uncompared.print();
        }
        return count;
    }

    /** One record cannot show that times rise. On sorted data, this looks only at the time that the read has searched. */
    private Optional<ReadRecord> newerBefore(ReadRecord answer, RangePages pages, ObjectNode query) {
        ObjectNode newer = query.deepCopy()
                .put("order", "partition")
                .put("partition", answer.partition())
                .put(
                        "from",
                        Instant.ofEpochMilli(answer.timestampMs()).plusMillis(1).toString());
        try {
            return pages.read(newer, 1).records().stream()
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

    private void reportGaps(JsonNode page, List<ReadRecord> records, Map<Integer, Long> seen) {
        List<String> found = new ArrayList<>();
        for (JsonNode lost : page.path("lost")) {
            int partition = lost.path("partition_id").asInt();
            long from = Math.max(lost.path("from_offset").asLong(), seen.getOrDefault(partition, -1L) + 1);
            if (from < lost.path("to_offset").asLong()) {
                found.add("partition " + partition + ": the offsets from " + from + " to " + lost.path("to_offset")
                        + " were deleted during the read");
            }
        }
        records.stream()
                .filter(record -> record.flags().contains("too_large"))
                .forEach(record -> found.add("partition " + record.partition() + ": the record at offset "
                        + record.offset() + " is too large for HTTP. Read it with a Kafka client."));
        found.forEach(gap -> spec.commandLine().getErr().println("tidemark: " + gap));
        gaps += found.size();
    }
}
