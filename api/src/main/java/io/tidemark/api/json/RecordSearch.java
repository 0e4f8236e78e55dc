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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Selects the records of one answer by the parameter {@code search}: by the text that a user is shown. Thread-safe. */
public final class RecordSearch implements RecordFilter {
    private static final int MAX_TEXT_BYTES = 128 << 10;

    /** An answer ends after so many stored and decoded bytes. A few compressed bytes can stand for all of them. */
    private static final long MAX_SEARCHED_BYTES = 128 << 20;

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

    private final String id;
    private final List<SearchText> spellings;
    private final Scope scope;
    private final RecordDecoder decoder;

    private final AtomicLong searchedBytes = new AtomicLong();

    private RecordSearch(
            String text, Optional<String> withSpaces, boolean ignoresCase, Scope scope, SchemaLookup schemas) {
        this.id = scope + " " + text;
        this.spellings = Stream.concat(Stream.of(text), withSpaces.stream())
                .map(spelling -> new SearchText(spelling, ignoresCase))
                .toList();
        this.scope = scope;
        this.decoder = new RecordDecoder(schemas);
    }

    /** Reads the parameters {@code search}, {@code search_in} and {@code ignore_case}. Returns empty without a text. */
    public static Optional<RecordFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        Scope scope = parameters.choice("search_in", SCOPES).orElse(Scope.ALL);
        boolean ignoresCase = parameters.flag("ignore_case");
        Optional<String> text = parameters.text("search");
        if (text.equals(Optional.of(""))) {
            throw parameters.invalid("search", "is empty. To read without it, leave it out");
        }
        if (Bytes.utf8(text.orElse("")).size() > MAX_TEXT_BYTES) {
            throw parameters.invalid("search", "can have " + MAX_TEXT_BYTES + " bytes: search for a part of it");
        }
        return text.map(typed -> new RecordSearch(typed, parameters.withSpaces("search"), ignoresCase, scope, schemas));
    }

    @Override
    public String id() {
        return id;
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
        searchedBytes.addAndGet(size);
        for (int i = 0; i < spellings.size(); i++) {
            SearchText text = spellings.get(i);
            if ((scope == Scope.ALL || !decoded.isEmpty())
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
        return new DecodedParts(decoder.decode(RecordPart.KEY, record), decoder.decode(RecordPart.VALUE, record));
    }

    private static long sizeOf(Optional<Bytes> data) {
        return data.orElse(Bytes.EMPTY).size();
    }
}
