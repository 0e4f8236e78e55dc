package io.tidemark.cli.client;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** Credentials that are the same for each request. */
final class FixedCredentials implements Credentials {
    static final Credentials NONE = new FixedCredentials(
            Map.of(),
            "needs a login. Give --user NAME, and type the password or set TIDEMARK_PASSWORD. Or put a token into"
                    + " TIDEMARK_TOKEN.");

    private final Map<String, String> headers;
    private final String refusal;

    private FixedCredentials(Map<String, String> headers, String refusal) {
        this.headers = headers;
        this.refusal = refusal;
    }

    static Credentials withRefusal(Map<String, String> headers, String refusal) {
        return new FixedCredentials(headers, refusal);
    }

    static Credentials password(String user, String password) {
        String pair = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return new FixedCredentials(
                Map.of("Authorization", "Basic " + pair),
                "refused the login of " + user + ": the name or the password is wrong.");
    }

    static Credentials token(String token) {
        if (!token.matches("\\p{Graph}+")) {
            throw new CommandFailure("TIDEMARK_TOKEN must be only the token, without \"Bearer\" and without spaces.");
        }
        return new FixedCredentials(
                Map.of("Authorization", "Bearer " + token),
                "refused the token in TIDEMARK_TOKEN. It may have expired. The log of the server has the reason.");
    }

    @Override
    public Map<String, String> headersFor(String method, URI uri, byte[] body) {
        return headers;
    }

    @Override
    public String refusal() {
        return refusal;
    }
}
