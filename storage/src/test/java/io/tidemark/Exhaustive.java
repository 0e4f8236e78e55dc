package io.tidemark;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test class or method that is too long for {@code ./mvnw verify}. It runs in {@code .ci/run} for each change,
 * unless it is also {@link Nightly}. CONTRIBUTING.md says when a test gets this tag.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("exhaustive")
public @interface Exhaustive {}
