package io.tidemark.schemas.format;

import io.tidemark.subject.SchemaContent;
import io.tidemark.subject.SchemaReference;

/**
 * A schema that a parser needs for another one. In a list, each comes after those that it refers to.
 *
 * @param name see {@link SchemaReference#name}
 */
public record ReferencedSchema(String name, SchemaContent content) {}
