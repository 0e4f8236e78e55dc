package io.tidemark.wire;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a list that is too large for a Java object per element. The API leaves it empty in the record, and streams it
 * after the other fields.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Streamed {
    /** The name of the hand-written schema of the elements. */
    String value();
}
