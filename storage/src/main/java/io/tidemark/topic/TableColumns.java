package io.tidemark.topic;

import static java.util.stream.Collectors.joining;

import io.tidemark.common.ResultOrError;
import java.util.List;
import java.util.Optional;

/** The typed columns that the config {@code tidemark.table.columns} declares, in its order. */
public record TableColumns(List<TableColumn> list) {
    public static final TableColumns NONE = new TableColumns(List.of());

    public TableColumns {
        list = List.copyOf(list);
    }

    /**
     * Parses a declaration such as {@code id long, price decimal(18,2), city string /to/city}.
     *
     * @return the columns, or INVALID_CONFIG
     */
    public static ResultOrError<TableColumns> parse(String declaration) {
        return TableColumnsParser.parse(declaration);
    }

    /**
     * Returns the first of the {@code earlier} columns that is missing here, or has changed or moved. Getting a zone is
     * no change, because each time that fitted before keeps its meaning.
     */
    public Optional<TableColumn> firstNotKept(TableColumns earlier) {
        for (int i = 0; i < earlier.list.size(); i++) {
            TableColumn old = earlier.list.get(i);
            if (i >= list.size()
                    || !(old.equals(list.get(i)) || old.equals(list.get(i).withoutZone()))) {
                return Optional.of(old);
            }
        }
        return Optional.empty();
    }

    /** Returns the shortest declaration of these columns. */
    @Override
    public String toString() {
        return list.stream().map(TableColumn::toString).collect(joining(", "));
    }
}
