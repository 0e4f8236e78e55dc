package io.tidemark.schemas.record;

import java.util.Map;
import java.util.function.Supplier;

/**
 * What the decoded JSON of a schema, or of a part of one, looks like in any format. Its parts are built when they are
 * asked for, because a small schema can be recursive, or huge when written out.
 */
public sealed interface Shape {
    enum Scalar implements Shape {
        BOOLEAN,
        /** A number, or digits in a string. */
        LONG,
        /** A number, or one of the strings NaN, Infinity and -Infinity. */
        DOUBLE,
        STRING,
        /** A string with one character for each byte. */
        LATIN1_BYTES,
        BASE64_BYTES,
        DATE,
        TIMESTAMP,
        LOCAL_TIMESTAMP,
        /** Values without a common type, such as those of a union. */
        JSON
    }

    record Decimal(int scale) implements Shape {}

    /** A shape with other shapes in it. */
    sealed interface Nested extends Shape {
        /** Returns the part of the parsed schema that this describes. A recursive schema has the same object again. */
        Object source();
    }

    /** @param fields by name, in the order of the schema */
    record Struct(Object source, Supplier<Map<String, Shape>> fields) implements Nested {}

    record ListOf(Object source, Supplier<Shape> element) implements Nested {}

    record MapOf(Object source, Supplier<Shape> value) implements Nested {}
}
