package io.tidemark.wire;

import java.util.List;
import java.util.Map;

/** Identifies the registry, in the format of Confluent's registry. */
public record RegistryId(String id, Scope scope) {
    /** The clusters that the registry belongs to. */
    public record Scope(List<String> path, Map<String, String> clusters) {}
}
