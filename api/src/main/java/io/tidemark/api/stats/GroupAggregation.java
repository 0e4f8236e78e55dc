package io.tidemark.api.stats;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.DecimalMark;
import io.tidemark.api.search.StatsField;
import io.tidemark.api.search.StatsField.Use;
import io.tidemark.api.search.StatsFields;
import io.tidemark.api.stats.StatsQuery.Kind;
import io.tidemark.range.Aggregation;
import io.tidemark.range.RangePage.LostOffsets;
import io.tidemark.range.Uncompared;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the records of one page in groups. The loops for each record go over arrays, because the C1 compiler would
 * allocate an iterator.
 */
public final class GroupAggregation implements Aggregation, AutoCloseable {
    /** The most bytes for one entry of {@code too_large}. */
    private static final int TOO_LARGE_BYTES = 110;

    private static final Example TOO_LARGE = new Example("value", "(too large)", "number");

    private final StatsQuery query;
    private final String id;
    private final StatsFields fields;
    private final StatsField[] groupBy;
    private final Column[] columns;
    private final NumberField[] numberFields;
    private final ArrayCheck arrays;
    private final PageSpace space;
    private final Groups groups;
    private final List<LostOffsets> tooLarge = new ArrayList<>();
    private Uncompared uncompared = Uncompared.NONE;

    /** It ends the page, and is thrown afterwards. The log would take an exception of {@link #offer} for a bug. */
    private Optional<HttpErrorException> refusal = Optional.empty();

    private record Column(Kind kind, String name, StatsField field) {}

    /** A field whose numbers some result takes. */
    private static final class NumberField {
        final String name;
        final StatsField field;
        long recordsWithout;

        NumberField(String name, StatsField field) {
            this.name = name;
            this.field = field;
        }
    }

    /**
     * @param patterns the conditions of the read, as the parameter {@code filters} has them
     * @param maxBytes ends the page, after at least one record
     */
    public GroupAggregation(
            StatsQuery query,
            JsonNode patterns,
            DecimalMark mark,
            LogFormats formats,
            long maxBytes,
            RecordDecoder decoder) {
        this.query = query;
        this.id = query.id(mark) + formats.id();
        StatsFields.Builder wanted = new StatsFields.Builder(mark);
        this.groupBy = query.groupBy().stream()
                .map(name -> wanted.add(name, Use.VALUE))
                .toArray(StatsField[]::new);
        this.columns = query.results().stream()
                .map(result -> new Column(result.kind(), result.field(), wanted.add(result.field(), result.kind().use)))
                .toArray(Column[]::new);
        List<String> tallied = query.fieldsOf(kind -> kind == Kind.TALLY);
        this.numberFields = query.fieldsOf(kind -> kind.use != Use.VALUE).stream()
                .map(name -> new NumberField(name, wanted.add(name, tallied.contains(name) ? Use.NUMBERS : Use.TOTAL)))
                .toArray(NumberField[]::new);
        this.fields = wanted.build(formats, decoder);
        this.arrays = new ArrayCheck(query.groupBy(), patterns);
        this.space = new PageSpace(maxBytes);
        this.groups = new Groups(query, space);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean offer(int partition, StoredRecord record, Match match) {
        if (refusal.isPresent()) {
            return false;
        }
        if (!fields.read(record, match)) {
            return skip(partition, record);
        }
        @Nullable String[] names = new String[groupBy.length];
        long maxGrowth = Groups.MAX_FRAME_BYTES;
        for (int i = 0; i < groupBy.length; i++) {
            names[i] = groupBy[i].name();
            if (isTooLong(groupBy[i], names[i])) {
                return skip(partition, record);
            }
            maxGrowth += PageSpace.bytesOf(names[i]);
        }
        if (hasTooLongValues()) {
            return skip(partition, record);
        }
        for (Column column : columns) {
            if (column.kind() != Kind.LAST && refusal.isEmpty()) {
                refusal = arrays.refusal(column.name(), column.field(), partition, record);
            }
            maxGrowth += Cell.EMPTY_BYTES + Cell.maxGrowth(column.kind(), column.field());
        }
        if (!space.hasRoomFor(maxGrowth)) {
            return false;
        }
        Cell[] cells = groups.add(record.timestampMs(), names).cells;
        for (int i = 0; i < columns.length; i++) {
            cells[i].add(columns[i].field(), partition, record, space);
        }
        countUnusedValues();
        return true;
    }

    private static boolean isTooLong(StatsField field, @Nullable String name) {
        return field.chars() > StatsField.MAX_CHARS || (name != null && name.length() > StatsField.MAX_NAME_CHARS);
    }

    /** One limit holds for all last values and tallied numbers together, so that any record fits into a response. */
    private boolean hasTooLongValues() {
        long chars = 0;
        for (Column column : columns) {
            if (column.kind() == Kind.LAST || column.kind() == Kind.TALLY) {
                chars += column.field().chars();
            } else if (column.kind() == Kind.DISTINCT
                    && isTooLong(column.field(), column.field().name())) {
                return true;
            }
        }
        return chars > StatsField.MAX_CHARS;
    }

    /** Reports a record that is in no group. Returns false if the page has no room for that. */
    private boolean skip(int partition, StoredRecord record) {
        if (!space.hasRoomFor(TOO_LARGE_BYTES)) {
            return false;
        }
        space.addBytes(TOO_LARGE_BYTES);
        tooLarge.add(new LostOffsets(partition, record.offset(), record.offset() + 1));
        uncompared =
                uncompared.plus(new Uncompared(1, Optional.of(fields.unread().orElse(TOO_LARGE))));
        return true;
    }

    /** Counts the fields without a number, and the record once if it has a value that cannot be used. */
    private void countUnusedValues() {
        Optional<Example> example = fields.unread();
        for (NumberField number : numberFields) {
            if (number.field.total().count() == 0) {
                number.recordsWithout++;
            }
            Optional<Example> other = number.field.notANumber();
            if (other.isPresent()) {
                example = example.map(first -> first.or(other.get())).or(() -> other);
            }
        }
        if (example.isPresent()) {
            uncompared = uncompared.plus(new Uncompared(1, example));
        }
    }

    @Override
    public Uncompared uncompared() {
        return uncompared;
    }

    /** Throws if the page has a record that this query cannot aggregate. */
    public void checkRecords() {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** Writes its fields of the page. */
    public void write(JsonGenerator json) throws IOException {
        RangePageJson.writeOffsets(json, "too_large", tooLarge);
        if (query.digits().isPresent()) {
            json.writeNumberField("digits", query.digits().get());
        }
        json.writeObjectFieldStart("without_number");
        for (NumberField number : numberFields) {
            json.writeNumberField(number.name, number.recordsWithout);
        }
        json.writeEndObject();
        json.writeArrayFieldStart("rows");
        groups.write(json);
        json.writeEndArray();
    }

    @Override
    public void close() {
        space.close();
    }
}
