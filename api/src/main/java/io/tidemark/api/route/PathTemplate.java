package io.tidemark.api.route;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A path with variables in OpenAPI's notation, such as {@code /v3/clusters/{cluster_id}/topics}. A variable matches one
 * path segment. A variable can have a suffix such as {@code :end}.
 *
 * @param parts the text between the slashes
 */
public record PathTemplate(String text, List<String> parts) {
    private static final int MAX_SEGMENTS = 16;

    public PathTemplate(String text) {
        this(text, List.of(text.split("/", -1)));
    }

    /**
     * Splits a percent-encoded path at its slashes, and then decodes each part; absent if a part has an invalid
     * encoding.
     */
    public static Optional<List<String>> segmentsOf(String rawPath) {
        if (rawPath.indexOf('%') < 0) {
            return Optional.of(split(rawPath));
        }
        List<Optional<String>> segments =
                split(rawPath).stream().map(PercentEncoding::decode).toList();
        if (segments.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        return Optional.of(segments.stream().flatMap(Optional::stream).toList());
    }

    /**
     * Splits a decoded path at its slashes. To limit the work for a very long path, it stops after
     * {@link #MAX_SEGMENTS} slashes. No route has that many.
     */
    public static List<String> split(String path) {
        return List.of(path.split("/", MAX_SEGMENTS + 1));
    }

    /** Returns whether the path segments of a request match this template. */
    boolean matches(List<String> segments) {
        if (parts.size() != segments.size()) {
            return false;
        }
        // All routes begin with the same segments, so comparing from the end finds a mismatch sooner.
        for (int i = parts.size() - 1; i >= 0; i--) {
            if (!matches(parts.get(i), segments.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean matches(String part, String segment) {
        if (!isVariable(part)) {
            return part.equals(segment);
        }
        String suffix = suffixOf(part);
        return segment.length() > suffix.length() && segment.endsWith(suffix);
    }

    /** Returns the values of the variables, by name; absent if {@code segments} do not match this template. */
    public Optional<Map<String, String>> match(List<String> segments) {
        if (!matches(segments)) {
            return Optional.empty();
        }
        Map<String, String> variables = new LinkedHashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            if (isVariable(part)) {
                String segment = segments.get(i);
                variables.put(
                        part.substring(1, part.indexOf('}')),
                        segment.substring(0, segment.length() - suffixOf(part).length()));
            }
        }
        return Optional.of(Map.copyOf(variables));
    }

    private static boolean isVariable(String part) {
        return part.startsWith("{");
    }

    /** Returns the path for API Gateway, which allows no text after a variable: "{id}:end" becomes "{id}". */
    public String deployed() {
        return parts.stream()
                .map(segment -> isVariable(segment)
                        ? segment.substring(
                                0, segment.length() - suffixOf(segment).length())
                        : segment)
                .collect(Collectors.joining("/"));
    }

    /** Returns the suffix of a path variable: ":end" for "{id}:end", and "" for "{id}". */
    private static String suffixOf(String variable) {
        return variable.substring(variable.lastIndexOf('}') + 1);
    }
}
