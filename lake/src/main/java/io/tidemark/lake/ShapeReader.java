package io.tidemark.lake;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.schemas.record.Shape;
import io.tidemark.topic.TableColumns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Fills the derived columns of a row from the JSON of values that have one shape. Not thread-safe. */
final class ShapeReader {
    /** A record needs about ten times its size in the heap on its way into a file. The limit is in whole MiB. */
    static final int MAX_RECORD_BYTES = Math.min(16 << 20, HeapShare.LARGEST_PIECE_BYTES / 2) >> 20 << 20;

    /** A short text can stand for many values, such as a list of empty structs with many fields. */
    private static final int MAX_VALUES = MAX_RECORD_BYTES / 32;

    /** A struct counts as at least this many values, because a merge reads it with the fields that it gets later. */
    private static final int MIN_STRUCT_VALUES = 32;

    private static final int MAX_NOTES = 10;
    private static final int SLOT_BYTES = 200;
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final Map<String, Slot> columns;
    private final boolean hasFields;
    private Optional<String> withoutColumn = Optional.empty();
    private int memoryBytes = SLOT_BYTES;

    /** Reads the value at the parser's token, which is not null. Returns empty if it does not fit. */
    private interface Reader {
        Optional<?> read(Input input) throws IOException;
    }

    /** A column, a field of a struct, or the elements of a list or map. */
    private record Slot(int position, String path, Type type, Reader reader) {}

    ShapeReader(Schema row, TableColumns declared, Shape shape) {
        this.hasFields = shape instanceof Shape.Struct;
        this.columns = slotsOf("", row.asStruct(), DerivedColumns.topFields(shape, declared));
    }

    int memoryBytes() {
        return memoryBytes;
    }

    /** Returns the notes about what does not fit. */
    Set<String> fill(Row row, String json) {
        char[] text = json.toCharArray();
        try (JsonParser parser = JSON.createParser(text)) {
            Input input = new Input(parser, text);
            JsonToken token = parser.nextToken();
            if (!hasFields) {
                input.readInto(row, columns.get(DerivedColumns.WHOLE_VALUE));
            } else if (token == JsonToken.START_OBJECT) {
                input.readFields(row, columns);
            } else if (token != JsonToken.VALUE_NULL) {
                input.note("kafka_value: not an object");
            }
            withoutColumn.ifPresent(input::note);
            return input.notes;
        } catch (IOException e) {
            // The text is in memory, so it has exceeded a limit of the parser. One record must not stop the table.
            return Set.of("kafka_value: a name or a number is too long");
        }
    }

    private Map<String, Slot> slotsOf(String prefix, Types.StructType struct, Map<String, Shape> fields) {
        Map<String, Integer> free = new HashMap<>();
        for (int i = 0; i < struct.fields().size(); i++) {
            free.put(struct.fields().get(i).name(), i);
        }
        Map<String, Slot> slots = new HashMap<>();
        fields.forEach((field, shape) -> {
            String name = DerivedColumns.nameOf(field);
            Integer position = free.remove(name);
            if (position != null) {
                memoryBytes += 2 * field.length();
                slots.put(
                        field,
                        slotOf(
                                position,
                                prefix + name,
                                struct.fields().get(position).type(),
                                shape));
            } else if (withoutColumn.isEmpty()) {
                withoutColumn = Optional.of(prefix
                        + name
                        + (struct.caseInsensitiveField(name) == null
                                ? ": no column, because the table has too many fields"
                                : ": two fields have this name"));
            }
        });
        return slots;
    }

    private Slot slotOf(int position, String path, Type type, Shape shape) {
        memoryBytes += SLOT_BYTES + 2 * path.length();
        return new Slot(position, path, type, readerOf(path, type, shape));
    }

    private Reader readerOf(String path, Type type, Shape shape) {
        if (type instanceof Types.StructType struct && shape instanceof Shape.Struct given) {
            Map<String, Slot> fields =
                    slotsOf(path + ".", struct, given.fields().get());
            return input -> input.readStruct(struct.fields().size(), fields);
        }
        if (type instanceof Types.ListType list && shape instanceof Shape.ListOf given) {
            Slot element =
                    slotOf(0, path + "[]", list.elementType(), given.element().get());
            return input -> input.readList(element);
        }
        if (type instanceof Types.MapType map
                && map.keyType() instanceof Types.StringType
                && shape instanceof Shape.MapOf given) {
            Slot value = slotOf(0, path + "[]", map.valueType(), given.value().get());
            return input -> input.readMap(value);
        }
        // A nested shape refers to its whole schema, which must not stay in memory with this reader.
        Shape scalar = shape instanceof Shape.Nested ? Shape.Scalar.JSON : shape;
        return input -> input.readScalar(type, scalar);
    }

    /** The JSON of one value while it is read. */
    private static final class Input {
        private final JsonParser parser;
        private final char[] text;
        private final Set<String> notes = new LinkedHashSet<>();
        private int valuesLeft = MAX_VALUES;

        Input(JsonParser parser, char[] text) {
            this.parser = parser;
            this.text = text;
        }

        void note(String note) {
            if (notes.size() < MAX_NOTES) {
                notes.add(note);
            }
        }

        void readFields(Row row, Map<String, Slot> slots) throws IOException {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                Slot slot = slots.get(parser.currentName());
                parser.nextToken();
                readInto(row, slot);
            }
        }

        void readInto(Row row, @Nullable Slot slot) throws IOException {
            if (slot == null) {
                parser.skipChildren();
            } else {
                row.set(slot.position(), read(slot));
            }
        }

        private @Nullable Object read(Slot slot) throws IOException {
            valuesLeft -= slot.type() instanceof Types.StructType struct
                    ? Math.max(MIN_STRUCT_VALUES, struct.fields().size())
                    : 1;
            if (parser.currentToken() == JsonToken.VALUE_NULL) {
                return null;
            }
            Optional<?> value = slot.reader().read(this);
            if (value.isEmpty()) {
                parser.skipChildren();
                note(slot.path()
                        + (valuesLeft < 0 && slot.type().isNestedType()
                                ? ": the record has too many values"
                                : ": not a " + TableSchema.nameOf(slot.type())));
            }
            return value.orElse(null);
        }

        Optional<Row> readStruct(int size, Map<String, Slot> fields) throws IOException {
            if (parser.currentToken() != JsonToken.START_OBJECT) {
                return Optional.empty();
            }
            Row struct = new Row(size);
            readFields(struct, fields);
            return Optional.of(struct);
        }

        Optional<?> readList(Slot element) throws IOException {
            if (parser.currentToken() != JsonToken.START_ARRAY) {
                return Optional.empty();
            }
            List<@Nullable Object> list = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (keepsElement()) {
                    list.add(read(element));
                }
            }
            return valuesLeft < 0 ? Optional.empty() : Optional.of(list);
        }

        Optional<?> readMap(Slot value) throws IOException {
            if (parser.currentToken() != JsonToken.START_OBJECT) {
                return Optional.empty();
            }
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String key = parser.currentName();
                parser.nextToken();
                if (keepsElement()) {
                    map.put(key, read(value));
                }
            }
            return valuesLeft < 0 ? Optional.empty() : Optional.of(map);
        }

        /** Skips the element if the record has too many values. */
        private boolean keepsElement() throws IOException {
            if (valuesLeft < 0) {
                parser.skipChildren();
            }
            return valuesLeft >= 0;
        }

        Optional<?> readScalar(Type type, Shape shape) throws IOException {
            boolean isNested = parser.currentToken().isStructStart();
            if (type instanceof Types.StringType && (isNested || shape == Shape.Scalar.JSON)) {
                int start = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren().finishToken();
                return Optional.of(
                        isNested || parser.currentToken() == JsonToken.VALUE_STRING
                                ? new String(
                                        text,
                                        start,
                                        (int) parser.currentLocation().getCharOffset() - start)
                                : parser.getText());
            }
            return isNested ? Optional.empty() : DerivedValues.convert(type, shape, parser.getText());
        }
    }
}
