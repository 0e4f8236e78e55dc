package io.tidemark.schemas.format;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.SchemaType;

/** A valid schema, with all that it refers to. Immutable. */
public interface ParsedSchema {
    SchemaType type();

    /** Returns the text that clients get. */
    String text();

    /** Returns the descriptor of a Protobuf schema, and no bytes for the other types. */
    default Bytes descriptor() {
        return Bytes.EMPTY;
    }

    /** Returns bytes that are equal for all spellings of this schema. Stored hashes depend on them: never change them. */
    Bytes normalForm();

    /** Returns the normal form without what code generators add to a schema. */
    default Bytes looseForm() {
        return normalForm();
    }

    /** Returns the loose form without the order of all that clients reorder. It is never stored, so it may change. */
    default Bytes lookupForm() {
        return looseForm();
    }

    /** Returns whether the schema has this import even without a reference. */
    default boolean isBuiltIn(String referenceName) {
        return false;
    }

    /**
     * Returns why this schema cannot read all that was written with another one; empty if it can.
     *
     * @param writer a schema of the same type
     */
    Conflicts conflictsReading(ParsedSchema writer, RegistrySettings.Policy policy);
}
