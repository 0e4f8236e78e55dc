package io.tidemark.cli.client;

import io.tidemark.client.transport.Trust;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Which servers a command trusts.
 *
 * @param authorities a PEM file with the only certificates to trust; absent for those that Java trusts
 */
record ServerTrust(Optional<Path> authorities) {
    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";

    /** A self-signed certificate is often in one file with its key. */
    private static final Pattern PRIVATE_KEY =
            Pattern.compile("(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----\\s*");

    /** Returns empty for Java's own authorities. A wrong file fails at once. */
    Optional<SSLContext> context() {
        return authorities.map(file -> Trust.only(certificatesIn(file)));
    }

    private static Collection<? extends Certificate> certificatesIn(Path file) {
        String text = "";
        try (InputStream bytes = BOMInputStream.builder().setPath(file).get()) {
            byte[] pem = bytes.readNBytes(MAX_FILE_BYTES);
            text = new String(pem, StandardCharsets.ISO_8859_1);
            byte[] certificates = PRIVATE_KEY.matcher(text).replaceAll("").getBytes(StandardCharsets.ISO_8859_1);
            var found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(certificates));
            if (found.isEmpty()) {
                throw new CertificateException();
            }
            return found;
        } catch (IOException _) {
            throw new CommandFailure("The file " + file + " cannot be read. Check --ca or TIDEMARK_CA.");
        } catch (CertificateException _) {
            throw new CommandFailure("The file " + file + " for --ca " + defectOf(text));
        }
    }

    private static String defectOf(String pem) {
        if (pem.contains("PRIVATE KEY-----") && !pem.contains(BEGIN)) {
            return "has a private key, but no certificate.";
        } else if (pem.contains("-\0-\0")) {
            return "is in UTF-16. Save it as UTF-8.";
        } else if (!pem.contains(BEGIN)) {
            return "has no certificate. A certificate begins with the line " + BEGIN + ".";
        }
        return "has a certificate that is truncated, damaged, or followed by other text.";
    }

    /** Returns what went wrong in a handshake, and what to do. */
    String explain(URI server, SSLException problem) {
        List<Throwable> causes = Stream.<Throwable>iterate(problem, Objects::nonNull, Throwable::getCause)
                .toList();
        String reason = String.valueOf(problem.getMessage());
        String certificate = "The certificate of " + server;
        if (has(causes, CertificateExpiredException.class) || has(causes, CertificateNotYetValidException.class)) {
            return certificate
                    + " has expired, or is not valid yet. Check the clock, or renew the server's certificate.";
        }
        if (has(causes, CertPathBuilderException.class) || has(causes, CertPathValidatorException.class)) {
            return certificate
                    + authorities
                            .map(file -> " is not signed by a certificate in " + file)
                            .orElse(" is not trusted")
                    + ". Specify its CA certificate with --ca FILE, or the certificate itself if it"
                    + " is self-signed.";
        }
        // Java has no exception types for these two.
        if (reason.contains("No subject alternative") || reason.contains("No name matching")) {
            return certificate + " is not valid for the host name " + server.getHost()
                    + ". Use one of the certificate's names in --url or TIDEMARK_URL.";
        }
        if (reason.contains("unrecognized SSL message")) {
            return server + " does not use TLS. Begin the URL with http://, or start the server with --tls-cert.";
        }
        return "Cannot establish a TLS connection to " + server + ": " + reason;
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }
}
