package io.tidemark.client.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * The sum of the field {@code uncompared} of several responses.
 *
 * @param example the first text that could not be parsed, or else the first value that could not be compared
 */
public record UncomparedSum(long count, JsonNode example) {
    public static final UncomparedSum NONE = new UncomparedSum(0, MissingNode.getInstance());

    public static UncomparedSum of(JsonNode response) {
        return new UncomparedSum(response.at("/uncompared/count").asLong(), response.at("/uncompared/example"));
    }

    public UncomparedSum plus(JsonNode response) {
        return plus(of(response));
    }

    public UncomparedSum plus(UncomparedSum later) {
        boolean keepsExample = hasUnparsed() || (count > 0 && !later.hasUnparsed());
        return new UncomparedSum(count + later.count, keepsExample ? example : later.example);
    }

    /** Returns whether no format has fitted a text that may have a field of the query. */
    public boolean hasUnparsed() {
        return example.path("expected").asText().equals("fields");
    }

    /** Sets the field of a merged response, unless the count is zero. */
    public void writeTo(ObjectNode response) {
        if (count > 0) {
            response.putObject("uncompared").put("count", count).set("example", example);
        }
    }
}
