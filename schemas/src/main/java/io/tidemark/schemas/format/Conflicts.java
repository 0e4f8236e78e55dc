package io.tidemark.schemas.format;

import java.util.List;
import java.util.stream.Stream;

/** The first ten reasons why a reader's schema cannot read the data of a writer's schema. Immutable. */
public record Conflicts(List<Conflict> list) {
    public static final int MAX = 10;
    public static final Conflicts NONE = new Conflicts(List.of());

    /** @param cause a sentence about "the reader" and "the writer", without its full stop */
    public record Conflict(SchemaPath path, String cause) {
        @Override
        public String toString() {
            return "at " + path + ": " + cause;
        }
    }

    public static Conflicts of(SchemaPath path, String cause) {
        return new Conflicts(List.of(new Conflict(path, cause)));
    }

    /** Returns the conflict of a comparison that has reached its limit. Doubt is a refusal. */
    public static Conflicts tooComplex() {
        return of(
                SchemaPath.ROOT,
                "the schemas are too complex to compare. Simplify them, or set the compatibility to NONE");
    }

    public boolean isEmpty() {
        return list.isEmpty();
    }

    public Conflicts and(Conflicts more) {
        if (more.isEmpty() || list.size() >= MAX) {
            return this;
        }
        return isEmpty()
                ? more
                : new Conflicts(Stream.concat(list.stream(), more.list.stream())
                        .distinct()
                        .limit(MAX)
                        .toList());
    }
}
