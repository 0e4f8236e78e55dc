package io.tidemark.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.simulation.ManualClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenValidatorTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path directory;

    private final ManualClock clock = ManualClock.atSystemTime();
    private TestIssuer issuer;

    @BeforeEach
    void makeIssuer() {
        issuer = new TestIssuer(directory);
    }

    @Test
    void tokenOfSubjectAdminIsAnotherUserThanAdminAndEndsWithItsLifetime() throws Exception {
        try (TokenValidator tokens = new TokenValidator(issuer.options(), clock)) {
            Login login = tokens.check(issuer.token("admin", HOUR));

            assertThat(login.user()).isEqualTo("jwt:admin");
            assertThat(login.isValid()).isTrue();
            clock.advance(HOUR.multipliedBy(2));
            assertThat(login.isValid()).isFalse();
        }
    }

    @Test
    void unsignedExpiredAndForeignTokensAreRefused() throws Exception {
        try (TokenValidator tokens = new TokenValidator(issuer.options(), clock)) {
            assertRefused(tokens, issuer.unsigned("app"), "signed");
            assertRefused(tokens, new TestIssuer(directory).token("app", HOUR), "not signed");
            assertRefused(tokens, issuer.token("app", HOUR.negated()), "expired");
            assertRefused(tokens, issuer.token("app", claims -> claims.unsetClaim("exp")), "lacks");
            assertRefused(tokens, issuer.token("app", claims -> claims.setIssuer("other")), "another issuer");
            assertRefused(tokens, issuer.token("app", claims -> claims.setAudience("other")), "another audience");
            assertRefused(tokens, issuer.token("app", claims -> claims.unsetClaim("sub")), "the token is not");
            assertRefused(tokens, "my-password", "the token is not");
            assertRefused(tokens, "a.b.c", "the token is not");
        }
    }

    @Test
    void refusalOfAWellSignedTokenNamesWhatIsWrongWithIt() throws Exception {
        NumericDate later = NumericDate.fromMilliseconds(clock.millis() + HOUR.toMillis() / 2);
        try (TokenValidator tokens = new TokenValidator(issuer.options(), clock)) {
            assertRefused(tokens, issuer.token("app", claims -> claims.setNotBefore(later)), "not valid yet");
            for (String claim : List.of("iss", "aud", "iat", "exp")) {
                assertRefused(tokens, issuer.token("app", claims -> claims.unsetClaim(claim)), "the token lacks");
            }
        }
    }

    @Test
    void emptyScopeIsNoReasonToRefuse() throws Exception {
        try (TokenValidator tokens = new TokenValidator(issuer.options(), clock)) {
            String token = issuer.token("app", claims -> claims.setClaim("scope", ""));

            assertThat(tokens.check(token).user()).isEqualTo("jwt:app");
        }
    }

    @Test
    void keysOfAUrlAreNotLoadedForEachToken() throws Exception {
        byte[] keys = Files.readAllBytes(Path.of(issuer.options().keys()));
        AtomicInteger requests = new AtomicInteger();
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/keys", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(200, keys.length);
            exchange.getResponseBody().write(keys);
            exchange.close();
        });
        site.start();
        URI url = URI.create("http://127.0.0.1:" + site.getAddress().getPort() + "/keys");
        try (TokenValidator tokens = new TokenValidator(withKeys(url), clock)) {
            int atStart = requests.get();
            for (int i = 0; i < 3; i++) {
                assertThat(tokens.check(issuer.token("app", HOUR)).user()).isEqualTo("jwt:app");
            }
            assertThat(requests).hasValue(atStart);
            assertNoStart(url.resolve("/missing"));
        } finally {
            site.stop(0);
        }
    }

    @Test
    void fileWithoutKeysEndsTheStart() throws Exception {
        assertNoStart(directory.resolve("missing.json").toUri());
        assertNoStart(Files.writeString(directory.resolve("page.html"), "<html>", UTF_8)
                .toUri());
        assertNoStart(Files.writeString(directory.resolve("discovery.json"), "{\"jwks_uri\":\"x\"}", UTF_8)
                .toUri());
    }

    private void assertNoStart(URI keys) {
        assertThatThrownBy(() -> new TokenValidator(withKeys(keys), clock).close())
                .isInstanceOf(SecurityOptionException.class)
                .hasMessageStartingWith("--oidc-jwks " + keys + " gives no keys");
    }

    private static SecurityOptions.Issuer withKeys(URI keys) {
        return new SecurityOptions.Issuer(TestIssuer.NAME, TestIssuer.AUDIENCE, keys);
    }

    private static void assertRefused(TokenValidator tokens, String token, String reason) {
        assertThatThrownBy(() -> tokens.check(token))
                .isInstanceOf(LoginRefusedException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining(token)
                .hasNoCause();
    }
}
