package io.tidemark.testing;

import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A Tidemark server inside this JVM, for tests. It keeps its data in memory, and listens on free ports of 127.0.0.1.
 * Each server has its own data, so several can run at the same time. Thread-safe.
 */
public final class TidemarkServer implements AutoCloseable {
    private final LocalServer server;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private TidemarkServer(LocalServer server) {
        this.server = server;
    }

    /**
     * Starts a server without topics, and returns when it is ready.
     *
     * @throws IllegalStateException if it cannot open its ports
     */
    public static TidemarkServer start() {
        ServerOptions options =
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory());
        try {
            return new TidemarkServer(LocalServer.start(options));
        } catch (StartupException e) {
            throw new IllegalStateException("Tidemark cannot start: " + e.getMessage(), e);
        }
    }

    /** Returns the value of {@code bootstrap.servers} for Kafka clients, such as {@code 127.0.0.1:40123}. */
    public String bootstrapServers() {
        return server.kafkaAddress();
    }

    /** Returns the URL of the web page, such as {@code http://127.0.0.1:40124}. The API is below {@code /v3}. */
    public URI url() {
        return server.url();
    }

    /** Stops the server and drops its data. A second call does nothing. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            server.close();
        }
    }
}
