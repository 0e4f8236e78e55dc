package io.tidemark.cli.client;

import io.tidemark.client.transport.AwsSignature;
import io.tidemark.client.transport.Credentials;
import java.util.Optional;

/**
 * Who sends the requests of a command.
 *
 * @param refusal what to tell the user if a server with logins answers with status 401. It follows the server's URL.
 */
record Login(Credentials credentials, String refusal) {
    static final Login NONE = new Login(
            Credentials.NONE,
            "requires authentication. Specify --user NAME, and type the password or set"
                    + " TIDEMARK_PASSWORD. To use a token instead, set TIDEMARK_TOKEN.");

    static Login password(String user, String password) {
        return new Login(
                Credentials.password(user, () -> password),
                "rejected the credentials of " + user + ": the user name or the password is wrong.");
    }

    static Login token(String token) {
        return new Login(
                Credentials.token(() -> token),
                "rejected the token in TIDEMARK_TOKEN. It may have expired." + " See the server's log for the reason.");
    }

    static Login signature(Optional<String> region) {
        return new Login(
                AwsSignature.in(region),
                "is a server with its own authentication, and does not accept AWS signatures."
                        + " Use --user instead of --sign.");
    }
}
