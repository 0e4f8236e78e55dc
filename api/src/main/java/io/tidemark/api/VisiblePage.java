package io.tidemark.api;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A page of a list, with only the entries that the caller may see.
 *
 * @param next the token of the next page; absent on the last page
 */
record VisiblePage<T>(List<T> entries, Optional<String> next) {
    /**
     * Returns the first page after a token that has a visible entry, or else the last page. A token is the name of an
     * entry, so the token of the result never comes from a hidden one.
     *
     * @param pages gives the unfiltered page after a token
     * @param tokenOf gives the token that continues after an entry
     */
    static <T> VisiblePage<T> read(
            Optional<String> after,
            Function<Optional<String>, VisiblePage<T>> pages,
            Predicate<T> isVisible,
            Function<T, String> tokenOf) {
        for (VisiblePage<T> page = pages.apply(after); ; page = pages.apply(page.next())) {
            List<T> visible = page.entries().stream().filter(isVisible).toList();
            if (page.next().isEmpty() || !visible.isEmpty()) {
                return new VisiblePage<>(visible, page.next().map(_ -> tokenOf.apply(visible.getLast())));
            }
        }
    }
}
