package io.tidemark.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A small certificate authority in a directory, made with {@code openssl} as users do it. */
public final class TestCertificates {
    public static final String THIS_MACHINE = "DNS:localhost,IP:127.0.0.1";

    private static final String NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";

    private final Path directory;

    /** The files for {@code --tls-cert} and {@code --tls-key}. */
    public record Issued(Path certificate, Path key) {}

    public TestCertificates(Path directory) {
        this.directory = directory;
        openssl("req -x509 " + NEW_KEY + " -days 365 -subj /CN=test-ca -keyout ca.key -out ca.pem");
    }

    /** Returns the file that clients must trust. */
    public Path ca() {
        return directory.resolve("ca.pem");
    }

    /** Makes NAME.pem and NAME.key with a new key, or replaces them. The certificate's file has no issuer in it. */
    public Issued issue(String name, String alternativeNames) {
        openssl("req -x509 " + NEW_KEY + " -days 90 -subj /CN=" + name + " -CA ca.pem -CAkey ca.key"
                + " -addext basicConstraints=CA:FALSE -addext subjectAltName=" + alternativeNames
                + " -keyout " + name + ".key -out " + name + ".pem");
        return new Issued(directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
    }

    /** Returns a context for clients that trusts only this authority. */
    public SSLContext trustingContext() {
        try (InputStream in = Files.newInputStream(ca())) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs {@code openssl} in the directory. */
    public void openssl(String arguments) {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments.split(" ")));
        try {
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.onExit().join().exitValue()).as(output).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException("these tests need the program openssl", e);
        }
    }
}
