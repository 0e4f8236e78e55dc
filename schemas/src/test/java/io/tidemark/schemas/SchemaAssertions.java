package io.tidemark.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.AbstractStringAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** What the tests of schemas share. */
public final class SchemaAssertions {
    private SchemaAssertions() {}

    /** Returns JSON that was written with ' in place of ". */
    public static String json(String text) {
        return text.replace('\'', '"');
    }

    /** Asserts that the call is refused with this error. Returns an assertion on the message. */
    public static AbstractStringAssert<?> assertRefused(SchemaError error, ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown).isInstanceOf(SchemaException.class);
        assertThat(((SchemaException) thrown).error()).as(thrown.getMessage()).isEqualTo(error);
        return assertThat(thrown.getMessage());
    }

    public static List<ReferencedSchema> reference(String name, ParsedSchema schema) {
        return List.of(new ReferencedSchema(
                name,
                new SchemaContent(
                        schema.type(), schema.text(), schema.descriptor(), Optional.empty(), List.of(), Bytes.EMPTY)));
    }

    /** Asserts that a reader has no conflicts with a writer if {@code expected} is "ok", or else has this one. */
    public static void assertConflict(
            ParsedSchema reader, ParsedSchema writer, RegistrySettings.Policy policy, String expected) {
        List<String> conflicts = reader.conflictsReading(writer, policy).list().stream()
                .map(Object::toString)
                .toList();
        if (expected.equals("ok")) {
            assertThat(conflicts).isEmpty();
        } else {
            assertThat(conflicts).anyMatch(conflict -> conflict.contains(expected));
        }
    }

    public static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
