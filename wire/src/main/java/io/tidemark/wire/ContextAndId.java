package io.tidemark.wire;

/** The id that a schema has in a context. The registry has only the default context. */
public record ContextAndId(String context, int id) {}
