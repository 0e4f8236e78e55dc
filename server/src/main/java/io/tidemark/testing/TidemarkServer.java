package io.tidemark.testing;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.net.URI;
import java.util.Optional;

/**
 * A Tidemark server inside this JVM, for tests. It keeps its data in memory, and listens on free ports of 127.0.0.1.
 * Each server has its own data, so several can run at the same time. A new group does not wait for more members.
 * Thread-safe.
 */
public final class TidemarkServer implements AutoCloseable {
    private static final ServerOptions OPTIONS =
            ServerOptions.DEFAULT.withLocation(new StorageBackend.Memory()).withWaitsForMembers(false);

    private final ItemAndObjectStores stores;
    private final URI url;
    private final String bootstrapServers;
    private Optional<LocalServer> running;
    private boolean isClosed;

    private TidemarkServer(ItemAndObjectStores stores) throws StartupException {
        LocalServer server = listen(stores, 0, 0);
        this.stores = stores;
        this.url = server.url();
        this.bootstrapServers = server.kafkaAddress();
        this.running = Optional.of(server);
    }

    /**
     * Starts a server without topics, and returns when it is ready.
     *
     * @throws IllegalStateException if it cannot open its ports
     */
    public static TidemarkServer start() {
        try {
            return new TidemarkServer(
                    ItemAndObjectStores.open(OPTIONS.location(), ProductionRuntimeEnvironment.create()));
        } catch (StartupException e) {
            throw new IllegalStateException("Tidemark cannot start: " + e.getMessage(), e);
        }
    }

    /** The stores outlive the server that it starts. */
    private static LocalServer listen(ItemAndObjectStores stores, int port, int kafkaPort) throws StartupException {
        return LocalServer.startOn(
                new ItemAndObjectStores(stores.objects(), stores.items(), Optional.empty(), () -> {}),
                OPTIONS.withPort(port).withKafkaPort(kafkaPort));
    }

    /** Returns the value of {@code bootstrap.servers} for Kafka clients, such as {@code 127.0.0.1:40123}. */
    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** Returns the URL of the web page, such as {@code http://127.0.0.1:40124}. The API is below {@code /v3}. */
    public URI url() {
        return url;
    }

    /**
     * Applies retention and compaction to all topics, as far as their configs allow it now, and waits for the result.
     *
     * @throws IllegalStateException if the server is stopped, or if maintenance fails
     */
    public synchronized void runMaintenance() {
        running.orElseThrow(() -> new IllegalStateException("Maintenance needs a running server, but it is stopped."))
                .runMaintenance();
    }

    /** Closes both ports and all connections, but keeps the data. A second call does nothing. */
    public synchronized void stop() {
        running.ifPresent(LocalServer::close);
        running = Optional.empty();
    }

    /**
     * Stops the server if it runs, and starts it with the same data and ports. Returns when it is ready.
     *
     * @throws IllegalStateException if the server is closed, or if another program has taken a port meanwhile
     */
    public synchronized void restart() {
        if (isClosed) {
            throw new IllegalStateException("close() has dropped the data. For an outage, call stop() instead.");
        }
        stop();
        try {
            running = Optional.of(listen(
                    stores, url.getPort(), URI.create("//" + bootstrapServers).getPort()));
        } catch (StartupException e) {
            throw new IllegalStateException("Tidemark cannot restart: " + e.getMessage(), e);
        }
    }

    /** Stops the server and drops its data. A second call does nothing. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            stop();
            stores.close();
        }
    }
}
