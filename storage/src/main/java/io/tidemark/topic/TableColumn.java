package io.tidemark.topic;

import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;

/**
 * A typed column of a topic's table, which is filled from a field of the JSON value.
 *
 * @param precision the number of digits of a decimal; 0 for other types
 * @param scale how many of these digits follow the decimal point
 * @param pointer where the field is, as a JSON Pointer (RFC 6901)
 * @param zone for a timestamp, the zone of the times that name none
 */
public record TableColumn(String name, Type type, int precision, int scale, String pointer, Optional<ZoneId> zone) {

    /** Creates a column without a zone. */
    public TableColumn(String name, Type type, int precision, int scale, String pointer) {
        this(name, type, precision, scale, pointer, Optional.empty());
    }

    /** The types that a column can have. */
    public enum Type {
        STRING,
        LONG,
        DOUBLE,
        DECIMAL,
        BOOLEAN,
        TIMESTAMP
    }

    /** Returns the type as a declaration spells it, such as {@code long} or {@code decimal(18,2)}. */
    public String typeName() {
        String word = type.name().toLowerCase(Locale.ROOT);
        return type == Type.DECIMAL
                ? word + "(" + precision + "," + scale + ")"
                : word + zone.map(id -> "(" + id + ")").orElse("");
    }

    /** Returns this column without its zone. It has the same type in the table. */
    public TableColumn withoutZone() {
        return new TableColumn(name, type, precision, scale, pointer);
    }

    /** Returns the shortest declaration of this column. */
    @Override
    public String toString() {
        if (pointer.equals("/" + name)) {
            return name + " " + typeName();
        }
        boolean needsQuotes =
                pointer.chars().anyMatch(c -> c < ' ' || Character.isWhitespace(c) || c == ',' || c == '"');
        return name + " " + typeName() + " " + (needsQuotes ? '"' + pointer.replace("\"", "\"\"") + '"' : pointer);
    }
}
