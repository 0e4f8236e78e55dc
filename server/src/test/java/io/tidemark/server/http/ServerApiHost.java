package io.tidemark.server.http;

import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.background.Job;
import io.tidemark.api.suite.ApiHost;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.access.Security;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Sends requests over a socket to an HTTP port. */
public final class ServerApiHost implements ApiHost {
    private final HttpCapacity capacity;
    private final List<Job> jobs;
    private final Optional<Security> security;
    private @Nullable HttpRequestDispatcher dispatcher;
    private @Nullable HttpListener listener;

    public ServerApiHost() {
        this(capacityOf(768L << 20, Duration.ofSeconds(1)), List.of());
    }

    ServerApiHost(HttpCapacity capacity, List<Job> jobs) {
        this(capacity, jobs, Optional.empty());
    }

    ServerApiHost(HttpCapacity capacity, List<Job> jobs, Optional<Security> security) {
        this.security = security;
        this.capacity = capacity;
        this.jobs = jobs;
    }

    /** Starts the host with a log in memory, whose cluster is "test". */
    ServerApiHost started() {
        return started(Clock.systemUTC());
    }

    /** @param clock the clock of the routes */
    ServerApiHost started(Clock clock) {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        start(TestDependencies.of(tidemark, InMemoryApiClient.CLUSTER, clock));
        return this;
    }

    @Override
    public void start(HandlerDependencies service) {
        dispatcher = new HttpRequestDispatcher(service, jobs, capacity, SystemEnvironment.create());
        try {
            listener = HttpListener.prepare(0, HttpAccessSettings.LOCAL, dispatcher, security)
                    .listen();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public ApiResponse send(String method, String target, Map<String, String> headers, byte[] body) {
        StringBuilder head =
                new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        head.append("Content-Length: " + body.length + "\r\n\r\n");
        try {
            return parse(new RawHttpClient(url())
                    .send(latin1(head.toString().getBytes(StandardCharsets.UTF_8)) + latin1(body)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static ApiResponse parse(RawHttpClient.RawResponse response) {
        Map<String, String> headers = new TreeMap<>();
        response.text()
                .lines()
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split(": ?", 2))
                .forEach(header -> headers.put(header[0].toLowerCase(Locale.ROOT), header[1]));
        byte[] body = response.body().orElseThrow().getBytes(StandardCharsets.ISO_8859_1);
        return new ApiResponse(response.status().orElseThrow(), headers, Bytes.wrap(body));
    }

    HttpRequestDispatcher dispatcher() {
        return Objects.requireNonNull(dispatcher);
    }

    public URI url() {
        return Objects.requireNonNull(listener).url();
    }

    void tick(int times) {
        for (int i = 0; i < times; i++) {
            Objects.requireNonNull(listener).tick().join();
        }
    }

    void stop(Duration grace) {
        Objects.requireNonNull(listener).stop(grace);
    }

    @Override
    public void close() {
        stop(Duration.ZERO);
    }

    /** Returns the capacity of a server with this heap, on a data directory and without TLS. */
    static HttpCapacity capacityOf(long heapBytes, Duration tick) {
        return HttpCapacity.of(new ServerHeap(heapBytes, ServerHeap.Stores.DIRECTORY, false), tick);
    }
}
