package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.stats.StatsQuery;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.stats.MergedGroup;
import io.tidemark.client.stats.StatsLimits;
import io.tidemark.client.stats.StatsRead;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark stats}: aggregates records in groups. */
@Command(
        name = "stats",
        description = "aggregate records in groups: counts, sums, percentiles and more",
        footer = {
            "Fields are named as in --where, such as temp, user.id, key or headers.source.",
            "",
            "  tidemark stats readings --from -1d --by hour --group-by device --avg temp --max temp",
            "  tidemark stats logs --by 5m --percentile 50,99:ms --distinct user",
            "  tidemark stats changes --from 2026-03 --to 2026-04 --group-by user --count --top 10",
            "  tidemark stats readings --group-by key --last temp"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class StatsCommand implements Runnable, StatsRead.Caller {
    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(
            names = "--by",
            paramLabel = "UNIT",
            converter = BucketWidth.Converter.class,
            description = "one row for each " + BucketWidth.DESCRIPTION)
    Optional<BucketWidth> by = Optional.empty();

    @Option(
            names = "--group-by",
            paramLabel = "FIELD",
            split = ",",
            description = "one row for each value of this field")
    List<String> groupBy = new ArrayList<>();

    @Option(names = "--count", description = "the number of records (the default)")
    boolean count;

    @Option(names = "--sum", paramLabel = "FIELD", split = ",", description = "the exact sum")
    List<String> sum = new ArrayList<>();

    @Option(names = "--avg", paramLabel = "FIELD", split = ",", description = "the average")
    List<String> avg = new ArrayList<>();

    @Option(names = "--min", paramLabel = "FIELD", split = ",", description = "the smallest number")
    List<String> min = new ArrayList<>();

    @Option(names = "--max", paramLabel = "FIELD", split = ",", description = "the largest number")
    List<String> max = new ArrayList<>();

    @Option(
            names = "--last",
            paramLabel = "FIELD",
            split = ",",
            description = "the value in the record with the latest timestamp")
    List<String> last = new ArrayList<>();

    @Option(
            names = "--percentile",
            paramLabel = "P,...:FIELD",
            converter = Percentiles.Converter.class,
            description = "exact percentiles, such as 50,99.9:ms")
    List<Percentiles> percentiles = new ArrayList<>();

    @Option(
            names = "--digits",
            paramLabel = "N",
            description = "round percentiles to N significant digits, which needs less memory")
    Optional<Integer> digits = Optional.empty();

    @Option(
            names = "--distinct",
            paramLabel = "FIELD",
            split = ",",
            description = "the exact number of distinct values")
    List<String> distinct = new ArrayList<>();

    @Option(
            names = "--top",
            paramLabel = "N",
            description = "only the N rows with the largest value of the first aggregate. If that aggregate"
                    + " is --min, the N rows with the smallest value")
    Optional<Integer> top = Optional.empty();

    @Option(
            names = "--max-groups",
            paramLabel = "N",
            description = "fail if there are more than N groups (default 100000). --percentile and"
                    + " --distinct can together hold 10 times N distinct values")
    int maxGroups = 100_000;

    @Mixin
    TextFilter filter;

    @Mixin
    ConditionOptions conditions;

    @Mixin
    ParallelOption parallel;

    @Option(names = "--format", paramLabel = "FORMAT", description = "table (on a terminal), jsonl (in a pipe) or csv")
    RecordPrinter.Format format = Terminal.showsOutput() ? RecordPrinter.Format.TABLE : RecordPrinter.Format.JSONL;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    private final List<String> warnings = new ArrayList<>();
    private String firstLoss = "";
    private long lostOffsets;

    @Override
    public void run() {
        if (top.orElse(1) < 1 || maxGroups < 1 || format == RecordPrinter.Format.VALUE) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--top and --max-groups must be 1 or more, and --format must be table, jsonl or csv");
        }
        if (digits.isPresent() && (percentiles.isEmpty() || digits.get() < 1 || digits.get() > StatsQuery.MAX_DIGITS)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--digits requires --percentile, and must be from 1 to " + StatsQuery.MAX_DIGITS);
        }
        parallel.check();
        filter.check();
        conditions.check();
        List<StatsColumn> results = results();
        List<StatsColumn> columns = new ArrayList<>();
        by.ifPresent(width -> columns.add(StatsColumn.time(width, times.zone())));
        StatsColumn.fields(groupBy).forEach(field -> columns.add(StatsColumn.groupKey(field, results)));
        columns.addAll(results);
        Map<String, String> selected = range.parameters(times);
        ApiClient api = connection.connect();
        StatsRead.Result stats = aggregate(api, selected, results);
        List<MergedGroup> groups =
                top.isPresent() ? MergedGroup.top(stats.groups(), top.get(), results.get(0)::rank) : stats.groups();
        StatsColumn.print(columns, groups, format, spec);

        PrintWriter err = spec.commandLine().getErr();
        warnings.forEach(text -> err.println("tidemark: " + Terminal.safe(text)));
        new HeldBackWarning().add(stats.heldBack()).print(err);
        boolean hasRecords = stats.groups().stream().anyMatch(group -> group.count() > 0);
        Stream<String> emptyFields = columns.stream()
                .filter(column -> hasRecords && stats.groups().stream().allMatch(column::isEmptyIn))
                .flatMap(column -> column.field().stream());
        new SearchHints(api, range.source, selected, filter, conditions)
                .alsoFor(emptyFields.toList())
                .print(hasRecords);
        if (lostOffsets > 0) {
            throw new CommandFailure(
                    "The results are incomplete. " + firstLoss + " Missing offsets in total: " + lostOffsets + ".");
        }
        UncomparedWarning.requireParsed(stats.uncompared(), UncomparedWarning.INCOMPLETE);
    }

    private List<StatsColumn> results() {
        List<StatsColumn> requested = spec.commandLine().getParseResult().matchedOptionsSet().stream()
                .flatMap(option -> StatsColumn.of(option, digits))
                .toList();
        return requested.isEmpty() ? List.of(StatsColumn.COUNT) : requested;
    }

    private StatsRead.Result aggregate(ApiClient api, Map<String, String> selected, List<StatsColumn> results) {
        ObjectNode query = JsonNodeFactory.instance.objectNode();
        Stream.of(selected, filter.parameters(), conditions.parameters()).forEach(part -> part.forEach(query::put));
        conditions.decimalMark.ifPresent(mark -> query.put("decimal_mark", mark.name()));
        conditions.parse.parameters().forEach(query::put);
        ObjectNode aggregation = query.putObject("stats");
        by.ifPresent(width ->
                aggregation.put("by", width.text()).put("zone", times.zone().getId()));
        digits.ifPresent(count -> aggregation.put("digits", count));
        StatsColumn.fields(groupBy).forEach(aggregation.putArray("group_by")::add);
        for (StatsColumn result : results) {
            result.kinds().forEach(kind -> kind.request(result.field().orElseThrow(), aggregation));
        }
        try (Progress line = new Progress(spec.commandLine().getErr())) {
            SplitProgress bytes = new SplitProgress(line, spec.commandLine().getErr());
            StatsRead read = new StatsRead(api, range.source.path(), query, maxGroups, this);
            StatsRead.Result stats = read.read(
                    api.patient(), parallel.requests, now -> line.show(() -> "aggregating" + bytes.describe(now)));
            warnOfMissingNumbers(stats);
            return stats;
        }
    }

    /** Warns if only some records have a number in a field, because the field's results then omit the others. */
    private void warnOfMissingNumbers(StatsRead.Result stats) {
        long all = stats.groups().stream().mapToLong(MergedGroup::count).sum();
        new TreeMap<>(stats.withoutNumber()).forEach((field, without) -> {
            if (without > 0 && without < all) {
                warn(without + " of " + all + " records " + (without == 1 ? "has" : "have") + " no number in " + field
                        + ".");
            }
        });
    }

    @Override
    public RuntimeException overLimit(StatsLimits.Excess excess) {
        return new CommandFailure(excess.message("--max-groups", "--digits"));
    }

    @Override
    public void lost(int partition, long fromOffset, long toOffset, String reason) {
        if (lostOffsets == 0) {
            firstLoss = "The offsets " + fromOffset + " to " + (toOffset - 1) + " of partition " + partition + " of "
                    + range.source.topic + " " + reason + ".";
        }
        lostOffsets += toOffset - fromOffset;
    }

    @Override
    public void warn(String warning) {
        warnings.add(warning);
    }
}
