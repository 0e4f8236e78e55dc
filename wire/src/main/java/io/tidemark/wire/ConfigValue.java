package io.tidemark.wire;

/** Sets one config. */
public record ConfigValue(String value) implements Request {}
