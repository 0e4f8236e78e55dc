package io.tidemark.wire;

/** The result of an erasure request for backups. */
public record BackupErasure(@Schema("const: true") boolean backups) {}
