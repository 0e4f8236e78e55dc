package io.tidemark.partition;

import java.util.Iterator;
import java.util.List;

/** An iterator that reads from the table. A caller with several of them can let their queries run side by side. */
public interface QueryingIterator<T> extends Iterator<T> {
    /** Returns whether the way to the next element begins with a query. */
    boolean needsQuery();

    /** Says that the caller will probably go on to the end of the log, so the next queries may be large. */
    default void expectAll() {}

    /** Returns an iterator over elements that are loaded. */
    static <T> QueryingIterator<T> of(List<T> loaded) {
        Iterator<T> elements = loaded.iterator();
        return new QueryingIterator<>() {
            @Override
            public boolean needsQuery() {
                return false;
            }

            @Override
            public boolean hasNext() {
                return elements.hasNext();
            }

            @Override
            public T next() {
                return elements.next();
            }
        };
    }
}
