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
            "needs a login. Give --user NAME, and type the password or set TIDEMARK_PASSWORD. Or put a token into"
                    + " TIDEMARK_TOKEN.");

    static Login password(String user, String password) {
        return new Login(
                Credentials.password(user, () -> password),
                "refused the login of " + user + ": the name or the password is wrong.");
    }

    static Login token(String token) {
        return new Login(
                Credentials.token(() -> token),
                "refused the token in TIDEMARK_TOKEN. It may have expired. The log of the server has the reason.");
    }

    static Login signature(Optional<String> region) {
        return new Login(
                AwsSignature.in(region),
                "is a server with logins, and takes no signature of AWS. Give --user instead of --sign.");
    }
}
