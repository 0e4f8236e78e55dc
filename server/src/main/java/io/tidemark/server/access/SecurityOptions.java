package io.tidemark.server.access;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The options that turn on TLS, logins and ACLs.
 *
 * @param issuer whose tokens are accepted besides passwords
 * @param adminPassword creates the user {@code admin} if there is no user yet
 */
public record SecurityOptions(Path certificate, Path key, Optional<Issuer> issuer, Optional<String> adminPassword) {
    /**
     * An issuer of signed tokens.
     *
     * @param name what the claim {@code iss} must be
     * @param audience what the claim {@code aud} must contain; in a token without it, what {@code client_id} must be
     * @param keys the URL of the issuer's public keys as a JWKS; a {@code file:} URL is allowed
     * @param userClaim the claim that names the user
     */
    public record Issuer(String name, String audience, URI keys, String userClaim) {
        public static final String USUAL_USER_CLAIM = "sub";
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "TLS with " + certificate;
    }
}
