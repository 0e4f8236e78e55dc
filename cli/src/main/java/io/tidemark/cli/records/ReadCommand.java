package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.json.RecordSearch;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiOutage;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.client.page.ReadRecord;
import java.nio.file.Path;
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
        description = "print exactly the records in a time range, or from an offset",
        footer = {
            "  tidemark read packages --from 2026-05-20 --to 2026-05-21",
            "  tidemark read orders --from -1h --grep customer-41",
            "  tidemark read orders --key o-4711",
            "  tidemark read app --where level=error --newest -n 20",
            "  tidemark read app --regex 'error|fatal' -i --exclude /health",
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
    private static final TypedOffset START = new TypedOffset(TypedOffset.Origin.START, 0);
    private static final TypedOffset END = new TypedOffset(TypedOffset.Origin.END, 0);
    private static final String SKIPPED_FOR_GOOD = "The cursor file has moved past these records, so a later run does"
            + " not print them. To get them, read their time range with --parse and without the cursor file.";

    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(
            names = {"-o", "--offset"},
            paramLabel = "N",
            description = "where to start. An offset such as 4711 needs a single partition. The values"
                    + " start, end, and -5 for five records before the end apply to each partition."
                    + " @TIME is short for --from, and @TIME:TIME for --from and --to")
    Optional<String> typedOffset = Optional.empty();

    @Option(
            names = {"-f", "--follow"},
            description = "keep printing new records, until Ctrl-C or --limit")
    boolean follow;

    @Mixin
    TextFilter filter;

    @Mixin
    ConditionOptions conditions;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "N",
            description = "stop after N records. With --newest, these are the N with the latest timestamps."
                    + " With --from but without --newest, they are the N with the earliest timestamps")
    long limit = Long.MAX_VALUE;

    @Option(
            names = "--order",
            paramLabel = "time|partition",
            description = "merge the partitions by timestamp (default), or read one after the other, which is faster")
    String order = "time";

    @Option(
            names = "--newest",
            description = "read backward, starting with the records that were written last. With -n, select"
                    + " and sort the records by timestamp instead")
    boolean newest;

    @Option(
            names = "--cursor-file",
            paramLabel = "FILE",
            description = "save the read position in this file, so that the same command resumes from there")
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
    private Optional<UncomparedWarning> uncompared = Optional.empty();
    private boolean hasGaps;

    @Override
    public void run() {
        filter.check();
        conditions.check();
        if (limit < 1) {
            throw new ParameterException(spec.commandLine(), "--limit must be 1 or more");
        }
        parallel.check();
        if (cursorFile.isPresent() && (typedOffset.isPresent() || isBackward() || range.source.uncommitted)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--cursor-file cannot be combined with --offset, --newest or --uncommitted,"
                            + " because it resumes with the next committed records");
        }
        typedOffset.ifPresent(this::parseOffset);
        if (follow && range.hasEnd()) {
            throw new ParameterException(spec.commandLine(), "--follow cannot be combined with --to");
        }
        if (newest && (follow || spec.commandLine().getParseResult().hasMatchedOption("--order"))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--newest cannot be combined with --follow or --order, because it reads backwards");
        }
        // The route of a partition has no conditions, and reads only forwards.
        boolean needsRange = isBackward() || !conditions.parameters().isEmpty();
        if (needsRange
                && offset.filter(first -> !first.equals(START) && !(follow && first.equals(END)))
                        .isPresent()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--key, --where, --filters and --newest cannot start at an offset."
                            + " Use --from, or -o end --follow");
        }
        RecordPrinter printer = output.printer(spec, times, conditions.parse);
        if (cursorFile.isEmpty()) {
            read(range.parameters(times), printer, needsRange, Optional.empty());
        } else {
            AppendedOutput appended = new AppendedOutput(Output.of(spec));
            if (appended.isPipe()) {
                throw new CommandFailure("--cursor-file cannot be used with a pipe, because the receiving program"
                        + " could lose records that the cursor has already passed."
                        + " Append to a file with >>. In a container, redirect inside the container:"
                        + " sh -c 'tidemark read … >> FILE'.");
            }
            try (ReadPosition position = new ReadPosition(
                    cursorFile.get(),
                    this::typedSelection,
                    () -> range.parameters(times),
                    appended,
                    spec.commandLine().getErr())) {
                resume(position, printer, appended);
            }
        }
        if (hasGaps) {
            throw new CommandFailure("The output is not complete.");
        }
        String outcome = cursorFile.isPresent() ? SKIPPED_FOR_GOOD : UncomparedWarning.INCOMPLETE;
        uncompared.ifPresent(warning -> warning.requireParsed(outcome));
    }

    /** Returns whether the read has reached its end, and has failed only for records that it has named. */
    public boolean hasGaps() {
        return hasGaps;
    }

    /** Returns the options that decide the records, their order and their columns, as they were typed. */
    private Map<String, String> typedSelection(JsonNode saved) {
        // A saved token fits only the parts of a record in which its first run has searched.
        if (filter.scope.isEmpty() && saved.path("search").asText().contains("\"search_in\":\"auto\"")) {
            filter.scope = Optional.of(RecordSearch.Scope.AUTO);
        }
        Map<String, String> typed = new LinkedHashMap<>();
        typed.put("topic", range.source.topic);
        typed.put("--from", range.from.orElse(""));
        typed.put("--to", range.to.orElse(""));
        boolean hasZone = (range.from.isPresent() || range.to.isPresent())
                && spec.commandLine().getParseResult().hasMatchedOption("--zone");
        typed.put("--zone", hasZone ? times.zone().getId() : "");
        typed.put("--partition", new TreeSet<>(range.source.partitions).toString());
        typed.put("--order", order.toLowerCase(Locale.ROOT));
        typed.put("--fields", String.join(",", output.fields));
        Map<String, String> search = new TreeMap<>(filter.parameters());
        search.putAll(conditions.parameters());
        // A later run can add a format for the lines that an earlier one has reported.
        search.remove("parse");
        typed.put(
                "search",
                search.isEmpty()
                        ? ""
                        : JsonNodeFactory.instance.pojoNode(search).toString());
        return typed;
    }

    private void resume(ReadPosition position, RecordPrinter printer, AppendedOutput appended) {
        if (position.isFinished()) {
            spec.commandLine()
                    .getErr()
                    .println("tidemark: this read has already reached its --to, "
                            + position.range().get("to")
                            + ", so there is nothing more to print. To start again, delete "
                            + position.name() + " and use a new output file.");
            return;
        }
        if (appended.endsInsideALine()) {
            throw new CommandFailure("The output file ends in the middle of a line, so nothing was written."
                    + (position.isResumed()
                            ? " Delete the incomplete record at its end, and run the command again."
                                    + " That record will then be printed again."
                            : " Delete or complete that line, and run the command again."));
        }
        if (position.hasPrinted() && !appended.isEmptyFile()) {
            printer.continueOutput();
        }
        try {
            read(position.range(), printer, /* needsRange= */ true, Optional.of(position));
        } catch (ApiRefusal e) {
            throw e.refusesPageToken()
                    ? new CommandFailure(e.getMessage() + " That token is in " + position.name()
                            + ". Delete this file to start again, with a new output file.")
                    : e;
        } catch (ApiOutage e) {
            throw position.hasPrinted()
                    ? new CommandFailure(
                            e.getMessage() + " The output is not complete. Run the same command again to resume.")
                    : e;
        }
    }

    private void read(
            Map<String, String> selected, RecordPrinter printer, boolean needsRange, Optional<ReadPosition> position) {
        ApiClient api = connection.connect();
        SearchHints hints = new SearchHints(api, range.source, selected, filter, conditions);
        // The hints explain a whole answer, and a later run has only a part.
        boolean isResumed = position.filter(ReadPosition::isResumed).isPresent();
        Optional<SearchHints> firstHints = isResumed ? Optional.empty() : Optional.of(hints);
        long count;
        try {
            if (offset.isPresent() && !needsRange) {
                count = readFrom(api, offset.get(), printer);
            } else {
                count = readRange(api, selected, printer, firstHints, position);
            }
        } finally {
            // A read that follows gets these records when their transaction has ended.
            if (!follow) {
                heldBack.print(spec.commandLine().getErr());
            }
        }
        firstHints.ifPresent(own -> own.print(count > 0));
        printer.warnOfUnseenFields(
                spec.commandLine().getErr(),
                conditions.parse,
                record -> RecordSample.of(record, api, range.source, conditions.parse));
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
            return Optional.of("There are no records after the end. Use --follow to wait for new ones.");
        }
        return conditions.parameters().isEmpty() && (!filter.isSearch() || offset.isPresent())
                ? filter.advice()
                        .or(() -> Optional.of("No records. Run \"tidemark histogram " + range.source.topic
                                + "\" to see which times have records."))
                : hints.whyEmpty();
    }

    private long readFrom(ApiClient api, TypedOffset first, RecordPrinter printer) {
        Predicate<ReadRecord> selection = range.selection(times);
        Map<String, String> parameters = output.parameters(conditions.parse);
        parameters.putAll(filter.parameters());
        List<PartitionTail> partitions = PartitionTail.of(api, api.patient(), range.source, parameters);
        if (first.isAbsolute() && partitions.size() > 1) {
            throw new CommandFailure("Each partition has its own offsets, so --offset requires a single --partition.");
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
        boolean wantsMore = mixer.readToEnds(!order.equalsIgnoreCase("partition"));
        if (wantsMore && follow) {
            mixer.follow();
        }
        return count.get();
    }

    private long readRange(
            ApiClient api,
            Map<String, String> selected,
            RecordPrinter printer,
            Optional<SearchHints> hints,
            Optional<ReadPosition> position) {
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", newest ? "newest" : order);
        selected.forEach(query::put);
        TopicPages.FORMATS.forEach(query::put);
        output.parameters(conditions.parse).forEach(query::put);
        // Only a read that follows has a token at its end.
        if (follow || position.isPresent()) {
            query.put("follow", true);
        }
        RangePages.Selection selection = new RangePages.Selection(
                range.source,
                query,
                filter,
                conditions,
                printer.pageForm(filter.isSearch() || !conditions.parameters().isEmpty()));
        RangePrinter run = new RangePrinter(api, selection, printer, hints, heldBack, position, parallel.requests);
        boolean isFirstFromATime = query.has("from") && !query.has("follow") && order.equalsIgnoreCase("time");
        long count;
        if (limit < Long.MAX_VALUE && (isBackward() || isFirstFromATime)) {
            count = run.printByTime(limit);
        } else {
            count = run.print(offset.filter(END::equals).map(_ -> "latest"), limit, follow);
        }
        hasGaps = run.hasGaps();
        uncompared = Optional.of(run.uncompared());
        return count;
    }
}
