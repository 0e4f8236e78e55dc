package io.tidemark.lake;

import io.tidemark.schemas.record.Shape;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * The columns of a table, or the fields of one struct in it, while they are extended. Says which of them belong to a
 * field of a schema, and names the new ones.
 *
 * <p>A column is either the primary column of a field, or stands beside one for the values that the primary column
 * cannot hold.
 */
final class StructColumns {
    private static final String FIELD = "field";
    private static final String BESIDE = "beside";
    private static final String AFTER_RESERVED = "_";
    private static final int MAX_NAME_CHARS = 100;

    private final String pathPrefix;
    private final String namePrefix;
    private final Predicate<String> isUsable;
    private final ColumnTags tags;
    private final List<Column> columns = new ArrayList<>();
    private final Set<String> takenNames = new HashSet<>();

    /** A column whose type may still grow. */
    static final class Column {
        final int position;
        final String path;
        private final Types.NestedField field;
        Type type;

        Column(int position, String path, Types.NestedField field) {
            this.position = position;
            this.path = path;
            this.field = field;
            this.type = field.type();
        }

        String name() {
            return field.name();
        }

        Mapping.Cell cell() {
            return new Mapping.Cell(position, path, type);
        }
    }

    /** For the fields of a struct. */
    StructColumns(String path, Types.StructType struct, ColumnTags tags) {
        this(path + ".", struct, tags, "", _ -> true);
    }

    /**
     * @param namePrefix begins the name of each new column
     * @param isUsable whether a schema may fill the column with this name
     */
    StructColumns(
            String pathPrefix,
            Types.StructType struct,
            ColumnTags tags,
            String namePrefix,
            Predicate<String> isUsable) {
        this.pathPrefix = pathPrefix;
        this.namePrefix = namePrefix;
        this.isUsable = isUsable;
        this.tags = tags;
        struct.fields().forEach(this::append);
    }

    /** Returns the name of a field's column. Iceberg would give any other name a different one in the data files. */
    static String nameOf(String field) {
        StringBuilder name = new StringBuilder(field.isEmpty() || Character.isDigit(field.charAt(0)) ? "_" : "");
        for (int i = 0; i < field.length() && name.length() < MAX_NAME_CHARS; i++) {
            name.append(Character.isLetterOrDigit(field.charAt(i)) ? Character.toLowerCase(field.charAt(i)) : '_');
        }
        return name.toString();
    }

    String columnNameOf(String field) {
        return unreserved(namePrefix + nameOf(field));
    }

    /** Spark refuses a column that is named like one of Iceberg's own. If the table has it already, it is still filled. */
    private String unreserved(String name) {
        return pathPrefix.isEmpty() && MetadataColumns.isMetadataColumn(name) && !takenNames.contains(name)
                ? name + AFTER_RESERVED
                : name;
    }

    /** Returns the new name for a column with a reserved one. Changes the tags, so that its field still finds it. */
    static String rename(Types.StructType row, String reserved, ColumnTags tags) {
        String name = new StructColumns("", row, tags, "", _ -> true).freeName(reserved + AFTER_RESERVED);
        tags.move(reserved, name);
        String beside = BESIDE + " " + reserved + " ";
        for (Types.NestedField column : row.fields()) {
            List.copyOf(tags.of(column.name())).stream()
                    .filter(tag -> tag.startsWith(beside))
                    .map(tag -> ColumnTags.tag(BESIDE, name + " " + tag.substring(beside.length())))
                    .forEach(tag -> tags.add(column.name(), tag));
        }
        return name;
    }

    String pathOf(String field) {
        return pathPrefix + columnNameOf(field);
    }

    /** Fixed and declared columns take precedence over a field with their name. */
    boolean mayFill(String field) {
        return isUsable.test(columnNameOf(field));
    }

    boolean isEmpty() {
        return columns.isEmpty();
    }

    Types.StructType toType() {
        return Types.StructType.of(columns.stream()
                .map(column ->
                        Types.NestedField.from(column.field).ofType(column.type).build())
                .toList());
    }

    /**
     * Returns the primary columns of those fields that have one. No column is the primary column of two. A column that
     * knows an id of a field comes before one that only has its name. A field has several if they were added before it
     * was known to be the same field.
     */
    Map<String, List<Column>> primaryColumnsOf(Map<String, Shape.Field> fields) {
        Map<String, List<String>> byTag = new HashMap<>();
        Map<String, List<String>> byName = new HashMap<>();
        fields.forEach((name, field) -> {
            tagsOf(field)
                    .forEach(tag ->
                            byTag.computeIfAbsent(tag, _ -> new ArrayList<>()).add(name));
            Stream.concat(Stream.of(name), field.ids().stream())
                    .forEach(id -> byName.computeIfAbsent(columnNameOf(id), _ -> new ArrayList<>())
                            .add(name));
        });
        Map<String, List<Column>> primaries = new HashMap<>();
        Map<String, Column> free = new HashMap<>();
        usable().filter(column -> !tags.hasKind(column.path, BESIDE)).forEach(column -> {
            List<String> claims = tags.hasKind(column.path, FIELD)
                    ? tags.of(column.path).stream()
                            .flatMap(tag -> byTag.getOrDefault(tag, List.of()).stream())
                            .toList()
                    : byName.getOrDefault(column.name(), List.of());
            claims.stream()
                    .filter(name -> columnNameOf(name).equals(column.name()))
                    .findFirst()
                    .or(() -> claims.stream().findFirst())
                    .ifPresentOrElse(
                            name -> primaries
                                    .computeIfAbsent(name, _ -> new ArrayList<>())
                                    .add(column),
                            () -> free.put(column.name(), column));
        });
        for (String name : fields.keySet()) {
            if (!primaries.containsKey(name) && free.containsKey(columnNameOf(name))) {
                primaries.put(name, List.of(free.remove(columnNameOf(name))));
            }
        }
        return primaries;
    }

    /** Returns each primary column by the first id that it has known. */
    Map<String, Column> primaryColumnsById() {
        Map<String, Column> primaries = new HashMap<>();
        usable().forEach(column -> tags.of(column.path).stream()
                .filter(tag -> tag.startsWith(FIELD + " "))
                .findFirst()
                .ifPresent(tag -> primaries.putIfAbsent(tag.substring(FIELD.length() + 1), column)));
        return primaries;
    }

    /** Remembers the ids of a field, so that its primary column is found after a rename. */
    void claim(Column primary, Shape.Field field) {
        tags.addIfFits(primary.path, tagsOf(field));
    }

    private static List<String> tagsOf(Shape.Field field) {
        return field.ids().stream().map(id -> ColumnTags.tag(FIELD, id)).toList();
    }

    /** Adds a column, whose type the caller must set. */
    Column addPrimaryColumn(int id, String name, Shape.Field field) {
        return add(id, columnNameOf(name), tagsOf(field));
    }

    /** @param primary empty for a column that stands for a whole branch of a union */
    Optional<Column> findBeside(Optional<Column> primary, List<String> typeIds) {
        return besideTags(primary, typeIds).stream()
                .flatMap(tag -> usable().filter(column -> tags.has(column.path, tag)))
                .findFirst();
    }

    void claimBeside(Column column, Optional<Column> primary, List<String> typeIds) {
        tags.addIfFits(column.path, besideTags(primary, typeIds));
    }

    /** Adds a column, whose type the caller must set. */
    Column addBeside(int id, Optional<Column> primary, List<String> typeIds, String label) {
        String name =
                primary.map(column -> column.name() + "__" + nameOf(label)).orElseGet(() -> columnNameOf(label));
        return add(id, name, besideTags(primary, typeIds));
    }

    private List<String> besideTags(Optional<Column> primary, List<String> typeIds) {
        String name = primary.map(Column::name).orElse("");
        return typeIds.stream()
                .map(id -> ColumnTags.tag(BESIDE, name + " " + id))
                .toList();
    }

    private Column add(int id, String wanted, List<String> ownTags) {
        Column column = append(Types.NestedField.optional(id, freeName(wanted), Types.StringType.get()));
        tags.forget(column.path);
        tags.add(column.path, ownTags.get(0));
        tags.addIfFits(column.path, ownTags);
        return column;
    }

    private String freeName(String wanted) {
        String name = usableName(wanted);
        for (int number = 2; takenNames.contains(name); number++) {
            name = usableName(wanted + "__" + number);
        }
        return name;
    }

    /** No fixed or declared column begins with an underscore. */
    private String usableName(String name) {
        return isUsable.test(name) ? name : unreserved("_" + name);
    }

    private Column append(Types.NestedField field) {
        Column column = new Column(columns.size(), pathPrefix + field.name(), field);
        columns.add(column);
        takenNames.add(field.name().toLowerCase(Locale.ROOT));
        return column;
    }

    private Stream<Column> usable() {
        return columns.stream().filter(column -> isUsable.test(column.name()));
    }
}
