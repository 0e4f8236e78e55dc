package io.tidemark.schemas.format;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.CpuLimitException;

/** The limits of the registry. */
public final class SchemaLimits {
    /** For the text and the metadata of one schema. */
    public static final int MAX_SCHEMA_BYTES = 300_000;
    /** For all that a schema refers to, because they are parsed with it. */
    public static final int MAX_REFERENCED_BYTES = 700_000;
    /** For nested JSON, types and messages. */
    public static final int MAX_DEPTH = 200;
    /** For the references of a schema, including those of its references. */
    public static final int MAX_REFERENCES = 200;
    /** For the types of an Avro schema, where a named type counts at each use. */
    public static final int MAX_AVRO_TYPES = 100_000;
    /** For a namespace, a full name or an address. Parsers copy such a name into each name below it. */
    public static final int MAX_NAME_CHARS = 1_024;
    /** For the pairs of types that one check of compatibility compares. */
    public static final int MAX_COMPARISONS = 100_000;

    public static final int MAX_SUBJECT_NAME_BYTES = 500;
    public static final int MAX_VERSIONS = 1_000;
    /** A search for the users of a schema reads all subjects. */
    public static final int MAX_SUBJECTS = 10_000;

    private SchemaLimits() {}

    public static SchemaException tooDeep() {
        return SchemaError.TOO_LARGE.exception("The schema is nested more than " + MAX_DEPTH + " levels deep.");
    }

    /**
     * Refuses a request whose {@link CpuBudget} is used up.
     *
     * @throws SchemaException if the request itself is the cause
     */
    public static void checkCpuTime(String advice) {
        try {
            CpuBudget.check(advice);
        } catch (CpuLimitException e) {
            throw e.isBusy() ? e : SchemaError.TOO_LARGE.exception(String.valueOf(e.getMessage()));
        }
    }

    /** @throws SchemaException if the name is longer than {@link #MAX_NAME_CHARS} */
    public static void checkName(String name) {
        if (name.length() > MAX_NAME_CHARS) {
            throw SchemaError.TOO_LARGE.exception(
                    "The name " + SchemaException.quoted(name) + " has more than " + MAX_NAME_CHARS + " characters.");
        }
    }
}
