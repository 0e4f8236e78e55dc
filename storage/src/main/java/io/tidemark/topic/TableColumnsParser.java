package io.tidemark.topic;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the config {@code tidemark.table.columns}. Stored topics are parsed again when they are read, so a later
 * release must accept all that this one accepts.
 */
final class TableColumnsParser {
    static final int MAX_COLUMNS = 200;

    /** The limit of Iceberg and Athena. */
    private static final int MAX_PRECISION = 38;

    private static final String RESERVED_PREFIX = "kafka_";
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,127}");
    private static final Pattern COLUMN = Pattern.compile(
            "(?<name>\\S++)\\s++(?<type>[^\\s(]++)(?:\\s*+\\((?<size>[^)]*+)\\))?+(?:\\s++(?<path>.++))?+",
            Pattern.DOTALL);
    private static final Pattern SIZE = Pattern.compile("\\s*([0-9]{1,2})\\s*,\\s*([0-9]{1,2})\\s*");
    private static final Pattern BARE_PATH = Pattern.compile("/[^\\s,\"]*");
    private static final Pattern WRONG_ESCAPE = Pattern.compile("~(?![01])");

    private TableColumnsParser() {}

    static ResultOrError<TableColumns> parse(String declaration) {
        List<String> parts = declaration.isBlank() ? List.of() : split(declaration);
        if (parts.size() > MAX_COLUMNS) {
            return invalid("It has " + parts.size() + " columns, but may have at most " + MAX_COLUMNS + ".");
        }
        List<TableColumn> columns = new ArrayList<>();
        for (String part : parts) {
            switch (column(part.strip())) {
                case ResultOrError.Failure(var details) -> {
                    return ResultOrError.failure(details);
                }
                case ResultOrError.Success(var column) -> {
                    if (columns.stream().anyMatch(other -> other.name().equals(column.name()))) {
                        return invalid("The column " + column.name() + " is declared twice.");
                    }
                    columns.add(column);
                }
            }
        }
        return ResultOrError.of(new TableColumns(columns));
    }

    /** Splits at each comma that is neither in quotes nor in the parentheses of a type. */
    private static List<String> split(String declaration) {
        List<String> parts = new ArrayList<>();
        boolean inQuotes = false;
        boolean inPath = false;
        boolean inParentheses = false;
        int start = 0;
        for (int i = 0; i < declaration.length(); i++) {
            char c = declaration.charAt(i);
            if (c == '"') {
                inQuotes = !inQuotes;
            } else if (c == '/' && !inParentheses) {
                inPath = true;
            } else if ((c == '(' || c == ')') && !inPath) {
                inParentheses = c == '(';
            } else if (c == ',' && !inQuotes && !inParentheses) {
                parts.add(declaration.substring(start, i));
                start = i + 1;
                inPath = false;
            }
        }
        parts.add(declaration.substring(start));
        return parts;
    }

    private static ResultOrError<TableColumn> column(String text) {
        Matcher column = COLUMN.matcher(text);
        if (!column.matches()) {
            return invalid("'" + ConfigType.shown(text)
                    + "' is not a valid column declaration. Specify a name, a type and an optional path, and"
                    + " separate columns with commas: id long, city string /to/city");
        }
        String name = column.group("name");
        if (!NAME.matcher(name).matches()) {
            return invalid("'" + ConfigType.shown(name)
                    + "' is not a valid column name. Use up to 128 characters from a-z, 0-9 and _, starting"
                    + " with a letter. To select a field whose name has other characters, add a path: city"
                    + " string /City");
        }
        if (name.startsWith(RESERVED_PREFIX)) {
            return invalid("The name " + name + " begins with " + RESERVED_PREFIX
                    + ", which is reserved for the built-in columns.");
        }
        return pointer(name, Optional.ofNullable(column.group("path")))
                .then(pointer -> typed(name, column.group("type"), Optional.ofNullable(column.group("size")), pointer));
    }

    private static ResultOrError<TableColumn> typed(String name, String word, Optional<String> size, String pointer) {
        Optional<TableColumn.Type> type = Arrays.stream(TableColumn.Type.values())
                .filter(each -> each.name().equals(word.toUpperCase(Locale.ROOT)))
                .findFirst();
        if (type.equals(Optional.of(TableColumn.Type.DECIMAL))) {
            return decimal(name, size.orElse(""), pointer);
        }
        if (type.equals(Optional.of(TableColumn.Type.TIMESTAMP)) && size.isPresent()) {
            return timestamp(name, size.get().strip(), pointer);
        }
        if (type.isEmpty() || size.isPresent()) {
            String given = word + size.map(text -> "(" + text + ")").orElse("");
            return invalid("The column " + name + " has the unknown type '" + ConfigType.shown(given)
                    + "'. Use string, long, double, decimal(P,S), boolean, timestamp or timestamp(ZONE).");
        }
        return ResultOrError.of(new TableColumn(name, type.get(), 0, 0, pointer));
    }

    private static ResultOrError<TableColumn> decimal(String name, String size, String pointer) {
        Matcher numbers = SIZE.matcher(size);
        if (numbers.matches()) {
            int precision = Integer.parseInt(numbers.group(1));
            int scale = Integer.parseInt(numbers.group(2));
            if (precision >= 1 && precision <= MAX_PRECISION && scale <= precision) {
                return ResultOrError.of(new TableColumn(name, TableColumn.Type.DECIMAL, precision, scale, pointer));
            }
        }
        return invalid("The column " + name + " needs a type such as decimal(18,2), with a precision of 1 to "
                + MAX_PRECISION + " digits and a scale, which is the number of digits after the decimal point.");
    }

    private static ResultOrError<TableColumn> timestamp(String name, String zone, String pointer) {
        try {
            return ResultOrError.of(new TableColumn(
                    name, TableColumn.Type.TIMESTAMP, 0, 0, pointer, Optional.of(ZoneNames.find(zone))));
        } catch (DateTimeException _) {
            return invalid("The column " + name + " has the unknown time zone '" + ConfigType.shown(zone)
                    + "'. Use a form such as timestamp(UTC), timestamp(Europe/Berlin) or timestamp(+02:00).");
        }
    }

    private static ResultOrError<String> pointer(String name, Optional<String> given) {
        String path = given.orElse("/" + name);
        Optional<String> pointer = BARE_PATH.matcher(path).matches() ? Optional.of(path) : unquoted(path);
        return pointer.filter(text -> !WRONG_ESCAPE.matcher(text).find())
                .map(ResultOrError::of)
                .orElseGet(() -> invalid("The column " + name + " has the invalid path '" + ConfigType.shown(path)
                        + "'. Is a comma missing? A path is a JSON Pointer such as /to/city, with ~1 for / and ~0 for"
                        + " ~ in a field name. Put it in double quotes if it has spaces or commas."));
    }

    /** As in SQL, two quotes stand for one. */
    private static Optional<String> unquoted(String path) {
        if (!path.startsWith("\"/") || !path.endsWith("\"")) {
            return Optional.empty();
        }
        String inner = path.substring(1, path.length() - 1);
        return inner.replace("\"\"", "").contains("\"") ? Optional.empty() : Optional.of(inner.replace("\"\"", "\""));
    }

    private static <T> ResultOrError<T> invalid(String reason) {
        return ResultOrError.failure(
                KafkaError.INVALID_CONFIG, "Invalid value for " + TopicConfig.TABLE_COLUMNS + ". " + reason);
    }
}
