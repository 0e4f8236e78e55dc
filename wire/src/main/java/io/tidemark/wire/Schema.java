package io.tidemark.wire;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Adjusts the generated schema in {@code docs/openapi.yaml}. It has no effect at run time. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Schema {
    /** JSON Schema keywords in YAML, such as {@code format: uuid}. The value null removes a keyword. */
    String value() default "";

    /** The name of a type's schema. The default is the name of the type, without the suffix {@code Data}. */
    String name() default "";
}
