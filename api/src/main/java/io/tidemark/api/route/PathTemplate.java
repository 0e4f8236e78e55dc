package io.tidemark.api.route;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A path with variables in OpenAPI's notation, such as {@code /v3/clusters/{cluster_id}/topics}. A variable matches one
 * path segment. A variable can have a suffix such as {@code :end}.
 *
 * <p>A <i>wide</i> variable, such as {@code {subject}}, matches all segments that the other parts leave. Its values
 * contain slashes, and API Gateway decodes {@code %2F} before a function sees the path.
 *
 * @param parts the text between the slashes
 */
public record PathTemplate(String text, List<String> parts) {
    private static final int MAX_SEGMENTS = 16;
    private static final int MAX_WIDE_SEGMENTS = 1_024;
    private static final Set<String> WIDE = Set.of("{subject}", "{resource}");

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
     * {@link #MAX_SEGMENTS} slashes. Only a wide variable can have more.
     */
    public static List<String> split(String path) {
        return List.of(path.split("/", MAX_SEGMENTS + 1));
    }

    /** Returns whether the path segments of a request match this template. */
    boolean matches(List<String> segments) {
        return matchesEach(withWideValueJoined(segments));
    }

    /** Returns the segments with one entry for the value of the wide variable, if there is one. */
    private List<String> withWideValueJoined(List<String> segments) {
        // Most templates differ from a request in the first segment. Each request is compared with all of them.
        boolean mayBeWide = segments.size() > parts.size() && segments.get(1).equals(parts.get(1));
        int wide = mayBeWide ? wideIndex() : -1;
        if (wide < 0 || segments.getLast().isEmpty()) {
            return segments;
        }
        List<String> all = new ArrayList<>(segments);
        if (all.size() > MAX_SEGMENTS) {
            all.addAll(List.of(all.remove(MAX_SEGMENTS).split("/", MAX_WIDE_SEGMENTS)));
        }
        List<String> value = all.subList(wide, all.size() - (parts.size() - 1 - wide));
        String joined = String.join("/", value);
        value.clear();
        value.add(joined);
        return all;
    }

    /** Returns the index of the wide variable, or -1. */
    private int wideIndex() {
        int index = parts.size() - 1;
        while (index >= 0 && !WIDE.contains(parts.get(index))) {
            index--;
        }
        return index;
    }

    private boolean matchesEach(List<String> segments) {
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

    /** Returns the values of the variables, by name; absent if the segments do not match this template. */
    public Optional<Map<String, String>> match(List<String> requested) {
        List<String> segments = withWideValueJoined(requested);
        if (!matchesEach(segments)) {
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

    /**
     * Returns the path for API Gateway, which allows no text after a variable: "{id}:end" becomes "{id}". A wide
     * variable and all after it become one greedy variable.
     */
    public String deployed() {
        if (wideIndex() >= 0) {
            return String.join("/", parts.subList(0, wideIndex())) + "/{proxy+}";
        }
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
