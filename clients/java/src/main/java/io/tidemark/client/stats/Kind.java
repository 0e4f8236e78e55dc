package io.tidemark.client.stats;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;

/** A kind of result in the API's rows. */
public enum Kind {
    NUMBERS,
    SUM,
    MIN,
    MAX,
    LAST,
    TALLY,
    DISTINCT;

    /** Adds this result of a field to the parameter {@code stats}, unless it is there already. */
    public void request(String field, ObjectNode stats) {
        ArrayNode results = stats.withArrayProperty("results");
        ObjectNode result = stats.objectNode().put(name().toLowerCase(Locale.ROOT), field);
        if (results.valueStream().noneMatch(result::equals)) {
            results.add(result);
        }
    }
}
