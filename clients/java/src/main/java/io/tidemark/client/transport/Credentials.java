package io.tidemark.client.transport;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;

/** Says who sends a request. It is asked for each attempt, because credentials expire. */
@FunctionalInterface
public interface Credentials {
    Credentials NONE = (_, _, _) -> Map.of();

    /** Returns the headers to add. An exception fails the request, which is then not sent. */
    Map<String, String> headersFor(String method, URI uri, byte[] body);

    /** Returns whether a request that gets status 401 is worth one more attempt. */
    default boolean canRenew() {
        return false;
    }

    default Credentials renewable() {
        Credentials current = this;
        return new Credentials() {
            @Override
            public Map<String, String> headersFor(String method, URI uri, byte[] body) {
                return current.headersFor(method, uri, body);
            }

            @Override
            public boolean canRenew() {
                return true;
            }
        };
    }

    static Credentials password(String user, Supplier<String> password) {
        return (_, _, _) -> Map.of(
                "Authorization",
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString((user + ":" + password.get()).getBytes(StandardCharsets.UTF_8)));
    }

    static Credentials token(Supplier<String> token) {
        return (_, _, _) -> {
            String text = token.get();
            if (!text.matches("\\p{Graph}+")) {
                throw new IllegalArgumentException(
                        "TIDEMARK_TOKEN must be only the token, without \"Bearer\" and without spaces.");
            }
            return Map.of("Authorization", "Bearer " + text);
        };
    }
}
