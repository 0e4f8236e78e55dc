package io.tidemark.lake;

import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/** The values of a row, or of a struct in it, with Iceberg's internal types. */
final class Row implements StructLike {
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
