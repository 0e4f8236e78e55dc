package io.tidemark.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.format.SchemaPath;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Measures an Avro schema as if each use of a named type were written out. A short text can describe a huge type: if
 * each of 40 records has two fields of the next one, a value has a trillion parts. It works on the JSON, because
 * Avro's parser already needs much time and stack for such a schema. Used by one thread.
 */
final class AvroSize {
    static final Set<String> PRIMITIVES =
            Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");
    private static final Set<String> NAMED = Set.of("record", "error", "enum", "fixed");
    private static final Size LEAF = new Size(1, 1);

    private record Size(long types, int depth) {}

    /** A type, with the namespace that its names belong to unless they have their own. */
    private record Type(JsonNode json, String namespace) {
        /** Returns the name of a primitive or named type, or a word such as "array". */
        String kind() {
            return (json.isObject() ? json.path("type") : json).asText();
        }

        boolean isDefinition() {
            return json.isObject() && NAMED.contains(kind());
        }

        String fullName() {
            return qualified(json.path("name").asText(), json.path("namespace").asText(namespace));
        }

        /** Returns the types directly inside this one; empty if it is only a name. */
        Optional<List<Type>> parts() {
            if (isDefinition()) {
                String inner = fullName().substring(0, Math.max(0, fullName().lastIndexOf('.')));
                return Optional.of(json.path("fields")
                        .valueStream()
                        .map(field -> new Type(field.path("type"), inner))
                        .toList());
            }
            if (json.isObject() && (kind().equals("array") || kind().equals("map"))) {
                return Optional.of(List.of(new Type(json.path(kind().equals("map") ? "values" : "items"), namespace)));
            }
            return json.isArray()
                    ? Optional.of(json.valueStream()
                            .map(branch -> new Type(branch, namespace))
                            .toList())
                    : Optional.empty();
        }
    }

    private final Map<String, Type> definitions = new HashMap<>();
    /** A type that is still being measured is a leaf, which ends a recursion. */
    private final IdentityHashMap<JsonNode, Size> sizes = new IdentityHashMap<>();

    /**
     * Checks a schema. Later ones can use its named types.
     *
     * @throws SchemaException if it has too many types, is too deep, or uses a name that is not defined
     */
    void check(JsonNode schema) {
        Type root = new Type(schema, "");
        define(root);
        var _ = measure(root, SchemaPath.ROOT);
    }

    private void define(Type type) {
        if (type.isDefinition()) {
            SchemaLimits.checkName(type.fullName());
            definitions.putIfAbsent(type.fullName(), type);
        }
        type.parts().orElse(List.of()).forEach(this::define);
    }

    private Size measure(Type type, SchemaPath path) {
        Size known = sizes.get(type.json());
        if (path.depth() + (known == null ? 1 : known.depth()) > SchemaLimits.MAX_DEPTH) {
            throw SchemaLimits.tooDeep();
        }
        if (known != null) {
            return known;
        }
        Optional<List<Type>> parts = type.parts();
        if (parts.isEmpty()) {
            return measureName(type, path);
        }
        sizes.put(type.json(), LEAF);
        Size size = LEAF;
        for (int i = 0; i < parts.get().size(); i++) {
            String name = type.isDefinition()
                    ? type.json().path("fields").path(i).path("name").asText()
                    : String.valueOf(i);
            Size part = measure(parts.get().get(i), path.child(name));
            size = new Size(size.types() + part.types(), Math.max(size.depth(), 1 + part.depth()));
            if (size.types() > SchemaLimits.MAX_AVRO_TYPES) {
                throw SchemaError.TOO_LARGE.exception("The schema has more than " + SchemaLimits.MAX_AVRO_TYPES
                        + " types when each use of a named type is expanded.");
            }
        }
        sizes.put(type.json(), size);
        return size;
    }

    /** A name can mean a type in its namespace, or one without a namespace. The larger one counts. */
    private Size measureName(Type type, SchemaPath path) {
        if (PRIMITIVES.contains(type.kind())) {
            return LEAF;
        }
        Size size = null;
        for (String name : List.of(qualified(type.kind(), type.namespace()), type.kind())) {
            Type definition = definitions.get(name);
            if (definition != null) {
                Size found = measure(definition, path);
                if (size == null || found.types() > size.types()) {
                    size = found;
                }
            }
        }
        if (size == null) {
            throw SchemaException.badSchema("at " + path + ": "
                    + (type.kind().isEmpty()
                            ? "the name of a type is missing."
                            : "the type " + SchemaException.quoted(type.kind()) + " is not defined."));
        }
        return size;
    }

    private static String qualified(String name, String namespace) {
        if (name.contains(".") || namespace.isEmpty()) {
            return name.startsWith(".") ? name.substring(1) : name;
        }
        return namespace + "." + name;
    }
}
