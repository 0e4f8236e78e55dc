package io.tidemark.client.page;

import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.wire.ReadProgress;
import io.tidemark.wire.UncomparedData;
import java.util.Optional;

/**
 * The sum of the field {@code uncompared} of several responses.
 *
 * @param example the first text that could not be parsed, or else the first value that could not be compared
 */
public record UncomparedSum(long count, UncomparedData.Example example) {
    public static final UncomparedSum NONE = new UncomparedSum(0, new UncomparedData.Example("", "", ""));

    public static UncomparedSum of(ReadProgress response) {
        return response.uncompared()
                .map(found -> new UncomparedSum(found.count(), found.example().orElse(NONE.example)))
                .orElse(NONE);
    }

    public UncomparedSum plus(ReadProgress response) {
        return plus(of(response));
    }

    public UncomparedSum plus(UncomparedSum later) {
        boolean keepsExample = hasUnparsed() || (count > 0 && !later.hasUnparsed());
        return new UncomparedSum(count + later.count, keepsExample ? example : later.example);
    }

    /** Returns whether some text could not be parsed, although it may contain a field of the query. */
    public boolean hasUnparsed() {
        return example.expected().equals("fields");
    }

    /** Returns the value of the example as a JSON string, for a message. */
    public String quotedValue() {
        return TextNode.valueOf(example.value()).toString();
    }

    /** Returns the field of a merged response, which is absent if the count is zero. */
    public Optional<UncomparedData> toField() {
        return count == 0 ? Optional.empty() : Optional.of(new UncomparedData(count, Optional.of(example)));
    }
}
