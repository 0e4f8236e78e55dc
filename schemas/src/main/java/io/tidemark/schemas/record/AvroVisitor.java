package io.tidemark.schemas.record;

import java.io.IOException;
import org.apache.avro.Schema;

/** Receives the values of Avro data in their stored order. An array of bytes is valid only during the call. */
interface AvroVisitor {
    default void nullValue() throws IOException {}

    default void booleanValue(boolean value) throws IOException {}

    /** Receives an int or a long. */
    default void wholeNumber(Schema schema, long value) throws IOException {}

    default void floatValue(float value) throws IOException {}

    default void doubleValue(double value) throws IOException {}

    /** Receives a string as valid UTF-8. */
    default void text(byte[] bytes, int from, int to) throws IOException {}

    /** Receives bytes, or a fixed. */
    default void bytes(Schema schema, byte[] bytes, int from, int to) throws IOException {}

    default void symbol(String name) throws IOException {}

    /** Comes before the content of a record, a map or an array. */
    default void begin(Schema container) throws IOException {}

    default void field(Schema.Field field) throws IOException {}

    /** Receives the key of the next value in a map, as valid UTF-8. */
    default void key(byte[] bytes, int from, int to) throws IOException {}

    default void end(Schema container) throws IOException {}

    /** Comes before the value of a union. */
    default void beginBranch(Schema union, Schema branch) throws IOException {}

    default void endBranch(Schema union, Schema branch) throws IOException {}
}
