package io.tidemark.api.json;

import io.tidemark.api.http.QueryParameters;
import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.Decoded;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the records of one response by the text that a user is shown, with the parameters {@code search},
 * {@code regex} and {@code exclude}. Thread-safe.
 */
public final class RecordSearch implements RecordFilter {
    public static final List<String> PARAMETERS = List.of("search", "regex", "exclude");

    private static final int MAX_TEXT_BYTES = 128 << 10;
    private static final int MAX_EXCLUDED = 20;

    /** A response ends after so many stored and decoded bytes. A few compressed bytes can stand for all of them. */
    private static final long MAX_SEARCHED_BYTES = 128 << 20;

    /** An expression such as {@code error|fatal}. To search for each word is many times as fast as RE2/J. */
    private static final Pattern PLAIN_ALTERNATIVES = Pattern.compile("[\\w /-]{1,100}(\\|[\\w /-]{1,100}){0,9}");

    /** The values of the parameter {@code search_in}. */
    public enum Scope {
        /** Key and value, decoded if they have a schema, and the headers. */
        ALL,
        /** {@link #ALL} for a record with a schema, and {@link #STORED} for any other. */
        AUTO,
        /** The stored key and value. */
        STORED
    }

    private static final Map<String, Scope> SCOPES =
            Map.of("all", Scope.ALL, "auto", Scope.AUTO, "stored", Scope.STORED);

    private final List<Clause> clauses;
    private final Scope scope;
    private final RecordDecoder decoder;
    private final AtomicLong searchedBytes = new AtomicLong();

    /**
     * What one parameter asks for: a record must have one of the texts, or none of them.
     *
     * @param cost how many times each byte of a record counts as searched
     */
    private record Clause(String id, List<SearchText> texts, boolean isWanted, long cost) {}

    private RecordSearch(List<Clause> clauses, Scope scope, SchemaLookup schemas) {
        this.clauses = clauses;
        this.scope = scope;
        this.decoder = new RecordDecoder(schemas);
    }

    /** Also reads {@code search_in} and {@code ignore_case}. Returns empty without one of the {@link #PARAMETERS}. */
    public static Optional<RecordFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        Scope scope = parameters.choice("search_in", SCOPES).orElse(Scope.ALL);
        boolean ignoresCase = parameters.flag("ignore_case");
        for (String name : PARAMETERS) {
            if (parameters.text(name).equals(Optional.of(""))) {
                throw parameters.invalid(name, "is empty. To read without it, omit it");
            }
            if (Bytes.utf8(parameters.text(name).orElse("")).size() > MAX_TEXT_BYTES) {
                throw parameters.invalid(
                        name, "can have at most " + MAX_TEXT_BYTES + " bytes. Search for a shorter string");
            }
        }
        // The slowest comes last, and so sees the fewest records.
        List<Clause> clauses = new ArrayList<>();
        parameters.text("search").ifPresent(text -> clauses.add(search(parameters, text, ignoresCase)));
        parameters.text("exclude").ifPresent(_ -> clauses.add(exclude(parameters, ignoresCase)));
        parameters.formText("regex").ifPresent(text -> clauses.add(regex(parameters, text, ignoresCase)));
        return clauses.isEmpty() ? Optional.empty() : Optional.of(new RecordSearch(clauses, scope, schemas));
    }

    private static Clause search(QueryParameters parameters, String text, boolean ignoresCase) {
        Stream<String> spellings = Stream.concat(Stream.of(text), parameters.withSpaces("search").stream());
        return new Clause(" " + text, texts(spellings, ignoresCase), /* isWanted= */ true, 1);
    }

    private static Clause exclude(QueryParameters parameters, boolean ignoresCase) {
        List<String> all = parameters.texts("exclude");
        if (all.contains("") || all.size() > MAX_EXCLUDED) {
            throw parameters.invalid("exclude", "can have at most " + MAX_EXCLUDED + " strings, and none may be empty");
        }
        String id = all.stream()
                .map(text -> "\nEXCLUDE " + text.length() + " " + text)
                .collect(Collectors.joining());
        return new Clause(id, texts(all.stream(), ignoresCase), /* isWanted= */ false, all.size());
    }

    private static Clause regex(QueryParameters parameters, String text, boolean ignoresCase) {
        String id = "\nREGEX " + text;
        if (PLAIN_ALTERNATIVES.matcher(text).matches()) {
            List<SearchText> words = texts(Stream.of(text.split("\\|", -1)), ignoresCase);
            return new Clause(id, words, /* isWanted= */ true, words.size());
        }
        try {
            SearchRegex regex = new SearchRegex(text, ignoresCase);
            return new Clause(id, List.of(new SearchText(regex)), /* isWanted= */ true, regex.cost());
        } catch (IllegalArgumentException e) {
            throw parameters.invalid(
                    "regex", "is not valid: " + String.valueOf(e.getMessage()).replaceFirst("\\.$", ""));
        }
    }

    private static List<SearchText> texts(Stream<String> texts, boolean ignoresCase) {
        return texts.map(text -> new SearchText(text, ignoresCase)).toList();
    }

    @Override
    public String id() {
        return scope + clauses.stream().map(Clause::id).collect(Collectors.joining());
    }

    @Override
    public boolean matches(StoredRecord record) {
        DecodedParts decoded = scope == Scope.STORED ? DecodedParts.NONE : decode(record);
        Optional<Bytes> key = shown(decoded.key(), record.key());
        Optional<Bytes> value = shown(decoded.value(), record.value());
        long size = sizeOf(key) + sizeOf(value);
        for (RecordHeader header : record.headers()) {
            size += header.name().length() + sizeOf(header.value());
        }
        boolean searchesAll = scope == Scope.ALL || !decoded.isEmpty();
        for (int i = 0; i < clauses.size(); i++) {
            Clause clause = clauses.get(i);
            searchedBytes.addAndGet(clause.cost() * size);
            if (hasAny(clause.texts(), record, key, value, searchesAll) != clause.isWanted()) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasAny(
            List<SearchText> texts,
            StoredRecord record,
            Optional<Bytes> key,
            Optional<Bytes> value,
            boolean searchesAll) {
        for (int i = 0; i < texts.size(); i++) {
            SearchText text = texts.get(i);
            if (searchesAll
                    ? text.isShownIn(record, key, value)
                    : (key.isPresent() && text.isIn(key.get())) || (value.isPresent() && text.isIn(value.get()))) {
                return true;
            }
        }
        return false;
    }

    private static Optional<Bytes> shown(Optional<Decoded> decoded, Optional<Bytes> stored) {
        return decoded.isPresent() && decoded.get().json().isPresent()
                ? decoded.get().json()
                : stored;
    }

    @Override
    public boolean isSpent() {
        return searchedBytes.get() > MAX_SEARCHED_BYTES;
    }

    private DecodedParts decode(StoredRecord record) {
        return new DecodedParts(
                decoder.decode(RecordPart.KEY, record), decoder.decode(RecordPart.VALUE, record), Optional.empty());
    }

    private static long sizeOf(Optional<Bytes> data) {
        return data.orElse(Bytes.EMPTY).size();
    }
}
