package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Runs the code of TLS and of the HTTP client against a socket of this process, so that Java compiles it early. That takes
 * hundreds of connections, which must not use the capacity of a real table. Used by one thread.
 */
public final class ConnectionRehearsal implements Runnable, Closeable {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int REPLY_BYTES = 20_000;
    private static final char END_OF_REQUEST = '~';

    /** Java gives no ticket for so long a session. So each handshake is a full one. */
    private static final Duration WITHOUT_TICKETS = Duration.ofDays(8);

    /** Java cannot write certificates. This one has no signature, because only our own client trusts it, and directly. */
    private static final String CERTIFICATE = "3081d23081c0" // the lengths
            + "a003020102020101300a06082a8648ce3d040302" // version 3, number 1, ECDSA
            + "300c310a300806035504030c0178" // from CN=x
            + "301e170d3030303130313030303030305a170d3439303130313030303030305a" // from 2000 to 2049
            + "300c310a300806035504030c0178%s" // for CN=x, with this key
            + "a3133011300f0603551d110408300687047f000001" // and for 127.0.0.1
            + "300a06082a8648ce3d040302030100";

    private final ServerSocket server;
    private final SdkHttpClient client;
    private final Executor executor;

    public ConnectionRehearsal(Executor executor) throws IOException, GeneralSecurityException {
        KeyStore identity = newIdentity();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(identity, HOST.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(identity);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        tls.getServerSessionContext().setSessionTimeout((int) WITHOUT_TICKETS.toSeconds());
        this.executor = executor;
        this.server = tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getAllByName(HOST)[0]);
        this.client = Apache5HttpClient.builder()
                .tlsTrustManagersProvider(trust::getTrustManagers)
                .proxyConfiguration(ProxyConfiguration.builder()
                        .useSystemPropertyValues(false)
                        .useEnvironmentVariableValues(false)
                        .build())
                .connectionTimeout(TIMEOUT)
                .socketTimeout(TIMEOUT)
                .expectContinueEnabled(false)
                .build();
    }

    private static KeyStore newIdentity() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair pair = generator.generateKeyPair();
        String hex = CERTIFICATE.replace(
                "%s", HexFormat.of().formatHex(pair.getPublic().getEncoded()));
        Certificate certificate = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(HexFormat.of().parseHex(hex)));
        KeyStore identity = KeyStore.getInstance("JKS");
        identity.load(null, null);
        identity.setKeyEntry(HOST, pair.getPrivate(), HOST.toCharArray(), new Certificate[] {certificate});
        return identity;
    }

    /** Opens a connection, and sends two requests through it. */
    @Override
    public void run() {
        checkRsaSignatures();
        executor.execute(this::serve);
        HttpExecuteRequest request = HttpExecuteRequest.builder()
                .request(SdkHttpRequest.builder()
                        .method(SdkHttpMethod.POST)
                        .protocol("https")
                        .host(HOST)
                        .port(server.getLocalPort())
                        .encodedPath("/a/b")
                        .putHeader("Content-Type", "application/json")
                        .putHeader("Content-Length", "1")
                        .build())
                .contentStreamProvider(() -> new ByteArrayInputStream(new byte[] {END_OF_REQUEST}))
                .build();
        for (int i = 0; i < 2; i++) {
            try (InputStream reply =
                    client.prepareRequest(request).call().responseBody().orElseThrow()) {
                reply.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** AWS has RSA keys. Signing with one is too slow for our socket, but a wrong signature takes the same arithmetic. */
    private static void checkRsaSignatures() {
        BigInteger modulus = BigInteger.valueOf(3).pow(1_292); // has 2,048 bits
        try {
            PublicKey key = KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(modulus, RSAKeyGenParameterSpec.F4));
            Signature ofHandshake = Signature.getInstance("RSASSA-PSS");
            ofHandshake.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
            for (Signature signature : List.of(ofHandshake, Signature.getInstance("SHA256withRSA"))) {
                signature.initVerify(key);
                signature.update(key.getEncoded());
                signature.verify(modulus.shiftRight(2).toByteArray());
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void serve() {
        try (Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            String connection = "keep-alive";
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == END_OF_REQUEST) {
                    String head = "HTTP/1.1 200 OK\r\nConnection: " + connection + "\r\nContent-Length: " + REPLY_BYTES;
                    socket.getOutputStream()
                            .write(Bytes.utf8(head + "\r\n\r\n" + " ".repeat(REPLY_BYTES))
                                    .toByteArray());
                    connection = "close";
                }
            }
        } catch (IOException expected) {
            // The client reports each failure.
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
    }
}
