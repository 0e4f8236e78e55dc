package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** A schema, identified by its id. */
public record RegisteredSchemaData(
        int id,
        String guid,
        @Ref("SchemaType") String schemaType,
        @OmitEmpty List<SchemaReferenceData> references,
        @Schema("type: object") Optional<JsonNode> metadata,
        String schema)
        implements CamelCase {}
