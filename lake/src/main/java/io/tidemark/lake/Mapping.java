package io.tidemark.lake;

import io.tidemark.schemas.record.Shape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.iceberg.types.Type;

/**
 * Where the JSON of a value goes in a row, or in a struct. {@link DerivedColumns} plans a mapping once for each shape,
 * and {@link ShapeReader} follows it for each value.
 */
sealed interface Mapping {
    /** A column, a field of a struct, or the element of a list or map, whose position is 0. */
    record Cell(int position, String path, Type type) {}

    /** @param shape a scalar or a decimal. With JSON, each value counts as what its token is. */
    record ToScalar(Cell cell, Shape shape) implements Mapping {}

    record ToConverted(Cell cell, Shape result, Function<String, Optional<String>> convert) implements Mapping {}

    record ToJsonText(Cell cell) implements Mapping {}

    /** @param content fills the new struct */
    record ToStruct(Cell cell, Mapping content) implements Mapping {}

    record ToList(Cell cell, Mapping element) implements Mapping {}

    record ToMap(Cell cell, Mapping value) implements Mapping {}

    /**
     * Spreads the fields of an object over the row.
     *
     * @param isClosed whether the object does not fit if it has another field
     * @param note about a field of the schema that has no column
     */
    record ByField(Map<String, Mapping> fields, boolean isClosed, Optional<String> note) implements Mapping {}

    /** @param selector as in {@link Shape.Choice} */
    record ByBranch(String path, Optional<Shape.Selector> selector, Map<String, Mapping> branches) implements Mapping {}

    /** Takes the second mapping if the cell of the first does not hold the whole value. */
    record Either(Cell cell, Mapping first, Mapping second) implements Mapping {}

    record Each(List<Mapping> mappings) implements Mapping {}

    record Nowhere(String note) implements Mapping {}

    static Mapping each(List<Mapping> mappings) {
        return mappings.size() == 1 ? mappings.get(0) : new Each(mappings);
    }
}
