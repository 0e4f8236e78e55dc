package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.http.HttpAccessSettings;
import io.tidemark.server.kafka.admin.BrokerSettings;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServerOptionsTest {
    @Test
    void serverWithoutArgumentsUsesDefaultOptions() {
        assertThat(parse())
                .contains(new ServerOptions(
                        8080,
                        9092,
                        new StorageBackend.Directory(Path.of(".tidemark")),
                        Optional.empty(),
                        Duration.ofMinutes(15),
                        Optional.of(Duration.ofSeconds(30)),
                        LogLevel.WARN,
                        HttpAccessSettings.LOCAL));
    }

    @Test
    void advertiseOptionIsAcceptedWithAwsOrLocalStorage() {
        InetSocketAddress address = InetSocketAddress.createUnresolved("10.0.0.5", 9092);
        assertThat(parse("--table", "t", "--bucket", "b", "--advertise", "10.0.0.5:9092", "--host", "0.0.0.0"))
                .map(options -> options.brokerSettings().advertised())
                .contains(Optional.of(address));

        assertThat(parse("--advertise", "10.0.0.5:9092", "--host", "0.0.0.0"))
                .map(ServerOptions::brokerSettings)
                .contains(new BrokerSettings(true, Duration.ofMinutes(15), Map.of(), true, Optional.of(address)));
        assertThatThrownBy(() -> parse("--table", "t", "--bucket", "b", "--advertise", "10.0.0.5:9092"))
                .hasMessageContaining("--advertise 10.0.0.5 is an address for other machines. Add --host 0.0.0.0");
        for (String wrong : List.of("10.0.0.5", ":9092", "host:0", "host:port")) {
            assertThatThrownBy(() -> parse("--table", "t", "--bucket", "b", "--advertise", wrong))
                    .hasMessageContaining("is not an address");
        }
    }

    @Test
    void serverOptionsAreAcceptedInAnyOrder() {
        assertThat(parse("--log-level", "debug", "--data", "some dir", "--port", "17"))
                .contains(ServerOptions.DEFAULT
                        .withPort(17)
                        .withLocation(new StorageBackend.Directory(Path.of("some dir")))
                        .withLogLevel(LogLevel.DEBUG));
    }

    @Test
    void storageOptionsSelectMemoryAwsOrAnEmulator() {
        assertThat(parse("--in-memory")).contains(ServerOptions.DEFAULT.withLocation(new StorageBackend.Memory()));
        ServerOptions onAws = ServerOptions.DEFAULT.withLocation(new StorageBackend.Aws("t", "b", Optional.empty()));
        assertThat(parse("--table", "t", "--bucket", "b")).contains(onAws.withMaintenanceInterval(Optional.empty()));
        assertThat(parse("--table", "t", "--bucket", "b", "--maintenance-interval", "30"))
                .contains(onAws);
        assertThat(parse("--endpoint", "http://127.0.0.1:4566", "--table", "t", "--bucket", "b"))
                .contains(ServerOptions.DEFAULT.withLocation(
                        new StorageBackend.Endpoint(URI.create("http://127.0.0.1:4566"), "t", "b", Optional.empty())));
    }

    @Test
    void regionOptionAppliesToAwsAndToEmulators() {
        ServerOptions aws =
                parse("--table", "t", "--bucket", "b", "--region", "eu-north-1").orElseThrow();
        ServerOptions emulator = parse(
                        "--table", "t", "--bucket", "b", "--region", "eu-north-1", "--endpoint", "http://x")
                .orElseThrow();

        assertThat(((StorageBackend.Aws) aws.location()).settings().region()).contains("eu-north-1");
        assertThat(((StorageBackend.Endpoint) emulator.location()).settings().region())
                .contains("eu-north-1");
        assertRejected("--region also needs --table and --bucket", "--region", "eu-north-1");
    }

    @Test
    void maintenanceIntervalIsANumberOfSecondsOrOff() {
        assertThat(parse("--maintenance-interval", "1"))
                .contains(ServerOptions.DEFAULT.withMaintenanceInterval(Optional.of(Duration.ofSeconds(1))));
        assertThat(parse("--maintenance-interval", "off"))
                .contains(ServerOptions.DEFAULT.withMaintenanceInterval(Optional.empty()));
        String expected = " is neither off nor a number of seconds of 1 or more";
        assertRejected("--maintenance-interval 0" + expected, "--maintenance-interval", "0");
        assertRejected("--maintenance-interval soon" + expected, "--maintenance-interval", "soon");
    }

    @Test
    void kafkaOptionsSetPortAndMaxTransactionTimeout() {
        assertThat(parse("--kafka-port", "19092")).contains(ServerOptions.DEFAULT.withKafkaPort(19_092));
        assertThat(parse("--max-transaction-timeout", "3600").orElseThrow().brokerSettings())
                .isEqualTo(new BrokerSettings(true, Duration.ofHours(1), Map.of()));
        assertRejected(
                "--max-transaction-timeout 0 is not a number from 1 to 2000000", "--max-transaction-timeout", "0");
    }

    @Test
    void topicsAreCreatedAutomaticallyExceptOnAws() {
        assertThat(parse("--in-memory").orElseThrow().brokerSettings().createsTopics())
                .isTrue();
        assertThat(parse("--table", "t", "--bucket", "b")
                        .orElseThrow()
                        .brokerSettings()
                        .createsTopics())
                .isFalse();
    }

    @Test
    void httpAccessOptionsAreParsed() {
        assertThat(parse("--host", "0.0.0.0", "--allow-host", "a", "--allow-origin", "https://b", "--allow-host", "c"))
                .contains(ServerOptions.DEFAULT.withAccess(
                        new HttpAccessSettings("0.0.0.0", Set.of("a", "c"), Set.of("https://b"))));
        assertRejected("--allow-origin b.com is not an origin such as https://example.com", "--allow-origin", "b.com");
    }

    @Test
    void helpOptionIgnoresAllOtherArguments() {
        assertThat(parse("--nonsense", "--help")).isEmpty();
        assertThat(parse("-h")).isEmpty();
    }

    @Test
    void portMustBeANumberFrom0To65535() {
        assertThat(parse("--port", "65535")).contains(ServerOptions.DEFAULT.withPort(65_535));
        assertThat(parse("--port", "0")).contains(ServerOptions.DEFAULT.withPort(0));
        assertRejected("--port 65536 is not a number from 0 to 65535", "--port", "65536");
        assertRejected("--port -1 is not a number from 0 to 65535", "--port", "-1");
        assertRejected("--port x is not a number from 0 to 65535", "--port", "x");
    }

    @Test
    void invalidArgumentIsRejectedWithTheReason() {
        assertRejected("unknown option --endpoints", "--endpoints", "http://x");
        assertRejected("unknown option 8080", "8080");
        assertRejected("--port needs a value", "--port");
        assertRejected("--data needs a value", "--data", "");
        assertRejected("--log-level loud is not error, warn, info or debug", "--log-level", "loud");
    }

    @Test
    void invalidDataLocationIsRejectedWithTheReason() {
        assertRejected("--endpoint also needs --table and --bucket", "--endpoint", "http://x");
        assertRejected("--table and --bucket must be given together", "--endpoint", "http://x", "--table", "t");
        assertRejected(
                "--endpoint x is not a URL such as http://127.0.0.1:4566",
                "--endpoint",
                "x",
                "--table",
                "t",
                "--bucket",
                "b");
        assertRejected("--in-memory cannot be combined with --endpoint", "--endpoint", "http://x", "--in-memory");
        assertRejected("--data cannot be combined with --in-memory", "--in-memory", "--data", "x");
    }

    private static Optional<ServerOptions> parse(String... arguments) {
        return ServerOptions.parse(List.of(arguments));
    }

    private static void assertRejected(String reason, String... arguments) {
        assertThatIllegalArgumentException().isThrownBy(() -> parse(arguments)).withMessage(reason);
    }
}
