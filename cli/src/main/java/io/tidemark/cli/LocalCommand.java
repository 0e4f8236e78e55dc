package io.tidemark.cli;

import io.tidemark.cli.input.DurationConverter;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.server.LocalServer;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.ServerLogFormat;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.server.http.HttpAccessSettings;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command {@code tidemark local}: starts the server. The defaults are in {@link ServerOptions#DEFAULT}. */
@Command(
        name = "local",
        aliases = "server",
        description = "run a server with the web UI, the HTTP API and the Kafka API; local and server are the same",
        footer = "When the server is ready, it prints one line with both addresses. Stop it with SIGTERM or Ctrl-C.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class LocalCommand implements Callable<Integer> {
    private static final int MAX_PORT = 65_535;

    @Spec
    CommandSpec spec;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = Port.class,
            description = "port for the web UI and the HTTP API; 0 picks a free port (default 8080)")
    Optional<Integer> port = Optional.empty();

    @Option(
            names = "--kafka-port",
            paramLabel = "PORT",
            converter = Port.class,
            description =
                    "port for the Kafka API; 0 picks a free port (default 9092, or a free port if that is in use)")
    Optional<Integer> kafkaPort = Optional.empty();

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "address that both ports listen on, or 0.0.0.0 for all addresses (default 127.0.0.1)."
                    + " An address that other machines can reach requires --tls-cert or --no-logins")
    Optional<String> host = Optional.empty();

    @Option(
            names = "--allow-host",
            paramLabel = "NAME",
            description = "an additional host name to accept in URLs, besides localhost and IP"
                    + " addresses. With --tls-cert, every name is accepted")
    Set<String> allowedHosts = new HashSet<>();

    @Option(
            names = "--allow-origin",
            paramLabel = "URL",
            converter = Origin.class,
            description = "allow web pages from this origin to use the API, such as https://example.com")
    Set<String> allowedOrigins = new HashSet<>();

    @Option(names = StorageOptions.IN_MEMORY, description = "keep the data in memory; it is lost when the server stops")
    boolean inMemory;

    @Mixin
    StorageOptions storage;

    @Mixin
    TlsOptions tls;

    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            converter = Address.class,
            description = "address at which Kafka clients, other servers and this server itself reach the"
                    + " Kafka API, like Kafka's advertised.listeners (default: the --host address, or"
                    + " 127.0.0.1 for 0.0.0.0). With --table, you must set this option to use consumer"
                    + " groups. All servers that set it coordinate the groups together")
    Optional<InetSocketAddress> advertised = Optional.empty();

    @Option(
            names = "--bootstrap-address",
            paramLabel = "HOST:PORT",
            converter = Address.class,
            description = "a DNS name that always resolves to running servers."
                    + " Kafka clients see it as an additional broker, so they can reconnect after all server"
                    + " addresses have changed. Requires --table and --advertise")
    Optional<InetSocketAddress> bootstrapAddress = Optional.empty();

    @Mixin
    RackOption rack;

    @Option(
            names = "--maintenance-interval",
            paramLabel = "SECONDS",
            converter = IntervalOrOff.class,
            description = "interval between maintenance runs, such as 30 or 5m, or off (default 30; off"
                    + " for a deployment on AWS, which runs its own maintenance)")
    Optional<Duration> maintenanceInterval = Optional.empty();

    @Option(
            names = "--commit-interval",
            paramLabel = "TIME",
            converter = CommitInterval.class,
            description = "how long to collect records from Kafka producers before writing them, such as"
                    + " 250ms or 1s; like linger.ms, but on the server. A longer interval costs less but adds"
                    + " latency; 0 writes"
                    + " immediately (default 250ms with --table, otherwise 0)")
    Optional<Duration> commitInterval = Optional.empty();

    @Option(
            names = "--max-early-flushes",
            paramLabel = "N",
            description = "how many times per commit interval the server may write early, for Kafka clients"
                    + " that wait for each response before they send more. 0 costs the least, but slows"
                    + " down those clients (default: no limit)")
    Optional<Integer> maxEarlyFlushes = Optional.empty();

    @Option(
            names = "--max-transaction-timeout",
            paramLabel = "SECONDS",
            converter = TransactionTimeout.class,
            description = "maximum transaction timeout that a producer can request, such as 900 or 15m (default 900)")
    Optional<Duration> maxTransactionTimeout = Optional.empty();

    @Mixin
    TopicOptions topics;

    @Option(
            names = "--queue-lag-metric",
            description = "measure the lag of all queues every minute for /metrics. Only a server with --table"
                    + " needs this option. It costs about $0.02 a month per queue, plus $0.01 for each of"
                    + " its partitions")
    boolean paysForQueueLag;

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            converter = Level.class,
            description = "error, warn, info or debug (default warn). The server logs to standard error. At"
                    + " warn, that includes the audit log of who changed a topic, a user or a group. The"
                    + " info and debug levels add each HTTP request, without its query string")
    Optional<LogLevel> logLevel = Optional.empty();

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            converter = Format.class,
            description = "text, or json for one object per line (default text)")
    ServerLogFormat logFormat = ServerLogFormat.TEXT;

    @Override
    public Integer call() throws StartupException {
        ServerOptions options = options();
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(options.logLevel());
        if (logFormat == ServerLogFormat.TEXT) {
            return start(options);
        }
        LoggingSetup.formatAsJson();
        try {
            return start(options);
        } catch (StartupException e) {
            LoggerFactory.getLogger(LocalServer.class).error("cannot start: {}", e.getMessage());
            return ExitCode.SOFTWARE;
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(LocalServer.class).error("cannot start", e);
            return ExitCode.SOFTWARE;
        }
    }

    private int start(ServerOptions options) throws StartupException {
        LocalServer server = LocalServer.start(rack.applyTo(options, System.getenv()));
        Runtime.getRuntime().addShutdownHook(new Thread(server::close, "stop"));
        server.onBroken(LocalCommand::exitBroken);
        String ready = String.format(
                Locale.ROOT,
                "Tidemark is ready at %s and, for Kafka clients, at %s after %.1f s",
                server.url(),
                server.kafkaAddress(),
                secondsSinceStart());
        spec.commandLine().getOut().println(logFormat == ServerLogFormat.JSON ? LoggingSetup.jsonLine(ready) : ready);
        return ExitCode.OK;
    }

    /**
     * Returns the default options, changed by the arguments.
     *
     * @throws ParameterException if the arguments do not fit together
     */
    ServerOptions options() {
        ServerOptions options =
                tls.applyTo(topics.applyTo(ServerOptions.DEFAULT.withLocation(storage.location())), System.getenv());
        options = options.withAccess(
                new HttpAccessSettings(host.orElse(options.access().host()), allowedHosts, allowedOrigins));
        options = options.withPaysForQueueLag(paysForQueueLag);
        options = port.map(options::withPort).orElse(options);
        options = kafkaPort.map(options::withKafkaPort).orElse(options);
        options = advertised.map(options::withAdvertised).orElse(options);
        options = bootstrapAddress.map(options::withBootstrapAddress).orElse(options);
        options = commitInterval.map(options::withCommitInterval).orElse(options);
        options = maxEarlyFlushes.map(options::withMaxEarlyFlushes).orElse(options);
        options = logLevel.map(options::withLogLevel).orElse(options);
        options = maxTransactionTimeout.map(options::withMaxTransactionTimeout).orElse(options);
        // A deployment on AWS runs maintenance itself. So this server does it only if the user sets an interval.
        if (maintenanceInterval.isPresent() || options.location() instanceof StorageBackend.Aws) {
            options = options.withMaintenanceInterval(maintenanceInterval.filter(interval -> !interval.isZero()));
        }
        if (options.isAdvertisedToOtherMachines() && options.isForThisMachineOnly()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--advertise " + advertised.orElseThrow().getHostString()
                            + " is an address for other machines. Add --host 0.0.0.0, so that they can reach this server");
        }
        if (maxEarlyFlushes.orElse(0) < 0) {
            throw new ParameterException(spec.commandLine(), "--max-early-flushes must be 0 or more");
        }
        if (maxEarlyFlushes.isPresent() && options.commitIntervalOrDefault().isZero()) {
            throw new ParameterException(
                    spec.commandLine(), "--max-early-flushes needs a commit interval. Add --commit-interval 250ms");
        }
        if (bootstrapAddress.isPresent()
                && (advertised.isEmpty() || options.brokerSettings().isAlone())) {
            throw new ParameterException(spec.commandLine(), "--bootstrap-address also needs --table and --advertise");
        }
        return options;
    }

    /** Ends the process, so that its supervisor starts a new one. An orderly stop could hang on what is broken. */
    private static void exitBroken() {
        LoggerFactory.getLogger(LocalServer.class).error("exiting: the Kafka API has not responded for a minute");
        Runtime.getRuntime().halt(ExitCode.SOFTWARE);
    }

    /** Returns how long the user has waited. This includes the time in which the start script built the server. */
    private static double secondsSinceStart() {
        return Integer.getInteger("tidemark.buildSeconds", 0)
                + ManagementFactory.getRuntimeMXBean().getUptime() / 1_000.0;
    }

    static final class Port extends NumberInRange {
        Port() {
            super(0, MAX_PORT);
        }
    }

    static final class TransactionTimeout extends DurationConverter {
        TransactionTimeout() {
            super(
                    Optional.of(ChronoUnit.SECONDS),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(2_000_000),
                    "is not a time from 1s to 2000000s, such as 15m");
        }
    }

    static final class Address implements ITypeConverter<InetSocketAddress> {
        @Override
        public InetSocketAddress convert(String text) {
            int colon = text.lastIndexOf(':');
            try {
                int port = Integer.parseInt(text.substring(colon + 1));
                if (colon > 0 && port > 0 && port <= MAX_PORT) {
                    return InetSocketAddress.createUnresolved(text.substring(0, colon), port);
                }
            } catch (NumberFormatException _) {
                // The port is not a number. The exception below reports the invalid address.
            }
            throw new TypeConversionException(text + " is not an address such as 10.0.0.5:9092");
        }
    }

    /** Returns zero for {@code off}. */
    static final class IntervalOrOff extends DurationConverter {
        IntervalOrOff() {
            super(
                    Optional.of(ChronoUnit.SECONDS),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(Integer.MAX_VALUE),
                    "is neither off nor a time of 1s or more, such as 30s or 5m");
        }

        @Override
        public Duration convert(String text) {
            return text.equals("off") ? Duration.ZERO : super.convert(text);
        }
    }

    static final class CommitInterval extends DurationConverter {
        /** A request can wait for two intervals, and clients give up after 30 seconds. */
        private static final Duration MAX = Duration.ofSeconds(10);

        CommitInterval() {
            super(
                    Optional.of(ChronoUnit.MILLIS),
                    Duration.ZERO,
                    MAX,
                    "is not a time from 0 to 10s, such as 250ms or 1s");
        }
    }

    static final class Origin implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.matches("https?://[^/]+")) {
                return text;
            }
            throw new TypeConversionException(text + " is not an origin such as https://example.com");
        }
    }

    static final class Format implements ITypeConverter<ServerLogFormat> {
        @Override
        public ServerLogFormat convert(String text) {
            return switch (text) {
                case "text" -> ServerLogFormat.TEXT;
                case "json" -> ServerLogFormat.JSON;
                default -> throw new TypeConversionException(text + " is neither text nor json");
            };
        }
    }

    static final class Level implements ITypeConverter<LogLevel> {
        @Override
        public LogLevel convert(String text) {
            return LogLevel.of(text)
                    .orElseThrow(() -> new TypeConversionException(text + " is not error, warn, info or debug"));
        }
    }
}
