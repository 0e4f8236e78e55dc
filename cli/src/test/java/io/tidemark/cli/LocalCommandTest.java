package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.server.LogLevel;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import io.tidemark.server.http.HttpAccessSettings;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.topic.TopicDefaults;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LocalCommandTest {
    @Test
    void serverWithoutArgumentsUsesDefaultOptions() {
        assertThat(parse())
                .isEqualTo(new ServerOptions(
                        8080,
                        OptionalInt.empty(),
                        new StorageBackend.Directory(Path.of(".tidemark")),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Duration.ofMinutes(15),
                        Optional.of(Duration.ofSeconds(30)),
                        Optional.empty(),
                        OptionalInt.empty(),
                        LogLevel.WARN,
                        HttpAccessSettings.LOCAL,
                        TopicDefaults.STANDARD,
                        true,
                        Optional.empty(),
                        false,
                        false,
                        true));
    }

    @Test
    void topicOptionsSetTheDefaultsOfNewTopics() {
        assertThat(parse("--default-partitions", "6", "--default-retention", "36h")
                        .topicDefaults())
                .isEqualTo(new TopicDefaults(6, Map.of("retention.ms", "129600000")));
        assertThat(parse("--default-retention", "forever").topicDefaults().configs())
                .isEqualTo(Map.of("retention.ms", "-1"));
        assertThat(parse("--no-auto-create-topics").brokerSettings().createsTopics())
                .isFalse();
        assertRejected(
                "--default-retention 30 is neither forever nor a time with a unit (ms, s, m, h, d, w or y), such as 30d",
                "--default-retention",
                "30");
        assertRejected("--default-partitions 1001 is not a number from 1 to 1000", "--default-partitions", "1001");
    }

    @Test
    void advertiseOptionIsAcceptedWithAwsOrLocalStorage() {
        InetSocketAddress address = InetSocketAddress.createUnresolved("10.0.0.5", 9092);
        assertThat(parse("--table", "t", "--bucket", "b", "--advertise", "10.0.0.5:9092", "--host", "0.0.0.0"))
                .extracting(options -> options.brokerSettings().advertised())
                .isEqualTo(Optional.of(address));

        assertThat(parse("--advertise", "10.0.0.5:9092", "--host", "0.0.0.0"))
                .extracting(ServerOptions::brokerSettings)
                .isEqualTo(new BrokerSettings(
                        true,
                        Duration.ofMinutes(15),
                        Map.of(),
                        true,
                        Optional.of(address),
                        Optional.empty(),
                        Optional.empty()));
        assertThatThrownBy(() -> parse("--table", "t", "--bucket", "b", "--advertise", "10.0.0.5:9092"))
                .hasMessageContaining("--advertise 10.0.0.5 is an address for other machines. Add --host 0.0.0.0");
        for (String wrong : List.of("10.0.0.5", ":9092", "host:0", "host:port")) {
            assertThatThrownBy(() -> parse("--table", "t", "--bucket", "b", "--advertise", wrong))
                    .hasMessageContaining("is not an address");
        }
    }

    @Test
    void bootstrapAddressNeedsSharedStoresAndAnAdvertisedAddress() {
        String option = "--bootstrap-address=kafka.internal:9092";
        assertThat(parse("--table=t", "--bucket=b", "--advertise=localhost:9092", option)
                        .brokerSettings()
                        .bootstrapAddress())
                .contains(InetSocketAddress.createUnresolved("kafka.internal", 9092));
        String reason = "--bootstrap-address also needs --table and --advertise";
        assertRejected(reason, "--table=t", "--bucket=b", option);
        assertRejected(reason, "--advertise=localhost:9092", option);
    }

    @Test
    void lagOfQueuesIsMeasuredOnAwsOnlyOnRequest() {
        assertThat(parse().measuresQueueLag()).isTrue();
        assertThat(parse("--table", "t", "--bucket", "b").measuresQueueLag()).isFalse();
        assertThat(parse("--table", "t", "--bucket", "b", "--queue-lag-metric").measuresQueueLag())
                .isTrue();
    }

    @Test
    void commitIntervalIs250MsOnAwsAndZeroOnALaptop() {
        assertThat(parse().commitIntervalOrDefault()).isZero();
        assertThat(parse("--in-memory").commitIntervalOrDefault()).isZero();
        assertThat(parse("--table", "t", "--bucket", "b").commitIntervalOrDefault())
                .hasMillis(250);
        assertThat(parse("--table", "t", "--bucket", "b", "--commit-interval", "0")
                        .commitIntervalOrDefault())
                .isZero();
    }

    @Test
    void commitIntervalIsATimeOfAtMostTenSeconds() {
        for (String second : List.of("1s", "1000ms", "1000")) {
            assertThat(parse("--commit-interval", second).commitIntervalOrDefault())
                    .hasSeconds(1);
        }
        for (String wrong : List.of("11s", "0.5s", "1m", "soon")) {
            assertRejected(
                    "--commit-interval " + wrong + " is not a time from 0 to 10s, such as 250ms or 1s",
                    "--commit-interval",
                    wrong);
        }
    }

    @Test
    void capOfEarlyFlushesIsOffByDefaultAndNeedsAnInterval() {
        assertThat(parse("--table", "t", "--bucket", "b").maxEarlyFlushes()).isEmpty();
        assertThat(parse("--table", "t", "--bucket", "b", "--max-early-flushes", "0")
                        .maxEarlyFlushes())
                .hasValue(0);
        assertRejected(
                "--max-early-flushes needs a commit interval. Add --commit-interval 250ms", "--max-early-flushes=0");
        assertRejected("--max-early-flushes must be 0 or more", "--max-early-flushes=-1", "--commit-interval=1s");
    }

    @Test
    void serverOptionsAreAcceptedInAnyOrder() {
        assertThat(parse("--log-level", "debug", "--data", "some dir", "--port", "17"))
                .isEqualTo(ServerOptions.DEFAULT
                        .withPort(17)
                        .withLocation(new StorageBackend.Directory(Path.of("some dir")))
                        .withLogLevel(LogLevel.DEBUG));
    }

    @Test
    void storageOptionsSelectMemoryAwsOrAnEmulator() {
        assertThat(parse("--in-memory")).isEqualTo(ServerOptions.DEFAULT.withLocation(new StorageBackend.Memory()));
        ServerOptions onAws = ServerOptions.DEFAULT.withLocation(new StorageBackend.Aws("t", "b", Optional.empty()));
        assertThat(parse("--table", "t", "--bucket", "b")).isEqualTo(onAws.withMaintenanceInterval(Optional.empty()));
        assertThat(parse("--table", "t", "--bucket", "b", "--maintenance-interval", "30"))
                .isEqualTo(onAws);
        assertThat(parse("--endpoint", "http://127.0.0.1:4566", "--table", "t", "--bucket", "b"))
                .isEqualTo(ServerOptions.DEFAULT.withLocation(
                        new StorageBackend.Endpoint(URI.create("http://127.0.0.1:4566"), "t", "b", Optional.empty())));
    }

    @Test
    void regionOptionAppliesToAwsAndToEmulators() {
        ServerOptions aws = parse("--table", "t", "--bucket", "b", "--region", "eu-north-1");
        ServerOptions emulator =
                parse("--table", "t", "--bucket", "b", "--region", "eu-north-1", "--endpoint", "http://x");

        assertThat(((StorageBackend.Aws) aws.location()).settings().region()).contains("eu-north-1");
        assertThat(((StorageBackend.Endpoint) emulator.location()).settings().region())
                .contains("eu-north-1");
        assertRejected("--region also needs --table and --bucket", "--region", "eu-north-1");
    }

    @Test
    void maintenanceIntervalIsANumberOfSecondsOrOff() {
        assertThat(parse("--maintenance-interval", "1"))
                .isEqualTo(ServerOptions.DEFAULT.withMaintenanceInterval(Optional.of(Duration.ofSeconds(1))));
        assertThat(parse("--maintenance-interval", "off"))
                .isEqualTo(ServerOptions.DEFAULT.withMaintenanceInterval(Optional.empty()));
        String expected = " is neither off nor a time of 1s or more, such as 30s or 5m";
        assertRejected("--maintenance-interval 0" + expected, "--maintenance-interval", "0");
        assertRejected("--maintenance-interval soon" + expected, "--maintenance-interval", "soon");
    }

    @Test
    void kafkaOptionsSetPortAndMaxTransactionTimeout() {
        assertThat(parse("--kafka-port", "19092")).isEqualTo(ServerOptions.DEFAULT.withKafkaPort(19_092));
        assertThat(parse("--max-transaction-timeout", "3600").brokerSettings())
                .isEqualTo(new BrokerSettings(
                        true,
                        Duration.ofHours(1),
                        Map.of(),
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        assertRejected(
                "--max-transaction-timeout 0 is not a time from 1s to 2000000s, such as 15m",
                "--max-transaction-timeout",
                "0");
    }

    @Test
    void topicsAreCreatedAutomaticallyExceptOnAws() {
        assertThat(parse("--in-memory").brokerSettings().createsTopics()).isTrue();
        assertThat(parse("--table", "t", "--bucket", "b").brokerSettings().createsTopics())
                .isFalse();
    }

    @Test
    void httpAccessOptionsAreParsed() {
        assertThat(parse("--host", "0.0.0.0", "--allow-host", "a", "--allow-origin", "https://b", "--allow-host", "c"))
                .isEqualTo(ServerOptions.DEFAULT.withAccess(
                        new HttpAccessSettings("0.0.0.0", Set.of("a", "c"), Set.of("https://b"))));
        assertRejected("--allow-origin b.com is not an origin such as https://example.com", "--allow-origin", "b.com");
    }

    @Test
    void valueCanFollowAnEqualsSignAndTheLastOneCounts() {
        assertThat(parse("--port", "1", "--port=8081")).isEqualTo(ServerOptions.DEFAULT.withPort(8081));
    }

    @Test
    @Exhaustive
    void valueIsTakenAsItIs() {
        for (String name : List.of("@pom.xml", "-here", "--port", "audit", "a=b", "${user.home}")) {
            assertThat(parse("--data", name).location()).isEqualTo(new StorageBackend.Directory(Path.of(name)));
        }
    }

    @Test
    void portMustBeANumberFrom0To65535() {
        assertThat(parse("--port", "65535")).isEqualTo(ServerOptions.DEFAULT.withPort(65_535));
        assertThat(parse("--port", "0")).isEqualTo(ServerOptions.DEFAULT.withPort(0));
        assertRejected("--port 65536 is not a number from 0 to 65535", "--port", "65536");
        assertRejected("--port -1 is not a number from 0 to 65535", "--port", "-1");
        assertRejected("--port x is not a number from 0 to 65535", "--port", "x");
    }

    @Test
    void invalidArgumentIsRejectedWithTheReason() {
        assertRejected("unknown option --endpoints. Did you mean --endpoint?", "--endpoints", "http://x");
        assertRejected("unexpected argument 8080", "8080");
        assertRejected("--port needs a value", "--port");
        assertRejected("--port needs a value", "--port=");
        assertRejected("--data needs a value", "--data", "");
        assertRejected("--log-level loud is not error, warn, info or debug", "--log-level", "loud");
        assertRejected("--log-format xml is neither text nor json", "--log-format", "xml");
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

    @Test
    void optionsForTlsAndTokensMustFitTogether() {
        assertRejected("--tls-cert and --tls-key must be given together", "--tls-cert=c");
        assertRejected(
                "--no-logins cannot be combined with --tls-cert, because TLS always enables authentication",
                "--tls-cert=c",
                "--tls-key=k",
                "--no-logins");
        assertRejected(
                "--oidc-issuer, --oidc-audience and --oidc-jwks must be given together, and none can be empty",
                "--oidc-issuer=i",
                "--oidc-jwks=keys.json");
        assertRejected(
                "--oidc-issuer, --oidc-audience and --oidc-jwks must be given together, and none can be empty",
                "--oidc-user-claim=email");
        assertRejected(
                "--oidc-issuer also needs --tls-cert and --tls-key, because authentication requires TLS",
                "--oidc-issuer=i",
                "--oidc-audience=a",
                "--oidc-jwks=keys.json");
        assertRejected(
                "--oidc-jwks http://example.com/keys is neither an https URL nor a file",
                "--oidc-jwks=http://example.com/keys");
    }

    @Test
    void adminPasswordLosesTheLineEndOfItsFile() {
        TlsOptions tls = CommandResult.<LocalCommand>parse("local", "--tls-cert=c", "--tls-key=k").tls;

        ServerOptions options = tls.applyTo(ServerOptions.DEFAULT, Map.of("TIDEMARK_ADMIN_PASSWORD", " a b \r\n"));

        assertThat(options.security().orElseThrow().adminPassword()).contains(" a b ");
    }

    private static ServerOptions parse(String... arguments) {
        return CommandResult.<LocalCommand>parse("local", arguments).options();
    }

    private static void assertRejected(String reason, String... arguments) {
        CommandResult.assertRejected(reason, "local", arguments);
    }
}
