package io.tidemark.api.stats;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.RangePageJson;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.DecimalMark;
import io.tidemark.api.search.FieldValue;
import io.tidemark.api.search.ReadConditions;
import io.tidemark.api.search.StatsField;
import io.tidemark.api.search.StatsField.Use;
import io.tidemark.api.search.StatsFields;
import io.tidemark.api.search.StatsFields.Reading;
import io.tidemark.api.stats.StatsQuery.Kind;
import io.tidemark.range.Aggregation;
import io.tidemark.range.RangePage.LostOffsets;
import io.tidemark.range.Uncompared;
import io.tidemark.range.Uncompared.Example;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the records of one page in groups. The loops for each record go over arrays, because the C1 compiler would
 * allocate an iterator.
 */
public final class GroupAggregation implements Aggregation, AutoCloseable {
    /** The most bytes for one entry of {@code too_large}. */
    private static final int TOO_LARGE_BYTES = 110;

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

    /**
     * An error that ends the page, and is thrown afterwards. The log would treat an exception from {@link #offer} as a
     * bug.
     */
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
     * @param conditions evaluated here, in the same scan that reads the aggregated fields
     * @param maxBytes the response size at which the page ends, after at least one record
     */
    public GroupAggregation(
            StatsQuery query,
            Optional<ReadConditions> conditions,
            DecimalMark mark,
            LogFormats formats,
            long maxBytes,
            RecordDecoder decoder) {
        this.query = query;
        this.id = query.id(mark);
        StatsFields.Builder wanted = new StatsFields.Builder();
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
        this.fields = wanted.build(conditions, mark, formats, decoder);
        this.arrays = new ArrayCheck(
                query.groupBy(), conditions.map(ReadConditions::paths).orElse(List.of()));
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
        return switch (fields.read(record, match)) {
            case Reading.Values values -> add(partition, record, values);
            case Reading.Unreadable unreadable -> skip(partition, record, unreadable.cause());
            case Reading.LeftOut leftOut -> {
                countUncompared(leftOut.uncompared());
                yield true;
            }
        };
    }

    private boolean add(int partition, StoredRecord record, Reading.Values values) {
        @Nullable String[] names = new String[groupBy.length];
        long maxGrowth = Groups.MAX_FRAME_BYTES;
        for (int i = 0; i < groupBy.length; i++) {
            names[i] = values.of(groupBy[i]).name();
            if (isTooLong(values.of(groupBy[i]), names[i])) {
                return skip(partition, record, StatsFields.TOO_LARGE);
            }
            maxGrowth += PageSpace.bytesOf(names[i]);
        }
        if (hasTooLongValues(values)) {
            return skip(partition, record, StatsFields.TOO_LARGE);
        }
        for (Column column : columns) {
            if (column.kind() != Kind.LAST && refusal.isEmpty()) {
                refusal = arrays.refusal(column.name(), values.of(column.field()), partition, record);
            }
            maxGrowth += Cell.EMPTY_BYTES + Cell.maxGrowth(column.kind(), values.of(column.field()));
        }
        if (!space.hasCapacityFor(maxGrowth)) {
            return false;
        }
        Cell[] cells = groups.add(record.timestampMs(), names).cells;
        for (int i = 0; i < columns.length; i++) {
            cells[i].add(values.of(columns[i].field()), partition, record, space);
        }
        countUnusedValues(values);
        return true;
    }

    private static boolean isTooLong(FieldValue field, @Nullable String name) {
        return field.chars() > FieldValue.MAX_CHARS || (name != null && name.length() > FieldValue.MAX_NAME_CHARS);
    }

    /** One limit holds for all last values and tallied numbers together, so that any record fits into a response. */
    private boolean hasTooLongValues(Reading.Values values) {
        long chars = 0;
        for (Column column : columns) {
            if (column.kind() == Kind.LAST || column.kind() == Kind.TALLY) {
                chars += values.of(column.field()).chars();
            } else if (column.kind() == Kind.DISTINCT
                    && isTooLong(
                            values.of(column.field()), values.of(column.field()).name())) {
                return true;
            }
        }
        return chars > FieldValue.MAX_CHARS;
    }

    /** Reports a record that is in no group. Returns false if the page has no capacity for that. */
    private boolean skip(int partition, StoredRecord record, Example cause) {
        if (!space.hasCapacityFor(TOO_LARGE_BYTES)) {
            return false;
        }
        space.addBytes(TOO_LARGE_BYTES);
        tooLarge.add(new LostOffsets(partition, record.offset(), record.offset() + 1));
        countUncompared(Optional.of(cause));
        return true;
    }

    /** Counts the fields without a number, and the record once if it has a value that cannot be used. */
    private void countUnusedValues(Reading.Values values) {
        Optional<Example> example = values.unread();
        for (NumberField number : numberFields) {
            if (values.of(number.field).total().count() == 0) {
                number.recordsWithout++;
            }
            Optional<Example> other = values.of(number.field).notANumber();
            if (other.isPresent()) {
                example = example.map(first -> first.or(other.get())).or(() -> other);
            }
        }
        countUncompared(example);
    }

    private void countUncompared(Optional<Example> example) {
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

    /** Returns the page's rows, and the fields that go with them. */
    public RangePageJson.Stats result() {
        Map<String, Long> withoutNumber = new LinkedHashMap<>();
        for (NumberField number : numberFields) {
            withoutNumber.put(number.name, number.recordsWithout);
        }
        return new RangePageJson.Stats(tooLarge, query.digits(), withoutNumber, groups::write);
    }

    @Override
    public void close() {
        space.close();
    }
}
