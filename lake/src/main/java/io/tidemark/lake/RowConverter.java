package io.tidemark.lake;

import io.tidemark.concurrent.LruCache;
import io.tidemark.record.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.MisfitException;
import io.tidemark.schemas.record.ShapedDecoder;
import io.tidemark.topic.TableColumn;
import io.tidemark.topic.TableColumns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/** Turns each record into exactly one row. What does not fit becomes NULL and a note in {@code kafka_error}. */
final class RowConverter {
    private static final long MAX_TIMESTAMP_MS = Long.MAX_VALUE / 1000;

    private static final int READERS_BYTES = ShapeReader.MAX_RECORD_BYTES / 4;

    private final Schema schema;
    private final TableColumns declared;
    private final Optional<ShapedDecoder> decoder;
    private final LruCache<String, ShapeReader> readers = new LruCache<>(READERS_BYTES, ShapeReader::memoryBytes);
    private final List<TableColumn> columns;
    private final JsonFields fields;
    private final List<String> notes = new ArrayList<>();
    private long rowsWithError;
    private long decodedBytes;

    /** Creates a converter that fills only the fixed and the declared columns. */
    RowConverter(TableColumns columns) {
        this(TableSchema.of(columns), columns, Optional.empty());
    }

    /**
     * @param schema the fields of a row, from {@link TableSchema#select}
     * @param decoder present if columns come from the schemas of the values
     */
    RowConverter(Schema schema, TableColumns columns, Optional<ShapedDecoder> decoder) {
        this.schema = schema;
        this.declared = columns;
        this.decoder = decoder;
        this.columns = columns.list();
        this.fields =
                new JsonFields(this.columns.stream().map(TableColumn::pointer).toList());
    }

    long rowsWithError() {
        return rowsWithError;
    }

    /** Returns the size of the JSON of all values that were decoded. */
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
            decoded = decoder.flatMap(values -> values.decode(record));
        } catch (MisfitException e) {
            notes.add("kafka_value: " + e.getMessage());
            return;
        }
        Optional<String> json = decoded.map(value -> value.json().utf8()).or(() -> text);
        if (decoded.isPresent()) {
            notes.addAll(readerOf(record, decoded.get()).fill(row, json.orElseThrow()));
            decodedBytes += decoded.get().json().size();
        } else if (decoder.isPresent()) {
            notes.add("kafka_value: names no schema of the registry");
        }
        if (!columns.isEmpty()) {
            json.ifPresentOrElse(found -> fillDeclared(row, found), () -> notes.add("kafka_value: not JSON"));
        }
    }

    private ShapeReader readerOf(StoredRecord record, ShapedDecoder.Value value) {
        return readers.getOrPut(value.shapeKey(), () -> {
            if (DerivedColumns.extend(schema, declared, value.shape()).highestFieldId() > schema.highestFieldId()) {
                throw new MissingColumnsException(record.offset(), value.shape());
            }
            return new ShapeReader(schema, declared, value.shape());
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
