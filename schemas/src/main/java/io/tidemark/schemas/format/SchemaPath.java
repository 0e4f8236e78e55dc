package io.tidemark.schemas.format;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A location in a schema, such as {@code /customer/address}. Its text is built only for a message. Immutable. */
public final class SchemaPath {
    public static final SchemaPath ROOT = new SchemaPath(null, "", 0);

    private static final int MAX_NAME_CHARS = 100;
    private static final int MAX_CHARS = 1_000;

    private final @Nullable SchemaPath parent;
    private final String name;
    private final int depth;

    private SchemaPath(@Nullable SchemaPath parent, String name, int depth) {
        this.parent = parent;
        this.name = name;
        this.depth = depth;
    }

    public SchemaPath child(String childName) {
        return new SchemaPath(this, childName, depth + 1);
    }

    public int depth() {
        return depth;
    }

    @Override
    public String toString() {
        Deque<String> names = new ArrayDeque<>();
        for (SchemaPath path = this; path.parent != null; path = path.parent) {
            names.addFirst(SchemaException.shortened(path.name, MAX_NAME_CHARS));
        }
        return SchemaException.shortened("/" + String.join("/", names), MAX_CHARS);
    }
}
