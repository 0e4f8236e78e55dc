package io.tidemark.server.access;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.LoggedLines;
import io.tidemark.server.runtime.HealthLog;
import io.tidemark.simulation.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated // captures the log
final class CertificateFilesTest {
    @TempDir
    static Path directory;

    private static TestCertificates authority;

    @BeforeAll
    static void writeFiles() throws IOException {
        authority = new TestCertificates(directory);
        authority.issue("server", "DNS:*.example.com,IP:127.0.0.1");
        authority.issue("other", TestCertificates.THIS_MACHINE);
        authority.openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=rsa.example.com -keyout rsa.key -out rsa.pem");
        authority.openssl("req -x509 -newkey ed25519 -nodes -subj /CN=ed -keyout ed.key -out ed.pem");
        authority.openssl("req -x509 -newkey rsa:512 -nodes -subj /CN=small -keyout small.key -out small.pem");
        authority.openssl("req -x509 -key rsa.key -subj /CN=a -addext extendedKeyUsage=clientAuth -out client.pem");
        authority.openssl(
                "req -x509 -key rsa.key -subj /CN=a -addext extendedKeyUsage=clientAuth,serverAuth -out peer.pem");
        authority.openssl("req -new -key server.key -subj /CN=server -out server.csr");
        authority.openssl("x509 -in server.pem -outform der -out server.der");
        authority.openssl("x509 -in server.pem -text -out described.pem");
        authority.openssl("pkey -in server.key -traditional -out old.key");
        authority.openssl("pkey -in server.key -aes256 -passout pass:secret -out locked.key");
        write("chain.pem", text("server.pem") + text("ca.pem"));
        write("reversed.pem", text("ca.pem") + text("server.pem"));
        write("no-chain.pem", text("server.pem") + text("other.pem"));
        write("both.pem", text("server.key") + text("server.pem"));
        write("windows.pem", "\uFEFF" + text("both.pem").replace("\n", "\r\n"));
        write("one-line.pem", text("both.pem").replace("\n", " "));
        write("damaged.key", text("old.key").replace("EC PRIVATE", "RSA PRIVATE"));
        write("cut.pem", text("server.pem").substring(0, 200));
        Files.writeString(directory.resolve("utf16.pem"), "\uFEFF" + text("both.pem"), UTF_16LE);
    }

    @ParameterizedTest
    @CsvSource({
        "both.pem, both.pem",
        "windows.pem, windows.pem",
        "one-line.pem, one-line.pem",
        "described.pem, server.key"
    })
    void fileAsPeopleSaveItEqualsTheCleanOne(String certificate, String key) throws Exception {
        Certificate read = read(reader(certificate, key), Instant.now());

        assertThat(read.chainPem()).isEqualTo(text("server.pem"));
        assertThat(read.keyPem()).isEqualTo(text("server.key"));
    }

    @ParameterizedTest
    @CsvSource({
        "missing.pem, server.key, missing.pem does not exist",
        "., server.key, cannot be read",
        "server.key, server.pem, Missing -----BEGIN PRIVATE KEY",
        "server.csr, server.key, Missing -----BEGIN CERTIFICATE-----",
        "server.der, server.key, must be PEM",
        "cut.pem, server.key, Missing -----END CERTIFICATE",
        "ed.pem, ed.key, must be RSA or EC",
        "small.pem, small.key, at least 2048 bits",
        "client.pem, rsa.key, serverAuth",
        "server.pem, server.pem, Missing -----BEGIN PRIVATE KEY",
        "other.pem, old.key, is not the key of the first certificate",
        "rsa.pem, old.key, algorithm does not match",
        "rsa.pem, damaged.key, cannot be used",
        "server.pem, locked.key, use `openssl pkey`",
        "server.pem, other.key, is not the key of the first certificate",
        "server.pem, rsa.key, algorithm does not match",
        "reversed.pem, server.key, own certificate first",
        "no-chain.pem, server.key, chain is not valid",
        "utf16.pem, utf16.pem, must be PEM files in UTF-8"
    })
    void wrongFileIsRefusedWithWhatToDo(String certificate, String key, String message) {
        assertThatThrownBy(() -> read(reader(certificate, key), Instant.now()))
                .isInstanceOf(SecurityOptionException.class)
                .hasMessageContaining(message);
    }

    @Test
    void certificateOutsideItsTimeIsRefused() {
        CertificateReader reader = reader("chain.pem", "server.key");

        assertThatThrownBy(() -> read(reader, Instant.now().plus(Duration.ofDays(91))))
                .hasMessageContaining("Renew it");
        assertThatThrownBy(() -> read(reader, Instant.EPOCH)).hasMessageContaining("clock");
    }

    @Test
    void namesMatchAsForClients() throws SecurityOptionException {
        Certificate wildcard = read(reader("chain.pem", "server.key"), Instant.now());

        assertThat(List.of("a.example.com", "B.Example.com", "127.0.0.1")).allMatch(wildcard::isFor);
        assertThat(List.of("example.com", "a.b.example.com", "server", "127.0.0.2"))
                .noneMatch(wildcard::isFor);
        assertThat(read(reader("rsa.pem", "rsa.key"), Instant.now()).isFor("rsa.example.com"))
                .isTrue();
    }

    @Test
    void newCertificateIsUsedOnlyWhenItsKeyHasArrivedToo() throws Exception {
        TestCertificates.Issued live = authority.issue("live", "DNS:first");
        CertificateFiles files = new CertificateFiles(reader("live.pem", "live.key"), InstantSource.system());
        List<Certificate> announced = new ArrayList<>();
        files.onChange(announced::add);

        files.refresh();
        Files.copy(directory.resolve("other.pem"), live.certificate(), StandardCopyOption.REPLACE_EXISTING);
        files.refresh();
        assertThat(files.current().names()).containsExactly("first");

        Files.copy(directory.resolve("other.key"), live.key(), StandardCopyOption.REPLACE_EXISTING);
        files.refresh();
        files.refresh();
        assertThat(files.current().names()).containsExactly("localhost", "127.0.0.1");
        assertThat(announced).containsExactly(files.current());
    }

    @Test
    void certificateForClientsAndServersIsAccepted() throws SecurityOptionException {
        assertThat(read(reader("peer.pem", "rsa.key"), Instant.now()).names()).containsExactly("a");
    }

    @Test
    void newCertificateMayDropNamesButNotTheOneThatKafkaClientsAreSentTo() throws SecurityOptionException {
        authority.issue("renewed", "DNS:broker,DNS:spare");
        CertificateFiles files = new CertificateFiles(reader("renewed.pem", "renewed.key"), InstantSource.system());
        files.needHost("broker");

        authority.issue("renewed", "DNS:spare");
        files.refresh();
        assertThat(files.current().names()).containsExactly("broker", "spare");

        authority.issue("renewed", "DNS:broker");
        files.refresh();
        assertThat(files.current().names()).containsExactly("broker");
    }

    @Test
    void warningsBeginThirtyDaysBeforeTheEndAndComeOnceAnHour() throws Exception {
        ManualClock clock = ManualClock.atSystemTime();
        CertificateFiles files = new CertificateFiles(reader("chain.pem", "server.key"), clock);
        Instant end = files.current().expiry();
        List<Integer> minutes = new ArrayList<>();

        try (LoggedLines log = new LoggedLines(HealthLog.NAME)) {
            for (int minute = -60; minute < 150; minute += 30) {
                clock.setMillis(
                        end.minus(Duration.ofDays(30).minusMinutes(minute)).toEpochMilli());
                files.refresh();
                for (String line : log.take()) {
                    assertThat(line).startsWith("renew the certificate: it is valid until " + end);
                    minutes.add(minute);
                }
            }
        }

        assertThat(minutes).containsExactly(0, 60, 120);
        assertThat(files.hasExpired()).isFalse();
        assertThat(Path.of("../infra/modules/tidemark/server_alarm.tf"))
                .content()
                .contains("renew the certificate*");
    }

    @Test
    void issuerThatExpiresSoonGetsAWarningUntilItIsRenewed() throws Exception {
        authority.openssl("req -x509 -key ca.key -days 5 -subj /CN=test-ca -out brief-ca.pem");
        write("brief.pem", text("server.pem") + text("brief-ca.pem"));
        ManualClock clock = ManualClock.atSystemTime();
        CertificateFiles files = new CertificateFiles(reader("brief.pem", "server.key"), clock);

        try (LoggedLines log = new LoggedLines(HealthLog.NAME)) {
            files.refresh();
            write("brief.pem", text("chain.pem"));
            clock.advance(Duration.ofDays(1));
            files.refresh();

            assertThat(log.take()).singleElement().asString().contains("an issuer certificate");
        }
    }

    private static Certificate read(CertificateReader reader, Instant now) throws SecurityOptionException {
        return reader.read(reader.texts(), now);
    }

    private static CertificateReader reader(String certificate, String key) {
        return new CertificateReader(directory.resolve(certificate), directory.resolve(key));
    }

    private static String text(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    private static void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }
}
