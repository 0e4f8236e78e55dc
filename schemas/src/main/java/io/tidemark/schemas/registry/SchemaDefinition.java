package io.tidemark.schemas.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.format.JsonText;
import java.util.List;
import java.util.Optional;

/**
 * A schema as a client sends it.
 *
 * @param text for Protobuf also a descriptor in base64
 * @param metadata a JSON object. It is stored with the schema, and is part of its identity.
 * @param normalizes whether the client asks for that. It then does not count the types of Protobuf's maps as messages.
 */
public record SchemaDefinition(
        SchemaType type, String text, List<SchemaReference> references, Optional<String> metadata, boolean normalizes) {
    /** As the version of a reference, it means the latest version at the time of the request. */
    public static final int LATEST = -1;

    private static final String VERSION_PROPERTY = "confluent:version";

    public SchemaDefinition {
        references = List.copyOf(references);
    }

    public SchemaDefinition(SchemaType type, String text, List<SchemaReference> references, Optional<String> metadata) {
        this(type, text, references, metadata, /* normalizes= */ false);
    }

    public SchemaDefinition(SchemaType type, String text, List<SchemaReference> references) {
        this(type, text, references, Optional.empty());
    }

    /** Returns this schema with the metadata of a subject's latest version; empty if it has its own, or that has none. */
    Optional<SchemaDefinition> inheriting(Subject subject, SchemaLookup lookup) {
        if (metadata.isPresent()) {
            return Optional.empty();
        }
        return subject.latest()
                .flatMap(latest -> lookup.existing(latest.id()).content().metadata())
                .map(inherited -> withMetadata(Optional.of(inherited)));
    }

    /** Confluent's clients can note the number of a version in its metadata. An inherited number would be wrong. */
    SchemaDefinition renumbered(int version) {
        return withMetadata(metadata.map(JsonText::read).map(json -> {
            if (json.path("properties") instanceof ObjectNode properties && properties.has(VERSION_PROPERTY)) {
                properties.put(VERSION_PROPERTY, String.valueOf(version));
            }
            return json.toString();
        }));
    }

    private SchemaDefinition withMetadata(Optional<String> other) {
        return new SchemaDefinition(type, text, references, other, normalizes);
    }
}
