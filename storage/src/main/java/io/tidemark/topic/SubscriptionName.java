package io.tidemark.topic;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.regex.Pattern;

/** The name of a subscription: 1 to 64 characters of {@code [A-Za-z0-9_-]}. It is unique within its topic. */
public record SubscriptionName(String value) {
    private static final Pattern VALID = Pattern.compile("[a-zA-Z0-9_-]{1,64}");

    /**
     * Creates a name from trusted text. Use {@link #parse} for names from clients.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public SubscriptionName {
        if (!VALID.matcher(value).matches()) {
            throw new IllegalArgumentException("invalid subscription name: " + value);
        }
    }

    /** Checks a name from a client. Returns the name, or INVALID_REQUEST with the rules for names. */
    public static ResultOrError<SubscriptionName> parse(String value) {
        if (VALID.matcher(value).matches()) {
            return ResultOrError.of(new SubscriptionName(value));
        }
        return ResultOrError.failure(
                KafkaError.INVALID_REQUEST,
                "A subscription name must have 1 to 64 characters. Each must be a letter of A-Z or a-z, a digit, '_' or"
                        + " '-'.");
    }

    @Override
    public String toString() {
        return value;
    }
}
