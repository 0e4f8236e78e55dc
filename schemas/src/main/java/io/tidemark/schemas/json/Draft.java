package io.tidemark.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.SchemaPath;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A version of JSON Schema. Draft 6 is read as draft 7, which only adds keywords. */
public enum Draft {
    V4("draft-04"),
    V7("draft-0"),
    V2019("2019-09"),
    V2020("2020-12");

    private static final List<String> SINCE_2019 = List.of(
            "dependentRequired",
            "dependentSchemas",
            "maxContains",
            "minContains",
            "unevaluatedItems",
            "unevaluatedProperties");

    private final String inAddress;

    Draft(String inAddress) {
        this.inAddress = inAddress;
    }

    /**
     * Returns the draft that a document names. Generators such as Pydantic name none. Then it is the usual one, unless
     * only another draft has the document's keywords.
     */
    static Draft of(JsonNode document, SchemaPath path, Draft usual) {
        String address = document.path("$schema").asText();
        return Arrays.stream(values())
                .filter(draft -> address.contains(draft.inAddress))
                .findFirst()
                .orElseGet(() -> {
                    Set<Draft> possible = EnumSet.allOf(Draft.class);
                    narrow(possible, document, path);
                    return possible.contains(usual)
                            ? usual
                            : possible.stream().max(Draft::compareTo).orElse(usual);
                });
    }

    private static void narrow(Set<Draft> possible, JsonNode schema, SchemaPath path) {
        for (JsonNode bound : List.of(schema.path("exclusiveMinimum"), schema.path("exclusiveMaximum"))) {
            if (!bound.isMissingNode()) {
                possible.removeIf(draft -> (draft == V4) != bound.isBoolean());
            }
        }
        if (SINCE_2019.stream().anyMatch(schema::has)) {
            possible.retainAll(Set.of(V2019, V2020));
        }
        if (schema.has("prefixItems")) {
            possible.retainAll(Set.of(V2020));
        }
        if (schema.path("items").isArray()) {
            possible.remove(V2020);
        }
        Keywords.forEachPart(schema, path, (part, at) -> narrow(possible, part, at));
    }

    boolean ignoresKeywordsBesideRef() {
        return this == V4 || this == V7;
    }
}
