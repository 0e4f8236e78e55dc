package io.tidemark.schemas.format;

import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaReference;

/**
 * A schema that a parser needs for another one. In a list, each comes after those that it refers to.
 *
 * @param name see {@link SchemaReference#name}
 */
public record ReferencedSchema(String name, SchemaContent content) {}
