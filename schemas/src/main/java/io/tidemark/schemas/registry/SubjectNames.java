package io.tidemark.schemas.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;

/** The rules for the name of a subject. */
public final class SubjectNames {
    private SubjectNames() {}

    /**
     * Returns the name if a subject can have it.
     *
     * @throws SchemaException otherwise
     */
    public static String check(String name) {
        if (name.isEmpty() || name.getBytes(UTF_8).length > SchemaLimits.MAX_SUBJECT_NAME_BYTES) {
            throw invalid(name, "it must have 1 to " + SchemaLimits.MAX_SUBJECT_NAME_BYTES + " bytes.");
        }
        if (name.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw invalid(name, "it has a control character, or is not valid Unicode.");
        }
        // API Gateway decodes %2F. Then the path of such a subject looks like the path of a version.
        if ((name + "/").contains("/versions/")) {
            throw invalid(name, "no part after a slash may be \"versions\".");
        }
        if (name.endsWith("/")) {
            throw invalid(name, "it must not end with a slash.");
        }
        if (name.startsWith(":.")) {
            throw invalid(name, "it specifies a context, and this registry does not support contexts.");
        }
        return name;
    }

    private static SchemaException invalid(String name, String cause) {
        return SchemaError.BAD_SUBJECT.exception(
                "The subject " + SchemaException.quoted(name) + " is invalid: " + cause);
    }
}
