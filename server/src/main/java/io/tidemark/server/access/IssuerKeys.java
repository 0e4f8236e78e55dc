package io.tidemark.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jose4j.http.Get;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The public keys of an issuer of tokens, from a URL or a file. While a load fails, the last keys stay. Thread-safe. */
final class IssuerKeys {
    static final Duration MAX_AGE = Duration.ofHours(1);

    /** The shortest time between two requests to the issuer. Everybody can cause one, with a token. */
    static final Duration MIN_PAUSE = Duration.ofSeconds(5);

    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_BYTES = 512 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);

    private final URI source;
    private final InstantSource clock;
    private volatile Optional<List<JsonWebKey>> keys = Optional.empty();
    private volatile boolean isKeyMissing;
    private Instant lastTry = Instant.MIN;
    private String lastProblem = "";

    /** Tries to load the keys. A failure is only logged. */
    IssuerKeys(URI source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
        refresh();
    }

    /** Returns the keys, or empty if no load has worked yet. Reads only memory. */
    Optional<List<JsonWebKey>> current() {
        return keys;
    }

    /** Asks for an early load, because a token is signed with another key. */
    void reportMissingKey() {
        isKeyMissing = true;
    }

    /** Loads the keys if that is due. For a file, it always is. Never throws. */
    synchronized void refresh() {
        Duration pause = isKeyMissing || !lastProblem.isEmpty() ? MIN_PAUSE : MAX_AGE;
        if (!isFile() && clock.instant().isBefore(lastTry.plus(pause))) {
            return;
        }
        lastTry = clock.instant();
        isKeyMissing = false;
        try {
            keys = Optional.of(new JsonWebKeySet(isFile() ? readFile() : download()).getJsonWebKeys());
            if (!lastProblem.isEmpty()) {
                LOG.warn("--oidc-jwks {} now returns keys", source);
            }
            lastProblem = "";
        } catch (IOException | JoseException | RuntimeException e) {
            report(e.toString().lines().findFirst().orElseThrow());
        }
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            LOG.warn(
                    "--oidc-jwks {} returned no keys ({}). The server will retry, and until then"
                            + " {}. The option must point to the issuer's JWKS, which is the jwks_uri in its"
                            + " /.well-known/openid-configuration",
                    source,
                    problem,
                    keys.isPresent() ? "uses the last known keys" : "accepts no tokens");
        }
        lastProblem = problem;
    }

    private boolean isFile() {
        return source.getScheme().equals("file");
    }

    private String readFile() throws IOException {
        try (InputStream in = Files.newInputStream(Path.of(source))) {
            return new String(in.readNBytes(MAX_BYTES), UTF_8);
        }
    }

    private String download() throws IOException {
        Get get = new Get();
        get.setConnectTimeout(TIMEOUT_MS);
        get.setReadTimeout(TIMEOUT_MS);
        get.setRetries(0);
        get.setResponseBodySizeLimit(MAX_BYTES);
        return get.get(source.toString()).getBody();
    }
}
