package io.tidemark.wire;

import java.util.Locale;

/** An enum whose constants are written in lower case. */
public interface LowerCase {
    String name();

    default String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
