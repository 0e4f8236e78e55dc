package io.tidemark.lake;

import io.tidemark.schemas.record.Shape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.iceberg.types.Type;

/**
 * Where the JSON of a value goes in a row, or in a struct. {@link DerivedColumns} plans a route once for each shape, and
 * {@link ShapeReader} follows it for each value.
 */
sealed interface Route {
    /** A column, a field of a struct, or the element of a list or map, whose position is 0. */
    record Cell(int position, String path, Type type) {}

    /** @param shape a scalar or a decimal. With JSON, each value counts as what its token is. */
    record ToScalar(Cell cell, Shape shape) implements Route {}

    record ToConverted(Cell cell, Shape result, Function<String, Optional<String>> convert) implements Route {}

    record ToJsonText(Cell cell) implements Route {}

    /** @param content fills the new struct */
    record ToStruct(Cell cell, Route content) implements Route {}

    record ToList(Cell cell, Route element) implements Route {}

    record ToMap(Cell cell, Route value) implements Route {}

    /**
     * Spreads the fields of an object over the row.
     *
     * @param isClosed whether the object does not fit if it has another field
     * @param note about a field of the schema that has no column
     */
    record ByField(Map<String, Route> fields, boolean isClosed, Optional<String> note) implements Route {}

    /** @param selector as in {@link Shape.Choice} */
    record ByBranch(String path, Optional<Shape.Selector> selector, Map<String, Route> branches) implements Route {}

    /** Takes the second route if the cell of the first does not hold the whole value. */
    record Either(Cell cell, Route first, Route second) implements Route {}

    record Each(List<Route> routes) implements Route {}

    record Nowhere(String note) implements Route {}

    static Route each(List<Route> routes) {
        return routes.size() == 1 ? routes.get(0) : new Each(routes);
    }
}
