package io.tidemark.client.stats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.client.Group;
import io.tidemark.client.page.Page;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * One group, merged from all pages. The CLI also reads single results from it, so that it requests only what it prints.
 */
public final class MergedGroup implements Group {
    private final RowLayout layout;
    final GroupKey key;
    final MergedCell[] cells;
    long count;

    MergedGroup(RowLayout layout, GroupKey key) {
        this.layout = layout;
        this.key = key;
        this.cells = new MergedCell[layout.results().size()];
        for (int i = 0; i < cells.length; i++) {
            cells[i] = MergedCell.of(layout.results().get(i).kind());
        }
    }

    /** Returns the groups with the largest numbers, the largest first. Equal ones keep their order. */
    public static <G> List<G> top(List<G> groups, int count, Function<G, Optional<BigDecimal>> number) {
        Comparator<BigDecimal> largest = Comparator.nullsLast(Comparator.<BigDecimal>reverseOrder());
        return groups.stream()
                .map(group -> Map.entry(group, number.apply(group)))
                .sorted((one, other) -> largest.compare(
                        one.getValue().orElse(null), other.getValue().orElse(null)))
                .limit(count)
                .map(Map.Entry::getKey)
                .toList();
    }

    MergedCell cell(Kind kind, String field) {
        return cells[layout.indexOfCell(kind, field)];
    }

    @Override
    public Optional<Instant> time() {
        return Optional.ofNullable(key.timeMs).map(Instant::ofEpochMilli);
    }

    @Override
    public Optional<String> name(String field) {
        return Optional.ofNullable(key.names[layout.indexOfName(field)]);
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public Optional<Numbers> numbers(String field) {
        return decimal(Kind.SUM, field)
                .map(sum -> new Numbers(
                        numberCount(field),
                        sum,
                        decimal(Kind.MIN, field).orElseThrow(),
                        decimal(Kind.MAX, field).orElseThrow()));
    }

    /** @param kind the sum or an extreme */
    public Optional<BigDecimal> decimal(Kind kind, String field) {
        return ((MergedCell.Decimal) cell(kind, field)).value();
    }

    /** Needs only the count and the sum, because the extremes play no part in an average. */
    public Optional<BigDecimal> average(String field) {
        return decimal(Kind.SUM, field).map(sum -> average(sum, numberCount(field)));
    }

    /** Returns the average with up to 17 digits, as many as a double has. */
    public static BigDecimal average(BigDecimal sum, long count) {
        return sum.divide(BigDecimal.valueOf(count), new MathContext(17, RoundingMode.HALF_EVEN));
    }

    private long numberCount(String field) {
        return ((MergedCell.Count) cell(Kind.NUMBERS, field)).count;
    }

    @Override
    public JsonNode last(String field) {
        String json = ((MergedCell.Last) cell(Kind.LAST, field)).json;
        try {
            return Page.JSON.readTree(json);
        } catch (JsonProcessingException | NumberFormatException hasNaN) {
            return TextNode.valueOf(json);
        }
    }

    @Override
    public Optional<BigDecimal> percentile(String field, double percent) {
        if (Double.isNaN(percent) || percent < 0 || percent > 100) {
            throw new IllegalArgumentException("A percentile must be from 0 to 100, not " + percent + ".");
        }
        return percentile(field, BigDecimal.valueOf(percent));
    }

    /** @param percent from 0 to 100 */
    public Optional<BigDecimal> percentile(String field, BigDecimal percent) {
        return ((MergedCell.Tally) cell(Kind.TALLY, field)).percentile(percent);
    }

    @Override
    public OptionalInt digits() {
        return layout.digits();
    }

    @Override
    public long distinct(String field) {
        return ((MergedCell.Distinct) cell(Kind.DISTINCT, field)).names.size();
    }
}
