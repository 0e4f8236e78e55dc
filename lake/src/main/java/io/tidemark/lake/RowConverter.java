package io.tidemark.lake;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.LruCache;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.MisfitException;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.record.ShapedDecoder;
import io.tidemark.topic.TableColumn;
import io.tidemark.topic.TableColumns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Turns each record into exactly one row. What does not fit becomes NULL and a note in {@code kafka_error}. */
final class RowConverter {
    private static final long MAX_TIMESTAMP_MS = Long.MAX_VALUE / 1000;

    private static final int PLANS_BYTES = ShapeReader.MAX_RECORD_BYTES / 4;

    private static final int MAPPING_PART_BYTES = 200;

    /** What a plan counts that keeps its schema in memory. So the cache has few of them. */
    private static final int SELECTOR_BYTES = PLANS_BYTES / 32;

    private final TableLayout layout;
    private final Schema schema;
    private final int identityPosition;

    /** The positions of the columns that have a string for a time in them. */
    private final List<Integer> withTimes;

    private final TableColumns declared;
    private final Optional<ShapedDecoder> decoder;
    private final boolean hasDerived;
    private final LruCache<String, Known> plans = new LruCache<>(PLANS_BYTES, Known::memoryBytes);
    private final List<TableColumn> columns;
    private final JsonFields fields;
    private final List<String> notes = new ArrayList<>();
    private long rowsWithError;
    private long decodedBytes;

    private record Known(Mapping mapping, String typeName, int memoryBytes) {}

    /**
     * @param layout has the fields of a row, from {@link TableSchema#select}
     * @param decoder present if a column is filled from the content of values
     * @param hasDerived whether columns come from the schemas of keys and values
     */
    RowConverter(TableLayout layout, TableColumns columns, Optional<ShapedDecoder> decoder, boolean hasDerived) {
        this.layout = layout;
        this.schema = layout.schema();
        this.identityPosition =
                schema.columns().stream().map(Types.NestedField::name).toList().indexOf(TableSchema.IDENTITY);
        List<Types.NestedField> asTimes = TimeColumns.asTimes(layout).columns();
        this.withTimes = IntStream.range(0, asTimes.size())
                .filter(i -> !asTimes.get(i).equals(schema.columns().get(i)))
                .boxed()
                .toList();
        this.declared = columns;
        this.decoder = decoder;
        this.hasDerived = hasDerived;
        this.columns = columns.list();
        this.fields =
                new JsonFields(this.columns.stream().map(TableColumn::pointer).toList());
    }

    long rowsWithError() {
        return rowsWithError;
    }

    /** Returns the size of the JSON of all keys and values that were decoded. */
    long decodedBytes() {
        return decodedBytes;
    }

    /** Call this after each fetch. */
    void forgetMissingSchemas() {
        decoder.ifPresent(ShapedDecoder::forgetMisses);
    }

    /** @throws MissingColumnsException if the table must get more columns first */
    StructLike rowOf(int partition, StoredRecord record) {
        notes.clear();
        return fill(partition, record);
    }

    /** Returns the row for a record that is too large, of which only the offset and time were read. */
    StructLike rowOfTooLarge(int partition, StoredRecord record) {
        notes.clear();
        notes.add("the record is larger than " + (ShapeReader.MAX_RECORD_BYTES >> 20)
                + " MiB, or has more than 100,000 headers");
        return fill(partition, record);
    }

    private StructLike fill(int partition, StoredRecord record) {
        Row row = new Row(schema.columns().size());
        Optional<String> text = record.value().flatMap(ColumnValues::toText);
        row.set(0, partition);
        row.set(1, record.offset());
        row.set(2, micros(record.timestampMs()));
        row.set(3, buffer(record.key()));
        row.set(4, text.orElse(null));
        row.set(5, text.isPresent() ? null : buffer(record.value()));
        row.set(
                6,
                record.headers().isEmpty()
                        ? List.of()
                        : record.headers().stream().map(RowConverter::header).toList());
        if (record.value().isPresent()) {
            fillTyped(row, record, text);
        }
        decodedKey(record).ifPresent(key -> fillKey(row, record, key));
        for (int i : withTimes) {
            row.set(i, TimeColumns.spell(schema.columns().get(i).type(), row.get(i, Object.class)));
        }
        if (!notes.isEmpty()) {
            row.set(7, String.join("; ", notes));
            rowsWithError++;
        }
        return row;
    }

    private @Nullable Long micros(long timestampMs) {
        if (timestampMs == -1) {
            return null;
        }
        if (timestampMs > MAX_TIMESTAMP_MS || timestampMs < -MAX_TIMESTAMP_MS) {
            notes.add("kafka_timestamp: " + timestampMs + " is out of range");
            return null;
        }
        return timestampMs * 1000;
    }

    private static @Nullable ByteBuffer buffer(Optional<Bytes> bytes) {
        return bytes.isPresent() ? ByteBuffer.wrap(bytes.get().toByteArray()) : null;
    }

    private static Row header(RecordHeader header) {
        Row row = new Row(2);
        row.set(0, header.name());
        row.set(1, buffer(header.value()));
        return row;
    }

    private void fillTyped(Row row, StoredRecord record, Optional<String> text) {
        Optional<ShapedDecoder.Value> decoded;
        try {
            decoded = decoder.flatMap(values -> values.decode(RecordPart.VALUE, record));
        } catch (MisfitException e) {
            notes.add("kafka_value: " + e.getMessage());
            return;
        }
        Optional<String> json = decoded.map(value -> value.json().utf8()).or(() -> text);
        decodedBytes += decoded.map(value -> value.json().size()).orElse(0);
        if (hasDerived && decoded.isPresent()) {
            Mapping mapping = planOf(RecordPart.VALUE, record, decoded.get()).mapping();
            notes.addAll(new ShapeReader("kafka_value", /* checksExactness= */ false)
                    .fill(row, mapping, json.orElseThrow()));
        } else if (hasDerived) {
            notes.add("kafka_value: names no schema of the registry");
        }
        if (!columns.isEmpty()) {
            json.ifPresentOrElse(found -> fillDeclared(row, found), () -> notes.add("kafka_value: not JSON"));
        }
    }

    /** A key that does not fit gets no note. Many keys without a schema, such as numbers, begin like one by chance. */
    private Optional<ShapedDecoder.Value> decodedKey(StoredRecord record) {
        try {
            return hasDerived ? decoder.flatMap(keys -> keys.decode(RecordPart.KEY, record)) : Optional.empty();
        } catch (MisfitException _) {
            return Optional.empty();
        }
    }

    private void fillKey(Row row, StoredRecord record, ShapedDecoder.Value key) {
        ShapeReader reader = new ShapeReader("kafka_key", /* checksExactness= */ true);
        Known plan = planOf(RecordPart.KEY, record, key);
        notes.addAll(reader.fill(row, plan.mapping(), key.json().utf8()));
        decodedBytes += key.json().size();
        // Otherwise two different keys could get the same identity, and one would hide the other.
        if (reader.isExact()) {
            row.set(
                    identityPosition,
                    KeyIdentity.of(plan.typeName(), schema.asStruct(), row).orElse(null));
        }
    }

    private Known planOf(RecordPart part, StoredRecord record, ShapedDecoder.Value value) {
        return plans.getOrPut(value.shapeKey(), () -> {
            DerivedColumns.Plan plan = DerivedColumns.plan(layout, declared, part, value.shape());
            if (plan.layout().hasMoreThan(layout)) {
                throw new MissingColumnsException(
                        record.offset(),
                        table -> DerivedColumns.extend(
                                table,
                                declared,
                                part,
                                value.shape(),
                                value.earlierShapes().get()));
            }
            int bytes = (1 + plan.cost()) * MAPPING_PART_BYTES + (plan.hasSelector() ? SELECTOR_BYTES : 0);
            // The plans of a key and a value must not push each other out for each record.
            return new Known(plan.mapping(), plan.typeName(), Math.min(bytes, PLANS_BYTES / 4));
        });
    }

    private void fillDeclared(Row row, String json) {
        Optional<String> problem = fields.read(json);
        if (problem.isPresent()) {
            notes.add("kafka_value: " + problem.get());
            return;
        }
        for (int i = 0; i < columns.size(); i++) {
            TableColumn column = columns.get(i);
            String field = fields.text(i);
            // A column's name is in lower case, but the header of a CSV file often is not.
            if (fields.capitalizedName(i) != null) {
                notes.add(column.name() + ": the field is named " + fields.capitalizedName(i));
            }
            // A CSV file has an empty string where a value is missing.
            if (field != null && (!field.isEmpty() || column.type() == TableColumn.Type.STRING)) {
                Optional<?> value = ColumnValues.convert(column, field);
                row.set(TableSchema.FIXED.size() + i, value.orElse(null));
                if (value.isEmpty()) {
                    notes.add(column.name() + ": " + ColumnValues.whyMisfit(column, field));
                }
            }
        }
    }
}
