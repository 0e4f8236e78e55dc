package io.tidemark.schemas.record;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        /** Returns the parts of the parsed schema that this describes. JSON Schema's allOf can join several. */
        List<?> sources();

        /** Returns whether this has each source of a shape around it again, so that the nesting would never end. */
        default boolean repeats(Nested outer) {
            Set<Object> own = Collections.newSetFromMap(new IdentityHashMap<>());
            own.addAll(sources());
            return own.containsAll(outer.sources());
        }
    }

    /** @param fields by name, in the order of the schema */
    record Struct(List<?> sources, Supplier<Map<String, Shape>> fields) implements Nested {}

    record ListOf(List<?> sources, Supplier<Shape> element) implements Nested {}

    record MapOf(List<?> sources, Supplier<Shape> value) implements Nested {}
}
