package io.tidemark.lake;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.schemas.record.MisfitException;
import io.tidemark.schemas.record.Shape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Fills the derived columns of a row from the JSON of one key or value, along the mapping of its shape. Used once. */
final class ShapeReader {
    /** A record needs about ten times its size in the heap on its way into a file. The limit is in whole MiB. */
    static final int MAX_RECORD_BYTES = Math.min(16 << 20, HeapShare.LARGEST_PIECE_BYTES / 2) >> 20 << 20;

    /** A short text can stand for many values, such as a list of empty structs with many fields. */
    private static final int MAX_VALUES = MAX_RECORD_BYTES / 32;

    /** A struct counts as at least this many values, because a merge reads it with the fields that it gets later. */
    private static final int MIN_STRUCT_VALUES = 32;

    /** The limit for the work to find the branches of all unions in one value. */
    private static final int MAX_SELECTOR_STEPS = 1_000_000;

    private static final int MAX_NOTES = 10;
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final String name;
    private final boolean checksExactness;
    private final List<String> notes = new ArrayList<>();
    private final AtomicLong selectorSteps = new AtomicLong(MAX_SELECTOR_STEPS);
    private int valuesLeft = MAX_VALUES;
    private int misfits;
    private boolean hasLostDetail;

    /** A parser at the first token of a value. Following a mapping moves it to the last one. */
    private record Input(JsonParser parser, String text) {
        JsonToken token() {
            return parser.currentToken();
        }

        /** Returns the JSON of the value, and moves to its end. */
        String json() throws IOException {
            if (!token().isStructStart() && token() != JsonToken.VALUE_STRING) {
                return parser.getText();
            }
            int start = (int) parser.currentTokenLocation().getCharOffset();
            parser.skipChildren().finishToken();
            return text.substring(start, (int) parser.currentLocation().getCharOffset());
        }
    }

    /** A value that can follow several mappings. */
    private interface Kept {
        void follow(Mapping mapping, Row row) throws IOException;
    }

    /** @param name of the whole key or value in notes */
    ShapeReader(String name, boolean checksExactness) {
        this.name = name;
        this.checksExactness = checksExactness;
    }

    /** Returns the notes about what does not fit. */
    List<String> fill(Row row, Mapping mapping, String json) {
        try {
            follow(mapping, row, json);
        } catch (IOException _) {
            // The text is in memory, so it has exceeded a limit of the parser. One record must not stop the table.
            notes.clear();
            misfit(name + ": a name or a number is too long");
        }
        return notes;
    }

    /** Returns whether the columns have everything that could tell this value from another. Only if that was checked. */
    boolean isExact() {
        return misfits == 0 && !hasLostDetail;
    }

    private void follow(Mapping mapping, Row row, String json) throws IOException {
        try (JsonParser parser = JSON.createParser(json.toCharArray())) {
            parser.nextToken();
            follow(mapping, row, new Input(parser, json));
        }
    }

    private void follow(Mapping mapping, Row row, Input input) throws IOException {
        if (input.token() == JsonToken.VALUE_NULL) {
            valuesLeft--;
            return;
        }
        switch (mapping) {
            case Mapping.ToScalar to -> set(row, to.cell(), readScalar(to, input), input);
            case Mapping.ByField by -> readFields(by, row, input);
            case Mapping.ToStruct to -> set(row, to.cell(), readStruct(to, input), input);
            case Mapping.ToList to -> set(row, to.cell(), readList(to.element(), input), input);
            case Mapping.ToMap to -> set(row, to.cell(), readMap(to.value(), input), input);
            case Mapping.ToJsonText to -> set(row, to.cell(), Optional.of(input.json()), input);
            case Mapping.ToConverted to ->
                set(
                        row,
                        to.cell(),
                        to.convert().apply(input.json()).flatMap(text -> convert(to.cell(), to.result(), text)),
                        input);
            case Mapping.ByBranch by -> readBranch(by, row, input);
            case Mapping.Either either -> readEither(either, row, keep(input));
            case Mapping.Each each -> {
                Kept value = keep(input);
                for (Mapping next : each.mappings()) {
                    value.follow(next, row);
                }
            }
            case Mapping.Nowhere nowhere -> {
                input.parser().skipChildren();
                misfit(nowhere.note());
            }
        }
    }

    private Kept keep(Input input) throws IOException {
        if (!input.token().isStructStart()) {
            return (mapping, row) -> follow(mapping, row, input);
        }
        String json = input.json();
        return (mapping, row) -> follow(mapping, row, json);
    }

    private void readEither(Mapping.Either either, Row row, Kept value) throws IOException {
        int notesBefore = notes.size();
        int misfitsBefore = misfits;
        int valuesBefore = valuesLeft;
        value.follow(either.first(), row);
        if (misfits > misfitsBefore) {
            row.set(either.cell().position(), null);
            notes.subList(notesBefore, notes.size()).clear();
            misfits = misfitsBefore;
            valuesLeft = valuesBefore;
            value.follow(either.second(), row);
        }
    }

    private void readBranch(Mapping.ByBranch by, Row row, Input input) throws IOException {
        if (by.selector().isEmpty()) {
            String branch = input.parser().nextFieldName();
            input.parser().nextToken();
            follow(mappingOf(by, branch), row, input);
            input.parser().nextToken();
            return;
        }
        String json = input.json();
        try {
            follow(mappingOf(by, by.selector().get().branchOf(json, selectorSteps)), row, json);
        } catch (MisfitException e) {
            misfit(by.path() + e.getMessage().substring("$".length()));
        }
    }

    private static Mapping mappingOf(Mapping.ByBranch by, String branch) {
        Mapping mapping = by.branches().get(branch);
        return mapping == null ? new Mapping.Nowhere(by.path() + ": the schema has too many branches") : mapping;
    }

    private void set(Row row, Mapping.Cell cell, Optional<?> value, Input input) throws IOException {
        valuesLeft--;
        row.set(cell.position(), value.orElse(null));
        if (value.isEmpty()) {
            input.parser().skipChildren();
            misfit(cell.path()
                    + (valuesLeft < 0 && cell.type().isNestedType()
                            ? ": the record has too many values"
                            : ": not a " + TableSchema.nameOf(cell.type())));
        }
    }

    private void misfit(String note) {
        misfits++;
        if (notes.size() < MAX_NOTES && !notes.contains(note)) {
            notes.add(note);
        }
    }

    private void readFields(Mapping.ByField by, Row row, Input input) throws IOException {
        if (input.token() != JsonToken.START_OBJECT) {
            input.parser().skipChildren();
            misfit(name + ": not an object");
            return;
        }
        while (input.parser().nextToken() == JsonToken.FIELD_NAME) {
            Mapping mapping = by.fields().get(input.parser().currentName());
            input.parser().nextToken();
            if (mapping != null) {
                follow(mapping, row, input);
            } else {
                input.parser().skipChildren();
                hasLostDetail = true;
                if (by.isClosed()) {
                    misfit(name + ": a field has no column");
                }
            }
        }
        by.note().ifPresent(this::misfit);
    }

    private Optional<Row> readStruct(Mapping.ToStruct to, Input input) throws IOException {
        if (to.content() instanceof Mapping.ByField && input.token() != JsonToken.START_OBJECT) {
            return Optional.empty();
        }
        Row struct = new Row(to.cell().type().asStructType().fields().size());
        valuesLeft -= Math.max(MIN_STRUCT_VALUES, struct.size()) - 1;
        follow(to.content(), struct, input);
        return Optional.of(struct);
    }

    private Optional<?> readList(Mapping element, Input input) throws IOException {
        if (input.token() != JsonToken.START_ARRAY) {
            return Optional.empty();
        }
        List<@Nullable Object> list = new ArrayList<>();
        while (input.parser().nextToken() != JsonToken.END_ARRAY) {
            if (keepsElement(input)) {
                list.add(readElement(element, input));
            }
        }
        return valuesLeft < 0 ? Optional.empty() : Optional.of(list);
    }

    private Optional<?> readMap(Mapping value, Input input) throws IOException {
        if (input.token() != JsonToken.START_OBJECT) {
            return Optional.empty();
        }
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        while (input.parser().nextToken() == JsonToken.FIELD_NAME) {
            String key = input.parser().currentName();
            input.parser().nextToken();
            if (keepsElement(input)) {
                map.put(key, readElement(value, input));
            }
        }
        return valuesLeft < 0 ? Optional.empty() : Optional.of(map);
    }

    /** Skips the element if the record has too many values. */
    private boolean keepsElement(Input input) throws IOException {
        if (valuesLeft < 0) {
            input.parser().skipChildren();
        }
        return valuesLeft >= 0;
    }

    private @Nullable Object readElement(Mapping mapping, Input input) throws IOException {
        Row element = new Row(1);
        follow(mapping, element, input);
        return element.get(0, Object.class);
    }

    private Optional<?> readScalar(Mapping.ToScalar to, Input input) throws IOException {
        if (input.token().isStructStart()) {
            // JSON is not validated, so a string can turn out to be an object.
            return to.shape() == Shape.Scalar.STRING && to.cell().type() instanceof Types.StringType
                    ? Optional.of(input.json())
                    : Optional.empty();
        }
        Shape shape = to.shape() == Shape.Scalar.JSON ? shapeOf(input.token()) : to.shape();
        return convert(to.cell(), shape, input.parser().getText());
    }

    private static Shape shapeOf(JsonToken token) {
        return switch (token) {
            case VALUE_STRING -> Shape.Scalar.STRING;
            case VALUE_NUMBER_INT -> Shape.Scalar.LONG;
            case VALUE_NUMBER_FLOAT -> Shape.Scalar.DOUBLE;
            default -> Shape.Scalar.BOOLEAN;
        };
    }

    private Optional<?> convert(Mapping.Cell cell, Shape shape, String text) {
        Optional<?> value = DerivedValues.convert(cell.type(), shape, text);
        hasLostDetail |= checksExactness && value.isPresent() && !DerivedValues.isExact(value.get(), text);
        return value;
    }
}
