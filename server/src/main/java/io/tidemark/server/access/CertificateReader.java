package io.tidemark.server.access;

import io.tidemark.api.Pem;
import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads the files of {@code --tls-cert} and {@code --tls-key}, and says what to do if they cannot be used. */
record CertificateReader(Path certificateFile, Path keyFile) {
    /** The kinds of keys that both ports support, each with a way to sign. */
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    /** Java's clients refuse smaller keys. */
    private static final int MIN_RSA_BITS = 1_024;

    /** The extended key usages serverAuth and anyExtendedKeyUsage. */
    private static final Set<String> SERVER_USAGES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    Certificate read(Instant now) throws SecurityOptionException {
        List<X509Certificate> chain = chain(text("--tls-cert", certificateFile));
        X509Certificate own = chain.get(0);
        if (!SIGNATURES.containsKey(own.getPublicKey().getAlgorithm())) {
            throw wrongCertificate("has a key of type " + own.getPublicKey().getAlgorithm() + ". Use RSA or EC");
        }
        if (own.getPublicKey() instanceof RSAKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw wrongCertificate("has a key that is too small for TLS. Use RSA with at least 2048 bits, or EC");
        }
        if (!isForServers(own)) {
            throw wrongCertificate("is not for servers. Get a certificate whose extended key usage has serverAuth");
        }
        PrivateKey key = key(text("--tls-key", keyFile), own);
        if (now.isAfter(own.getNotAfter().toInstant())) {
            throw wrongCertificate("expired at " + own.getNotAfter().toInstant() + ". Renew it");
        }
        if (now.isBefore(own.getNotBefore().toInstant())) {
            throw wrongCertificate(
                    "is not valid before " + own.getNotBefore().toInstant() + ". Check this machine's clock");
        }
        for (int i = 1; i < chain.size(); i++) {
            if (!chain.get(i - 1).getIssuerX500Principal().equals(chain.get(i).getSubjectX500Principal())) {
                throw wrongCertificate("is not a chain. Each certificate must be followed by that of its issuer");
            }
        }
        return new Certificate(chain, key);
    }

    private static boolean isForServers(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.stream().anyMatch(SERVER_USAGES::contains);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    private static String text(String option, Path file) throws SecurityOptionException {
        try {
            return Pem.read(file);
        } catch (NoSuchFileException e) {
            throw new SecurityOptionException(option + " " + file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new SecurityOptionException(
                    option + " " + file + " cannot be read. Let the server's user read it", e);
        } catch (IOException e) {
            throw new SecurityOptionException(option + " " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private List<X509Certificate> chain(String text) throws SecurityOptionException {
        List<X509Certificate> chain;
        try {
            chain = Pem.certificates(text);
        } catch (CertificateException e) {
            throw wrongCertificate("has a damaged certificate. Copy the file again");
        }
        if (!chain.isEmpty()) {
            return chain;
        }
        if (text.contains("PRIVATE KEY-----")) {
            throw wrongCertificate("has a key and no certificate. Are --tls-cert and --tls-key swapped?");
        }
        if (text.contains("CERTIFICATE REQUEST-----")) {
            throw wrongCertificate("is a request for a certificate. Use the certificate that was issued for it");
        }
        throw wrongCertificate("has no complete certificate in PEM format, from -----BEGIN CERTIFICATE----- to its end."
                + " `openssl x509 -inform der` and `openssl pkcs12` convert other formats");
    }

    private PrivateKey key(String text, X509Certificate own) throws SecurityOptionException {
        if (text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")) {
            throw wrongKey(
                    "is encrypted. Convert it with `openssl pkcs8 -topk8 -nocrypt -in " + keyFile + " -out NEW_FILE`");
        }
        String algorithm = own.getPublicKey().getAlgorithm();
        try {
            PrivateKey key = KeyFactory.getInstance(algorithm).generatePrivate(keySpec(text));
            // Kafka's classes accept a wrong pair, and then each handshake fails.
            Signature signature = Signature.getInstance(SIGNATURES.get(algorithm));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(own.getPublicKey());
            if (signature.verify(signed)) {
                return key;
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            // The key is damaged, or has another type or size. The exception below tells the user.
        }
        throw wrongKey("is not the key of the first certificate in " + certificateFile
                + ". Use the key that the certificate was made for, and put the server's own certificate first");
    }

    /** Reads a key in PKCS#8, PKCS#1 or SEC1. Java itself knows only the first. */
    private KeySpec keySpec(String text) throws SecurityOptionException {
        return firstKey(text, "PRIVATE KEY", PKCS8EncodedKeySpec::new)
                .or(() -> firstKey(text, "RSA PRIVATE KEY", PrivateKeyParser::getRSAKeySpec))
                .or(() -> firstKey(text, "EC PRIVATE KEY", PrivateKeyParser::getECKeySpec))
                .orElseThrow(() ->
                        wrongKey("has no complete key in PEM format, from -----BEGIN PRIVATE KEY----- to its end"));
    }

    private static Optional<KeySpec> firstKey(String text, String label, Function<byte[], KeySpec> parser) {
        return Pem.blocks(text, label).stream().findFirst().map(parser);
    }

    private SecurityOptionException wrongCertificate(String problem) {
        return new SecurityOptionException("--tls-cert " + certificateFile + " " + problem);
    }

    private SecurityOptionException wrongKey(String problem) {
        return new SecurityOptionException("--tls-key " + keyFile + " " + problem);
    }
}
