package io.tidemark.server.kafka.network;

import org.jspecify.annotations.Nullable;

/** An error message that quotes a name from the request can be longer than a text in a response may be. */
public final class ErrorTexts {
    private static final int MAX_LENGTH = 2_000;

    private ErrorTexts() {}

    public static @Nullable String shortened(@Nullable String message) {
        return message == null || message.length() <= MAX_LENGTH ? message : message.substring(0, MAX_LENGTH) + "…";
    }
}
