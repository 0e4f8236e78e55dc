package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * A version of a subject, with its schema.
 *
 * @param deleted Present if the version is soft-deleted.
 */
public record SubjectVersionData(
        Optional<String> warning,
        String subject,
        int version,
        int id,
        String guid,
        @Ref("SchemaType") String schemaType,
        @OmitEmpty List<SchemaReferenceData> references,
        @Schema("type: object") Optional<JsonNode> metadata,
        String schema,
        @OmitEmpty boolean deleted)
        implements CamelCase {

    public RegisteredSchemaData registered() {
        return new RegisteredSchemaData(id, guid, schemaType, references, metadata, schema);
    }
}
