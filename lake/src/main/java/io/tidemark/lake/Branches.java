package io.tidemark.lake;

import io.tidemark.schemas.record.Shape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Names the types of values, and finds the branch of a union for which a struct was made before there was a union. */
final class Branches {
    /** The kind of the tags that name the types for which a struct was made. */
    static final String TYPE = "type";

    private Branches() {}

    /**
     * A branch of a union, or the only shape of a field.
     *
     * @param label ends the name of a column of its own
     */
    record Branch(Shape shape, String label) {
        static Branch of(Shape shape) {
            return new Branch(
                    shape,
                    structOf(shape)
                            .flatMap(struct -> struct.names().stream().findFirst())
                            .map(Branches::shortName)
                            .orElseGet(() -> labelOf(shape, 1)));
        }

        /**
         * Returns what finds its own column again, also after its type was renamed. A label that is no name can be a
         * position in the union, which another branch may take.
         */
        List<String> ids() {
            Optional<Shape.Struct> struct = structOf(shape);
            if (struct.isEmpty()) {
                return List.of(label);
            }
            List<String> names = new ArrayList<>(struct.get().names());
            if (names.isEmpty() || names.get(0).endsWith(label)) {
                names.add(label);
            }
            return names.stream().map(name -> TYPE + " " + name).toList();
        }
    }

    static Map<String, Branch> of(Shape.Choice choice) {
        Map<String, Shape> shapes = choice.branches().get();
        Map<String, Integer> uses = new HashMap<>();
        shapes.keySet().forEach(name -> uses.merge(shortName(name), 1, Integer::sum));
        Map<String, Branch> branches = new LinkedHashMap<>();
        shapes.forEach((name, shape) -> {
            boolean dropsNamespace = choice.selector().isEmpty() && uses.getOrDefault(shortName(name), 0) == 1;
            branches.put(
                    name,
                    structOf(shape).isPresent()
                            ? new Branch(shape, dropsNamespace ? shortName(name) : name)
                            : Branch.of(shape));
        });
        return branches;
    }

    static Shape rawOf(Shape shape) {
        return shape instanceof Shape.Encoded encoded ? encoded.raw() : shape;
    }

    static Optional<Shape.Struct> structOf(Shape shape) {
        return rawOf(shape) instanceof Shape.Struct struct ? Optional.of(struct) : Optional.empty();
    }

    static List<String> tagsOf(Shape.Struct struct) {
        return struct.names().stream().map(name -> ColumnTags.tag(TYPE, name)).toList();
    }

    /**
     * Returns the structs for which a column was made: those that its tags name, with or else without their namespace.
     *
     * @param structs by the names of their branches
     */
    static Set<String> namedBy(List<String> tags, Map<String, Shape.Struct> structs) {
        Set<String> exact = structs.entrySet().stream()
                .filter(each -> tagsOf(each.getValue()).stream().anyMatch(tags::contains))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        Set<String> shortNames = tags.stream()
                .filter(tag -> tag.startsWith(TYPE + " "))
                .map(tag -> shortName(tag.substring(TYPE.length() + 1)))
                .collect(Collectors.toSet());
        return !exact.isEmpty()
                ? exact
                : structs.keySet().stream()
                        .filter(name -> shortNames.contains(shortName(name)))
                        .limit(1)
                        .collect(Collectors.toSet());
    }

    /** Returns the struct of which most fields have a column, and fewest lack one. For types without a known name. */
    static Set<String> mostAlike(StructColumns columns, Map<String, Shape.Struct> structs) {
        record Likeness(String branch, int found, int lacking) {}
        List<Likeness> all = new ArrayList<>();
        structs.forEach((name, struct) -> {
            Map<String, Shape.Field> fields = struct.fields().get();
            int found = columns.primaryColumnsOf(fields).size();
            all.add(new Likeness(name, found, fields.size() - found));
        });
        return all.stream()
                .filter(each -> each.found() > 0)
                .sorted(Comparator.comparingInt((Likeness each) -> -each.found())
                        .thenComparingInt(Likeness::lacking))
                .limit(1)
                .map(Likeness::branch)
                .collect(Collectors.toSet());
    }

    private static String shortName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static String labelOf(Shape shape, int depth) {
        if (depth > DerivedColumns.MAX_DEPTH) {
            return "json";
        }
        return switch (shape) {
            case Shape.ListOf list -> "list_" + labelOf(list.element().get(), depth + 1);
            case Shape.MapOf map -> "map_" + labelOf(map.value().get(), depth + 1);
            case Shape.Encoded encoded -> labelOf(encoded.raw(), depth);
            case Shape.Converted converted -> labelOf(converted.result(), depth);
            case Shape.Decimal decimal -> "decimal_" + decimal.scale();
            case Shape.Choice _ -> "union";
            case Shape.Struct _ -> "struct";
            case Shape.Scalar scalar ->
                switch (scalar) {
                    case BOOLEAN -> "boolean";
                    case LONG -> "long";
                    case DOUBLE -> "double";
                    case STRING -> "string";
                    case LATIN1_BYTES, BASE64_BYTES -> "binary";
                    case DATE, DATE_STRING -> "date";
                    case TIME -> "time";
                    case TIMESTAMP, TIMESTAMP_STRING -> "timestamp";
                    case LOCAL_TIMESTAMP -> "local_timestamp";
                    case JSON -> "json";
                };
        };
    }
}
