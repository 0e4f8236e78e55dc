package io.tidemark.store.aws;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A certificate for 127.0.0.1, with an RSA key as AWS has. */
public final class LoopbackCertificate {
    private static final String PASSWORD = "loopback";
    private static final Path FILE = create();

    /** Java gives no ticket for so long a session. So each handshake is a full one. */
    private static final Duration WITHOUT_TICKETS = Duration.ofDays(8);

    private LoopbackCertificate() {}

    /** Returns the system properties with which a JVM trusts this certificate, and no other. */
    public static Map<String, String> trust() {
        return Map.of("javax.net.ssl.trustStore", FILE.toString(), "javax.net.ssl.trustStorePassword", PASSWORD);
    }

    /** Returns the server's side of TLS on an accepted connection. */
    static Socket secure(Socket accepted) throws IOException {
        accepted.setTcpNoDelay(true);
        return Server.CONTEXT.getSocketFactory().createSocket(accepted, InputStream.nullInputStream(), true);
    }

    private static final class Server {
        static final SSLContext CONTEXT = context();
    }

    private static SSLContext context() {
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(KeyStore.getInstance(FILE.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            context.getServerSessionContext().setSessionTimeout((int) WITHOUT_TICKETS.toSeconds());
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Path create() {
        try {
            Path file = Files.createTempDirectory("tidemark-tls").resolve("loopback.p12");
            file.resolveSibling("").toFile().deleteOnExit();
            file.toFile().deleteOnExit();
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                    "-keystore",
                    file.toString()));
            command.addAll(List.of(
                    ("-genkeypair -keyalg RSA -keysize 2048 -dname CN=loopback -ext san=ip:127.0.0.1 -storepass "
                                    + PASSWORD)
                            .split(" ")));
            Process keytool =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (keytool.onExit().join().exitValue() != 0) {
                throw new IOException(output);
            }
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
