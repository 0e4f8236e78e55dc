package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaType;
import java.util.Optional;

/**
 * A key or value whose schema is known. It has either JSON or an error.
 *
 * @param json on one line, in UTF-8
 * @param error the path and the cause, if the data cannot be decoded
 */
public record Decoded(SchemaType type, int schemaId, Optional<Bytes> json, Optional<String> error) {
    public Decoded withError(String message) {
        return new Decoded(type, schemaId, Optional.empty(), Optional.of(message));
    }
}
