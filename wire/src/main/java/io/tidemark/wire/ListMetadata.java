package io.tidemark.wire;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Links to a list and to its next page.
 *
 * @param self The path of the list's URL.
 * @param next The path and query of the next page, or null on the last page.
 */
public record ListMetadata(String self, @Nullable String next) {

    /** Returns the query string of the next page, including its question mark. */
    public Optional<String> nextQuery() {
        return Optional.ofNullable(next).map(link -> link.substring(link.indexOf('?')));
    }
}
