package io.tidemark.schemas.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A JSON Schema of any draft. Each {@code $ref} in it leads into the schema itself or into one of its references. */
public final class JsonSchemaDocument implements ParsedSchema {
    private final JsonNode root;
    private final RefResolver.Result resolved;

    private JsonSchemaDocument(JsonNode root, Map<String, JsonNode> references) {
        this.root = root;
        this.resolved = RefResolver.resolve(root, references);
    }

    /** @throws SchemaException if the schema is invalid or too large, or if a {@code $ref} leads elsewhere */
    public static JsonSchemaDocument parse(String text, List<ReferencedSchema> references) {
        Map<String, JsonNode> documents = new LinkedHashMap<>();
        for (ReferencedSchema reference : references) {
            documents.put(reference.name(), JsonText.read(reference.content().text()));
        }
        return new JsonSchemaDocument(JsonText.read(text), documents);
    }

    /** Returns the schema. Do not change it. */
    public JsonNode root() {
        return root;
    }

    /** Returns the schema that the {@code $ref} of a part of these documents means. */
    public JsonNode target(JsonNode schemaWithRef) {
        return requireNonNull(resolved.targets().get(schemaWithRef), "not a schema with a $ref");
    }

    /** Returns the draft of the document that has this part. */
    public Draft draftOf(JsonNode part) {
        return resolved.otherDrafts().getOrDefault(part, resolved.draft());
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String text() {
        return root.toString();
    }

    @Override
    public Bytes normalForm() {
        return Bytes.utf8(JsonText.normalForm(root));
    }

    @Override
    public Conflicts conflictsReading(ParsedSchema writer, RegistrySettings.Policy policy) {
        return JsonCompatibility.conflicts(this, (JsonSchemaDocument) writer, policy);
    }
}
