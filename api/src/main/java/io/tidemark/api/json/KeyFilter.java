package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.JsonEscapes;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.Decoded;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.record.ValueType;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Selects the records of one page by the parameter {@code key}. Thread-safe. */
public final class KeyFilter implements RecordFilter {
    static final int MAX_KEY_BYTES = 16 << 10;

    /** Longer JSON is not parsed. Even if it escapes each character, it cannot be that of a wanted key. */
    private static final int MAX_JSON_BYTES = 8 * MAX_KEY_BYTES;

    private final String typed;
    private final Bytes text;
    /** Also takes what a writer of JSON stores for this text, without its escapes. */
    private final Predicate<Bytes> isText;

    private final Optional<Bytes> binary;
    private final Optional<JsonNode> json;
    private final RecordDecoder decoder;

    private KeyFilter(String typed, SchemaLookup schemas) {
        this.typed = typed;
        this.text = Bytes.utf8(typed);
        Bytes quoted = Bytes.utf8('"' + typed + '"');
        this.isText = plain -> plain.equals(quoted) || plain.equals(text);
        this.binary = fromBase64(typed);
        this.json = parse(typed);
        this.decoder = new RecordDecoder(schemas);
    }

    /** Returns empty without the parameter. */
    public static Optional<RecordFilter> of(QueryParameters parameters, SchemaLookup schemas) {
        Optional<String> key = parameters.formText("key");
        if (Bytes.utf8(key.orElse("")).size() > MAX_KEY_BYTES) {
            throw parameters.invalid(
                    "key", "can have at most " + MAX_KEY_BYTES + " bytes. Use search to find a part of the key");
        }
        return key.map(typed -> new KeyFilter(typed, schemas));
    }

    @Override
    public String id() {
        return "KEY " + typed;
    }

    @Override
    public boolean matches(StoredRecord record) {
        if (record.key().isEmpty()) {
            return false;
        }
        if (isSpelledAsTyped(record.key().get()) || record.key().equals(binary)) {
            return true;
        }
        Optional<Bytes> shown = decoder.decode(RecordPart.KEY, record).flatMap(Decoded::json);
        return shown.isPresent()
                && shown.filter(decoded -> decoded.size() <= MAX_JSON_BYTES)
                        .flatMap(decoded -> parse(decoded.utf8()))
                        .filter(decoded -> isWanted(decoded, decoder.typeOf(RecordPart.KEY, record)))
                        .isPresent();
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        return matches(record) ? Verdict.YES : Verdict.NO;
    }

    @Override
    public Set<Long> keyHashes() {
        return KeyHashes.ofText(text, binary);
    }

    /** The request's CPU time ends a page. */
    @Override
    public boolean isSpent() {
        return false;
    }

    /** The escapes of JSON do not count, nor the quotes around a string. */
    private boolean isSpelledAsTyped(Bytes key) {
        return key.size() <= MAX_JSON_BYTES && JsonEscapes.testWithAndWithout(key, isText);
    }

    /** Spaces, the order of fields and the spelling of numbers do not count. A string needs no quotes. */
    private boolean isWanted(JsonNode decoded, ValueType type) {
        return typed.equals(decoded.textValue())
                || json.filter(wanted -> isSame(wanted, decoded, type)).isPresent();
    }

    /** The JSON of Protobuf shows an int64 as a text, and leaves out a field with its zero. */
    private static boolean isSame(JsonNode wanted, JsonNode shown, ValueType type) {
        if (wanted.isObject() && shown.isObject()) {
            return shown.propertyStream().allMatch(field -> wanted.has(field.getKey()))
                    && wanted.propertyStream().allMatch(field -> {
                        ValueType inner = type.field(field.getKey());
                        return shown.optional(field.getKey())
                                .or(() -> inner.unset().flatMap(KeyFilter::parse))
                                .filter(value -> isSame(field.getValue(), value, inner))
                                .isPresent();
                    });
        }
        if (wanted.isArray() && shown.isArray() && wanted.size() == shown.size()) {
            return IntStream.range(0, wanted.size()).allMatch(i -> isSame(wanted.get(i), shown.get(i), type.element()));
        }
        if (wanted.isNumber() && shown.isTextual()) {
            return type.spellings('"' + shown.asText() + '"').contains(wanted.asText());
        }
        return (wanted.isNumber() && shown.isNumber())
                ? wanted.decimalValue().compareTo(shown.decimalValue()) == 0
                : wanted.equals(shown);
    }

    private static Optional<JsonNode> parse(String text) {
        return StrictJsonMapper.isJson(text, 0) ? Optional.of(StrictJsonMapper.read(text)) : Optional.empty();
    }

    private static Optional<Bytes> fromBase64(String typed) {
        try {
            return Optional.of(typed)
                    .filter(text -> text.startsWith(SearchText.BASE64))
                    .map(text -> Bytes.wrap(Base64.getDecoder().decode(text.substring(SearchText.BASE64.length()))));
        } catch (IllegalArgumentException onlyText) {
            return Optional.empty();
        }
    }
}
