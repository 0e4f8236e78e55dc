package io.tidemark.server.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** An issuer of tokens, whose public key is in a file. */
public final class TestIssuer {
    public static final String NAME = "https://issuer.example.com";
    public static final String AUDIENCE = "tidemark";

    private final PublicJsonWebKey key;
    private final Path keys;

    public TestIssuer(Path directory) {
        try {
            this.key = EcJwkGenerator.generateJwk(EllipticCurves.P384);
            key.setKeyId("1");
            this.keys = Files.writeString(
                    Files.createTempFile(directory, "jwks", ".json"), new JsonWebKeySet(key).toJson());
        } catch (IOException | JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    public SecurityOptions.Issuer options() {
        return new SecurityOptions.Issuer(NAME, AUDIENCE, keys.toUri(), SecurityOptions.Issuer.USUAL_USER_CLAIM);
    }

    /** Returns a token for the user {@code jwt:SUBJECT}. With a negative lifetime it has expired. */
    public String token(String subject, Duration lifetime) {
        return token(
                subject, claims -> claims.setExpirationTime(at(Instant.now().plus(lifetime))));
    }

    /** Returns a signed token that would be valid without the change. */
    public String token(String subject, Consumer<JwtClaims> change) {
        return serialize(subject, change, AlgorithmIdentifiers.ECDSA_USING_P384_CURVE_AND_SHA384);
    }

    public String unsigned(String subject) {
        return serialize(subject, _ -> {}, AlgorithmIdentifiers.NONE);
    }

    private String serialize(String subject, Consumer<JwtClaims> change, String algorithm) {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(NAME);
        claims.setAudience(AUDIENCE);
        claims.setSubject(subject);
        claims.setIssuedAt(at(Instant.now().minus(Duration.ofHours(2))));
        claims.setExpirationTime(at(Instant.now().plus(Duration.ofHours(1))));
        change.accept(claims);
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(claims.toJson());
        token.setKeyIdHeaderValue(key.getKeyId());
        token.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
        token.setAlgorithmHeaderValue(algorithm);
        if (!algorithm.equals(AlgorithmIdentifiers.NONE)) {
            token.setKey(key.getPrivateKey());
        }
        try {
            return token.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    private static NumericDate at(Instant time) {
        return NumericDate.fromMilliseconds(time.toEpochMilli());
    }
}
