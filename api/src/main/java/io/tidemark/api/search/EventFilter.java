package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.api.search.FilterCondition.AllOf;
import io.tidemark.api.search.FilterCondition.AnyOf;
import io.tidemark.api.search.FilterCondition.Field;
import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.api.search.FilterCondition.Nested;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.RecordFilter;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.Decoded;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.record.ValueType;
import io.tidemark.schemas.registry.SchemaLookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tests records against patterns in the syntax of Lambda's event filters. It reads the JSON of a record once, and builds
 * no tree. Used by one thread.
 *
 * <p>As in Lambda's Kafka trigger, a condition counts as met if the data has another format than the condition expects:
 * JSON instead of text, text instead of JSON, or bytes that are not UTF-8. A search does not follow that rule.
 *
 * <p>With a schema, a condition is also met by what the JSON means, which its {@link ValueType} says.
 */
public final class EventFilter implements RecordFilter {
    public static final int MAX_PATTERNS = 10;
    public static final int MAX_CHARS = 4_096;
    private static final int MAX_STARS = 10;
    private static final int MAX_OPERATORS = 32;

    /** Work is counted in steps of about the time that one byte of JSON needs. */
    private static final long MAX_STEPS_PER_RECORD = 100_000_000;

    private static final int STEPS_PER_COMPARISON = 1_000;
    private static final int STEPS_PER_OPERATOR = 200;
    private static final int STEPS_PER_CHAR_AND_STATE = 25;
    private static final int STEPS_PER_NAME = 4;

    /** Bytes of memory for each byte of a part: its text, a copy of one string, and that string in UTF-8. */
    static final int MEMORY_PER_BYTE = 8;

    static final String HEADERS = "headers";
    private static final List<String> PARTS = List.of("key", "value", HEADERS);
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?([eE][-+]?\\d{1,3})?");
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /** Python writes NaN and Infinity into its JSON. A subscription keeps Lambda's rule, for which that is a text. */
    static final JsonFactory JSON_OF_SEARCH =
            JSON.rebuild().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

    private static final int MAX_CACHED = 1_000;
    private static final int BYTES_PER_CHAR = 100;
    private static final int BYTES_PER_OPERATOR = 20_000;

    /** Each call to a subscriber needs its filters, and a range of numbers takes milliseconds to compile. */
    private static final LruCache<List<String>, Compiled> COMPILED =
            LruCache.ofVaryingEntries(MAX_CACHED, Compiled::sizeBytes);

    private final Compiled compiled;
    private final boolean isForSearch;
    private final RecordDecoder decoder;
    private final DecimalMark mark;
    private final LogFormats formats;
    private long stepsOfEarlierRecords;
    private long steps;

    /** Tests a record, each part as its JSON if it has a schema. Thread-safe. */
    @FunctionalInterface
    public interface RecordTest {
        FilterResult test(StoredRecord record);
    }

    /** @param isShown false if the record does not have this JSON, but means it */
    private record Input(JsonParser json, String text, boolean isShown) {}

    private record Compiled(FilterCondition patterns, List<Field> onParts, boolean compares, int sizeBytes) {}

    /** A condition whose name has dots also looks into objects. Then only the rest of its name is still to be found. */
    private record Search(Field condition, String rest) {}

    /** Says for the fields of one object which conditions they meet. A condition whose field is missing has no entry. */
    private static final class Findings {
        private final IdentityHashMap<Field, FilterResult> met = new IdentityHashMap<>(4);

        /** A field can have several values, as in an array. One that meets the condition is enough. */
        void add(Field condition, FilterResult result) {
            met.merge(condition, result, FilterResult::or);
        }

        void add(Field condition, boolean isMet) {
            add(condition, FilterResult.of(isMet));
        }

        /** Adds a value that counts as missing, if it is uncompared. A condition that a missing value meets stays met. */
        void addIfUncompared(Field condition, FilterResult result) {
            if (result.uncompared().isPresent() && !meet(condition).isYes()) {
                add(condition, result);
            }
        }

        FilterResult meet(FilterCondition condition) {
            if (condition instanceof AllOf all) {
                FilterResult result = FilterResult.YES;
                for (int i = 0; i < all.parts().size() && !result.isNo(); i++) {
                    result = result.and(meet(all.parts().get(i)));
                }
                return result;
            }
            if (condition instanceof AnyOf any) {
                FilterResult result = FilterResult.NO;
                for (int i = 0; i < any.parts().size() && !result.isYes(); i++) {
                    result = result.or(meet(any.parts().get(i)));
                }
                return result;
            }
            FilterResult result = met.get(condition);
            if (result != null) {
                return result;
            }
            return condition instanceof Nested nested
                    ? meet(nested.content())
                    : FilterResult.of(((Leaf) condition).allowsAbsence());
        }
    }

    private EventFilter(
            Compiled compiled, boolean isForSearch, RecordDecoder decoder, DecimalMark mark, LogFormats formats) {
        this.formats = formats;
        this.mark = mark;
        this.compiled = compiled;
        this.decoder = decoder;
        this.isForSearch = isForSearch;
    }

    /** Returns what makes the filters of subscriptions: for the records that match at least one pattern. */
    public static RecordFilter.Compiler compiler(SchemaLookup schemas) {
        return patterns -> ofSubscription(patterns)
                .then(valid -> cached(patterns))
                .map(valid -> new EventFilter(
                        valid,
                        /* isForSearch= */ false,
                        new RecordDecoder(schemas),
                        DecimalMark.UNNAMED,
                        LogFormats.NONE));
    }

    public static ResultOrError<FilterCondition> ofSubscription(List<String> patterns) {
        return cached(patterns)
                .then(compiled -> compiled.compares()
                        ? refused("Only a read has the operator compare. A subscription has numeric.")
                        : ResultOrError.of(compiled.patterns()));
    }

    /**
     * Works like {@link #compiler}, for a user who looks for records. Only JSON meets a condition for JSON. A condition
     * for text sees JSON as its text, and of other bytes only that they exist.
     */
    public static ResultOrError<RecordTest> compileForSearch(
            List<String> patterns, DecimalMark mark, LogFormats formats, SchemaLookup schemas) {
        return compileForSearch(patterns, mark, formats, schemas, /* takesShortcut= */ true);
    }

    static ResultOrError<RecordTest> compileForSearch(
            List<String> patterns, DecimalMark mark, LogFormats formats, SchemaLookup schemas, boolean takesShortcut) {
        RecordDecoder decoder = new RecordDecoder(schemas);
        return cached(patterns).map(compiled -> {
            FilterShortcut shortcut = new FilterShortcut(
                    compiled.patterns(), mark, formats, MAX_STEPS_PER_RECORD / maxStepsPerByte(compiled.onParts()));
            boolean readsKey = compiled.onParts().stream().map(Field::name).anyMatch("key"::equals);
            boolean readsValue = compiled.onParts().stream().map(Field::name).anyMatch("value"::equals);
            return record -> {
                Optional<Bytes> key =
                        readsKey ? decoder.decode(RecordPart.KEY, record).flatMap(Decoded::json) : Optional.empty();
                Optional<Bytes> value =
                        readsValue ? decoder.decode(RecordPart.VALUE, record).flatMap(Decoded::json) : Optional.empty();
                boolean hasSchema = (readsKey && RecordDecoder.namesSchema(RecordPart.KEY, record))
                        || (readsValue && RecordDecoder.namesSchema(RecordPart.VALUE, record));
                return takesShortcut && !hasSchema && shortcut.rulesOut(record)
                        ? FilterResult.NO
                        : new EventFilter(compiled, /* isForSearch= */ true, decoder, mark, formats)
                                .test(record, key, value);
            };
        });
    }

    /** Assumes a comparison of each condition for each byte. JSON without a schema has at most half as many values. */
    private static long maxStepsPerByte(List<Field> conditions) {
        return 1
                + conditions.stream()
                        .mapToLong(field -> switch (field) {
                            case Leaf leaf -> stepsToCompare(leaf, 1);
                            case Nested nested -> STEPS_PER_COMPARISON + maxStepsPerByte(nested.inner());
                        })
                        .sum();
    }

    private static ResultOrError<Compiled> cached(List<String> patterns) {
        return COMPILED.get(patterns).map(ResultOrError::of).orElseGet(() -> compileAndCache(patterns));
    }

    private static ResultOrError<Compiled> compileAndCache(List<String> patterns) {
        if (patterns.size() > MAX_PATTERNS) {
            return refused("There are " + patterns.size() + " filters, the limit is " + MAX_PATTERNS + ".");
        }
        long chars = patterns.stream().mapToLong(String::length).sum();
        if (chars > MAX_CHARS) {
            return refused("The filters have " + chars + " characters together, the limit is " + MAX_CHARS + ".");
        }
        List<FilterCondition> conditions = new ArrayList<>();
        int stars = 0;
        int operators = 0;
        for (String text : patterns) {
            try {
                JsonNode pattern = StrictJsonMapper.read(text);
                refuseWrapper(pattern);
                stars += FilterCondition.stars(pattern);
                if (stars > MAX_STARS) {
                    return refused("The wildcards of the filters have more than " + MAX_STARS + " stars together.");
                }
                operators += FilterCondition.operators(pattern);
                if (operators > MAX_OPERATORS) {
                    return refused(
                            "The filters have more than " + MAX_OPERATORS + " operators together, such as prefix.");
                }
                conditions.add(onRecord(FilterCondition.of(pattern)));
            } catch (IllegalArgumentException | HttpErrorException e) {
                return refused("Filter " + (conditions.size() + 1) + " is wrong: " + e.getMessage() + ".");
            }
        }
        AnyOf any = new AnyOf(conditions);
        Compiled compiled = new Compiled(
                any,
                any.fields().toList(),
                any.compares(),
                BYTES_PER_CHAR * (int) chars + BYTES_PER_OPERATOR * operators);
        COMPILED.put(List.copyOf(patterns), compiled);
        return ResultOrError.of(compiled);
    }

    /** Lambda's API and Terraform have each pattern in a field, and users copy their filters from there. */
    private static void refuseWrapper(JsonNode pattern) {
        pattern.fieldNames().forEachRemaining(name -> {
            if (name.equalsIgnoreCase("Pattern")) {
                throw new IllegalArgumentException(
                        "write the pattern itself, as an object, without \"" + name + "\" around it");
            }
        });
    }

    private static FilterCondition onRecord(FilterCondition pattern) {
        for (Field field : pattern.fields().toList()) {
            if (!PARTS.contains(field.name())) {
                throw new IllegalArgumentException("it has the field \"" + ErrorTextShortener.text(field.name())
                        + "\", but a record has only " + String.join(", ", PARTS));
            }
            if (field.name().equals(HEADERS) && field instanceof Leaf) {
                throw new IllegalArgumentException("headers must be an object, such as {\"source\":[\"shop\"]}");
            }
        }
        return pattern;
    }

    private static <T> ResultOrError<T> refused(String message) {
        return ResultOrError.failure(KafkaError.INVALID_REQUEST, message);
    }

    @Override
    public Verdict test(DeliveredRecord delivered) {
        stepsOfEarlierRecords += steps;
        steps = STEPS_PER_COMPARISON + delivered.maxJsonBytes();
        FilterResult result = test(
                delivered.record(),
                delivered.decodedKey().map(DeliveredRecord.Json::text),
                delivered.decodedValue().map(DeliveredRecord.Json::text));
        return result.isYes() ? Verdict.MATCHES : result.isNo() ? Verdict.PASSED_OVER : Verdict.TOO_COSTLY;
    }

    private FilterResult test(StoredRecord record, Optional<Bytes> decodedKey, Optional<Bytes> decodedValue) {
        List<Field> onParts = compiled.onParts();
        Findings found = new Findings();
        try {
            for (RecordPart part : List.of(RecordPart.KEY, RecordPart.VALUE)) {
                String name = part == RecordPart.KEY ? "key" : "value";
                List<Field> conditions = named(onParts, name);
                Optional<Bytes> json = part == RecordPart.KEY ? decodedKey : decodedValue;
                Optional<Bytes> raw = conditions.isEmpty() ? Optional.empty() : part.of(record);
                if (json.isPresent() && !conditions.isEmpty()) {
                    testPart(conditions, json.get(), decoder.typeOf(part, record), found);
                } else if (raw.isEmpty() && isForSearch) {
                    addToNested(conditions, FilterResult.NO, found);
                } else if (raw.isPresent() && !testPart(conditions, raw.get(), ValueType.ANY, found) && isForSearch) {
                    Optional<String> cause = decoder.whyUndecoded(part, record);
                    if (cause.isPresent()) {
                        addToNested(conditions, FilterResult.of(new Example(name, cause.get(), "number")), found);
                    } else if (part == RecordPart.VALUE) {
                        testLine(conditions, raw.get(), found);
                    }
                }
            }
            for (Field condition : named(onParts, HEADERS)) {
                found.add(condition, meets((Nested) condition, record.headers()));
            }
            return found.meet(compiled.patterns());
        } catch (StreamConstraintsException e) {
            return FilterResult.TOO_COSTLY;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void testLine(List<Field> conditions, Bytes value, Findings found) throws IOException {
        List<Field> nested =
                conditions.stream().filter(Nested.class::isInstance).toList();
        if (nested.isEmpty()) {
            return;
        }
        LineJson line = LineJson.of(value, formats);
        if (line.json().isPresent()) {
            testPart(nested, line.json().get(), ValueType.ANY, found);
        }
        for (Field field : nested) {
            if (line.unparsed().isPresent() && line.unparsed().get().mayMeet(((Nested) field).content(), mark)) {
                found.add(field, FilterResult.of(line.unparsed().get().example()));
            }
        }
    }

    @Override
    public boolean isExhausted() {
        return stepsOfEarlierRecords + steps > MAX_STEPS_PER_RECORD;
    }

    private FilterResult meets(Nested condition, List<RecordHeader> headers) throws IOException {
        Findings found = new Findings();
        for (RecordHeader header : headers) {
            List<Field> conditions = named(condition.inner(), header.name());
            if (header.value().isPresent()) {
                testPart(conditions, header.value().get(), ValueType.ANY, found);
            } else {
                for (Field inner : conditions) {
                    compare(inner, "null", "null", ValueType.ANY, /* isShown= */ true, found);
                }
            }
        }
        return found.meet(condition.content()).inside(HEADERS);
    }

    private List<Field> named(List<Field> conditions, String name) throws StreamConstraintsException {
        spend((long) STEPS_PER_NAME * conditions.size());
        List<Field> named = new ArrayList<>();
        for (Field field : conditions) {
            if (field.name().equals(name)) {
                named.add(field);
            }
        }
        return named;
    }

    private static void addToNested(List<Field> conditions, FilterResult result, Findings found) {
        conditions.stream().filter(Nested.class::isInstance).forEach(nested -> found.add(nested, result));
    }

    /** Tests a key, a value, or the value of a header. Returns whether it has looked into JSON. */
    private boolean testPart(List<Field> conditions, Bytes part, ValueType type, Findings found) throws IOException {
        if (conditions.isEmpty()) {
            return false;
        }
        spend(STEPS_PER_COMPARISON + part.size());
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo((long) MEMORY_PER_BYTE * part.size());
            Optional<String> text = StrictUtf8Codec.decode(part.toByteArray());
            // What a scan finds counts only if the text is JSON up to its end.
            Findings scanned = new Findings();
            Optional<String> plain =
                    text.isPresent() ? scanOrReturnText(conditions, text.get(), type, scanned) : Optional.empty();
            boolean isJson = text.isPresent() && plain.isEmpty();
            Optional<String> compared = isForSearch && plain.isEmpty() ? text : plain;
            for (Field condition : conditions) {
                if (condition instanceof Leaf leaf && compared.isPresent()) {
                    boolean isNumber =
                            leaf.hasNumber() && NUMBER.matcher(text.get()).matches();
                    String value = isNumber ? text.get() : quoted(compared.get());
                    // A header such as 1.200 is a text, although it could be JSON.
                    boolean hasMark = mark == DecimalMark.COMMA && type.equals(ValueType.ANY);
                    compare(leaf, value, hasMark ? quoted(compared.get()) : value, type, /* isShown= */ true, found);
                } else if (condition instanceof Leaf leaf) {
                    found.add(leaf, isForSearch ? leaf.asksForPresence() : !leaf.allowsOnlyAbsence());
                    if (!leaf.comparisons().isEmpty()) {
                        found.addIfUncompared(leaf, leaf.compare(quoted("(binary data)"), ValueType.ANY, mark));
                    }
                } else if (!isJson) {
                    found.add(condition, !isForSearch);
                } else if (scanned.met.containsKey(condition)) {
                    found.add(condition, scanned.meet(condition));
                }
            }
            return isJson;
        }
    }

    /** Returns empty for a JSON object or array, which it scans. Returns any other text, a JSON string without quotes. */
    private Optional<String> scanOrReturnText(List<Field> conditions, String text, ValueType type, Findings found)
            throws IOException {
        String start = text.stripLeading();
        if (!start.startsWith("{") && !start.startsWith("[") && !start.startsWith("\"")) {
            return Optional.of(text);
        }
        try (JsonParser json = (isForSearch ? JSON_OF_SEARCH : JSON).createParser(text)) {
            Optional<String> string =
                    json.nextToken() == JsonToken.VALUE_STRING ? Optional.of(json.getText()) : Optional.empty();
            List<Search> searches = new ArrayList<>();
            for (Field field : conditions) {
                if (field instanceof Nested) {
                    searches.add(new Search(field, ""));
                }
            }
            scan(new Input(json, text, /* isShown= */ true), type, searches, found);
            return json.nextToken() == null ? string : Optional.of(text);
        } catch (JsonParseException e) {
            return Optional.of(text);
        }
    }

    /** Reads the current JSON value to its end. */
    private void scan(Input input, ValueType type, List<Search> searches, Findings found) throws IOException {
        JsonParser json = input.json();
        if (searches.isEmpty()) {
            json.skipChildren();
        } else if (json.currentToken() == JsonToken.START_ARRAY) {
            scanArray(input, type, searches, found);
        } else if (json.currentToken() == JsonToken.START_OBJECT) {
            int start = (int) json.currentTokenLocation().getCharOffset();
            scanObject(input, type, searches, found);
            if (type.isWrapper() || type.isEncoded()) {
                int end = (int) json.currentTokenLocation().getCharOffset() + 1;
                scanMeaningOf(input.text().substring(start, end), type, searches, found);
            } else if (compiled.compares()) {
                compareObject(input, start, searches, found);
            }
        } else {
            spend(STEPS_PER_COMPARISON / 10L * searches.size());
            boolean isQuoted = json.currentToken() == JsonToken.VALUE_STRING || json.isNaN();
            String value = isQuoted ? quoted(json.getText()) : json.getText();
            ValueType meant = json.isNaN() ? ValueType.DOUBLE : type;
            for (Search search : searches) {
                if (search.rest().isEmpty()) {
                    compare(search.condition(), value, value, meant, input.isShown(), found);
                }
            }
        }
    }

    /** Any element can meet a condition. But the array itself is not null, even if it is empty or has a null. */
    private void scanArray(Input input, ValueType type, List<Search> searches, Findings found) throws IOException {
        List<Search> onNull = new ArrayList<>(searches);
        for (Search search : searches) {
            if (compiled.compares() && search.rest().isEmpty() && search.condition() instanceof Leaf leaf) {
                spend(stepsToCompare(leaf, 0));
                if (leaf.comparesWithNull("!=")) {
                    found.add(leaf, true);
                } else if (leaf.comparesWithNull("=")) {
                    onNull.remove(search);
                }
            }
        }
        while (input.json().nextToken() != JsonToken.END_ARRAY) {
            scan(input, type.element(), input.json().hasToken(JsonToken.VALUE_NULL) ? onNull : searches, found);
        }
    }

    /** An object is neither a number nor a time, and differs from each value, also from null. */
    private void compareObject(Input input, int start, List<Search> searches, Findings found) {
        int end = (int) input.json().currentTokenLocation().getCharOffset() + 1;
        for (Search search : searches) {
            if (search.rest().isEmpty() && search.condition() instanceof Leaf leaf) {
                FilterResult result = leaf.compare(quoted("{…}"), ValueType.ANY, mark);
                if (result.isYes()) {
                    found.add(leaf, result);
                } else if (end - start > "{}".length()) {
                    found.addIfUncompared(leaf, result);
                }
            }
        }
    }

    /** Tests the value in the wrapper of a union, or the number or time that another object stands for. */
    private void scanMeaningOf(String object, ValueType type, List<Search> searches, Findings found)
            throws IOException {
        if (type.isEncoded()) {
            scanMeant(type.decode(object), ValueType.ANY, searches, found);
            return;
        }
        try (JsonParser json = JSON.createParser(object)) {
            json.nextToken();
            ValueType branch = type.field(json.nextFieldName());
            json.nextToken();
            int start = (int) json.currentTokenLocation().getCharOffset();
            scanMeant(Optional.of(object.substring(start, object.length() - 1)), branch, searches, found);
        }
    }

    /** Adds no mismatch. So {@code exists: false} still finds what the JSON does not show. */
    private void scanMeant(Optional<String> text, ValueType type, List<Search> searches, Findings found)
            throws IOException {
        if (text.isEmpty()) {
            return;
        }
        spend(STEPS_PER_COMPARISON / 10 + text.get().length());
        Findings meant = new Findings();
        try (JsonParser json = JSON.createParser(text.get())) {
            json.nextToken();
            scan(new Input(json, text.get(), /* isShown= */ false), type, searches, meant);
        }
        for (Map.Entry<Field, FilterResult> each : meant.met.entrySet()) {
            if (each.getValue().isYes()) {
                found.add(each.getKey(), each.getValue());
            }
            found.addIfUncompared(each.getKey(), each.getValue());
        }
    }

    private void scanObject(Input input, ValueType type, List<Search> searches, Findings found) throws IOException {
        JsonParser json = input.json();
        List<Nested> entered = new ArrayList<>();
        List<Search> inner = new ArrayList<>();
        for (Search search : searches) {
            if (!search.rest().isEmpty()) {
                inner.add(search);
            } else if (search.condition() instanceof Nested nested) {
                entered.add(nested);
                for (Field field : nested.inner()) {
                    inner.add(new Search(field, field.name()));
                }
            }
        }
        spend(STEPS_PER_COMPARISON / 5L * (searches.size() + inner.size()));
        Findings inObject = new Findings();
        Set<String> seen = new HashSet<>();
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String name = json.currentName();
            List<Search> inField = into(inner, name);
            json.nextToken();
            if (inField.isEmpty()) {
                json.skipChildren();
            } else {
                seen.add(name);
                scan(input, type.field(name), inField, inObject);
            }
        }
        for (Search search : inner) {
            if (!seen.contains(search.rest())) {
                ValueType leftOut = type.field(search.rest());
                scanMeant(leftOut.unset(), leftOut, List.of(new Search(search.condition(), "")), inObject);
            }
        }
        for (Nested nested : entered) {
            found.add(nested, inObject.meet(nested.content()).inside(nested.name()));
        }
        for (Search search : searches) {
            FilterResult result = inObject.met.get(search.condition());
            if (result != null) {
                found.add(search.condition(), result);
            }
        }
    }

    /** Returns the searches that go on in the field with this name. */
    private List<Search> into(List<Search> searches, String name) throws StreamConstraintsException {
        spend((long) STEPS_PER_NAME * searches.size());
        List<Search> next = new ArrayList<>();
        for (Search search : searches) {
            String rest = search.rest();
            if (rest.equals(name)) {
                next.add(new Search(search.condition(), ""));
            } else if (rest.startsWith(name) && rest.startsWith(".", name.length())) {
                next.add(new Search(search.condition(), rest.substring(name.length() + 1)));
            }
        }
        return next;
    }

    /** @param compared the value as a {@link Comparison} sees it */
    private void compare(
            Field condition, String value, String compared, ValueType type, boolean isShown, Findings found)
            throws StreamConstraintsException {
        if (condition instanceof Leaf leaf) {
            spend(stepsToCompare(leaf, value.length()));
            boolean isMet = leaf.matches(value, type, isShown);
            boolean isDecided = isMet || leaf.comparisons().isEmpty() || (!isShown && value.equals("null"));
            found.add(leaf, isDecided ? FilterResult.of(isMet) : leaf.compare(compared, type, mark));
        }
    }

    private static long stepsToCompare(Leaf leaf, int chars) {
        long perChar = 1 + (long) STEPS_PER_CHAR_AND_STATE * leaf.wildcardStates();
        return STEPS_PER_COMPARISON + (long) STEPS_PER_OPERATOR * leaf.operators() + perChar * chars;
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }

    private void spend(long more) throws StreamConstraintsException {
        steps += more;
        if (steps > MAX_STEPS_PER_RECORD) {
            throw new StreamConstraintsException("the filters need too many steps for this record");
        }
    }
}
