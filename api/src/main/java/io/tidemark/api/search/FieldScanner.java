package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.Decoded;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.record.ValueType;
import java.io.IOException;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds some fields in each record. They mean what they mean in an {@link EventFilter}. The loops of each record have no
 * iterator, because the quick compiler would allocate it. Used by one thread.
 */
final class FieldScanner {
    private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08\\x0e-\\x1a]");

    /** A value costs some steps, and one more for each digit of its sum. All these steps take about a second. */
    private static final int MAX_STEPS_PER_RECORD = 20_000_000;

    private static final int STEPS_PER_VALUE = 10;

    /** It remembers up to 6,000 names, and so does not build them for each record. */
    private final JsonFactory parsers = EventFilter.JSON_OF_SEARCH
            .rebuild()
            .enable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNameLength(1_000).build())
            .build();

    private final List<FieldValue> fields;
    private final LogFormats formats;
    private final RecordDecoder decoder;
    private final Map<String, Place> places = new HashMap<>();
    private final Place key;
    private final Place value;
    private final Place headers;
    private Bytes part = Bytes.EMPTY;
    private long steps;

    /** A key or value of the last record in which the fields could not be looked for. */
    Optional<Example> unread = Optional.empty();

    /**
     * A place on the path of a field. It leads to each later place, because one name can have dots.
     *
     * @param within the fields of this place and of all later ones
     */
    private record Place(String path, List<FieldValue> fields, List<FieldValue> within, Map<String, Place> later) {}

    FieldScanner(List<FieldValue> fields, LogFormats formats, RecordDecoder decoder) {
        this.formats = formats;
        this.fields = fields;
        this.decoder = decoder;
        this.key = place("key");
        this.value = place("value");
        this.headers = place("headers");
    }

    private Place place(String path) {
        Map<String, Place> later = new HashMap<>();
        for (String whole : fields.stream().map(field -> field.path + ".").toList()) {
            for (int end = path.length(); whole.startsWith(path + ".") && (end = whole.indexOf('.', end + 1)) > 0; ) {
                String next = whole.substring(0, end);
                later.put(next.substring(path.length() + 1), places.containsKey(next) ? places.get(next) : place(next));
            }
        }
        Place place = new Place(
                path,
                fields.stream().filter(field -> field.path.equals(path)).toList(),
                fields.stream()
                        .filter(field -> (field.path + ".").startsWith(path + "."))
                        .toList(),
                later);
        places.put(path, place);
        return place;
    }

    /** Gives each field the values of this record. Returns false if it cannot be decoded, or is beyond a limit. */
    boolean read(StoredRecord record) {
        for (int i = 0; i < fields.size(); i++) {
            fields.get(i).clear();
        }
        unread = Optional.empty();
        steps = 0;
        for (int i = 0; !headers.later().isEmpty() && i < record.headers().size(); i++) {
            RecordHeader header = record.headers().get(i);
            Place place = headers.later().get(header.name());
            if (place != null && header.value().isPresent()) {
                addText(place, Condition.textOf(text(header.value().get())));
            }
        }
        return read(key, RecordPart.KEY, record) && read(value, RecordPart.VALUE, record);
    }

    private boolean read(Place root, RecordPart name, StoredRecord record) {
        if ((root.later().isEmpty() && root.fields().isEmpty())
                || name.of(record).isEmpty()) {
            return true;
        }
        Optional<Decoded> withSchema = decoder.decode(name, record);
        Optional<Bytes> decoded = withSchema.flatMap(Decoded::json);
        // A binary key can begin like the id of a schema by chance. So the whole part still has a name.
        if (withSchema.isPresent() && decoded.isEmpty() && !root.later().isEmpty()) {
            noteUnread(name, record);
            return false;
        }
        part = decoded.orElse(name.of(record).get());
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo((long) EventFilter.MEMORY_PER_BYTE * part.size());
            // The key 1.10 is a text, although it could be JSON.
            boolean mayBeJson = decoded.isPresent() || (!part.isEmpty() && "{[\" \t\r\n".indexOf(part.at(0)) >= 0);
            ValueType type = decoded.isPresent() ? decoder.typeOf(name, record) : ValueType.ANY;
            JsonToken first = mayBeJson ? scanWhole(root, type) : null;
            if (first == null) {
                root.fields().forEach(FieldValue::clear);
                root.later().values().forEach(place -> place.fields().forEach(FieldValue::clear));
                addText(root, text(part));
            }
            if ((first == null || first.isScalarValue()) && !root.later().isEmpty()) {
                if (name == RecordPart.VALUE
                        && decoded.isEmpty()
                        && decoder.whyUndecoded(name, record).isEmpty()) {
                    readLine(root);
                } else {
                    noteUnread(name, record);
                }
            }
            return true;
        } catch (StreamConstraintsException e) {
            return false;
        }
    }

    private void readLine(Place root) throws StreamConstraintsException {
        LineJson line = LineJson.of(part, formats);
        if (line.json().isPresent()) {
            part = line.json().get();
            scanWhole(new Place(root.path(), List.of(), root.within(), root.later()), ValueType.ANY);
        }
        for (FieldValue field : root.within()) {
            boolean isMissing = field.chars() == 0 && field.total().count() == 0 && !field.path.equals(root.path());
            if (isMissing
                    && line.unparsed().isPresent()
                    && line.unparsed().get().names(field.path.substring(6))) {
                unread = Optional.of(line.unparsed().get().example());
            }
        }
    }

    private void noteUnread(RecordPart name, StoredRecord record) {
        String text =
                decoder.whyUndecoded(name, record).orElseGet(() -> text(part).strip());
        if (!text.isEmpty() && !text.equals("null")) {
            unread = Optional.of(new Example(name == RecordPart.KEY ? "key" : "value", text, "number"));
        }
    }

    /** Returns the first token, or null if the part is not JSON up to its end. */
    private @Nullable JsonToken scanWhole(Place root, ValueType type) throws StreamConstraintsException {
        try (JsonParser json = parsers.createParser(part.toByteArray())) {
            JsonToken first = json.nextToken();
            return first != null
                            && scan(json, root, type, /* isElement= */ false).nextToken() == null
                    ? first
                    : null;
        } catch (StreamConstraintsException e) {
            throw e;
        } catch (IOException notJson) {
            return null;
        }
    }

    /** Bytes that are no text get the form that the parameter {@code key} takes. */
    private static String text(Bytes bytes) {
        return StrictUtf8Codec.decode(bytes.toByteArray())
                .filter(plain -> !BINARY.matcher(plain).find())
                .orElseGet(() -> "base64:" + Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    private static void addText(Place place, String text) {
        place.fields().forEach(field -> field.add(text, /* isQuoted= */ true, ValueType.ANY));
    }

    /** Reads the current value to its end. A sum takes the elements of an array, and any other field the whole array. */
    private JsonParser scan(JsonParser json, Place place, ValueType type, boolean isElement) throws IOException {
        JsonToken first = json.currentToken();
        int from = first.isScalarValue() || place.fields().isEmpty()
                ? 0
                : (int) json.currentTokenLocation().getByteOffset();
        if (first == JsonToken.START_OBJECT) {
            scanObject(json, place, type, isElement);
        }
        if (first == JsonToken.START_ARRAY) {
            scanArray(json, place, type);
        }
        for (int i = 0; i < place.fields().size(); i++) {
            FieldValue field = place.fields().get(i);
            if (field.isSummed ? first == JsonToken.START_ARRAY : isElement) {
                continue;
            }
            if (first.isScalarValue()) {
                field.add(json.getText(), first == JsonToken.VALUE_STRING || json.isNaN(), type);
            } else if (!type.isWrapper()) {
                String whole = part.slice(
                                from, (int) json.currentTokenLocation().getByteOffset() + 1 - from)
                        .utf8();
                field.addSpelled(type.decode(whole).orElse(whole), ValueType.ANY);
            }
            if ((steps += STEPS_PER_VALUE + field.total().digits()) > MAX_STEPS_PER_RECORD) {
                throw new StreamConstraintsException("the fields need too many steps for this record");
            }
        }
        return json;
    }

    private void scanArray(JsonParser json, Place place, ValueType type) throws IOException {
        int elements = 0;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            scan(json, place, type.element(), /* isElement= */ true);
            elements++;
        }
        if (elements > 1) {
            // An outer array ends later, and so replaces the inner ones.
            Optional<String> path = Optional.of(place.path());
            place.within().forEach(field -> field.array = path);
        }
    }

    private void scanObject(JsonParser json, Place place, ValueType type, boolean isElement) throws IOException {
        // The JSON of Protobuf leaves out a field with its zero.
        Map<String, Place> unseen = type.equals(ValueType.ANY) ? Collections.emptyMap() : new HashMap<>(place.later());
        for (String name; (name = json.nextFieldName()) != null; ) {
            Place inner = place.later().get(name);
            json.nextToken();
            if (inner == null && !type.isWrapper()) {
                json.skipChildren();
                continue;
            }
            scan(json, inner == null ? place : inner, type.field(name), inner == null && isElement);
            if (!unseen.isEmpty()) {
                unseen.remove(name);
            }
        }
        unseen.forEach((name, inner) -> type.field(name)
                .unset()
                .ifPresent(zero -> inner.fields().forEach(field -> field.addSpelled(zero, type.field(name)))));
    }
}
