package io.tidemark.schemas.record;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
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
        TIME,
        TIMESTAMP,
        LOCAL_TIMESTAMP,
        /** A string whose format says that it spells a date. */
        DATE_STRING,
        /** A string whose format says that it spells a timestamp. */
        TIMESTAMP_STRING,
        /** Any value. */
        JSON
    }

    /** @param precision the most digits that the schema allows; 0 if it does not say */
    record Decimal(int precision, int scale) implements Shape {}

    /** A value that stands for another one by a convention, such as a number for a time. */
    record Encoded(Shape raw, Converted meaning) implements Shape {}

    /**
     * @param result a scalar or a decimal
     * @param convert gives the text of the result for the JSON of a value; empty if the value stands for none
     */
    record Converted(Shape result, Function<String, Optional<String>> convert) implements Shape {}

    /**
     * A union. No branch is null or a choice.
     *
     * @param branches by name, in the order of the schema; at least one
     * @param selector empty if each value is wrapped in an object, whose only field is named like its branch
     */
    record Choice(Supplier<Map<String, Shape>> branches, Optional<Selector> selector) implements Shape {}

    /** Finds the branch of a value. It keeps its schema in memory. */
    interface Selector {
        /**
         * @param stepsLeft the work that the values of one record may still cause
         * @throws MisfitException if no branch fits, or if that takes too much work
         */
        String branchOf(String json, AtomicLong stepsLeft);
    }

    /**
     * @param ids never empty. Fields of two versions that share one are the same field, whatever their names.
     * @param unset the JSON of the value that is meant if the field is left out; empty if none is
     */
    record Field(List<String> ids, Shape shape, Optional<String> unset) {
        public Field(List<String> ids, Shape shape) {
            this(ids, shape, Optional.empty());
        }
    }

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

    /**
     * @param names what the schema calls this type, and has called it, or else what sets it apart in its union; may be empty
     * @param fields by name, in the order of the schema
     */
    record Struct(List<?> sources, List<String> names, Supplier<Map<String, Field>> fields) implements Nested {}

    record ListOf(List<?> sources, Supplier<Shape> element) implements Nested {}

    record MapOf(List<?> sources, Supplier<Shape> value) implements Nested {}
}
