package io.tidemark.server;

import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.server.http.HttpAccessSettings;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.transaction.TransactionCoordinator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Options of the command {@code tidemark local}.
 *
 * @param port the port for the HTTP API; 0 for any free port
 * @param kafkaPort the port for Kafka clients; 0 for any free port
 * @param advertised the Kafka address to advertise, like {@code advertised.listeners}; defaults to the bind address
 * @param maxTransactionTimeout longest timeout that a producer can request for its transactions
 * @param maintenanceInterval time between two maintenance runs; absent if maintenance never runs
 */
record ServerOptions(
        int port,
        int kafkaPort,
        StorageBackend location,
        Optional<InetSocketAddress> advertised,
        Duration maxTransactionTimeout,
        Optional<Duration> maintenanceInterval,
        LogLevel logLevel,
        HttpAccessSettings access) {
    static final String USAGE = """
        usage: tidemark local [--port PORT] [--kafka-port PORT] [--host HOST] [--log-level LEVEL]
                              [--allow-host NAME] [--allow-origin URL]
                              [--maintenance-interval SECONDS | off] [--max-transaction-timeout SECONDS]
                              [--advertise HOST:PORT] [--data DIR | --in-memory |
                               --table TABLE --bucket BUCKET [--region REGION] [--endpoint URL]]

          --port PORT        port for the web page and the HTTP API, 0 for a free one (default 8080)
          --kafka-port PORT  port for Kafka clients, 0 for a free one (default 9092)
          --host HOST        address on which both ports listen (default 127.0.0.1); 0.0.0.0 for all.
                             There are no logins: everybody who can reach it can read and write all data
          --allow-host NAME  another name of this server in URLs, besides localhost and IP addresses
          --allow-origin URL web pages from this address can use the API, such as https://example.com
          --data DIR         directory for the data (default ./.tidemark)
          --in-memory        keep the data in memory; it is lost when the server stops
          --table TABLE      DynamoDB table of a deployment; credentials come from the environment
          --bucket BUCKET    S3 bucket of the deployment
          --region REGION    AWS region of the table and the bucket (default: from the environment)
          --endpoint URL     URL of an AWS emulator, such as LocalStack
          --advertise HOST:PORT
                             address at which Kafka clients, and the server itself, reach the Kafka port
                             (default: the address of --host, or 127.0.0.1 for 0.0.0.0). With --table, servers
                             with this option share the consumer groups; without it, they have no groups
          --maintenance-interval SECONDS
                             time between two maintenance runs, or off
                             (default 30; off for a deployment on AWS, which runs its own)
          --max-transaction-timeout SECONDS
                             longest timeout that a producer can request (default 900)
          --log-level LEVEL  error, warn, info or debug; the log goes to standard error (default warn).
                             The levels info and debug log each HTTP request
          --help             print this and exit

        When the server is ready, it prints one line with both addresses. Stop it with SIGTERM or Ctrl-C.
        """;

    static final ServerOptions DEFAULT = new ServerOptions(
            8080,
            9092,
            new StorageBackend.Directory(StorageBackend.DEFAULT_DIRECTORY),
            Optional.empty(),
            TransactionCoordinator.DEFAULT_MAX_TIMEOUT,
            Optional.of(Duration.ofSeconds(30)),
            LogLevel.WARN,
            HttpAccessSettings.LOCAL);

    private static final int MAX_PORT = 65_535;
    private static final int MAX_TRANSACTION_SECONDS = 2_000_000;

    /**
     * Reads the command-line arguments of {@code tidemark local}.
     *
     * @return the options; absent if the user asks for help
     * @throws IllegalArgumentException with the reason if an argument is wrong
     */
    static Optional<ServerOptions> parse(List<String> arguments) {
        if (CommandLineArguments.askForHelp(arguments)) {
            return Optional.empty();
        }
        CommandLineArguments rest = new CommandLineArguments(arguments);
        Map<String, String> location = new HashMap<>();
        ServerOptions options = DEFAULT;
        while (!rest.isEmpty()) {
            String name = rest.next();
            switch (name) {
                case "--port" -> options = options.withPort(rest.numberOf(name, 0, MAX_PORT));
                case "--kafka-port" -> options = options.withKafkaPort(rest.numberOf(name, 0, MAX_PORT));
                case "--max-transaction-timeout" ->
                    options = options.withMaxTransactionTimeout(
                            Duration.ofSeconds(rest.numberOf(name, 1, MAX_TRANSACTION_SECONDS)));
                case "--advertise" -> options = options.withAdvertised(address(rest.valueOf(name)));
                case "--in-memory" -> location.put(name, "");
                case "--data", "--endpoint", "--table", "--bucket", "--region" ->
                    location.put(name, rest.valueOf(name));
                case "--maintenance-interval" ->
                    options = options.withMaintenanceInterval(interval(rest.valueOf(name)));
                case "--log-level" -> options = options.withLogLevel(logLevel(rest.valueOf(name)));
                case "--host", "--allow-host", "--allow-origin" ->
                    options = options.withAccess(access(options.access, name, rest.valueOf(name)));
                default -> throw new IllegalArgumentException("unknown option " + name);
            }
        }
        options = options.withLocation(StorageBackend.of(location));
        if (options.advertised.filter(address -> !isLoopback(address)).isPresent() && options.isForThisMachineOnly()) {
            throw new IllegalArgumentException(
                    "--advertise " + options.advertised.get().getHostString()
                            + " is an address for other machines. Add --host 0.0.0.0, so that they can reach this server");
        }
        // A deployment on AWS runs maintenance itself. So this server does it only if the user sets an interval.
        boolean runsMaintenance =
                !(options.location instanceof StorageBackend.Aws) || arguments.contains("--maintenance-interval");
        return Optional.of(runsMaintenance ? options : options.withMaintenanceInterval(Optional.empty()));
    }

    private static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            if (colon > 0 && port > 0 && port <= MAX_PORT) {
                return InetSocketAddress.createUnresolved(text.substring(0, colon), port);
            }
        } catch (NumberFormatException e) {
            // The port is not a number. The exception below reports the invalid address.
        }
        throw new IllegalArgumentException("--advertise " + text + " is not an address such as 10.0.0.5:9092");
    }

    private static Optional<Duration> interval(String text) {
        if (text.equals("off")) {
            return Optional.empty();
        }
        try {
            int seconds = Integer.parseInt(text);
            if (seconds >= 1) {
                return Optional.of(Duration.ofSeconds(seconds));
            }
        } catch (NumberFormatException e) {
            // The value of --maintenance-interval is not a number. The exception below tells the user.
        }
        throw new IllegalArgumentException(
                "--maintenance-interval " + text + " is neither off nor a number of seconds of 1 or more");
    }

    private static HttpAccessSettings access(HttpAccessSettings before, String name, String value) {
        return switch (name) {
            case "--allow-host" ->
                new HttpAccessSettings(before.host(), with(before.allowedHosts(), value), before.allowedOrigins());
            case "--allow-origin" ->
                new HttpAccessSettings(
                        before.host(), before.allowedHosts(), with(before.allowedOrigins(), origin(value)));
            default -> new HttpAccessSettings(value, before.allowedHosts(), before.allowedOrigins());
        };
    }

    private static Set<String> with(Set<String> before, String added) {
        return Stream.concat(before.stream(), Stream.of(added)).collect(Collectors.toSet());
    }

    private static String origin(String text) {
        if (text.matches("https?://[^/]+")) {
            return text;
        }
        throw new IllegalArgumentException("--allow-origin " + text + " is not an origin such as https://example.com");
    }

    private static LogLevel logLevel(String text) {
        return LogLevel.of(text)
                .orElseThrow(() ->
                        new IllegalArgumentException("--log-level " + text + " is not error, warn, info or debug"));
    }

    /**
     * Returns the settings for Kafka clients. Automatic topic creation is off if the data is on AWS, so that a
     * misspelled name cannot add a topic to a shared deployment.
     */
    BrokerSettings brokerSettings() {
        boolean isAlone = location instanceof StorageBackend.Directory || location instanceof StorageBackend.Memory;
        return new BrokerSettings(
                !(location instanceof StorageBackend.Aws), maxTransactionTimeout, Map.of(), isAlone, advertised);
    }

    /** Returns whether only this machine can reach the server. */
    boolean isForThisMachineOnly() {
        return isLoopback(new InetSocketAddress(access.host(), port));
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return Optional.ofNullable(new InetSocketAddress(address.getHostString(), 0).getAddress())
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
    }

    /**
     * Returns the settings for maintenance. With a local directory or in-memory stores, unused data is deleted sooner
     * than on AWS, because no other process can be reading it.
     */
    MaintenanceSettings maintenanceSettings() {
        boolean isLocal = location instanceof StorageBackend.Directory || location instanceof StorageBackend.Memory;
        return isLocal ? MaintenanceSettings.ONLY_PROCESS : MaintenanceSettings.USUAL;
    }

    ServerOptions withKafkaPort(int newPort) {
        return new ServerOptions(
                port, newPort, location, advertised, maxTransactionTimeout, maintenanceInterval, logLevel, access);
    }

    ServerOptions withMaxTransactionTimeout(Duration newTimeout) {
        return new ServerOptions(
                port, kafkaPort, location, advertised, newTimeout, maintenanceInterval, logLevel, access);
    }

    ServerOptions withPort(int newPort) {
        return new ServerOptions(
                newPort, kafkaPort, location, advertised, maxTransactionTimeout, maintenanceInterval, logLevel, access);
    }

    ServerOptions withLocation(StorageBackend newLocation) {
        return new ServerOptions(
                port, kafkaPort, newLocation, advertised, maxTransactionTimeout, maintenanceInterval, logLevel, access);
    }

    ServerOptions withMaintenanceInterval(Optional<Duration> newInterval) {
        return new ServerOptions(
                port, kafkaPort, location, advertised, maxTransactionTimeout, newInterval, logLevel, access);
    }

    ServerOptions withAccess(HttpAccessSettings newAccess) {
        return new ServerOptions(
                port, kafkaPort, location, advertised, maxTransactionTimeout, maintenanceInterval, logLevel, newAccess);
    }

    ServerOptions withLogLevel(LogLevel newLevel) {
        return new ServerOptions(
                port, kafkaPort, location, advertised, maxTransactionTimeout, maintenanceInterval, newLevel, access);
    }

    ServerOptions withAdvertised(InetSocketAddress address) {
        return new ServerOptions(
                port,
                kafkaPort,
                location,
                Optional.of(address),
                maxTransactionTimeout,
                maintenanceInterval,
                logLevel,
                access);
    }
}
