package io.tidemark.lake;

import io.tidemark.lake.Branches.Branch;
import io.tidemark.lake.StructColumns.Column;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.record.Shape;
import io.tidemark.topic.TableColumns;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/**
 * Plans where the values of one shape go, and adds the columns that the table lacks for them.
 *
 * <p>The rule: a value goes to the primary column of its field if that holds it unchanged. Any other goes to a column
 * of its own type beside the primary column. No column is ever changed. A plan depends only on the table and the shape,
 * and planning again on the extended table adds nothing.
 */
final class DerivedColumns {
    /** Counts also the fields of structs, the element of each list, and the key and value of each map. */
    static final int MAX_FIELDS = 1_000;

    static final int MAX_DEPTH = 16;

    /** The column for a value that has no fields, such as a string or a list. */
    private static final String WHOLE_VALUE = "value";

    /** Unions in lists can multiply the work. Beyond this, only the first branch of each is planned. */
    private static final int MAX_COST = 20_000;

    private static final int CHARS_PER_COST_UNIT = 50;

    /** The tags that say what a string has: plain text, JSON, or the JSON of a union with the names of its branches. */
    private static final String PLAIN_TEXT = "text";

    private static final String JSON_TEXT = "json";
    private static final String UNION_TEXT = "union-json";

    /** The tag of an element of a list or map that is a struct with a field for each branch of a union. */
    private static final String UNION_STRUCT = "union-struct";

    private static final String TOO_MANY_FIELDS = ": no column, because the table has too many fields";

    private final RecordPart part;
    private final ColumnTags tags;
    private final StructColumns row;

    /** Has the tags of the row itself. No column has this path. */
    private final String rowPath;

    /** The shapes around the current one. */
    private final Deque<Shape.Nested> around = new ArrayDeque<>();

    private int fieldsLeft;
    private int lastId;
    private int cost;
    private boolean hasSelector;

    /**
     * @param mapping is valid only if the layout has not grown
     * @param cost about the number of parts of the mapping
     * @param hasSelector whether the mapping keeps a schema in memory
     * @param typeName of a key that is a struct, the first of its names that the table has known; else empty
     */
    record Plan(TableLayout layout, Mapping mapping, int cost, boolean hasSelector, String typeName) {}

    /** @param holdsAll whether no value of the shape needs another column */
    private record ColumnFit(Mapping mapping, boolean holdsAll) {}

    private DerivedColumns(TableLayout table, TableColumns declared, RecordPart part, int fieldsLeft) {
        String prefix = part == RecordPart.KEY ? TableSchema.KEY_PREFIX : "";
        this.part = part;
        this.tags = table.tags().copy();
        this.row = new StructColumns(
                "",
                TimeColumns.asTimes(table).asStruct(),
                tags,
                prefix,
                name -> part == RecordPart.KEY ? name.startsWith(prefix) : !TableSchema.isReserved(name, declared));
        this.rowPath = "/" + prefix;
        this.fieldsLeft = fieldsLeft;
        this.lastId = table.schema().highestFieldId();
    }

    /** The missing columns come at the ends of their structs. Iceberg gives them other ids. */
    static Plan plan(TableLayout table, TableColumns declared, RecordPart part, Shape shape) {
        Schema schema = part == RecordPart.KEY ? TableSchema.withIdentity(table.schema()) : table.schema();
        int used = TypeUtil.indexById(Types.StructType.of(TableSchema.fromSchemas(schema, declared)))
                .size();
        return new DerivedColumns(new TableLayout(schema, table.tags()), declared, part, MAX_FIELDS - used).plan(shape);
    }

    /**
     * Returns the layout that the values of a shape need. The earlier versions of its schema add no columns. They tell
     * what the table cannot know: what a column of release 0.4.0 was made for, and the names of versions without records.
     */
    static TableLayout extend(
            TableLayout table, TableColumns declared, RecordPart part, Shape shape, Stream<Shape> earlier) {
        TableLayout known = table;
        for (Shape version : (Iterable<Shape>) earlier::iterator) {
            known = new DerivedColumns(known, declared, part, 0).plan(version).layout();
        }
        return plan(known, declared, part, shape).layout();
    }

    private Plan plan(Shape shape) {
        int lastOldId = lastId;
        Mapping mapping = shape instanceof Shape.Choice choice
                ? ofUnionAtTop(choice)
                : Branches.structOf(shape).map(this::ofStructAtTop).orElseGet(() -> ofWholeValue(shape));
        List<String> names = Branches.structOf(shape).map(Branches::tagsOf).orElse(List.of());
        String typeName = part == RecordPart.KEY && !names.isEmpty() ? firstNameOf(names) : "";
        TableLayout planned = new TableLayout(new Schema(row.toType().fields()), tags);
        return new Plan(TimeColumns.asStrings(planned, lastOldId), mapping, cost, hasSelector, typeName);
    }

    /** A later version may drop the alias that leads to the first name. So a renamed type gets that name as a tag. */
    private String firstNameOf(List<String> nameTags) {
        String own = nameTags.get(0);
        String known =
                tags.of(rowPath).stream().filter(nameTags::contains).findFirst().orElse(own);
        String first = Stream.of(own, known)
                .flatMap(name -> tags.of(rowPath + name).stream())
                .findFirst()
                .orElse(known);
        if (!first.equals(own)) {
            tags.addIfFits(rowPath + own, List.of(first));
        }
        return first.substring(Branches.TYPE.length() + 1);
    }

    private Mapping ofStructAtTop(Shape.Struct struct) {
        Mapping.ByField mapping =
                inside(struct, () -> ofFields(row, struct.fields().get(), 1));
        if (!mapping.fields().isEmpty()) {
            tags.addIfFits(rowPath, Branches.tagsOf(struct));
        }
        return mapping;
    }

    private Mapping ofWholeValue(Shape shape) {
        Mapping.ByField mapping = ofFields(row, wholeValue(shape), 1);
        return mapping.fields()
                .getOrDefault(
                        WHOLE_VALUE,
                        mapping.note().<Mapping>map(Mapping.Nowhere::new).orElse(Mapping.each(List.of())));
    }

    private static Map<String, Shape.Field> wholeValue(Shape shape) {
        return Map.of(WHOLE_VALUE, new Shape.Field(List.of(WHOLE_VALUE), shape));
    }

    /** Each struct gets a column. The columns that one had before the union, and the union's JSON text, go on too. */
    private Mapping ofUnionAtTop(Shape.Choice choice) {
        Map<String, Branch> branches = Branches.of(choice);
        Set<String> flat = madeFor(rowPath, row, choice, structsOf(branches));
        List<Mapping> mappings = new ArrayList<>();
        for (Column column : row.primaryColumnsOf(wholeValue(choice)).getOrDefault(WHOLE_VALUE, List.of())) {
            if (textOf(column, choice).equals(UNION_TEXT)) {
                mappings.add(new Mapping.ToJsonText(column.cell()));
            }
        }
        boolean hasText = !mappings.isEmpty();
        mappings.add(byBranch("kafka_" + part.name().toLowerCase(Locale.ROOT), choice, branches, (name, branch) -> {
            Optional<Shape.Struct> struct = Branches.structOf(branch.shape());
            if (struct.isEmpty()) {
                return hasText ? Mapping.each(List.of()) : ofWholeValue(branch.shape());
            }
            Mapping own = ofBranch(row, branch, 1);
            return flat.contains(name) ? Mapping.each(List.of(own, ofStructAtTop(struct.get()))) : own;
        }));
        return Mapping.each(mappings);
    }

    private Mapping.ByField ofFields(StructColumns struct, Map<String, Shape.Field> all, int depth) {
        Map<String, Shape.Field> fields = new LinkedHashMap<>(all);
        fields.keySet().removeIf(name -> !struct.mayFill(name));
        Map<String, List<Column>> primaries = struct.primaryColumnsOf(fields);
        // Count these first, so that one large struct does not use up the columns for the fields after it.
        Map<String, Column> added = new LinkedHashMap<>();
        Optional<String> note = Optional.empty();
        for (Map.Entry<String, Shape.Field> field : fields.entrySet()) {
            if (primaries.containsKey(field.getKey())) {
                continue;
            }
            if (reserveFields(1)) {
                added.put(field.getKey(), struct.addPrimaryColumn(++lastId, field.getKey(), field.getValue()));
            } else if (note.isEmpty()) {
                note = Optional.of(struct.pathOf(field.getKey()) + TOO_MANY_FIELDS);
            }
        }
        Map<String, Mapping> mappings = new HashMap<>();
        fields.forEach((name, field) -> {
            // No query expects the numbers behind the times of a key, and a change of their unit must not change it.
            Shape shape =
                    part == RecordPart.KEY ? meaningOf(field.shape(), depth).orElse(field.shape()) : field.shape();
            Column fresh = added.get(name);
            if (fresh != null) {
                fresh.type = newType(fresh.path, firstBranchOf(shape), depth);
            }
            List<Mapping> each = new ArrayList<>();
            for (Column primary : fresh == null ? primaries.getOrDefault(name, List.of()) : List.of(fresh)) {
                struct.claim(primary, field);
                each.add(ofField(struct, primary, shape, depth));
            }
            if (!each.isEmpty()) {
                count(name);
                mappings.put(name, Mapping.each(each));
            }
        });
        return new Mapping.ByField(mappings, /* isClosed= */ false, note);
    }

    private static Shape firstBranchOf(Shape shape) {
        return shape instanceof Shape.Choice choice
                ? choice.branches().get().values().iterator().next()
                : shape;
    }

    private Mapping ofField(StructColumns struct, Column primary, Shape shape, int depth) {
        if (!(shape instanceof Shape.Choice choice) || textOf(primary, shape).equals(UNION_TEXT)) {
            Branch only = Branch.of(shape);
            return ofValue(struct, primary, !isStructBeside(struct, primary, only), only, depth);
        }
        Map<String, Branch> branches = Branches.of(choice);
        Map<String, Branch> candidates = new LinkedHashMap<>(branches);
        candidates.values().removeIf(branch -> isStructBeside(struct, primary, branch));
        Set<String> inPrimary = mayGoInto(primary, choice, candidates);
        return byBranch(
                primary.path,
                choice,
                branches,
                (name, branch) -> ofValue(struct, primary, inPrimary.contains(name), branch, depth));
    }

    private static boolean isStructBeside(StructColumns struct, Column primary, Branch branch) {
        // A new struct must get its fields, even if another program has dropped an earlier one with its name.
        return Branches.structOf(branch.shape()).isPresent()
                && !primary.type.equals(Types.StructType.of())
                && struct.findBeside(Optional.of(primary), branch.ids()).isPresent();
    }

    /** The rule itself. A value with a meaning, such as a number that is a time, also fills a column for that. */
    private Mapping ofValue(StructColumns struct, Column primary, boolean mayUsePrimary, Branch branch, int depth) {
        Optional<ColumnFit> first = mayUsePrimary ? into(primary, branch.shape(), depth) : Optional.empty();
        Mapping mapping = first.filter(ColumnFit::holdsAll)
                .map(fit -> orAsText(struct, Optional.of(primary), primary, fit, branch, depth))
                .orElseGet(() -> {
                    Mapping own = ofOwnType(struct, Optional.of(primary), branch, depth);
                    return first.<Mapping>map(fit -> new Mapping.Either(primary.cell(), fit.mapping(), own))
                            .orElse(own);
                });
        return meaningOf(branch.shape(), depth)
                .map(meaning -> Mapping.each(
                        List.of(mapping, ofOwnType(struct, Optional.of(primary), Branch.of(meaning), depth))))
                .orElse(mapping);
    }

    private static Optional<Shape> meaningOf(Shape shape, int depth) {
        return changed(
                shape,
                depth,
                each -> each instanceof Shape.Encoded encoded ? Optional.of(encoded.meaning()) : Optional.empty());
    }

    /** Changes a shape, or the elements of its lists and maps. Returns empty if the change does not apply. */
    private static Optional<Shape> changed(Shape shape, int depth, Function<Shape, Optional<Shape>> change) {
        if (depth < MAX_DEPTH && shape instanceof Shape.ListOf list) {
            return changed(list.element().get(), depth + 1, change)
                    .map(each -> new Shape.ListOf(list.sources(), () -> each));
        }
        if (depth < MAX_DEPTH && shape instanceof Shape.MapOf map) {
            return changed(map.value().get(), depth + 1, change)
                    .map(each -> new Shape.MapOf(map.sources(), () -> each));
        }
        return change.apply(shape);
    }

    private Mapping ofBranch(StructColumns struct, Branch branch, int depth) {
        return ofOwnType(struct, Optional.empty(), branch, depth);
    }

    private Mapping ofOwnType(StructColumns struct, Optional<Column> primary, Branch branch, int depth) {
        Optional<Column> found = struct.findBeside(primary, branch.ids());
        if (found.isEmpty() && !reserveFields(1)) {
            return new Mapping.Nowhere(
                    primary.map(column -> column.path).orElse(struct.pathOf(branch.label())) + TOO_MANY_FIELDS);
        }
        Column column = found.orElseGet(() -> {
            Column added = struct.addBeside(++lastId, primary, branch.ids(), branch.label());
            added.type = newType(added.path, branch.shape(), depth);
            return added;
        });
        struct.claimBeside(column, primary, branch.ids());
        return into(column, branch.shape(), depth)
                .map(fit -> orAsText(struct, primary, column, fit, branch, depth))
                .orElseGet(() -> misfitOf(column));
    }

    /** A decimal that has too many digits for its column goes to a string beside the primary column. */
    private Mapping orAsText(
            StructColumns struct, Optional<Column> primary, Column column, ColumnFit fit, Branch branch, int depth) {
        return changed(branch.shape(), depth, DerivedValues::textOfWideDecimal)
                .<Mapping>map(text -> new Mapping.Either(
                        column.cell(), fit.mapping(), ofOwnType(struct, primary, Branch.of(text), depth)))
                .orElse(fit.mapping());
    }

    private Mapping byBranch(
            String path, Shape.Choice choice, Map<String, Branch> branches, BiFunction<String, Branch, Mapping> plan) {
        hasSelector |= choice.selector().isPresent();
        Map<String, Mapping> mappings = new HashMap<>();
        branches.forEach((name, branch) -> {
            if (mappings.isEmpty() || cost < MAX_COST) {
                count(name);
                mappings.put(name, plan.apply(name, branch));
            }
        });
        return new Mapping.ByBranch(path, choice.selector(), mappings);
    }

    /** Returns the branches that may try a column. Two structs must not share it, nor plain text and JSON. */
    private Set<String> mayGoInto(Column column, Shape.Choice choice, Map<String, Branch> branches) {
        boolean isJson = textOf(column, choice).equals(JSON_TEXT);
        Map<String, Shape.Struct> structs = structsOf(branches);
        Set<String> names = new HashSet<>();
        branches.forEach((name, branch) -> {
            if (!structs.containsKey(name) && (!isJson || needsJson(branch.shape()))) {
                names.add(name);
            }
        });
        StructColumns fields = new StructColumns(
                column.path, column.type.isStructType() ? column.type.asStructType() : Types.StructType.of(), tags);
        names.addAll(madeFor(column.path, fields, choice, structs));
        return names;
    }

    private Set<String> madeFor(
            String path, StructColumns columns, Shape.Choice choice, Map<String, Shape.Struct> structs) {
        Set<String> named = Branches.namedBy(tags.of(path), structs);
        boolean hasName = tags.hasKind(path, Branches.TYPE);
        // In Avro, a record with another name is another type. A title in JSON Schema can change freely.
        if (!named.isEmpty() || (hasName && choice.selector().isEmpty())) {
            return named;
        }
        return columns.isEmpty() && !hasName
                ? Set.copyOf(structs.keySet().stream().limit(1).toList())
                : Branches.mostAlike(columns, structs);
    }

    private static Map<String, Shape.Struct> structsOf(Map<String, Branch> branches) {
        Map<String, Shape.Struct> structs = new LinkedHashMap<>();
        branches.forEach(
                (name, branch) -> Branches.structOf(branch.shape()).ifPresent(each -> structs.put(name, each)));
        return structs;
    }

    /** Returns how values get into a column, and extends the structs in it. Empty if it can hold none of them. */
    private Optional<ColumnFit> into(Column column, Shape given, int depth) {
        count(column.path);
        Shape shape = Branches.rawOf(given);
        String text = textOf(column, shape);
        boolean isJson = text.equals(JSON_TEXT) || text.equals(UNION_TEXT);
        if (shape instanceof Shape.Struct struct && (isJson || column.type.isStructType())) {
            tags.addIfFits(column.path, Branches.tagsOf(struct));
        }
        if (shape instanceof Shape.Choice choice && !text.equals(UNION_TEXT)) {
            return Optional.of(intoElement(column, choice, depth));
        }
        if (isJson && needsJson(shape)) {
            return Optional.of(new ColumnFit(new Mapping.ToJsonText(column.cell()), true));
        }
        if (shape instanceof Shape.Nested nested) {
            return inside(nested, () -> intoNested(column, nested, depth + 1));
        }
        if (shape instanceof Shape.Converted converted) {
            return Optional.of(new ColumnFit(
                    new Mapping.ToConverted(column.cell(), converted.result(), converted.convert()),
                    DerivedValues.holdsAll(column.type, converted.result())));
        }
        if (shape == Shape.Scalar.JSON) {
            return Optional.of(new ColumnFit(ofAnything(column), false));
        }
        // Release 0.4.0 has put each scalar into JSON text as plain text.
        Shape scalar = isJson && !DerivedValues.isBytes(shape) ? Shape.Scalar.STRING : shape;
        return Optional.of(new ColumnFit(
                new Mapping.ToScalar(column.cell(), scalar), DerivedValues.holdsAll(column.type, scalar)));
    }

    private Optional<ColumnFit> intoNested(Column column, Shape.Nested shape, int depth) {
        return switch (shape) {
            case Shape.Struct given
            when column.type instanceof Types.StructType struct && !tags.has(column.path, UNION_STRUCT) -> {
                StructColumns fields = new StructColumns(column.path, struct, tags);
                Mapping content = ofFields(fields, given.fields().get(), depth);
                column.type = fields.toType();
                yield Optional.of(new ColumnFit(new Mapping.ToStruct(column.cell(), content), true));
            }
            case Shape.ListOf given
            when column.type instanceof Types.ListType list -> {
                Column element = elementOf(column);
                Optional<ColumnFit> fit = into(element, given.element().get(), depth);
                column.type = Types.ListType.ofOptional(list.elementId(), element.type);
                yield fit.map(
                        each -> new ColumnFit(new Mapping.ToList(column.cell(), each.mapping()), each.holdsAll()));
            }
            case Shape.MapOf given
            when isMapOfStrings(column.type) -> {
                Types.MapType map = column.type.asMapType();
                Column value = elementOf(column);
                Optional<ColumnFit> fit = into(value, given.value().get(), depth);
                column.type = Types.MapType.ofOptional(map.keyId(), map.valueId(), map.keyType(), value.type);
                yield fit.map(each -> new ColumnFit(new Mapping.ToMap(column.cell(), each.mapping()), each.holdsAll()));
            }
            default -> Optional.empty();
        };
    }

    /** An element has nothing beside it. So it is a struct of the branches, or the whole list may need another column. */
    private ColumnFit intoElement(Column element, Shape.Choice choice, int depth) {
        Map<String, Branch> branches = Branches.of(choice);
        if (element.type instanceof Types.StructType struct && tags.has(element.path, UNION_STRUCT)) {
            StructColumns fields = new StructColumns(element.path, struct, tags);
            Mapping content = byBranch(element.path, choice, branches, (_, each) -> ofBranch(fields, each, depth + 1));
            element.type = fields.toType();
            return new ColumnFit(new Mapping.ToStruct(element.cell(), content), true);
        }
        Set<String> fitting = mayGoInto(element, choice, branches);
        List<ColumnFit> fits = new ArrayList<>();
        Mapping mapping = byBranch(element.path, choice, branches, (name, branch) -> {
            ColumnFit fit = (fitting.contains(name)
                            ? into(element, branch.shape(), depth)
                            : Optional.<ColumnFit>empty())
                    .orElseGet(() -> new ColumnFit(misfitOf(element), false));
            fits.add(fit);
            return fit.mapping();
        });
        return new ColumnFit(mapping, fits.stream().allMatch(ColumnFit::holdsAll));
    }

    /** Returns the mapping of a value about which the schema says nothing. It fits if the column has all its parts. */
    private Mapping ofAnything(Column column) {
        count(column.path);
        if (column.type instanceof Types.StructType struct) {
            Map<String, Mapping> fields = new HashMap<>();
            new StructColumns(column.path, struct, tags)
                    .primaryColumnsById()
                    .forEach((id, field) -> fields.put(id, ofAnything(field)));
            return new Mapping.ToStruct(
                    column.cell(), new Mapping.ByField(fields, /* isClosed= */ true, Optional.empty()));
        }
        if (column.type.isListType()) {
            return new Mapping.ToList(column.cell(), ofAnything(elementOf(column)));
        }
        if (isMapOfStrings(column.type)) {
            return new Mapping.ToMap(column.cell(), ofAnything(elementOf(column)));
        }
        return tags.has(column.path, JSON_TEXT) || tags.has(column.path, UNION_TEXT)
                ? new Mapping.ToJsonText(column.cell())
                : new Mapping.ToScalar(column.cell(), Shape.Scalar.JSON);
    }

    private static boolean isMapOfStrings(Type type) {
        return type instanceof Types.MapType map && map.keyType() instanceof Types.StringType;
    }

    private static Column elementOf(Column container) {
        List<Types.NestedField> fields = container.type.asNestedType().fields();
        return new Column(0, container.path + "[]", fields.getLast());
    }

    private static Mapping misfitOf(Column column) {
        return new Mapping.Nowhere(column.path + ": not a " + TableSchema.nameOf(column.type));
    }

    /** Returns what a string column has, and nothing for another column. The first shape that it meets decides. */
    private String textOf(Column column, Shape shape) {
        return column.type instanceof Types.StringType ? textOf(column.path, shape) : "";
    }

    private String textOf(String path, Shape shape) {
        String own = needsJson(shape) ? JSON_TEXT : PLAIN_TEXT;
        String text = Stream.of(PLAIN_TEXT, JSON_TEXT, UNION_TEXT)
                .filter(tag -> tags.has(path, tag))
                .findFirst()
                .orElse(shape instanceof Shape.Choice ? UNION_TEXT : own);
        tags.add(path, text);
        return text;
    }

    private static boolean needsJson(Shape shape) {
        Shape raw = Branches.rawOf(shape);
        return raw == Shape.Scalar.JSON || raw instanceof Shape.Nested || raw instanceof Shape.Choice;
    }

    /** Returns the type of a new column. Its structs are empty, and the first call of {@link #into} fills them. */
    private Type newType(String path, Shape given, int depth) {
        Shape shape = Branches.rawOf(given);
        Optional<Type> type = switch (shape) {
            case Shape.Nested nested
            when depth >= MAX_DEPTH || around.stream().anyMatch(nested::repeats) -> Optional.empty();
            case Shape.Nested nested -> inside(nested, () -> newNested(path, nested, depth + 1));
            case Shape.Choice choice -> newElement(path, choice, depth);
            case Shape.Converted converted -> Optional.of(DerivedValues.typeOf(converted.result()));
            default -> Optional.of(DerivedValues.typeOf(shape));
        };
        if (type.isEmpty() || type.get() instanceof Types.StringType) {
            textOf(path, shape);
        }
        return type.orElse(Types.StringType.get());
    }

    private Optional<Type> newNested(String path, Shape.Nested shape, int depth) {
        return switch (shape) {
            case Shape.ListOf list -> newList(path, list, depth);
            case Shape.MapOf map -> newMap(path, map, depth);
            case Shape.Struct struct -> {
                int size = struct.fields().get().size();
                yield size == 0 || size > fieldsLeft ? Optional.empty() : Optional.of(Types.StructType.of());
            }
        };
    }

    private Optional<Type> newList(String path, Shape.ListOf list, int depth) {
        if (!reserveFields(1)) {
            return Optional.empty();
        }
        int elementId = ++lastId;
        return Optional.of(Types.ListType.ofOptional(
                elementId, newType(path + "[]", list.element().get(), depth)));
    }

    private Optional<Type> newMap(String path, Shape.MapOf map, int depth) {
        if (!reserveFields(2)) {
            return Optional.empty();
        }
        int keyId = ++lastId;
        int valueId = ++lastId;
        return Optional.of(Types.MapType.ofOptional(
                keyId,
                valueId,
                Types.StringType.get(),
                newType(path + "[]", map.value().get(), depth)));
    }

    private Optional<Type> newElement(String path, Shape.Choice choice, int depth) {
        Map<String, Shape> branches = choice.branches().get();
        if (depth >= MAX_DEPTH || branches.size() > fieldsLeft) {
            return Optional.empty();
        }
        if (branches.size() == 1) {
            return Optional.of(newType(path, firstBranchOf(choice), depth));
        }
        tags.add(path, UNION_STRUCT);
        return Optional.of(Types.StructType.of());
    }

    /** Counts a part of the mapping, which keeps this name in memory. */
    private void count(String name) {
        cost += 1 + name.length() / CHARS_PER_COST_UNIT;
    }

    private boolean reserveFields(int fields) {
        if (fieldsLeft < fields) {
            return false;
        }
        fieldsLeft -= fields;
        return true;
    }

    private <T> T inside(Shape.Nested shape, Supplier<T> build) {
        around.push(shape);
        T result = build.get();
        around.pop();
        return result;
    }
}
