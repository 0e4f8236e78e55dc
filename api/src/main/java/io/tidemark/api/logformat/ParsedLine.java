package io.tidemark.api.logformat;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * What a format has found in a line.
 *
 * @param rest the end of the line, which the format has not divided into fields. If it is a JSON object, its fields
 *     belong to the line. Otherwise it is the field {@link #MESSAGE}, unless the line has one.
 * @param defaultLevel the field {@link #LEVEL}, unless a JSON object in the rest has one
 */
public record ParsedLine(List<Field> fields, Optional<Bytes> rest, Optional<Bytes> defaultLevel) {
    public static final String MESSAGE = "message";
    public static final String LEVEL = "level";

    ParsedLine(List<Field> fields, Optional<Bytes> rest) {
        this(fields, rest, Optional.empty());
    }

    /** A field of a line. Its value is a string. */
    public record Field(String name, Bytes value) {}

    /** Returns the first field with this name, or no bytes. */
    Bytes valueOf(String name) {
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).name().equals(name)) {
                return fields.get(i).value();
            }
        }
        return Bytes.EMPTY;
    }
}
