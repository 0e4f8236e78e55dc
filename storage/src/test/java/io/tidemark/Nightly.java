package io.tidemark;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a test class or method that is too long to run for each change. It runs in {@code .ci/run --full}, and other runs
 * report it as skipped. A shorter test of the same feature must stay without this mark. A subclass does not
 * inherit the mark of a class.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(
        named = "tidemark.thorough",
        matches = "true",
        disabledReason = "it runs in .ci/run --full, or with -Dtidemark.thorough=true")
public @interface Nightly {}
