package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The kinds of JSON values. Unlike the types of JSON Schema, they do not overlap. */
enum Kind {
    NULL,
    BOOLEAN,
    INTEGER,
    FRACTION,
    STRING,
    ARRAY,
    OBJECT;

    /** Returns the kinds that the value of the keyword {@code type} allows. */
    static Set<Kind> allowedBy(JsonNode type) {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (JsonNode name : type.isArray() ? type : List.of(type)) {
            kinds.addAll(
                    name.asText().equals("number")
                            ? Set.of(INTEGER, FRACTION)
                            : Set.of(valueOf(name.asText().toUpperCase(Locale.ROOT))));
        }
        return kinds;
    }

    static Kind of(JsonNode value) {
        return switch (value.getNodeType()) {
            case NUMBER -> value.canConvertToExactIntegral() ? INTEGER : FRACTION;
            case BOOLEAN -> BOOLEAN;
            case STRING -> STRING;
            case ARRAY -> ARRAY;
            case OBJECT -> OBJECT;
            default -> NULL;
        };
    }

    String typeName() {
        return this == FRACTION ? "number" : name().toLowerCase(Locale.ROOT);
    }
}
