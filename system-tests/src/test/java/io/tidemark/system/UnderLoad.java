package io.tidemark.system;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks a soak, flood or heap test. It runs in {@code .ci/run --full load}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("load")
@EnabledIfSystemProperty(
        named = "tidemark.thorough",
        matches = "true",
        disabledReason = "tests of load need -Dtidemark.thorough=true")
public @interface UnderLoad {}
