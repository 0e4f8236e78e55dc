package io.tidemark.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.server.LoggedLines;
import io.tidemark.simulation.ManualClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated // captures the log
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
        TokenValidator tokens = new TokenValidator(issuer.options(), clock);

        Login login = tokens.check(issuer.token("admin", HOUR));

        assertThat(login.user()).isEqualTo("jwt:admin");
        assertThat(login.isValid()).isTrue();
        clock.advance(HOUR.multipliedBy(2));
        assertThat(login.isValid()).isFalse();
    }

    @Test
    void unsignedExpiredAndForeignTokensAreRefused() throws Exception {
        TokenValidator tokens = new TokenValidator(issuer.options(), clock);

        assertRefused(tokens, issuer.unsigned("app"), "signed");
        assertRefused(tokens, new TestIssuer(directory).token("app", HOUR), "not signed");
        assertRefused(tokens, issuer.token("app", HOUR.negated()), "expired");
        assertRefused(tokens, issuer.token("app", claims -> claims.unsetClaim("exp")), "is missing");
        assertRefused(tokens, issuer.token("app", claims -> claims.setIssuer("other")), "another issuer");
        assertRefused(tokens, issuer.token("app", claims -> claims.setAudience("other")), "another audience");
        assertRefused(
                tokens, issuer.token("app", claims -> claims.unsetClaim("sub")), "the token does not identify a user");
        assertRefused(tokens, "my-password", "the token is not");
        assertRefused(tokens, "a.b.c", "the token is not");
    }

    @Test
    void refusalOfAWellSignedTokenNamesWhatIsWrongWithIt() throws Exception {
        NumericDate later = NumericDate.fromMilliseconds(clock.millis() + HOUR.toMillis() / 2);
        TokenValidator tokens = new TokenValidator(issuer.options(), clock);

        assertRefused(tokens, issuer.token("app", claims -> claims.setNotBefore(later)), "not valid yet");
        for (String claim : List.of("iss", "aud", "iat", "exp")) {
            assertRefused(tokens, issuer.token("app", claims -> claims.unsetClaim(claim)), "the token is missing");
        }
    }

    @Test
    void emptyScopeIsNoReasonToRefuse() throws Exception {
        TokenValidator tokens = new TokenValidator(issuer.options(), clock);

        String token = issuer.token("app", claims -> claims.setClaim("scope", ""));

        assertThat(tokens.check(token).user()).isEqualTo("jwt:app");
    }

    @Test
    void clientIdCountsOnlyWithoutAnAudience() throws Exception {
        TokenValidator tokens = new TokenValidator(issuer.options(), clock);

        assertThat(tokens.check(ofClient(TestIssuer.AUDIENCE)).user()).isEqualTo("jwt:app");
        assertThat(tokens.check(ofClient("other", "third", TestIssuer.AUDIENCE)).user())
                .isEqualTo("jwt:app");
        assertRefused(tokens, ofClient("other"), "another audience");
        assertRefused(tokens, ofClient(TestIssuer.AUDIENCE, "other"), "another audience");
    }

    private String ofClient(String clientId, String... audience) {
        return issuer.token("app", claims -> {
            claims.setClaim("client_id", clientId);
            claims.unsetClaim("aud");
            if (audience.length > 0) {
                claims.setAudience(audience);
            }
        });
    }

    @Test
    void chosenClaimNamesTheUser() throws Exception {
        TokenValidator tokens = new TokenValidator(
                new SecurityOptions.Issuer(
                        TestIssuer.NAME, TestIssuer.AUDIENCE, issuer.options().keys(), "cognito:username"),
                clock);

        for (String name : List.of("ann", " ann")) {
            assertThat(tokens.check(issuer.token("app", claims -> claims.setClaim("cognito:username", name)))
                            .user())
                    .isEqualTo("jwt:" + name);
        }
        assertRefused(tokens, issuer.token("app", HOUR), "cognito:username claim is missing, empty or not a string");
        assertRefused(
                tokens,
                issuer.token("app", claims -> claims.setClaim("cognito:username", List.of("ann"))),
                "not a string");
    }

    @Test
    void claimOfAWrongTypeIsRefused() {
        TokenValidator tokens = new TokenValidator(issuer.options(), clock);

        for (String claim : List.of("iss", "aud", "sub", "iat", "exp")) {
            for (Object value : List.of(true, List.of(1), Long.MAX_VALUE)) {
                assertRefused(tokens, issuer.token("app", claims -> claims.setClaim(claim, value)), "the token");
            }
        }
    }

    @Test
    void keysOfAUrlAreLoadedAfterAFailureForANewKeyAndOnceAnHour() throws Exception {
        AtomicReference<Optional<TestIssuer>> served = new AtomicReference<>(Optional.empty());
        AtomicInteger requests = new AtomicInteger();
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/keys", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(served.get().isPresent() ? 200 : 503, 0);
            if (served.get().isPresent()) {
                Files.copy(Path.of(served.get().orElseThrow().options().keys()), exchange.getResponseBody());
            }
            exchange.close();
        });
        site.start();
        try {
            TokenValidator tokens = new TokenValidator(
                    withKeys(URI.create("http://127.0.0.1:" + site.getAddress().getPort() + "/keys")), clock);
            served.set(Optional.of(issuer));
            tokens.refreshKeys();
            assertNotChecked(tokens);
            for (int i = 0; i < 3; i++) {
                assertAcceptedAfter(IssuerKeys.MIN_PAUSE, tokens);
            }
            assertThat(requests).hasValue(2);

            issuer = new TestIssuer(directory);
            served.set(Optional.of(issuer));
            assertRefused(tokens, issuer.token("app", HOUR), "known key");
            assertAcceptedAfter(Duration.ZERO, tokens);

            served.set(Optional.empty());
            assertAcceptedAfter(IssuerKeys.MAX_AGE, tokens);
            assertThat(requests).hasValue(4);
        } finally {
            site.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "{\"jwks_uri\":\"x\"}", "{\"keys\":1}"})
    void fileWithoutKeysGetsOneWarningAndIsReadAgain(String content) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.json"), content, UTF_8);
        try (LoggedLines log = new LoggedLines(IssuerKeys.class.getName())) {
            TokenValidator tokens = new TokenValidator(withKeys(file.toUri()), clock);
            tokens.refreshKeys();
            assertNotChecked(tokens);
            assertThat(log.take()).singleElement().asString().contains(file + " returned no keys");

            Files.copy(Path.of(issuer.options().keys()), file, StandardCopyOption.REPLACE_EXISTING);
            assertAcceptedAfter(Duration.ZERO, tokens);
        }
    }

    private void assertAcceptedAfter(Duration time, TokenValidator tokens) throws Exception {
        clock.advance(time);
        tokens.refreshKeys();
        assertThat(tokens.check(issuer.token("app", Duration.ofDays(1))).isValid())
                .isTrue();
    }

    private void assertNotChecked(TokenValidator tokens) {
        assertThatThrownBy(() -> tokens.check(issuer.token("app", HOUR))).isInstanceOf(LoginNotCheckedException.class);
    }

    private static SecurityOptions.Issuer withKeys(URI keys) {
        return new SecurityOptions.Issuer(
                TestIssuer.NAME, TestIssuer.AUDIENCE, keys, SecurityOptions.Issuer.USUAL_USER_CLAIM);
    }

    private static void assertRefused(TokenValidator tokens, String token, String reason) {
        assertThatThrownBy(() -> tokens.check(token))
                .isInstanceOf(LoginRefusedException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining(token)
                .hasNoCause();
    }
}
