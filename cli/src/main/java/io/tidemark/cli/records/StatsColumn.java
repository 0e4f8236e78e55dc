package io.tidemark.cli.records;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.client.stats.Kind;
import io.tidemark.client.stats.MergedGroup;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A column in the output of {@code stats}.
 *
 * @param kinds the aggregates of the field that the column needs from the API
 */
record StatsColumn(String title, Optional<String> field, List<Kind> kinds, Function<MergedGroup, JsonNode> cell) {
    static final StatsColumn COUNT =
            new StatsColumn("count", Optional.empty(), List.of(), group -> new LongNode(group.count()));

    private static final String TIME_TITLE = "time";

    /** A number whose exponent reaches this limit is printed in scientific notation. */
    private static final int MAX_ZEROS = 1_000;

    /**
     * Returns the result columns that an option requests, or none if it is not an aggregate.
     *
     * @param digits the number of significant digits to which percentiles are rounded
     */
    static Stream<StatsColumn> of(OptionSpec option, Optional<Integer> digits) {
        String name = option.longestName().substring(2);
        return switch (name) {
            case "count" -> Stream.of(COUNT);
            case "sum" -> decimals(option, name, Kind.SUM);
            case "min" -> decimals(option, name, Kind.MIN);
            case "max" -> decimals(option, name, Kind.MAX);
            case "avg" ->
                forEachField(
                        option, name, List.of(Kind.NUMBERS, Kind.SUM), (group, field) -> number(group.average(field)));
            case "last" -> forEachField(option, name, List.of(Kind.LAST), MergedGroup::last);
            case "distinct" ->
                forEachField(
                        option, name, List.of(Kind.DISTINCT), (group, field) -> new LongNode(group.distinct(field)));
            case "percentile" -> percentiles(option.getValue(), digits);
            default -> Stream.empty();
        };
    }

    private static Stream<StatsColumn> decimals(OptionSpec option, String name, Kind kind) {
        return forEachField(option, name, List.of(kind), (group, field) -> number(group.decimal(kind, field)));
    }

    private static Stream<StatsColumn> forEachField(
            OptionSpec option, String name, List<Kind> kinds, BiFunction<MergedGroup, String, JsonNode> cell) {
        return fields(option.getValue())
                .map(field -> new StatsColumn(
                        name + "_" + field, Optional.of(field), kinds, group -> cell.apply(group, field)));
    }

    private static Stream<StatsColumn> percentiles(List<Percentiles> options, Optional<Integer> digits) {
        Map<String, StatsColumn> byTitle = new LinkedHashMap<>();
        for (Percentiles option : options) {
            for (String field : fields(option.fields()).toList()) {
                for (BigDecimal percent : option.percents()) {
                    String title = "p" + percent.toPlainString() + "(" + field + ")"
                            + digits.map(n -> "~" + n).orElse("");
                    byTitle.putIfAbsent(
                            title,
                            new StatsColumn(
                                    title,
                                    Optional.of(field),
                                    List.of(Kind.TALLY),
                                    group -> number(group.percentile(field, percent))));
                }
            }
        }
        return byTitle.values().stream();
    }

    static Stream<String> fields(List<String> typed) {
        return typed.stream().map(String::strip).map(Condition::textOf).distinct();
    }

    /** Returns the column for the start of each time bucket, in a format that {@code --from} accepts. */
    static StatsColumn time(BucketWidth width, ZoneId zone) {
        String pattern = switch (width.unit()) {
            case YEARS -> "uuuu";
            case MONTHS -> "uuuu-MM";
            case WEEKS, DAYS -> "uuuu-MM-dd";
            case MILLIS -> "uuuu-MM-dd'T'HH:mm:ss.SSSXXX";
            default -> "uuuu-MM-dd'T'HH:mm:ssXXX";
        };
        DateTimeFormatter form =
                DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(zone);
        return new StatsColumn(
                TIME_TITLE,
                Optional.empty(),
                List.of(),
                group -> orNull(group.time().map(form::format).map(TextNode::new)));
    }

    /**
     * Returns the column for a field of {@code --group-by}. If another column has the same title, this one uses the
     * field's full path.
     */
    static StatsColumn groupKey(String field, List<StatsColumn> results) {
        boolean isTaken = field.equals(TIME_TITLE)
                || field.equals(COUNT.title())
                || results.stream().anyMatch(result -> result.title().equals(field));
        return new StatsColumn(
                isTaken ? Condition.fullPath(field) : field,
                Optional.of(field),
                List.of(),
                group -> orNull(group.name(field).map(TextNode::new)));
    }

    /** Returns whether the group has no value in this column's field. */
    boolean isEmptyIn(MergedGroup group) {
        JsonNode value = cell.apply(group);
        return value.isNull() || (kinds.contains(Kind.DISTINCT) && value.asLong() == 0);
    }

    private static JsonNode number(Optional<BigDecimal> value) {
        return orNull(value.map(DecimalNode::new));
    }

    private static JsonNode orNull(Optional<JsonNode> value) {
        return value.orElse(NullNode.instance);
    }

    /**
     * Returns the number by which {@code --top} sorts the group, in descending order. A minimum is negated, so that the
     * smallest comes first. Returns empty if the cell is not a number.
     */
    Optional<BigDecimal> rank(MergedGroup group) {
        try {
            BigDecimal number = new BigDecimal(text(group).orElse(""));
            return Optional.of(kinds.contains(Kind.MIN) ? number.negate() : number);
        } catch (NumberFormatException noNumber) {
            return Optional.empty();
        }
    }

    private Optional<String> text(MergedGroup group) {
        JsonNode value = cell.apply(group);
        if (value.isNull()) {
            return Optional.empty();
        }
        return Optional.of(value.isTextual() ? value.asText() : json(value));
    }

    private static String json(JsonNode value) {
        if (value.isTextual()) {
            return quoted(value.asText());
        }
        boolean isPlain = value.isNumber() && Math.abs(value.decimalValue().scale()) < MAX_ZEROS;
        return isPlain ? value.decimalValue().toPlainString() : value.toString();
    }

    /**
     * Returns a JSON string. This is faster than {@code TextNode.toString}, which creates a generator for each call.
     */
    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    /**
     * Prints the groups. Control characters are escaped for a terminal, and CSV cells are protected from being run as
     * spreadsheet formulas.
     */
    static void print(
            List<StatsColumn> columns, List<MergedGroup> groups, RecordPrinter.Format format, CommandSpec spec) {
        Stream<String> lines = switch (format) {
            case TABLE ->
                Listing.aligned(rows(columns, groups).map(StatsColumn::tableRow).toList());
            case CSV -> rows(columns, groups).map(StatsColumn::csvRow);
            default -> groups.stream().map(group -> jsonLine(columns, group));
        };
        Output out = Output.of(spec);
        lines.forEach(line -> out.line(Terminal.showsOutput() ? Terminal.safe(line) : line));
        out.send();
    }

    /** Returns the titles, and then a row for each group. */
    private static Stream<List<Optional<String>>> rows(List<StatsColumn> columns, List<MergedGroup> groups) {
        return Stream.concat(
                Stream.of(columns.stream()
                        .map(column -> Optional.of(column.title()))
                        .toList()),
                groups.stream()
                        .map(group -> columns.stream()
                                .map(column -> column.text(group))
                                .toList()));
    }

    private static List<String> tableRow(List<Optional<String>> cells) {
        return cells.stream()
                .map(cell -> cell.orElse("(null)"))
                .map(text -> Terminal.safe(text.equals(text.strip()) ? text : '"' + text + '"'))
                .toList();
    }

    private static String csvRow(List<Optional<String>> cells) {
        StringBuilder row = new StringBuilder();
        for (Optional<String> cell : cells) {
            CsvCell.append(row, cell.orElse(null));
            row.append(',');
        }
        return row.substring(0, row.length() - 1);
    }

    private static String jsonLine(List<StatsColumn> columns, MergedGroup group) {
        StringJoiner line = new StringJoiner(",", "{", "}");
        for (StatsColumn column : columns) {
            line.add(quoted(column.title()) + ":" + json(column.cell().apply(group)));
        }
        return line.toString();
    }
}
