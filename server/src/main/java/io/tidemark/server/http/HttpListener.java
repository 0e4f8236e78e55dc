package io.tidemark.server.http;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.IcebergErrors;
import io.tidemark.server.access.CertificateFiles;
import io.tidemark.server.access.Security;
import io.tidemark.server.runtime.ServerEnvironment;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server. When it is stopping, it rejects new requests. */
public final class HttpListener {
    /** Wildcard addresses, which listen on all network interfaces. Clients cannot connect to these addresses. */
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::");

    private static final int EVENT_LOOPS = 2;

    /** Maximum number of new connections that wait until the server accepts them. */
    private static final int BACKLOG = 1_024;

    /** Idle timeout of a connection. It must be longer than the 20 seconds that a fetch can wait for new records. */
    private static final Duration MAX_IDLE = Duration.ofSeconds(60);

    /**
     * Hard limit for the request headers: above it, the server closes the connection without a response. It is far
     * above {@link RequestHeaderValidator#MAX_HEAD_BYTES}, so that most oversized requests get an error message.
     */
    private static final int MAX_HEADER_BYTES = 64 * 1024;

    /**
     * Size of a connection's send buffer. The server notices that a client reads only when a part of this buffer has
     * become free. Linux would let it grow to megabytes, and a slow reader would then look like a stalled one.
     */
    private static final int SEND_BUFFER_BYTES = 256 * 1024;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

    private final Vertx vertx;
    private final HttpServer server;
    private final HttpRequestDispatcher requests;
    private final HttpAccessSettings access;
    private final Optional<CertificateFiles> certificate;
    private final Optional<HttpTls> tls;
    private final Optional<HttpLogins> logins;
    private final HttpConnections connections;
    private final Set<HttpExchange> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    private HttpListener(
            int port, HttpAccessSettings access, HttpRequestDispatcher requests, Optional<Security> security) {
        this.access = access;
        this.requests = requests;
        this.certificate = security.map(Security::certificate);
        certificate.ifPresent(requests::checkHealthOf);
        ServerEnvironment environment = requests.environment();
        this.tls = certificate.map(files -> new HttpTls(files, environment.threads("http-handshake")));
        this.logins = security.map(users -> new HttpLogins(users, environment.threads("http-login")));
        this.connections = new HttpConnections(requests.capacity(), tls);
        this.vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(EVENT_LOOPS)
                .setFileSystemOptions(new FileSystemOptions()
                        .setClassPathResolvingEnabled(false)
                        .setFileCachingEnabled(false)));
        this.server = vertx.createHttpServer(new HttpServerOptions()
                        .setHost(access.host())
                        .setPort(port)
                        .setAcceptBacklog(BACKLOG)
                        .setSendBufferSize(SEND_BUFFER_BYTES)
                        .setIdleTimeout((int) MAX_IDLE.toSeconds())
                        .setHttp2ClearTextEnabled(false)
                        .setMaxInitialLineLength(MAX_HEADER_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES))
                .connectionHandler(connections::add)
                .invalidRequestHandler(this::handleInvalid)
                .requestHandler(this::handle);
        scheduleTick();
    }

    /**
     * Does all that the HTTP server needs before {@link #listen}, which then takes no time.
     *
     * @param port 0 for any free port
     * @param security present for TLS, logins and permissions
     * @throws IOException if the port cannot be used
     */
    public static HttpListener prepare(
            int port, HttpAccessSettings access, HttpRequestDispatcher requests, Optional<Security> security)
            throws IOException {
        // This socket does not listen, so no health check can take it for the server.
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getByName(access.host()), port));
        }
        return new HttpListener(port, access, requests, security);
    }

    /**
     * Opens the port. Call this last: a health check takes the open port for a ready server.
     *
     * @throws IOException if the port cannot be used. The caller must still call {@link #stop}.
     */
    public HttpListener listen() throws IOException {
        try {
            server.listen().toCompletionStage().toCompletableFuture().join();
            return this;
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    /** Netty refuses an unknown Transfer-Encoding with an empty 400. {@link RequestHeaderValidator} gives the reason. */
    private void handleInvalid(HttpServerRequest request) {
        if (RequestHeaderValidator.hasUnsupportedEncoding(request)) {
            handle(request);
        } else {
            HttpServerRequest.DEFAULT_INVALID_REQUEST_HANDLER.handle(request);
        }
    }

    private void handle(HttpServerRequest request) {
        if (isStopping) {
            ApiReply reply = IcebergErrors.toReply(
                    PathAndQuery.of(request.uri()).rawPath(), HttpError.unavailable("The server is stopping"));
            request.response()
                    .setStatusCode(reply.status())
                    .putHeader("Connection", "close")
                    .end(reply.body().utf8())
                    .onComplete(_ -> request.connection().close());
            return;
        }
        HttpExchange exchange = new HttpExchange(vertx.getOrCreateContext(), request, requests, access, logins);
        connections.begin(request.connection(), exchange);
        open.add(exchange);
        CompletableFuture<?> _ = exchange.ended().thenRun(() -> open.remove(exchange));
        exchange.start(() -> connections.loggedIn(request.connection()));
    }

    /**
     * Starts the pause before a tick only when the last one is counted. At a fixed rate, a server that was held up would
     * count several ticks at once, and take its own delay for a stall of its clients.
     */
    private void scheduleTick() {
        vertx.setTimer(requests.capacity().tick().toMillis(), _ -> {
            CompletableFuture<?> _ = tick().whenComplete((_, _) -> scheduleTick());
        });
    }

    /** Lets all open requests count the time for which they have waited. The future completes when all have. */
    CompletableFuture<Void> tick() {
        return CompletableFuture.allOf(open.stream().map(HttpExchange::tick).toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the URL for clients. With TLS, its host is a name in the certificate. */
    public URI url() {
        String bound = WILDCARDS.contains(access.host()) ? HttpAccessSettings.LOCAL.host() : access.host();
        String host = certificate
                .flatMap(files -> files.current().hostFor(List.of(bound, "localhost")))
                .orElse(bound);
        String inUrl = host.contains(":") ? "[" + host + "]" : host;
        return URI.create((tls.isPresent() ? "https://" : "http://") + inUrl + ":" + server.actualPort());
    }

    /**
     * Stops the server: 1. Rejects new requests. 2. Waits until running requests have finished, but not longer than
     * {@code grace}. 3. Closes all connections.
     */
    public void stop(Duration grace) {
        isStopping = true;
        open.forEach(HttpExchange::stop);
        CompletableFuture.allOf(open.stream().map(HttpExchange::ended).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, grace.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        // The end of a request can wake this thread before the request leaves the set.
        open.removeIf(exchange -> exchange.ended().isDone());
        if (!open.isEmpty()) {
            LOG.warn("stopping with unfinished requests, waited={} requests={}", grace, open.size());
        }
        requests.close();
        logins.ifPresent(HttpLogins::close);
        tls.ifPresent(HttpTls::close);
        vertx.close()
                .toCompletionStage()
                .toCompletableFuture()
                .completeOnTimeout(null, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
