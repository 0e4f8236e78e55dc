package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.Group;
import io.tidemark.client.Stats;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.client.stats.StatsRead;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark stats}: adds up records in groups. */
@Command(
        name = "stats",
        description = "count records, and add up their numbers, in groups",
        footer = {
            "Fields are named as in --where, such as temp, user.id, key or headers.source.",
            "",
            "  tidemark stats readings --from -1d --by hour --group-by device --avg temp --max temp",
            "  tidemark stats changes --from 2026-03 --to 2026-04 --group-by user --count --top 10",
            "  tidemark stats readings --group-by key --last temp"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class StatsCommand implements Runnable, StatsRead.Caller {
    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(names = "--by", paramLabel = "UNIT", description = "a row for each minute, hour, day, week, month or year")
    Optional<HistogramCommand.Unit> unit = Optional.empty();

    @Option(names = "--group-by", paramLabel = "FIELD", split = ",", description = "a row for each value")
    List<String> groupBy = new ArrayList<>();

    @Option(names = "--count", description = "the number of records. It is the default")
    boolean count;

    @Option(names = "--sum", paramLabel = "FIELD", split = ",", description = "the exact sum")
    List<String> sum = new ArrayList<>();

    @Option(names = "--avg", paramLabel = "FIELD", split = ",", description = "the average")
    List<String> avg = new ArrayList<>();

    @Option(names = "--min", paramLabel = "FIELD", split = ",", description = "the smallest number")
    List<String> min = new ArrayList<>();

    @Option(names = "--max", paramLabel = "FIELD", split = ",", description = "the largest number")
    List<String> max = new ArrayList<>();

    @Option(names = "--last", paramLabel = "FIELD", split = ",", description = "the value at the greatest timestamp")
    List<String> last = new ArrayList<>();

    @Option(
            names = "--top",
            paramLabel = "N",
            description = "the N rows with the largest first result, or smallest --min")
    Optional<Integer> top = Optional.empty();

    @Option(names = "--max-groups", paramLabel = "N", description = "fail if there are more groups (default 100000)")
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
    private UncomparedSum uncompared = UncomparedSum.NONE;

    @Override
    public void run() {
        if (top.orElse(1) < 1 || maxGroups < 1 || format == RecordPrinter.Format.VALUE) {
            throw new ParameterException(
                    spec.commandLine(), "--top and --max-groups must be 1 or more, and --format table, jsonl or csv");
        }
        parallel.check();
        filter.check();
        conditions.check();
        List<StatsColumn> results = spec.commandLine().getParseResult().matchedOptionsSet().stream()
                .flatMap(StatsColumn::of)
                .toList();
        results = results.isEmpty() ? List.of(StatsColumn.COUNT) : results;
        List<StatsColumn> columns = new ArrayList<>(
                unit.map(by -> StatsColumn.time(by, times.zone())).stream().toList());
        StatsColumn.fields(groupBy).forEach(field -> columns.add(StatsColumn.name(field)));
        columns.addAll(results);
        Map<String, String> selected = range.parameters(times);
        ApiClient api = connection.connect();
        Stats stats = ask(api, selected);
        List<Group> groups = top.isPresent() ? stats.top(top.get(), results.get(0)::rank) : stats.groups();
        StatsColumn.print(columns, groups, format, spec);

        PrintWriter err = spec.commandLine().getErr();
        warnings.forEach(text -> err.println("tidemark: " + Terminal.safe(text)));
        new HeldBackWarning().add(stats.heldBack()).print(err);
        boolean hasRecords = stats.groups().stream().anyMatch(group -> group.count() > 0);
        Stream<String> emptyFields = columns.stream()
                .filter(column ->
                        hasRecords && stats.groups().stream().map(column.cell()).allMatch(JsonNode::isNull))
                .flatMap(column -> column.field().stream());
        new SearchHints(api, range.source, selected, filter, conditions)
                .alsoFor(emptyFields.toList())
                .print(hasRecords);
        if (lostOffsets > 0) {
            throw new CommandFailure(
                    "The results are incomplete. " + firstLoss + " Missing offsets in all: " + lostOffsets + ".");
        }
        UncomparedWarning.requireParsed(uncompared);
    }

    private Stats ask(ApiClient api, Map<String, String> selected) {
        ObjectNode query = JsonNodeFactory.instance.objectNode();
        Stream.of(selected, filter.parameters(), conditions.parameters()).forEach(part -> part.forEach(query::put));
        conditions.decimalMark.ifPresent(mark -> query.put("decimal_mark", mark.name()));
        conditions.parse.parameters().forEach(query::put);
        ObjectNode question = query.putObject("stats");
        unit.ifPresent(by -> question.put("by", by.name().toLowerCase(Locale.ROOT))
                .put("zone", times.zone().getId()));
        List<String> numbers =
                Stream.of(sum, avg, min, max).flatMap(List::stream).toList();
        Map.of("group_by", groupBy, "numbers", numbers, "last", last)
                .forEach((list, fields) -> StatsColumn.fields(fields)
                        .forEach(field -> question.withArrayProperty(list).add(field)));
        try (Progress line = new Progress(spec.commandLine().getErr())) {
            SplitProgress bytes = new SplitProgress(line, spec.commandLine().getErr());
            StatsRead read = new StatsRead(api, range.source.path(), query, maxGroups, this);
            Stats stats = read.read(
                    api.patient(), parallel.requests, now -> line.show(() -> "adding up" + bytes.describe(now)));
            StatsColumn.fields(numbers).forEach(field -> explain(field, stats.groups(), read.withoutNumber(field)));
            uncompared = read.uncompared();
            return stats;
        }
    }

    /** Says if the results for a field have fewer or more numbers than the user may think. */
    private void explain(String field, List<Group> groups, long without) {
        long all = groups.stream().mapToLong(Group::count).sum();
        if (without > 0 && without < all) {
            warn(without + " of " + all + " records " + (without == 1 ? "has" : "have") + " no number in " + field
                    + ".");
        }
        String outer = Condition.fullPath(field).replaceFirst("(\\.[^.]*)\\..*", "$1") + ".";
        long added = groups.stream()
                .flatMap(group -> group.numbers(field).stream())
                .mapToLong(Group.Numbers::count)
                .sum();
        Stream<String> others = Stream.concat(
                StatsColumn.fields(groupBy), conditions.conditions().map(Condition::path));
        if (added > all - without && others.anyMatch(name -> (Condition.fullPath(name) + ".").startsWith(outer))) {
            warn("The results have all elements of " + field + ", because conditions and groups take whole records."
                    + " For results by element, write each as a record of its own.");
        }
    }

    @Override
    public RuntimeException tooManyGroups(String advice) {
        return new CommandFailure(advice + "--max-groups.");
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
