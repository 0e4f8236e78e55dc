package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs tests of the AWS stores with TLS. Ciphers and trust belong to a whole JVM, so each case starts one. */
@NeedsAws
@EnabledOnOs(value = OS.LINUX, disabledReason = "the native cipher is for Lambda's Linux")
public final class StoresWithTlsIT {
    private static final String CIPHER = "tidemark.cipher";
    private static final String NATIVE = "AmazonCorrettoCryptoProvider";

    @TempDir
    Path directory;

    @Test
    void certificatesAndProxiesWorkWithTheNativeCipher() throws IOException {
        run(NATIVE, Connections.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {NATIVE, "SunJCE"})
    @Nightly
    void certificatesProxiesAndFailedWritesWorkWithEachCipher(String cipher) throws IOException {
        run(cipher, Connections.class, DynamoFaultsIT.class);
    }

    @Nightly
    @ParameterizedTest
    @ValueSource(strings = {NATIVE, "SunJCE"})
    void storesKeepTheirContractsWithEachCipher(String cipher) throws IOException {
        run(
                cipher,
                DynamoItemStoreOnAwsIT.class,
                S3ObjectStoreIT.class,
                S3ChecksumsIT.class,
                S3FaultsIT.class,
                LostAwsRepliesIT.class,
                UnusableAwsStoresIT.class);
    }

    private void run(String cipher, Class<?>... tests) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dtidemark.tls=true",
                "-D" + CIPHER + "=" + cipher,
                "-Djunit.jupiter.execution.parallel.enabled=false",
                "-cp",
                System.getProperty("java.class.path"),
                StoresWithTlsIT.class.getName()));
        Stream.of(tests).map(Class::getName).forEach(command::add);
        Path log = directory.resolve("log");
        ProcessBuilder process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        process.environment()
                .put(
                        AwsTestEndpoint.VARIABLE,
                        AwsTestEndpoint.found().orElseThrow().toString());

        int status = process.start().onExit().join().exitValue();

        assertThat(status).as("%s", Files.readString(log)).isZero();
    }

    public static void main(String[] tests) {
        LoopbackCertificate.trust().forEach(System::setProperty);
        if (NATIVE.equals(System.getProperty(CIPHER))) {
            NativeCipher.install();
        }
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(tests)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .build(),
                        results);
        results.getSummary().printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8), 10);
        System.exit(
                results.getSummary().getTotalFailureCount() == 0
                                && results.getSummary().getTestsSucceededCount() >= tests.length
                        ? 0
                        : 1);
    }

    /** Runs only in those processes. */
    @EnabledIfSystemProperty(named = "tidemark.tls", matches = "true")
    static final class Connections {
        private static final ItemKey KEY = new ItemKey("a", "b");

        @Test
        void cipherIsTheChosenOneButKeysAndRandomNumbersAreJavas() throws GeneralSecurityException {
            assertThat(Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName())
                    .isEqualTo(System.getProperty(CIPHER));
            assertThat(new SecureRandom().getAlgorithm()).isEqualTo("NativePRNG");
            assertThat(Stream.of(KeyPairGenerator.getInstance("EC"), KeyPairGenerator.getInstance("XDH")))
                    .allMatch(keys -> keys.getProvider().getName().equals("SunEC"));
            assertThat(Security.getProvider(NATIVE)).isNull();
        }

        @Test
        void writeToAHostWithAnotherNameThanItsCertificateIsNotSent() throws IOException {
            AwsSettings settings = AwsTestEndpoint.newStores();
            try (TlsFront front = new TlsFront(settings.endpoint().orElseThrow(), /* hasLatency= */ false);
                    AwsStores stores = AwsTestEndpoint.open(settings.withEndpoint(
                            URI.create("https://localhost:" + front.uri().getPort())))) {
                assertThatThrownBy(() -> stores.items().put(KEY, Item.EMPTY, List.of()))
                        .isInstanceOf(StoreUnavailableException.class)
                        .hasMessageContaining("localhost");
                TlsFront.Traffic traffic = front.takeTraffic();
                assertThat(traffic.handshakes()).isPositive();
                assertThat(traffic.bytes()).isZero();
            }
        }

        @Test
        void writeToAHostThatIsNotTrustedHasNoEffect() {
            AwsSettings settings = AwsTestEndpoint.newStores();
            LoopbackCertificate.trust().keySet().forEach(System::clearProperty);
            try (AwsStores stores = AwsTestEndpoint.open(settings)) {
                assertThatThrownBy(
                                () -> stores.items().put(KEY, Item.EMPTY, List.of(ItemFormatVersion.absentCondition())))
                        .isInstanceOfSatisfying(
                                StoreUnavailableException.class,
                                e -> assertThat(e.effect()).isEqualTo(StoreUnavailableException.Effect.NONE))
                        .hasMessageContaining("PKIX");
            } finally {
                LoopbackCertificate.trust().forEach(System::setProperty);
            }
        }

        @Test
        void largeObjectPassesThroughAProxyThatTheRehearsalLeavesAlone() throws IOException, GeneralSecurityException {
            AwsSettings settings = AwsTestEndpoint.newStores();
            Bytes content = Bytes.utf8("0123456789".repeat(100_000));
            ExecutorService threads = Executors.newCachedThreadPool();
            try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                Future<Long> sentBytes = threads.submit(() -> tunnelOnce(proxy, threads));
                System.setProperty("http.proxyHost", "127.0.0.1");
                System.setProperty("http.proxyPort", Integer.toString(proxy.getLocalPort()));
                try (ConnectionRehearsal rehearsal = new ConnectionRehearsal(threads);
                        AwsStores stores = AwsTestEndpoint.open(settings)) {
                    rehearsal.run();
                    stores.objects().putIfAbsent("data/a", content);
                }
                assertThat(sentBytes).succeedsWithin(Duration.ofMinutes(1)).matches(bytes -> bytes > content.size());
            } finally {
                System.clearProperty("http.proxyHost");
                System.clearProperty("http.proxyPort");
                threads.shutdown();
            }
            try (AwsStores stores = AwsTestEndpoint.open(settings)) {
                assertThat(stores.objects().get("data/a", 0, 2 * content.size()))
                        .contains(content);
            }
        }

        private static long tunnelOnce(ServerSocket proxy, ExecutorService threads) throws IOException {
            try (Socket client = proxy.accept();
                    Socket target = new Socket(
                            InetAddress.getLoopbackAddress(),
                            Integer.parseInt(ProxiedHttpRequest.read(client.getInputStream())
                                    .head()
                                    .split("[: ]", 4)[2]))) {
                client.getOutputStream()
                        .write(Bytes.utf8("HTTP/1.1 200 OK\r\n\r\n").toByteArray());
                Future<Long> _ = threads.submit(() -> target.getInputStream().transferTo(client.getOutputStream()));
                ByteArrayOutputStream sent = new ByteArrayOutputStream();
                byte[] part = new byte[8192];
                try {
                    for (int size = 0; size >= 0; size = client.getInputStream().read(part)) {
                        target.getOutputStream().write(part, 0, size);
                        sent.write(part, 0, size);
                    }
                } catch (IOException expected) {
                    // A client may end with a reset.
                }
                return sent.size();
            }
        }
    }
}
