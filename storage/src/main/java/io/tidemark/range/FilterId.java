package io.tidemark.range;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What binds a page token to the filters of its query. Tokens do not expire, so {@link #encode} must never change.
 *
 * @param ids one for each filter but the {@link StoredTextFilter}, which has the other two components
 */
public record FilterId(List<String> ids, boolean ignoresCase, Bytes text) {
    public static final FilterId NONE = new FilterId(List.of(), /* ignoresCase= */ false, Bytes.EMPTY);

    static FilterId of(String id) {
        return new FilterId(List.of(id), /* ignoresCase= */ false, Bytes.EMPTY);
    }

    public FilterId and(FilterId other) {
        return new FilterId(
                Stream.concat(ids.stream(), other.ids.stream()).toList(),
                ignoresCase || other.ignoresCase,
                Bytes.concat(List.of(text, other.text)));
    }

    Bytes encode() {
        String joined = ids.size() == 1
                ? ids.getFirst()
                : ids.stream().map(id -> id.length() + " " + id).collect(Collectors.joining());
        String start = (ignoresCase ? ",caseless" : "") + (ids.isEmpty() ? "" : "," + joined.length() + "," + joined);
        return Bytes.concat(List.of(Bytes.utf8(start + " "), text));
    }
}
