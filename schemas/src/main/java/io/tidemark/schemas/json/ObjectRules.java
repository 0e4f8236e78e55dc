package io.tidemark.schemas.json;

import static io.tidemark.schemas.json.PropertySchemas.BY_PATTERN;
import static io.tidemark.schemas.json.PropertySchemas.DECLARED;
import static io.tidemark.schemas.json.PropertySchemas.OTHERS;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.SchemaPath;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;

/** Compares the properties of a writer's objects with what the reader demands of them. Used by one thread. */
final class ObjectRules {
    private static final String CURES = " Close the object with \"additionalProperties\": false in all versions, or set"
            + " the subject's compatibilityPolicy to LENIENT";

    /** Compares the values of one property. */
    @FunctionalInterface
    interface Comparison {
        Conflicts compare(Values writer, Part reader, SchemaPath path);
    }

    private final Comparison inner;
    private final boolean isLenient;
    private final ComparisonBudget budget;
    private final PropertySchemas properties;

    ObjectRules(Comparison inner, boolean isLenient, ComparisonBudget budget) {
        this.inner = inner;
        this.isLenient = isLenient;
        this.budget = budget;
        this.properties = new PropertySchemas(budget);
    }

    Conflicts compare(Values writer, Part reader, SchemaPath path) {
        Set<String> written = new LinkedHashSet<>();
        writer.parts().forEach(part -> written.addAll(part.names(DECLARED)));
        written.addAll(new TreeSet<>(writer.required()));
        budget.spend(written.size() + reader.value("required").size());

        Conflicts conflicts = compareRequired(writer, reader, path);
        for (String name : written) {
            conflicts = conflicts.and(compareProperty(writer, reader, name, path.child(name)));
        }
        for (String name : reader.names(DECLARED)) {
            if (!written.contains(name)) {
                conflicts = conflicts.and(compareNewProperty(writer, reader, name, path.child(name)));
            }
        }
        return conflicts.and(comparePatterns(writer, reader, path)).and(compareOthers(writer, reader, path));
    }

    private Conflicts compareRequired(Values writer, Part reader, SchemaPath path) {
        Set<String> always = writer.required();
        return reader.value("required")
                .valueStream()
                .map(JsonNode::asText)
                .filter(name -> !always.contains(name) && !hasDefault(reader, name))
                .map(name -> Conflicts.of(
                        path.child(name),
                        "the reader requires the property, and the writer does not. Give it a default"))
                .reduce(Conflicts.NONE, Conflicts::and);
    }

    private static boolean hasDefault(Part object, String name) {
        Part property = object.inner(object.value(DECLARED).path(name));
        return property.has("default")
                || property.target().filter(target -> target.has("default")).isPresent();
    }

    private Conflicts compareProperty(Values writer, Part reader, String name, SchemaPath path) {
        Values values = properties.written(writer, name);
        Conflicts conflicts = Conflicts.NONE;
        for (Part demanded : properties.demanded(reader, name)) {
            conflicts = conflicts.and(inner.compare(values, demanded, path));
        }
        return conflicts;
    }

    private Conflicts compareNewProperty(Values writer, Part reader, String name, SchemaPath path) {
        Conflicts conflicts = compareProperty(writer, reader, name, path);
        if (conflicts.isEmpty() || !properties.written(writer, name).equals(Values.ANY)) {
            return conflicts;
        }
        return unlessLenient(
                path, "only the reader declares the property, and the writer's open object allows any value for it.");
    }

    private Conflicts comparePatterns(Values writer, Part reader, SchemaPath path) {
        Conflicts conflicts = Conflicts.NONE;
        for (String pattern : reader.names(BY_PATTERN)) {
            Part demanded = reader.inner(reader.value(BY_PATTERN).get(pattern));
            boolean isKnown = writer.valuesOf(BY_PATTERN).anyMatch(patterns -> patterns.has(pattern));
            conflicts = conflicts.and(
                    isKnown
                            ? inner.compare(writtenFor(writer, pattern), demanded, path.child(pattern))
                            : compareUndeclared(writer, Set.of(), demanded, path.child(pattern)));
        }
        return conflicts;
    }

    private Conflicts compareOthers(Values writer, Part reader, SchemaPath path) {
        Part demanded = reader.inner(reader.value(OTHERS));
        return compareUndeclared(writer, Set.copyOf(reader.names(BY_PATTERN)), demanded, path.child(OTHERS));
    }

    /** Compares all properties that the writer does not declare, except those of the given patterns. */
    private Conflicts compareUndeclared(Values writer, Set<String> exceptPatterns, Part demanded, SchemaPath path) {
        Values others = writer.inner(part -> part.inner(part.value(OTHERS)), budget);
        Conflicts conflicts = inner.compare(others, demanded, path);
        if (!conflicts.isEmpty() && others.equals(Values.ANY)) {
            conflicts = unlessLenient(
                    path, "the reader restricts additional properties, and the writer's open object allows any.");
        }
        for (Part part : writer.parts()) {
            for (String pattern : part.names(BY_PATTERN)) {
                if (!exceptPatterns.contains(pattern)) {
                    conflicts = conflicts.and(inner.compare(writtenFor(writer, pattern), demanded, path));
                }
            }
        }
        return conflicts;
    }

    private Values writtenFor(Values writer, String pattern) {
        return writer.inner(part -> part.inner(part.value(BY_PATTERN).path(pattern)), budget);
    }

    private Conflicts unlessLenient(SchemaPath path, String cause) {
        return isLenient ? Conflicts.NONE : Conflicts.of(path, cause + CURES);
    }
}
