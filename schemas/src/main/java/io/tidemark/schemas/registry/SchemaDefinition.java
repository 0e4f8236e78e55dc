package io.tidemark.schemas.registry;

import io.tidemark.subject.SchemaReference;
import io.tidemark.subject.SchemaType;
import java.util.List;
import java.util.Optional;

/**
 * A schema as a client sends it.
 *
 * @param text for Protobuf also a descriptor in base64
 * @param metadata a JSON object. It is stored with the schema, and is part of its identity.
 */
public record SchemaDefinition(
        SchemaType type, String text, List<SchemaReference> references, Optional<String> metadata) {
    /** As the version of a reference, it means the latest version at the time of the request. */
    public static final int LATEST = -1;

    public SchemaDefinition {
        references = List.copyOf(references);
    }

    public SchemaDefinition(SchemaType type, String text, List<SchemaReference> references) {
        this(type, text, references, Optional.empty());
    }
}
