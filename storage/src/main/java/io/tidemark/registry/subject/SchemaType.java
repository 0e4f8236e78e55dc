package io.tidemark.registry.subject;

/** The languages of schemas, with the names of the registry's API. */
public enum SchemaType {
    AVRO,
    /** JSON Schema. */
    JSON,
    PROTOBUF
}
