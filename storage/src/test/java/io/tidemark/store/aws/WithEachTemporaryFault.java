package io.tidemark.store.aws;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a test once without a fault, and once for each retriable {@link AwsConnectionFault}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@ParameterizedTest
@EnumSource(
        value = AwsConnectionFault.class,
        mode = EnumSource.Mode.EXCLUDE,
        names = {"DENIED", "MISSING", "OTHER_REGION"})
@interface WithEachTemporaryFault {}
