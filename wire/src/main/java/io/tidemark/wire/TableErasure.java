package io.tidemark.wire;

/**
 * The result of an erasure request for an Iceberg table.
 *
 * @param hasTable False if there is no table, and therefore nothing to erase.
 */
public record TableErasure(boolean hasTable) {}
