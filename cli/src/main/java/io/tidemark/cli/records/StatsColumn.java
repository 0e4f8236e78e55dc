package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.client.Group;
import io.tidemark.client.Group.Numbers;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A column of the command {@code stats}. */
record StatsColumn(String title, Optional<String> field, Function<Group, JsonNode> cell) {
    static final StatsColumn COUNT = new StatsColumn("count", Optional.empty(), group -> new LongNode(group.count()));

    private static final Map<String, Function<Numbers, BigDecimal>> RESULTS =
            Map.of("sum", Numbers::sum, "avg", Numbers::average, "min", Numbers::min, "max", Numbers::max);

    /** A number with a larger exponent is not written out. */
    private static final int MAX_ZEROS = 1_000;

    /** Returns the results that an option asks for. */
    static Stream<StatsColumn> of(OptionSpec option) {
        String name = option.longestName().substring(2);
        if (!RESULTS.containsKey(name) && !name.equals("last")) {
            return name.equals("count") ? Stream.of(COUNT) : Stream.empty();
        }
        return fields(option.getValue())
                .map(field -> new StatsColumn(
                        name + "_" + field,
                        Optional.of(field),
                        group -> name.equals("last")
                                ? group.last(field)
                                : orNull(group.numbers(field)
                                        .map(Objects.requireNonNull(RESULTS.get(name)))
                                        .map(DecimalNode::new))));
    }

    static Stream<String> fields(List<String> typed) {
        return typed.stream().map(String::strip).map(Condition::textOf).distinct();
    }

    /** Each time has a form that {@code --from} takes. */
    static StatsColumn time(HistogramCommand.Unit unit, ZoneId zone) {
        String pattern = switch (unit) {
            case YEAR -> "uuuu";
            case MONTH -> "uuuu-MM";
            case WEEK, DAY -> "uuuu-MM-dd";
            case HOUR, MINUTE -> "uuuu-MM-dd'T'HH:mm:ssXXX";
        };
        DateTimeFormatter form =
                DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(zone);
        return new StatsColumn(
                "time",
                Optional.empty(),
                group -> orNull(group.time().map(form::format).map(TextNode::new)));
    }

    /** A field that is named like another column gets its full path. */
    static StatsColumn name(String field) {
        String title = field.matches("time|count|(sum|avg|min|max|last)_.*") ? Condition.fullPath(field) : field;
        return new StatsColumn(
                title, Optional.of(field), group -> orNull(group.name(field).map(TextNode::new)));
    }

    private static JsonNode orNull(Optional<JsonNode> value) {
        return value.orElse(NullNode.instance);
    }

    /** Returns a number that is largest for the first row of {@code --top}. */
    Optional<BigDecimal> rank(Group group) {
        try {
            return Optional.of(new BigDecimal(text(group, ""))).map(n -> title.startsWith("min_") ? n.negate() : n);
        } catch (NumberFormatException noNumber) {
            return Optional.empty();
        }
    }

    private String text(Group group, String forNull) {
        JsonNode value = cell.apply(group);
        return value.isNull() ? forNull : value.isTextual() ? value.asText() : json(group);
    }

    private String json(Group group) {
        JsonNode value = cell.apply(group);
        boolean isPlain = value.isNumber() && Math.abs(value.decimalValue().scale()) < MAX_ZEROS;
        return isPlain ? value.decimalValue().toPlainString() : value.toString();
    }

    /** Nothing in a group acts on a terminal, or becomes a formula in a spreadsheet. */
    static void print(List<StatsColumn> columns, List<Group> groups, RecordPrinter.Format format, CommandSpec spec) {
        String forNull = format == RecordPrinter.Format.TABLE ? "(null)" : "";
        Stream<Stream<String>> rows = Stream.concat(
                Stream.of(columns.stream().map(StatsColumn::title)),
                groups.stream().map(group -> columns.stream().map(column -> column.text(group, forNull))));
        Stream<String> lines = switch (format) {
            case TABLE ->
                Listing.aligned(rows.map(row -> row.map(
                                        text -> Terminal.safe(text.equals(text.strip()) ? text : '"' + text + '"'))
                                .toList())
                        .toList());
            case CSV ->
                rows.map(row ->
                        CSVFormat.RFC4180.format(row.map(RecordPrinter::cell).toArray()));
            default ->
                groups.stream()
                        .map(group -> columns.stream()
                                .map(column -> TextNode.valueOf(column.title()) + ":" + column.json(group))
                                .collect(Collectors.joining(",", "{", "}")));
        };
        Output out = Output.of(spec);
        lines.forEach(line -> out.line(Terminal.showsOutput() ? Terminal.safe(line) : line));
        out.send();
    }
}
