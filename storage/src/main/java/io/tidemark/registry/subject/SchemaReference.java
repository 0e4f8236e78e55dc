package io.tidemark.registry.subject;

/**
 * A schema that another schema uses.
 *
 * @param name what the using schema calls it: the name of an Avro type, the path of a Protobuf import, or a {@code $ref}
 */
public record SchemaReference(String name, String subject, int version) {}
