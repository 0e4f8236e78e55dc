package io.tidemark.server.access;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Checks the tokens of one issuer with jose4j. A check reads only memory; the issuer's keys are loaded in
 * the background. Thread-safe.
 *
 * <p>The library's own messages can quote the token, so none of them leaves this class.
 */
public final class TokenValidator {
    /** Keeps the subjects of tokens apart from the names of stored users, which have no colon. */
    public static final String USER_PREFIX = "jwt:";

    private static final int CLOCK_SKEW_SECONDS = 30;
    private static final Pattern SIGNED_JWT = Pattern.compile("[^.]+\\.[^.]+\\.[^.]+");
    private static final String MALFORMED = "the token is not a signed JWT with valid claims";
    private static final List<Integer> MISSING_CLAIM =
            List.of(ErrorCodes.ISSUER_MISSING, ErrorCodes.ISSUED_AT_MISSING, ErrorCodes.EXPIRATION_MISSING);

    private final SecurityOptions.Issuer issuer;
    private final IssuerKeys keys;
    private final InstantSource clock;

    TokenValidator(SecurityOptions.Issuer issuer, InstantSource clock) {
        this.issuer = issuer;
        this.keys = new IssuerKeys(issuer.keys(), clock);
        this.clock = clock;
    }

    void refreshKeys() {
        keys.refresh();
    }

    /** Returns the login of a token, which is valid until the token expires. */
    public Login check(String token) throws LoginRefusedException, LoginNotCheckedException {
        return loggedIn(validate(token));
    }

    public Login loggedIn(OAuthBearerToken validated) {
        long end = validated.lifetimeMs();
        return new Login(USER_PREFIX + validated.principalName(), () -> clock.millis() < end);
    }

    /** Checks signature, issuer, audience and times. The caller reports a refusal to the {@link AccessLog}. */
    public OAuthBearerToken validate(String token) throws LoginRefusedException, LoginNotCheckedException {
        if (!SIGNED_JWT.matcher(token).matches()) {
            throw new LoginRefusedException(MALFORMED);
        }
        try {
            JwtClaims claims = verifier().processToClaims(token);
            checkAudience(claims);
            long endMs = claims.getExpirationTime().getValueInMillis();
            if (endMs <= clock.millis()) {
                throw new LoginRefusedException("the token has expired");
            }
            return new BasicOAuthBearerToken(
                    token, Set.of(), endMs, user(claims), claims.getIssuedAt().getValueInMillis());
        } catch (InvalidJwtException e) {
            if (e.getCause() instanceof UnresolvableKeyException || e.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
                keys.reportMissingKey();
            }
            throw new LoginRefusedException(reason(e));
        } catch (MalformedClaimException | ArithmeticException _) {
            throw new LoginRefusedException(MALFORMED);
        }
    }

    private JwtConsumer verifier() throws LoginNotCheckedException {
        List<JsonWebKey> known = keys.current()
                .orElseThrow(() -> new LoginNotCheckedException(
                        "the token was not checked, because the server cannot load the issuer's keys"));
        return new JwtConsumerBuilder()
                .setVerificationKeyResolver(new JwksVerificationKeyResolver(known))
                .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                .setExpectedIssuer(issuer.name())
                .setSkipDefaultAudienceValidation()
                .setRequireIssuedAt()
                .setRequireExpirationTime()
                .setEvaluationTime(NumericDate.fromMilliseconds(clock.millis()))
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                .build();
    }

    /** As in API Gateway, {@code client_id} counts only if there is no {@code aud}. Cognito's access tokens have none. */
    private void checkAudience(JwtClaims claims) throws LoginRefusedException, MalformedClaimException {
        if (!claims.hasAudience() && !claims.hasClaim("client_id")) {
            throw new LoginRefusedException("the token is missing both the aud claim and the client_id claim");
        }
        boolean isForUs = claims.hasAudience()
                ? claims.getAudience().contains(issuer.audience())
                : issuer.audience().equals(claims.getClaimValue("client_id"));
        if (!isForUs) {
            throw new LoginRefusedException("the token is for another audience");
        }
    }

    private String user(JwtClaims claims) throws LoginRefusedException {
        if (claims.getClaimValue(issuer.userClaim()) instanceof String name && !name.isBlank()) {
            // Kafka trims a subject. Users may choose other claims themselves, and " ann" must not become "ann".
            return issuer.userClaim().equals(SecurityOptions.Issuer.USUAL_USER_CLAIM) ? name.trim() : name;
        }
        throw new LoginRefusedException("the token does not identify a user: its " + issuer.userClaim()
                + " claim is missing, empty or not a string");
    }

    private static String reason(InvalidJwtException invalid) {
        if (invalid.hasExpired()) {
            return "the token has expired";
        }
        if (invalid.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return "the token is from another issuer";
        }
        if (invalid.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
            return "the token is not valid yet; check the clocks";
        }
        if (MISSING_CLAIM.stream().anyMatch(invalid::hasErrorCode)) {
            return "the token is missing one of the claims iss, iat and exp";
        }
        return "the token is not signed with a known key of the issuer";
    }
}
