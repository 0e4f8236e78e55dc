package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A schema inside a document. Two parts are equal only if they are at the same place. */
record Part(JsonSchemaDocument document, JsonNode node) {
    JsonNode value(String keyword) {
        return node.path(keyword);
    }

    boolean has(String keyword) {
        return node.has(keyword);
    }

    boolean isFalse() {
        return node.isBoolean() && !node.booleanValue();
    }

    /** Returns the part for a schema inside this one. A missing schema allows every value. */
    Part inner(JsonNode schema) {
        return new Part(document, schema.isMissingNode() ? BooleanNode.TRUE : schema);
    }

    /** Returns the schemas in the list or the object of a keyword. */
    List<Part> all(String keyword) {
        return value(keyword).valueStream().map(this::inner).toList();
    }

    /** Returns the keys of the object of a keyword. */
    List<String> names(String keyword) {
        return value(keyword).propertyStream().map(Map.Entry::getKey).toList();
    }

    Optional<Part> target() {
        return has(Keywords.REF) ? Optional.of(inner(document.target(node))) : Optional.empty();
    }

    /** Returns whether only the target counts. Up to draft 7, the keywords beside a {@code $ref} are ignored. */
    boolean isOnlyRef() {
        return has(Keywords.REF)
                && (constraints().size() == 1 || document.draftOf(node).ignoresKeywordsBesideRef());
    }

    List<String> constraints() {
        return node.propertyStream()
                .map(Map.Entry::getKey)
                .filter(Keywords::isConstraint)
                .toList();
    }

    /** Returns how many items of an array have a schema of their own. */
    int tupleSize() {
        return tuple().size();
    }

    /** Returns the schema for the item at an index of an array. */
    Part item(int index) {
        if (index < tupleSize()) {
            return inner(tuple().get(index));
        }
        return inner(value(value("items").isArray() ? "additionalItems" : "items"));
    }

    private JsonNode tuple() {
        return value(value("items").isArray() ? "items" : "prefixItems");
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(Object other) {
        return other instanceof Part part && part.node == node;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(node);
    }
}
