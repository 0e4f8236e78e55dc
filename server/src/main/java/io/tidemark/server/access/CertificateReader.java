package io.tidemark.server.access;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.X509KeyManager;

/** Reads the files of {@code --tls-cert} and {@code --tls-key}, and says what to do if they cannot be used. */
record CertificateReader(Path certificateFile, Path keyFile) {
    /** The kinds of keys that both ports support, each with a way to sign. */
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    private static final int MAX_FILE_BYTES = 1 << 20;

    /** Java's clients refuse smaller keys. */
    private static final int MIN_RSA_BITS = 1_024;

    /** The extended key usages serverAuth and anyExtendedKeyUsage. */
    private static final Set<String> SERVER_USAGES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    /** The content of both files. */
    record Texts(Buffer certificates, Buffer key) {}

    Texts texts() throws SecurityOptionException {
        return new Texts(text("--tls-cert", certificateFile), text("--tls-key", keyFile));
    }

    Certificate read(Texts texts, Instant now) throws SecurityOptionException {
        Certificate certificate = parse(texts);
        X509Certificate own = certificate.chain().get(0);
        if (own.getPublicKey() instanceof RSAKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw wrongCertificate("has a key that is too small for TLS. Use RSA with at least 2048 bits, or EC");
        }
        if (!isForServers(own)) {
            throw wrongCertificate(
                    "is not a server certificate. Get a certificate whose extended key usage includes serverAuth");
        }
        if (!isPair(certificate.key(), own)) {
            throw new SecurityOptionException("--tls-key " + keyFile + " is not the key of the first certificate in "
                    + certificateFile + ". Use the key that the certificate was issued for, and put the server's own"
                    + " certificate first");
        }
        if (now.isAfter(own.getNotAfter().toInstant())) {
            throw wrongCertificate("expired at " + own.getNotAfter().toInstant() + ". Renew it");
        }
        if (now.isBefore(own.getNotBefore().toInstant())) {
            throw wrongCertificate(
                    "is not valid before " + own.getNotBefore().toInstant() + ". Check this machine's clock");
        }
        return certificate;
    }

    private static boolean isForServers(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.stream().anyMatch(SERVER_USAGES::contains);
        } catch (CertificateParsingException _) {
            return false;
        }
    }

    private static Buffer text(String option, Path file) throws SecurityOptionException {
        try (InputStream pem = Files.newInputStream(file)) {
            return Buffer.buffer(pem.readNBytes(MAX_FILE_BYTES));
        } catch (NoSuchFileException e) {
            throw new SecurityOptionException(option + " " + file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new SecurityOptionException(
                    option + " " + file + " cannot be read. Give the server's user read permission", e);
        } catch (IOException e) {
            throw new SecurityOptionException(option + " " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    @SuppressWarnings("NullAway") // Vert.x needs an instance only to read a path
    private Certificate parse(Texts texts) throws SecurityOptionException {
        try {
            var pem = new PemKeyCertOptions().setCertValue(texts.certificates()).setKeyValue(texts.key());
            var keys = (X509KeyManager) pem.getKeyManagerFactory(null).getKeyManagers()[0];
            String alias = keys.chooseClientAlias(SIGNATURES.keySet().toArray(String[]::new), null, null);
            return new Certificate(List.of(keys.getCertificateChain(alias)), keys.getPrivateKey(alias));
        } catch (Exception e) {
            throw new SecurityOptionException(
                    "--tls-cert " + certificateFile + " and --tls-key " + keyFile + " cannot be used: " + e.getMessage()
                            + ". Both must be PEM files in UTF-8, and the key must be RSA or EC."
                            + " Put the server's own certificate first, and each issuer after it."
                            + " To remove a key's passphrase, use `openssl pkey`",
                    e);
        }
    }

    /** Kafka's classes accept a wrong pair, and then each handshake fails. */
    private static boolean isPair(PrivateKey key, X509Certificate own) {
        try {
            Signature signature = Signature.getInstance(SIGNATURES.get(key.getAlgorithm()));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(own.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private SecurityOptionException wrongCertificate(String problem) {
        return new SecurityOptionException("--tls-cert " + certificateFile + " " + problem);
    }
}
