package io.tidemark.api.stats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.BucketParser;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.search.DecimalMark;
import io.tidemark.api.search.StatsField.Use;
import io.tidemark.range.TimeBuckets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The parameter {@code stats} of a read.
 *
 * @param digits the significant digits to which the numbers of tallies are rounded
 */
public record StatsQuery(
        Optional<TimeBuckets> buckets, List<String> groupBy, List<Result> results, Optional<Integer> digits) {
    public static final List<String> FIELDS = List.of("by", "zone", "group_by", "results", "digits");

    private static final int MAX_FIELDS = 10;
    private static final int MAX_FIELD_CHARS = 200;

    /** Limits the stack depth, because the scanner recurses for each dot. */
    private static final int MAX_FIELD_DOTS = 20;

    /** The number of significant digits in a double. */
    public static final int MAX_DIGITS = 17;

    /** What a row says about a field. */
    enum Kind {
        NUMBERS(Use.TOTAL),
        SUM(Use.TOTAL),
        MIN(Use.TOTAL),
        MAX(Use.TOTAL),
        LAST(Use.VALUE),
        TALLY(Use.NUMBERS),
        DISTINCT(Use.VALUE);

        static final List<String> NAMES =
                Arrays.stream(values()).map(Kind::inJson).toList();

        final Use use;

        Kind(Use use) {
            this.use = use;
        }

        String inJson() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    record Result(Kind kind, String field) {}

    /** Checks for {@code results} before unknown fields, because an older CLI blames the API for an unknown field. */
    public static JsonFieldReader reader(JsonNode stats) {
        if (stats.isObject() && !stats.hasNonNull("results")) {
            throw HttpErrorException.badRequest(
                    "stats: results is missing. Specify a list such as [{\"sum\":\"ms\"}], or [] for only"
                            + " the counts. A client or CLI before 0.13.0 must be upgraded.");
        }
        return JsonFieldReader.of("stats", stats, FIELDS);
    }

    /**
     * @param stats from {@link #reader}
     * @param zone that of {@code by}
     */
    public static StatsQuery parse(JsonFieldReader stats, ZoneId zone) {
        StatsQuery query = new StatsQuery(
                stats.text("by")
                        .map(by -> BucketParser.parse(by, zone)
                                .orElseThrow(() -> stats.invalid(
                                        "by",
                                        "is \"" + ErrorTextShortener.text(by) + "\", but must be "
                                                + BucketParser.EXPECTED))),
                stats.list("group_by", MAX_FIELDS).stream()
                        .map(name -> field(stats, "group_by", name))
                        .toList(),
                stats.list("results", MAX_FIELDS * Kind.NAMES.size()).stream()
                        .map(result -> result(stats, result))
                        .toList(),
                stats.number("digits", 1, MAX_DIGITS).map(Long::intValue));
        for (Kind kind : Kind.values()) {
            if (query.results.stream().filter(result -> result.kind() == kind).count() > MAX_FIELDS) {
                throw stats.invalid(
                        "results", "can have at most " + MAX_FIELDS + " entries of the kind " + kind.inJson());
            }
        }
        if (query.digits.isPresent()
                && query.fieldsOf(kind -> kind == Kind.TALLY).isEmpty()) {
            throw stats.invalid("digits", "applies only to percentiles, and the query has none");
        }
        return query;
    }

    private static Result result(JsonFieldReader stats, JsonNode json) {
        JsonFieldReader.of(stats.at("a result"), json, Kind.NAMES);
        if (json.size() != 1) {
            throw stats.invalid("results", "needs one kind in each object, as in [{\"min\":\"ms\"},{\"max\":\"ms\"}]");
        }
        String kind = json.fieldNames().next();
        return new Result(Kind.valueOf(kind.toUpperCase(Locale.ROOT)), field(stats, "results", json.get(kind)));
    }

    private static String field(JsonFieldReader stats, String list, JsonNode name) {
        String text = name.isTextual() ? name.textValue() : "";
        if (text.isEmpty()
                || text.length() > MAX_FIELD_CHARS
                || text.chars().filter(c -> c == '.').count() > MAX_FIELD_DOTS) {
            throw stats.invalid(list, "needs names of 1 to 200 characters, with at most 20 dots");
        }
        return text;
    }

    /** Returns each field once that has a result of such a kind. */
    List<String> fieldsOf(Predicate<Kind> wanted) {
        return results.stream()
                .filter(result -> wanted.test(result.kind()))
                .map(Result::field)
                .distinct()
                .toList();
    }

    /**
     * Stored page tokens include a hash of this id, so it must not change for a query without tallies or distinct
     * values.
     */
    String id(DecimalMark mark) {
        String id = "STATS " + buckets.map(TimeBuckets::id).orElse("") + mark
                + List.of(
                        quoted(groupBy),
                        quoted(fieldsOf(kind -> kind.use == Use.TOTAL)),
                        quoted(fieldsOf(kind -> kind == Kind.LAST)));
        List<String> tallied = fieldsOf(kind -> kind == Kind.TALLY);
        List<String> distinct = fieldsOf(kind -> kind == Kind.DISTINCT);
        if (tallied.isEmpty() && distinct.isEmpty()) {
            return id;
        }
        return id + quoted(tallied) + quoted(distinct) + digits.orElse(0);
    }

    private static List<String> quoted(List<String> names) {
        return names.stream().map(name -> TextNode.valueOf(name).toString()).toList();
    }
}
