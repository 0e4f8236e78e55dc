package io.tidemark.lake;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.record.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.TableColumn;
import io.tidemark.topic.TableColumns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/** Turns each record into exactly one row. What does not fit becomes NULL and a note in {@code kafka_error}. */
final class RowConverter {
    /** A record needs about ten times its size in the heap on its way into a file. The limit is in whole MiB. */
    static final int MAX_RECORD_BYTES = Math.min(16 << 20, HeapShare.LARGEST_PIECE_BYTES / 2) >> 20 << 20;

    private static final long MAX_TIMESTAMP_MS = Long.MAX_VALUE / 1000;

    private final List<TableColumn> columns;
    private final JsonFields fields;
    private final List<String> notes = new ArrayList<>();
    private long rowsWithError;

    RowConverter(TableColumns columns) {
        this.columns = columns.list();
        this.fields =
                new JsonFields(this.columns.stream().map(TableColumn::pointer).toList());
    }

    long rowsWithError() {
        return rowsWithError;
    }

    /** Returns the values in the order of {@link TableSchema#of}. */
    StructLike rowOf(int partition, StoredRecord record) {
        notes.clear();
        return fill(partition, record);
    }

    /** Returns the row for a record that is too large, of which only the offset and time were read. */
    StructLike rowOfTooLarge(int partition, StoredRecord record) {
        notes.clear();
        notes.add("the record is larger than " + (MAX_RECORD_BYTES >> 20) + " MiB, or has more than 100,000 headers");
        return fill(partition, record);
    }

    private StructLike fill(int partition, StoredRecord record) {
        Row row = new Row(TableSchema.FIXED.size() + columns.size());
        Optional<String> text = record.value().flatMap(RowConverter::text);
        row.set(0, partition);
        row.set(1, record.offset());
        row.set(2, micros(record.timestampMs()));
        row.set(3, buffer(record.key()));
        row.set(4, text.orElse(null));
        row.set(5, text.isPresent() ? null : buffer(record.value()));
        row.set(6, record.headers().stream().map(RowConverter::header).toList());
        if (!columns.isEmpty() && record.value().isPresent()) {
            text.ifPresentOrElse(json -> fillDeclared(row, json), () -> notes.add("kafka_value: not JSON"));
        }
        if (!notes.isEmpty()) {
            row.set(7, String.join("; ", notes));
            rowsWithError++;
        }
        return row;
    }

    /** Returns empty unless the bytes are UTF-8. */
    private static Optional<String> text(Bytes value) {
        String text = value.utf8();
        // Invalid bytes are decoded as the replacement character, but valid text may have it too.
        return text.indexOf('\uFFFD') < 0 || Bytes.utf8(text).equals(value) ? Optional.of(text) : Optional.empty();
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
                    notes.add(column.name() + ": not a " + column.typeName());
                }
            }
        }
    }

    private static final class Row implements StructLike {
        private final @Nullable Object[] values;

        Row(int size) {
            values = new Object[size];
        }

        @Override
        public int size() {
            return values.length;
        }

        @Override
        public <T> @Nullable T get(int position, Class<T> type) {
            return type.cast(values[position]);
        }

        @Override
        public <T> void set(int position, @Nullable T value) {
            values[position] = value;
        }
    }
}
