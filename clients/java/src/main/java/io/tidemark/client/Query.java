package io.tidemark.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.stats.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the records to read, follow or aggregate. Immutable: each method returns a new query. */
public final class Query {
    /** What decides the records, as the API takes it. */
    private ObjectNode selection = Json.object().put("isolation_level", "read_committed");

    private Optional<String> cursor = Optional.empty();
    private Optional<String> split = Optional.empty();
    private boolean startsAtLatest;

    /** The times in the selection that count from now, and so differ in each run. */
    private Set<String> moving = new HashSet<>();

    private long limit = Long.MAX_VALUE;
    private Duration maxWait = Duration.ZERO;
    private boolean keepsTrying;
    private Optional<Integer> maxParallel = Optional.empty();
    private Consumer<RecordsLostException> onLost = lost -> {
        throw lost;
    };

    int maxGroups = 100_000;

    private Query() {}

    /** Selects all committed records. */
    public static Query all() {
        return new Query();
    }

    /** Sets the start of the range (inclusive). With null, the range has no lower bound. */
    public Query start(@Nullable Instant time) {
        return time == null ? withoutTime("from") : withTime("from", Times.forApi(time), /* moves= */ false);
    }

    /**
     * @param time such as "-1h", "now", "2026-05" or "2026-05-20" (both in UTC), or "2026-05-20 16:00+02:00". With
     *     "latest", {@code follow} returns only the records that are appended after its call. With null, the range has
     *     no lower bound.
     */
    public Query start(@Nullable String time) {
        return "latest".equals(time) ? with(copy -> copy.startsAtLatest = true) : withTime("from", time);
    }

    /** Sets the end of the range (exclusive). With null, the range has no upper bound. */
    public Query end(@Nullable Instant time) {
        return time == null ? withoutTime("to") : withTime("to", Times.forApi(time), /* moves= */ false);
    }

    public Query end(@Nullable String time) {
        return withTime("to", time);
    }

    /** A time without a zone stays a text, because {@link #by} may yet give it one. */
    private Query withTime(String field, @Nullable String time) {
        if (time == null) {
            return withoutTime(field);
        }
        return Times.localText(time.strip())
                .map(local -> withTime(field, selection.textNode(local), /* moves= */ false))
                .orElseGet(() -> withTime(field, Times.forApi(Times.parse(time)), Times.moves(time)));
    }

    private Query withoutTime(String field) {
        return with(copy -> {
            copy.selection.remove(field);
            copy.moving.remove(field);
        });
    }

    private Query withTime(String field, JsonNode time, boolean moves) {
        return with(copy -> {
            copy.selection.set(field, time);
            if (moves) {
                copy.moving.add(field);
            } else {
                copy.moving.remove(field);
            }
        });
    }

    /** A variable that is missing must not select more records. */
    private static <T> T given(@Nullable T value, String option) {
        if (value == null) {
            throw new IllegalArgumentException(option + " is null. To read without it, omit it.");
        }
        return value;
    }

    /** Selects the records with this text in the key, the value or a header. */
    public Query search(String text) {
        if (given(text, "search").isEmpty()) {
            throw new IllegalArgumentException("search is empty. To read without it, omit it.");
        }
        return only("search", text);
    }

    /** Works like {@link #search}, with a regular expression in the syntax of RE2, such as "(?i)error|fatal". */
    public Query regex(String pattern) {
        return only("regex", given(pattern, "regex"));
    }

    /** Omits the records in which {@link #search} would find one of these strings, or one of an earlier call. */
    public Query exclude(String... texts) {
        return withAll("exclude", texts);
    }

    /**
     * Sets how values that are not JSON are parsed into fields, instead of the default formats "lambda", "logfmt" and
     * "access".
     *
     * @param formats such names, "json", "none", or patterns such as {@code "<_> job <name> took <ms> ms"}
     */
    public Query parse(String... formats) {
        return withAll("parse", formats);
    }

    /** @param names what {@link TopicRecord#fields} has, such as "level" and "lambda.request_id", or "*" for all */
    public Query fields(String... names) {
        return withAll("fields", names);
    }

    private Query withAll(String list, String... texts) {
        return with(copy -> Stream.of(given(texts, list))
                .forEach(text -> copy.selection.withArrayProperty(list).add(given(text, list))));
    }

    /** To replace the first value would select records that it has left out. */
    private Query only(String field, Object value) {
        JsonNode json = value instanceof JsonNode node ? node : Json.MAPPER.valueToTree(value);
        if (has(field) && !selection.get(field).equals(json)) {
            throw new IllegalArgumentException(
                    "The query already has another " + Splits.optionOf(field) + ". Begin with a query without it.");
        }
        return with(copy -> copy.selection.set(field, json));
    }

    public Query key(String key) {
        return only("key", given(key, "key"));
    }

    /** Selects the records that were written with this key, such as bytes, a number or {@link TopicRecord#key()}. */
    public Query key(Object key) {
        byte[] stored = stored(given(key, "key"));
        return key(
                Values.unwrapped(key) instanceof byte[]
                        ? "base64:" + Base64.getEncoder().encodeToString(stored)
                        : new String(stored, StandardCharsets.UTF_8));
    }

    /** Selects only the bytes that {@code write} stores for this key. {@code key} also matches other encodings. */
    public Query exactKey(Object key) {
        return only("exact_key", Base64.getEncoder().encodeToString(stored(given(key, "exactKey"))));
    }

    private static byte[] stored(Object key) {
        return Values.stored(key, Form.AUTO)
                .orElseThrow(() -> new IllegalArgumentException("A read cannot select the records without a key."));
    }

    /**
     * @param conditions in the syntax of the CLI's {@code read --where}, such as "city=Oslo and sum>100". The
     *     conditions of earlier calls also apply.
     */
    public Query where(String conditions) {
        if (given(conditions, "where").isBlank()) {
            throw new IllegalArgumentException("where has no condition. To read without it, omit it.");
        }
        JsonNode earlier = selection.path("where");
        if (earlier.isTextual()) {
            return with(copy -> copy.selection.putArray("where").add(earlier).add(conditions));
        }
        return earlier.isArray()
                ? with(copy -> copy.selection.withArrayProperty("where").add(conditions))
                : only("where", conditions);
    }

    /** @param json patterns as for a subscription, such as <code>[{"value":{"city":["Oslo"]}}]</code> */
    public Query filters(String json) {
        try {
            JsonNode patterns = Json.MAPPER.readTree(given(json, "filters"));
            if (!patterns.isArray() || patterns.isEmpty()) {
                throw new IllegalArgumentException("filters has no list of patterns. To read without it, omit it.");
            }
            return only("filters", patterns);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("The filters are not JSON: " + e.getOriginalMessage(), e);
        }
    }

    /** @param mark the decimal separator of numbers in strings: "point" for 1,200.5, or "comma" for 1.200,5 */
    public Query decimalMark(String mark) {
        return with(copy -> copy.selection.put("decimal_mark", mark));
    }

    public Query partition(int partition) {
        return only("partition", partition);
    }

    /**
     * Only for {@code read}. With the {@link #cursor} of such a read, it continues with the older records. Each
     * partition is read backward in write order, and is not sorted by timestamp.
     */
    public Query newestFirst() {
        return with(copy -> copy.selection.put("order", "newest"));
    }

    public Query limit(long records) {
        if (records < 0) {
            throw new IllegalArgumentException("The limit must be 0 or more. For all records, omit it.");
        }
        return with(copy -> copy.limit = records);
    }

    /** With false, also selects the records of open and aborted transactions. */
    public Query readCommitted(boolean onlyCommitted) {
        return with(
                copy -> copy.selection.put("isolation_level", onlyCommitted ? "read_committed" : "read_uncommitted"));
    }

    /** Receives the offsets that retention deleted before the read reached them. Without it, the read throws. */
    public Query onLost(Consumer<RecordsLostException> listener) {
        return with(copy -> copy.onLost = listener);
    }

    /** Resumes after the record or the read with this cursor. Use the same selection as in the first call, or none. */
    public Query cursor(@Nullable String saved) {
        return with(copy -> copy.cursor = Optional.ofNullable(saved).filter(text -> !text.isEmpty()));
    }

    /** Reads one of the splits from {@link Topic#splits}. It cannot be combined with a selection or a cursor. */
    public Query split(String text) {
        return with(copy -> copy.split = Optional.of(given(text, "split")));
    }

    /** Enables long polling for {@code follow}, which is free on a server, but billed on Lambda. */
    public Query maxWait(Duration time) {
        return with(copy -> copy.maxWait = time);
    }

    /** Makes {@code follow} keep retrying during an outage of any length, and only log warnings. */
    public Query keepTrying() {
        return with(copy -> copy.keepsTrying = true);
    }

    /**
     * Reads a large range with up to this many requests at once, and never with more than the API allows. The records
     * and the cursors are those of a read without it. The exception is a search in partitions that are not sorted by
     * time, which can interleave them differently.
     */
    public Query parallel(int maxRequests) {
        if (maxRequests < 1) {
            throw new IllegalArgumentException("The number of parallel requests must be 1 or more.");
        }
        return with(copy -> copy.maxParallel = Optional.of(maxRequests));
    }

    /**
     * Lets {@link Topic#stats} group by time. Dates are then in this time zone.
     *
     * @param unit "minute", "hour", "day", "week", "month", "year", or a duration below a day, such as "10s" or "5m"
     */
    public Query by(String unit, ZoneId zone) {
        return with(copy ->
                copy.selection.withObjectProperty("stats").put("by", unit).put("zone", zone.getId()));
    }

    /** Lets {@code stats} group by these fields, which are named as in conditions. */
    public Query groupBy(String... fields) {
        return with(copy -> List.of(fields).forEach(copy.selection.withArray("/stats/group_by")::add));
    }

    /** Asks {@code stats} for the sum, the average and the extremes of these fields. */
    public Query numbers(String... fields) {
        return withResults(fields, Kind.NUMBERS, Kind.SUM, Kind.MIN, Kind.MAX);
    }

    /** Asks {@code stats} for these fields of the record with the greatest timestamp in each group. */
    public Query last(String... fields) {
        return withResults(fields, Kind.LAST);
    }

    /** Lets {@link Group#percentile} give any percentile of these fields. */
    public Query percentiles(String... fields) {
        return withResults(fields, Kind.TALLY);
    }

    /** Rounds percentiles to this many significant digits. {@code stats} then needs less memory. */
    public Query digits(int digits) {
        return with(copy -> copy.selection.withObjectProperty("stats").put("digits", digits));
    }

    /** Asks {@code stats} how many different values each of these fields has. */
    public Query distinct(String... fields) {
        return withResults(fields, Kind.DISTINCT);
    }

    private Query withResults(String[] fields, Kind... kinds) {
        return with(copy -> {
            for (String field : fields) {
                for (Kind kind : kinds) {
                    kind.request(field, copy.selection.withObjectProperty("stats"));
                }
            }
        });
    }

    /**
     * Allows {@code stats} this many groups, instead of 100,000, and ten times as many different values for percentiles
     * and distinct counts. With more, it fails.
     */
    public Query maxGroups(int groups) {
        return with(copy -> copy.maxGroups = groups);
    }

    int maxParallel(int unlessGiven) {
        return maxParallel.orElse(unlessGiven);
    }

    boolean keepsTrying() {
        return keepsTrying;
    }

    boolean has(String field) {
        return selection.has(field);
    }

    boolean isSplit() {
        return split.isPresent();
    }

    void requireWhole(String call) {
        if (cursor.isPresent() || isSplit() || limit < Long.MAX_VALUE) {
            String option = cursor.isPresent() ? "cursor" : isSplit() ? "split" : "limit";
            throw new IllegalArgumentException(call + " does not accept " + option + ". Only read does.");
        }
        requireRead();
    }

    void requireRead() {
        if (startsAtLatest) {
            throw new IllegalArgumentException("Only follow accepts the start \"latest\".");
        }
        if (cursor.isPresent() && selection.has("to") && !selection.has("order")) {
            throw new IllegalArgumentException("A read with a cursor cannot have an end, unless it is newest first."
                    + " To page through a range, read it newest first.");
        }
    }

    /** Returns where a read of this topic begins. */
    Cursor firstCursor(String topic, boolean follows) {
        ObjectNode asked = selection.deepCopy();
        Stream.of("from", "to")
                .filter(end -> Times.localText(asked.path(end).asText()).isPresent()
                        && !asked.path("stats").has("zone"))
                .forEach(end ->
                        asked.set(end, Times.forApi(Times.parse(asked.path(end).asText()))));
        if (isSplit() && (follows || cursor.isPresent())) {
            throw new IllegalArgumentException(
                    follows
                            ? "follow does not accept a split. Only read does."
                            : "A split cannot be combined with a cursor. Omit one of them.");
        }
        if (isSplit()) {
            return Splits.parse(topic, split.orElseThrow(), asked);
        }
        if (cursor.isEmpty()) {
            return Cursor.first(topic, asked, startsAtLatest);
        }
        Cursor saved = Cursor.parse(topic, cursor.get());
        if (saved.isBackward() != (!follows && selection.has("order"))) {
            throw new IllegalArgumentException(
                    saved.isBackward()
                            ? "The cursor goes backward, so it requires a newest-first read."
                            : "The cursor goes forward, so it cannot be used in a newest-first read.");
        }
        saved.requireSelection(asked.without(moving));
        return saved.withChangesOf(asked);
    }

    long maxRecords() {
        return limit;
    }

    long maxWaitMs() {
        return maxWait.toMillis();
    }

    void report(RecordsLostException lost) {
        onLost.accept(lost);
    }

    private Query with(Consumer<Query> change) {
        Query copy = new Query();
        copy.selection = selection.deepCopy();
        copy.cursor = cursor;
        copy.split = split;
        copy.startsAtLatest = startsAtLatest;
        copy.moving = new HashSet<>(moving);
        copy.limit = limit;
        copy.maxWait = maxWait;
        copy.keepsTrying = keepsTrying;
        copy.maxParallel = maxParallel;
        copy.onLost = onLost;
        copy.maxGroups = maxGroups;
        change.accept(copy);
        return copy;
    }
}
