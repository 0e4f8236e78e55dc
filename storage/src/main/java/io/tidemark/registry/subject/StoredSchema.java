package io.tidemark.registry.subject;

import java.util.UUID;

/** A schema with its id. It never changes, and is never deleted. */
public record StoredSchema(int id, UUID guid, SchemaContent content) {}
