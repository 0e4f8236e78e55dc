package io.tidemark.wire;

/**
 * A schema that another schema refers to.
 *
 * @param name The Avro type name, the Protobuf import, or the URL in a {@code $ref}.
 * @param version In a request, -1 means the latest version.
 */
@Schema("additionalProperties: null")
public record SchemaReferenceData(String name, String subject, int version) {}
