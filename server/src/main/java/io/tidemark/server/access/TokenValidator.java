package io.tidemark.server.access;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.CloseableVerificationKeyResolver;
import org.apache.kafka.common.security.oauthbearer.internals.secured.VerificationKeyResolverFactory;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the tokens of one issuer with Kafka's validator. A check reads only memory; the issuer's keys are loaded in
 * the background. Thread-safe.
 *
 * <p>The validator's own messages can quote the token, so none of them leaves this class.
 */
public final class TokenValidator implements AutoCloseable {
    /** Keeps the subjects of tokens apart from the names of stored users, which have no colon. */
    public static final String USER_PREFIX = "jwt:";

    private static final String MECHANISM = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;
    private static final List<AppConfigurationEntry> JAAS = List.of(new AppConfigurationEntry(
            OAuthBearerLoginModule.class.getName(), AppConfigurationEntry.LoginModuleControlFlag.REQUIRED, Map.of()));
    private static final List<Integer> MISSING_CLAIM = List.of(
            ErrorCodes.ISSUER_MISSING,
            ErrorCodes.AUDIENCE_MISSING,
            ErrorCodes.ISSUED_AT_MISSING,
            ErrorCodes.EXPIRATION_MISSING);

    /** A claim that no token has. Scopes mean nothing here, but Kafka's validator refuses a token with an empty one. */
    private static final String NO_SCOPE = "tidemark.ignored.scope";

    private static final Logger LOG = LoggerFactory.getLogger(TokenValidator.class);

    private final BrokerJwtValidator validator = new BrokerJwtValidator();
    private final CloseableVerificationKeyResolver keys;
    private final InstantSource clock;

    TokenValidator(SecurityOptions.Issuer issuer, InstantSource clock) throws SecurityOptionException {
        this.clock = clock;
        String url = issuer.keys().toString();
        allowUrl(url);
        Map<String, Object> configs = new ConfigDef()
                .withClientSaslSupport()
                .withClientSslSupport()
                .parse(Map.of(
                        SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
                        url,
                        SaslConfigs.SASL_OAUTHBEARER_SCOPE_CLAIM_NAME,
                        NO_SCOPE,
                        SaslConfigs.SASL_OAUTHBEARER_EXPECTED_ISSUER,
                        issuer.name(),
                        SaslConfigs.SASL_OAUTHBEARER_EXPECTED_AUDIENCE,
                        List.of(issuer.audience())));
        try {
            this.keys = VerificationKeyResolverFactory.get(configs, MECHANISM, JAAS);
            keys.configure(configs, MECHANISM, JAAS);
            validator.configure(configs, MECHANISM, JAAS);
        } catch (RuntimeException e) {
            throw new SecurityOptionException(
                    "--oidc-jwks " + url + " gives no keys (" + firstCause(e)
                            + "). Name the issuer's JWKS: the jwks_uri in its /.well-known/openid-configuration",
                    e);
        }
    }

    /** Kafka's classes read only the URLs that a system property lists. */
    private static synchronized void allowUrl(String url) {
        String property = BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG;
        String others = System.getProperty(property, "");
        System.setProperty(property, others.isEmpty() ? url : others + "," + url);
    }

    private static String firstCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null
                ? String.valueOf(failure.getMessage()).lines().findFirst().orElse("")
                : firstCause(cause);
    }

    /** Returns the login of a token, which is valid until the token expires. */
    public Login check(String token) throws LoginRefusedException {
        return loggedIn(validate(token));
    }

    public Login loggedIn(OAuthBearerToken validated) {
        long end = validated.lifetimeMs();
        return new Login(USER_PREFIX + validated.principalName(), () -> clock.millis() < end);
    }

    /** Checks signature, issuer, audience and times. The caller reports a refusal to the {@link AccessLog}. */
    public OAuthBearerToken validate(String token) throws LoginRefusedException {
        OAuthBearerToken validated;
        try {
            validated = validator.validate(token);
        } catch (KafkaException | IllegalArgumentException e) {
            throw new LoginRefusedException(
                    e.getCause() instanceof InvalidJwtException invalid
                            ? reason(invalid)
                            : "the token is not a signed JWT with a subject");
        }
        if (validated.lifetimeMs() <= clock.millis()) {
            throw new LoginRefusedException("the token has expired");
        }
        return validated;
    }

    private static String reason(InvalidJwtException invalid) {
        if (invalid.hasExpired()) {
            return "the token has expired";
        }
        if (invalid.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return "the token is from another issuer";
        }
        if (invalid.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)) {
            return "the token is for another audience";
        }
        if (invalid.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
            return "the token is not valid yet; check the clocks";
        }
        if (MISSING_CLAIM.stream().anyMatch(invalid::hasErrorCode)) {
            return "the token lacks one of the claims iss, aud, iat and exp";
        }
        return "the token is not signed with a known key of the issuer";
    }

    @Override
    public void close() {
        try {
            keys.close();
        } catch (IOException e) {
            LOG.debug("cannot stop loading the issuer's keys", e);
        }
    }
}
