package io.tidemark.store;

import java.util.Optional;

/**
 * Path to an attribute of an item, or to one entry of a map attribute, like a DynamoDB document path.
 *
 * @param attribute name of the attribute
 * @param entry key in the map; empty for the whole attribute
 */
public record AttributePath(String attribute, Optional<String> entry) {
    public AttributePath {
        if (attribute.isEmpty() || entry.filter(String::isEmpty).isPresent()) {
            throw new IllegalArgumentException("a path cannot have an empty name");
        }
    }

    public static AttributePath of(String attribute) {
        return new AttributePath(attribute, Optional.empty());
    }

    public static AttributePath of(String attribute, String entry) {
        return new AttributePath(attribute, Optional.of(entry));
    }

    /**
     * Returns whether the two paths are the same, or one is inside the other. One update must not change two such
     * paths.
     */
    public boolean overlaps(AttributePath other) {
        return attribute.equals(other.attribute)
                && (entry.isEmpty() || other.entry.isEmpty() || entry.equals(other.entry));
    }

    @Override
    public String toString() {
        return entry.map(name -> attribute + "." + name).orElse(attribute);
    }
}
