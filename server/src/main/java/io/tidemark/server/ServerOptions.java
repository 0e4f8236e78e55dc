package io.tidemark.server;

import io.tidemark.TidemarkSettings;
import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.StoreLimitVariables;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.http.HttpAccessSettings;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.topic.TopicDefaults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Options of the server.
 *
 * @param port the port for the HTTP API; 0 for any free port
 * @param kafkaPort the port for Kafka clients; 0 for any free port; absent if the user has not chosen one
 * @param advertised the Kafka address to advertise, like {@code advertised.listeners}; defaults to the bind address
 * @param bootstrapAddress a name that leads to any running server of these stores
 * @param rack the zone of this server, which Kafka clients see as its rack
 * @param maxTransactionTimeout longest timeout that a producer can request for its transactions
 * @param maintenanceInterval time between two maintenance runs; absent if maintenance never runs
 * @param commitInterval how long the requests of Kafka producers are collected for one write; absent for the default
 * @param maxEarlyFlushes how many more writes Kafka clients may cause in a commit interval; absent for no limit
 * @param topicDefaults what a new topic gets on either port if its creator does not choose
 * @param createsTopics false if a topic is never created just because a Kafka client uses its name
 * @param security turns on TLS, logins and ACLs for both ports
 * @param isOpenToAll true if other machines may connect without a login
 * @param paysForQueueLag true if the lag of queues is measured even where that costs money
 * @param waitsForMembers false if a new group begins with its first member, and does not wait for more
 */
public record ServerOptions(
        int port,
        OptionalInt kafkaPort,
        StorageBackend location,
        Optional<InetSocketAddress> advertised,
        Optional<InetSocketAddress> bootstrapAddress,
        Optional<String> rack,
        Duration maxTransactionTimeout,
        Optional<Duration> maintenanceInterval,
        Optional<Duration> commitInterval,
        OptionalInt maxEarlyFlushes,
        LogLevel logLevel,
        HttpAccessSettings access,
        TopicDefaults topicDefaults,
        boolean createsTopics,
        Optional<SecurityOptions> security,
        boolean isOpenToAll,
        boolean paysForQueueLag,
        boolean waitsForMembers) {
    private static final Duration COMMIT_INTERVAL_ON_AWS = Duration.ofMillis(250);

    public static final ServerOptions DEFAULT = new ServerOptions(
            8080,
            OptionalInt.empty(),
            new StorageBackend.Directory(StorageBackend.DEFAULT_DIRECTORY),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            TidemarkSettings.DEFAULT.maxTransactionTimeout(),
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
            true);

    /**
     * Returns the settings for Kafka clients. Automatic topic creation is off if the data is on AWS, so that a
     * misspelled name cannot add a topic to a shared deployment.
     */
    public BrokerSettings brokerSettings() {
        return new BrokerSettings(
                createsTopics && !(location instanceof StorageBackend.Aws),
                maxTransactionTimeout,
                waitsForMembers
                        ? Map.of()
                        : Map.of(
                                "group.initial.rebalance.delay.ms",
                                "0",
                                "group.streams.initial.rebalance.delay.ms",
                                "0"),
                hasLocalStores(),
                advertised,
                bootstrapAddress,
                rack);
    }

    /** Returns whether only this machine can reach the server. */
    public boolean isForThisMachineOnly() {
        return isLoopback(new InetSocketAddress(access.host(), port));
    }

    /** Returns whether the server tells Kafka clients an address that is meant for other machines. */
    public boolean isAdvertisedToOtherMachines() {
        return advertised.filter(address -> !isLoopback(address)).isPresent();
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return Optional.ofNullable(new InetSocketAddress(address.getHostString(), 0).getAddress())
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
    }

    /**
     * Returns the settings for maintenance. With a local directory or in-memory stores, unused data is deleted sooner
     * than on AWS, because no other process can be reading it.
     *
     * @throws StartupException if a variable for the table's capacity is wrong
     */
    MaintenanceSettings maintenanceSettings(Map<String, String> variables) throws StartupException {
        try {
            return hasLocalStores()
                    ? MaintenanceSettings.ONLY_PROCESS
                    : StoreLimitVariables.withCapacity(MaintenanceSettings.USUAL, new EnvironmentVariables(variables));
        } catch (IllegalArgumentException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }

    boolean hasLocalStores() {
        return location instanceof StorageBackend.Directory || location instanceof StorageBackend.Memory;
    }

    /** Returns how this server divides its heap. */
    ServerHeap heap(boolean hasTls) {
        if (location instanceof StorageBackend.Memory) {
            return ServerHeap.ofThisProcess(ServerHeap.Stores.MEMORY, hasTls);
        }
        return ServerHeap.ofThisProcess(
                location instanceof StorageBackend.Directory ? ServerHeap.Stores.DIRECTORY : ServerHeap.Stores.AWS,
                hasTls);
    }

    /** Returns the chosen commit interval, or the default. Writes to a local store cost nothing, so they do not wait. */
    public Duration commitIntervalOrDefault() {
        return commitInterval.orElse(hasLocalStores() ? Duration.ZERO : COMMIT_INTERVAL_ON_AWS);
    }

    /** Returns whether the server measures the lag of queues. On AWS, a queue that nobody polls is free by default. */
    public boolean measuresQueueLag() {
        return hasLocalStores() || paysForQueueLag;
    }

    public ServerOptions withPort(int value) {
        return with(copy -> copy.port = value);
    }

    public ServerOptions withKafkaPort(int value) {
        return with(copy -> copy.kafkaPort = OptionalInt.of(value));
    }

    public ServerOptions withLocation(StorageBackend value) {
        return with(copy -> copy.location = value);
    }

    public ServerOptions withAdvertised(InetSocketAddress value) {
        return with(copy -> copy.advertised = Optional.of(value));
    }

    public ServerOptions withBootstrapAddress(InetSocketAddress value) {
        return with(copy -> copy.bootstrapAddress = Optional.of(value));
    }

    public ServerOptions withRack(String value) {
        return with(copy -> copy.rack = Optional.of(value));
    }

    public ServerOptions withMaxTransactionTimeout(Duration value) {
        return with(copy -> copy.maxTransactionTimeout = value);
    }

    public ServerOptions withMaintenanceInterval(Optional<Duration> value) {
        return with(copy -> copy.maintenanceInterval = value);
    }

    public ServerOptions withCommitInterval(Duration value) {
        return with(copy -> copy.commitInterval = Optional.of(value));
    }

    public ServerOptions withMaxEarlyFlushes(int value) {
        return with(copy -> copy.maxEarlyFlushes = OptionalInt.of(value));
    }

    public ServerOptions withLogLevel(LogLevel value) {
        return with(copy -> copy.logLevel = value);
    }

    public ServerOptions withAccess(HttpAccessSettings value) {
        return with(copy -> copy.access = value);
    }

    public ServerOptions withTopicDefaults(TopicDefaults value) {
        return with(copy -> copy.topicDefaults = value);
    }

    public ServerOptions withCreatesTopics(boolean value) {
        return with(copy -> copy.createsTopics = value);
    }

    public ServerOptions withSecurity(SecurityOptions value) {
        return with(copy -> copy.security = Optional.of(value));
    }

    public ServerOptions withOpenToAll(boolean value) {
        return with(copy -> copy.isOpenToAll = value);
    }

    public ServerOptions withPaysForQueueLag(boolean value) {
        return with(copy -> copy.paysForQueueLag = value);
    }

    public ServerOptions withWaitsForMembers(boolean value) {
        return with(copy -> copy.waitsForMembers = value);
    }

    private ServerOptions with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new ServerOptions(
                copy.port,
                copy.kafkaPort,
                copy.location,
                copy.advertised,
                copy.bootstrapAddress,
                copy.rack,
                copy.maxTransactionTimeout,
                copy.maintenanceInterval,
                copy.commitInterval,
                copy.maxEarlyFlushes,
                copy.logLevel,
                copy.access,
                copy.topicDefaults,
                copy.createsTopics,
                copy.security,
                copy.isOpenToAll,
                copy.paysForQueueLag,
                copy.waitsForMembers);
    }

    /** A copy of the options that can be changed. */
    private final class Copy {
        int port = port();
        OptionalInt kafkaPort = kafkaPort();
        StorageBackend location = location();
        Optional<InetSocketAddress> advertised = advertised();
        Optional<InetSocketAddress> bootstrapAddress = bootstrapAddress();
        Optional<String> rack = rack();
        Duration maxTransactionTimeout = maxTransactionTimeout();
        Optional<Duration> maintenanceInterval = maintenanceInterval();
        Optional<Duration> commitInterval = commitInterval();
        OptionalInt maxEarlyFlushes = maxEarlyFlushes();
        LogLevel logLevel = logLevel();
        HttpAccessSettings access = access();
        TopicDefaults topicDefaults = topicDefaults();
        boolean createsTopics = createsTopics();
        Optional<SecurityOptions> security = security();
        boolean isOpenToAll = isOpenToAll();
        boolean paysForQueueLag = paysForQueueLag();
        boolean waitsForMembers = waitsForMembers();
    }
}
