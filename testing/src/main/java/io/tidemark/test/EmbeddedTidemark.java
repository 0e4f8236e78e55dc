package io.tidemark.test;

import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * A Tidemark server inside this JVM that shares no library with your tests. It keeps its own data in memory, and listens
 * on free ports of 127.0.0.1. A new group does not wait for more members. Thread-safe.
 */
public final class EmbeddedTidemark implements AutoCloseable {
    private static final String SERVER_CLASS = "io.tidemark.testing.TidemarkServer";

    private final Object server;

    private EmbeddedTidemark(Object server) {
        this.server = server;
    }

    /**
     * Starts a server without topics, and returns when it is ready.
     *
     * @throws IllegalStateException if it cannot unpack its libraries, or open its ports
     */
    public static EmbeddedTidemark start() {
        return new EmbeddedTidemark(call(null, "start"));
    }

    /** Returns the value of {@code bootstrap.servers} for Kafka clients, such as {@code 127.0.0.1:40123}. */
    public String bootstrapServers() {
        return (String) call(server, "bootstrapServers");
    }

    /** Returns the URL of the web page, such as {@code http://127.0.0.1:40124}. The API is below {@code /v3}. */
    public URI url() {
        return (URI) call(server, "url");
    }

    /**
     * Applies retention and compaction to all topics, as far as their configs allow it now, and waits for the result.
     *
     * @throws IllegalStateException if the server is stopped, or if maintenance fails
     */
    public void runMaintenance() {
        call(server, "runMaintenance");
    }

    /** Closes both ports and all connections, but keeps the data. A second call does nothing. */
    public void stop() {
        call(server, "stop");
    }

    /**
     * Stops the server if it runs, and starts it with the same data and ports. Returns when it is ready.
     *
     * @throws IllegalStateException if the server is closed, or if another program has taken a port meanwhile
     */
    public void restart() {
        call(server, "restart");
    }

    /** Stops the server and drops its data. A second call does nothing. */
    @Override
    public void close() {
        call(server, "close");
    }

    /** Kafka and Vert.x find classes through the loader of the thread, which the server's threads inherit. */
    private static Object call(@Nullable Object target, String method) {
        ClassLoader loader = ServerLibraries.loader();
        Thread thread = Thread.currentThread();
        ClassLoader ofCaller = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return loader.loadClass(SERVER_CLASS).getMethod(method).invoke(target);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The jar of tidemark-test is damaged. Install it again.", e);
        } finally {
            thread.setContextClassLoader(ofCaller);
        }
    }
}
