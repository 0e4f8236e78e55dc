package io.tidemark.api.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.registry.Registrar;
import io.tidemark.schemas.registry.SchemaDefinition;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reads a schema from the body of a request. */
final class SchemaRequestJson {
    private SchemaRequestJson() {}

    static SchemaDefinition definition(JsonNode body, boolean normalizes) {
        if (!body.path("schema").isTextual()) {
            throw SchemaException.badSchema("the field schema must be a string with the text of the schema.");
        }
        // Clients in Go send an empty string for Avro.
        SchemaType type = body.path("schemaType").isTextual()
                        && body.get("schemaType").asText().isEmpty()
                ? SchemaType.AVRO
                : RegistryRequest.choice(body, "schemaType", SchemaType.class, SchemaError.BAD_SCHEMA)
                        .orElse(SchemaType.AVRO);
        return new SchemaDefinition(type, body.get("schema").asText(), references(body), metadata(body), normalizes);
    }

    /** Returns the id, version and GUID of an import; empty if the body has no id. */
    static Optional<Registrar.Origin> origin(JsonNode body) {
        return number(body, "id", SchemaError.BAD_SCHEMA)
                .map(id -> new Registrar.Origin(id, number(body, "version", SchemaError.BAD_VERSION), guid(body)));
    }

    /** Clients send 0 or -1 for a number that they do not have. */
    private static Optional<Integer> number(JsonNode body, String field, SchemaError ifWrong) {
        String text = body.path(field).asText();
        if (!body.hasNonNull(field) || text.equals("0") || text.equals("-1")) {
            return Optional.empty();
        }
        return Optional.of(RegistryRequest.positive(text)
                .orElseThrow(() -> ifWrong.exception("The field " + field + " is " + SchemaException.quoted(text)
                        + ", but must be a number from 1 to " + Integer.MAX_VALUE + ".")));
    }

    private static Optional<UUID> guid(JsonNode body) {
        return Optional.of(body.path("guid").asText(""))
                .filter(text -> !text.isEmpty())
                .map(text -> RegistryRequest.guid(text)
                        .orElseThrow(() -> SchemaException.badSchema("the field guid is not a UUID.")));
    }

    private static List<SchemaReference> references(JsonNode body) {
        if (body.hasNonNull("references") && !body.get("references").isArray()) {
            throw SchemaException.badSchema("the field references must be a list.");
        }
        return body.path("references")
                .valueStream()
                .map(SchemaRequestJson::reference)
                .toList();
    }

    private static SchemaReference reference(JsonNode json) {
        if (!json.path("name").isTextual() || !json.path("subject").isTextual() || !json.hasNonNull("version")) {
            throw SchemaException.badSchema("each reference needs a name, a subject and a version.");
        }
        return new SchemaReference(
                json.get("name").asText(),
                json.get("subject").asText(),
                RegistryRequest.version(json.get("version").asText()));
    }

    /** Returns the metadata without its empty fields, which some clients send and others leave out. */
    private static Optional<String> metadata(JsonNode body) {
        if (body.hasNonNull("metadata") && !body.get("metadata").isObject()) {
            throw SchemaException.badSchema("the field metadata must be an object.");
        }
        ObjectNode filled = StrictJsonMapper.object();
        body.path("metadata").forEachEntry((name, value) -> {
            if (!value.isNull() && !(value.isContainerNode() && value.isEmpty())) {
                filled.set(name, value);
            }
        });
        return filled.isEmpty() ? Optional.empty() : Optional.of(StrictJsonMapper.text(filled));
    }
}
