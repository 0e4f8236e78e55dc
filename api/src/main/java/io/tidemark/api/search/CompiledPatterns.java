package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.FilterCondition.AnyOf;
import io.tidemark.api.search.FilterCondition.Field;
import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.api.search.FilterCondition.Nested;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Patterns in the syntax of Lambda's event filters, checked against the limits of a query. Thread-safe.
 *
 * @param paths the paths of the fields that the patterns test
 */
record CompiledPatterns(AnyOf any, List<String> paths, PathNode tree, int sizeBytes) {
    private static final int MAX_STARS = 10;
    private static final int MAX_OPERATORS = 32;
    private static final List<String> PARTS = List.of("key", "value", EventFilter.HEADERS);

    private static final int MAX_CACHED = 1_000;
    private static final int BYTES_PER_CHAR = 200;
    private static final int BYTES_PER_OPERATOR = 20_000;

    /**
     * Cached, because each invocation of a subscriber needs its filters, and a numeric range takes milliseconds to
     * compile.
     */
    private static final LruCache<List<String>, CompiledPatterns> COMPILED =
            LruCache.ofVaryingEntries(MAX_CACHED, CompiledPatterns::sizeBytes);

    static ResultOrError<CompiledPatterns> of(List<String> patterns) {
        return COMPILED.get(patterns).map(ResultOrError::of).orElseGet(() -> compileAndCache(patterns));
    }

    private static ResultOrError<CompiledPatterns> compileAndCache(List<String> patterns) {
        if (patterns.size() > EventFilter.MAX_PATTERNS) {
            return refused("There are " + patterns.size() + " filters, the limit is " + EventFilter.MAX_PATTERNS + ".");
        }
        long chars = patterns.stream().mapToLong(String::length).sum();
        if (chars > EventFilter.MAX_CHARS) {
            return refused(
                    "The filters have " + chars + " characters in total, the limit is " + EventFilter.MAX_CHARS + ".");
        }
        List<FilterCondition> conditions = new ArrayList<>();
        int stars = 0;
        int operators = 0;
        for (String text : patterns) {
            try {
                JsonNode pattern = StrictJsonMapper.read(text);
                refuseWrapper(pattern);
                stars += FilterCondition.stars(pattern);
                if (stars > MAX_STARS) {
                    return refused("The wildcards of the filters have more than " + MAX_STARS + " asterisks in total.");
                }
                operators += FilterCondition.operators(pattern);
                if (operators > MAX_OPERATORS) {
                    return refused(
                            "The filters have more than " + MAX_OPERATORS + " operators in total, such as prefix.");
                }
                conditions.add(onRecord(FilterCondition.of(pattern)));
            } catch (IllegalArgumentException | HttpErrorException e) {
                return refused("Filter " + (conditions.size() + 1) + " is not valid: " + e.getMessage() + ".");
            }
        }
        AnyOf any = new AnyOf(conditions);
        List<String> paths = pathsOf(any, "").toList();
        CompiledPatterns compiled = new CompiledPatterns(
                any,
                paths,
                PathNode.of(paths),
                BYTES_PER_CHAR * (int) chars
                        + BYTES_PER_OPERATOR * operators
                        + paths.stream().mapToInt(String::length).sum());
        COMPILED.put(List.copyOf(patterns), compiled);
        return ResultOrError.of(compiled);
    }

    private static Stream<String> pathsOf(FilterCondition condition, String prefix) {
        return condition.fields().flatMap(field -> switch (field) {
            case Leaf leaf -> Stream.of(prefix + leaf.name());
            case Nested nested -> pathsOf(nested.content(), prefix + nested.name() + ".");
        });
    }

    /** Lambda's API and Terraform wrap each pattern in a field {@code Pattern}, which users copy by mistake. */
    private static void refuseWrapper(JsonNode pattern) {
        pattern.fieldNames().forEachRemaining(name -> {
            if (name.equalsIgnoreCase("Pattern")) {
                throw new IllegalArgumentException(
                        "write the pattern itself, as an object, without \"" + name + "\" around it");
            }
        });
    }

    private static FilterCondition onRecord(FilterCondition pattern) {
        for (Field field : pattern.fields().toList()) {
            if (!PARTS.contains(field.name())) {
                throw new IllegalArgumentException("it has the field \"" + ErrorTextShortener.text(field.name())
                        + "\", but a record has only " + String.join(", ", PARTS));
            }
            if (field.name().equals(EventFilter.HEADERS) && field instanceof Leaf) {
                throw new IllegalArgumentException("headers must be an object, such as {\"source\":[\"shop\"]}");
            }
        }
        return pattern;
    }

    static <T> ResultOrError<T> refused(String message) {
        return ResultOrError.failure(KafkaError.INVALID_REQUEST, message);
    }
}
