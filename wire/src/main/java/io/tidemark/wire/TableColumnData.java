package io.tidemark.wire;

/**
 * A declared column of an Iceberg table.
 *
 * @param path The location of the field in the JSON value, as a JSON Pointer.
 */
public record TableColumnData(String name, String type, String path) {}
