package io.tidemark.schemas.avro;

import static io.tidemark.schemas.format.SchemaException.quoted;

import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.format.SchemaPath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * Applies Avro's rules of schema resolution. A test compares the verdicts with those of Avro's own
 * {@code SchemaCompatibility}. That class lists every conflict at every path, so two small recursive schemas can fill
 * the heap. This one keeps ten conflicts, and limits its steps.
 */
final class AvroCompatibility {
    /** Two recursive schemas can be compared to a greater depth than either has. */
    private static final int MAX_LEVELS = 2 * SchemaLimits.MAX_DEPTH;

    private static final long MAX_STEPS = 100L * SchemaLimits.MAX_COMPARISONS;

    /** The types that a reader's type can read beside itself. */
    private static final Map<Schema.Type, Set<Schema.Type>> PROMOTED_FROM = Map.of(
            Schema.Type.LONG, Set.of(Schema.Type.INT),
            Schema.Type.FLOAT, Set.of(Schema.Type.INT, Schema.Type.LONG),
            Schema.Type.DOUBLE, Set.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT),
            Schema.Type.BYTES, Set.of(Schema.Type.STRING),
            Schema.Type.STRING, Set.of(Schema.Type.BYTES));

    /** The results for pairs of records, by their full names. A pair that is being compared has no conflicts. */
    private final Map<List<String>, Conflicts> records = new HashMap<>();

    private long steps;
    private boolean hasGivenUp;

    private AvroCompatibility() {}

    static Conflicts conflicts(Schema reader, Schema writer) {
        AvroCompatibility check = new AvroCompatibility();
        Conflicts conflicts = check.compare(reader, writer, SchemaPath.ROOT);
        return check.hasGivenUp ? Conflicts.tooComplex() : conflicts;
    }

    static boolean isNamed(Schema schema) {
        return schema.getType() == Schema.Type.RECORD
                || schema.getType() == Schema.Type.ENUM
                || schema.getType() == Schema.Type.FIXED;
    }

    private Conflicts compare(Schema reader, Schema writer, SchemaPath path) {
        hasGivenUp |= ++steps > MAX_STEPS || path.depth() > MAX_LEVELS || records.size() > SchemaLimits.MAX_COMPARISONS;
        if (hasGivenUp) {
            return Conflicts.NONE;
        }
        if (writer.isUnion()) {
            Conflicts conflicts = Conflicts.NONE;
            for (Schema branch : writer.getTypes()) {
                conflicts = conflicts.and(compare(reader, branch, path));
            }
            return conflicts;
        }
        if (reader.isUnion()) {
            return compareWithBranches(reader, writer, path);
        }
        if (!matches(reader, writer)) {
            return Conflicts.of(
                    path, "the reader has " + describe(reader) + ", and the writer has " + describe(writer));
        }
        return switch (reader.getType()) {
            case RECORD -> compareRecords(reader, writer, path);
            case ARRAY -> compare(reader.getElementType(), writer.getElementType(), path.child("items"));
            case MAP -> compare(reader.getValueType(), writer.getValueType(), path.child("values"));
            case ENUM -> compareSymbols(reader, writer, path);
            case FIXED -> compareSizes(reader, writer, path);
            default -> Conflicts.NONE;
        };
    }

    private Conflicts compareWithBranches(Schema union, Schema writer, SchemaPath path) {
        Conflicts conflicts = Conflicts.NONE;
        steps += union.getTypes().size();
        for (Schema branch : union.getTypes()) {
            if (matches(branch, writer)) {
                conflicts = compare(branch, writer, path);
                if (conflicts.isEmpty()) {
                    return conflicts;
                }
            }
        }
        return conflicts.isEmpty()
                ? Conflicts.of(path, "the reader's union has no branch for the writer's " + describe(writer))
                : conflicts;
    }

    /** Returns whether the types fit, without a look at their parts. */
    private static boolean matches(Schema reader, Schema writer) {
        if (reader.getType() != writer.getType()) {
            return PROMOTED_FROM.getOrDefault(reader.getType(), Set.of()).contains(writer.getType());
        }
        return !isNamed(reader)
                || Objects.equals(reader.getName(), writer.getName())
                || reader.getAliases().contains(writer.getFullName());
    }

    private Conflicts compareRecords(Schema reader, Schema writer, SchemaPath path) {
        List<String> pair = List.of(reader.getFullName(), writer.getFullName());
        Conflicts known = records.putIfAbsent(pair, Conflicts.NONE);
        if (known != null) {
            return known;
        }
        Conflicts conflicts = Conflicts.NONE;
        for (Schema.Field field : reader.getFields()) {
            conflicts = conflicts.and(compareField(field, writer, path.child(field.name())));
        }
        records.put(pair, conflicts);
        return conflicts;
    }

    private Conflicts compareField(Schema.Field field, Schema writer, SchemaPath path) {
        steps += 1 + field.aliases().size();
        List<Schema.Field> written = Stream.concat(Stream.of(field.name()), field.aliases().stream())
                .distinct()
                .map(writer::getField)
                .filter(Objects::nonNull)
                .toList();
        if (written.size() > 1) {
            return Conflicts.of(
                    path, "the name and aliases of the reader's field match more than one of the writer's fields");
        }
        if (written.size() == 1) {
            return compare(field.schema(), written.get(0).schema(), path);
        }
        return field.hasDefaultValue()
                ? Conflicts.NONE
                : Conflicts.of(
                        path, "the reader's field has no default, and is missing from the writer. Give it a default");
    }

    private Conflicts compareSymbols(Schema reader, Schema writer, SchemaPath path) {
        if (reader.getEnumDefault() != null && reader.hasEnumSymbol(reader.getEnumDefault())) {
            return Conflicts.NONE;
        }
        steps += writer.getEnumSymbols().size();
        return writer.getEnumSymbols().stream()
                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                .findFirst()
                .map(symbol -> Conflicts.of(
                        path, "the reader's enum has no default, and is missing the writer's symbol " + quoted(symbol)))
                .orElse(Conflicts.NONE);
    }

    private static Conflicts compareSizes(Schema reader, Schema writer, SchemaPath path) {
        return reader.getFixedSize() == writer.getFixedSize()
                ? Conflicts.NONE
                : Conflicts.of(
                        path,
                        "the reader has " + reader.getFixedSize() + " fixed bytes, and the writer has "
                                + writer.getFixedSize());
    }

    private static String describe(Schema schema) {
        return schema.getType().getName() + (isNamed(schema) ? " " + quoted(schema.getFullName()) : "");
    }
}
