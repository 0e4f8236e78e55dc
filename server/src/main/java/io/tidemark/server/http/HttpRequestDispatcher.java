package io.tidemark.server.http;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.server.lambda.HttpReply;
import io.tidemark.server.lambda.HttpRequest;
import io.tidemark.server.lambda.LambdaInvokeApi;
import io.tidemark.server.lambda.LambdaPayloadLimit;
import io.tidemark.server.lambda.LocalApiGateway;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each fully received HTTP request to its handler. Serves Tidemark's HTTP API, and the local emulation of
 * {@code aws lambda invoke}. Thread-safe.
 *
 * <p>Small requests, large requests and long polls use separate thread pools, so that small requests stay fast.
 */
public final class HttpRequestDispatcher implements AutoCloseable {
    /** Maximum number of fetches that wait for new records. Each one needs a thread, but almost no memory. */
    static final int MAX_LONG_POLLS = 256;

    /** Maximum number of event streams. Each can have some megabytes in memory that its client has not read yet. */
    private static final int MAX_STREAMS = 64;

    static final int SMALL_BODY_BYTES = 64 * 1024;

    private static final int SMALL_THREADS = 64;
    private static final int LARGE_THREADS = 16;

    /** If a client does not read a large response in this time, the server closes the connection. */
    private static final Duration MAX_SEND = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(HttpRequestDispatcher.class);

    private final ThreadPoolExecutor small = threads("http-small", SMALL_THREADS, new LinkedBlockingQueue<>());
    private final ThreadPoolExecutor large = threads("http-large", LARGE_THREADS, new LinkedBlockingQueue<>());
    private final ThreadPoolExecutor longPolls = threads("http-wait", MAX_LONG_POLLS, new SynchronousQueue<>());
    private final LargeRequestConcurrencyLimiter largeCalls;
    private final LambdaInvokeApi invoke;
    private final LocalApiGateway gateway;
    private volatile Function<HttpRequest, Optional<HttpReply>> groups = request -> Optional.empty();
    private final RequestMetrics metrics = new RequestMetrics();
    private final UiAndMonitoringEndpoints pages = new UiAndMonitoringEndpoints(metrics);
    private final AtomicInteger streams = new AtomicInteger();
    private volatile boolean isStopping;

    public HttpRequestDispatcher(
            LargeRequestConcurrencyLimiter largeCalls, LambdaInvokeApi invoke, LocalApiGateway gateway) {
        this.largeCalls = largeCalls;
        this.invoke = invoke;
        this.gateway = gateway;
        // Keep idle threads forever. They then wait for tasks without a timeout, which costs less CPU time.
        small.allowCoreThreadTimeOut(false);
    }

    /** Returns the registry with the metrics for {@code GET /metrics}. */
    public PrometheusRegistry registry() {
        return metrics.registry();
    }

    /** Sets the handler of HTTP requests for consumer groups. The handler must return empty for other requests. */
    public void setGroups(Function<HttpRequest, Optional<HttpReply>> answers) {
        groups = answers;
    }

    private static ThreadPoolExecutor threads(String name, int count, BlockingQueue<Runnable> queue) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(count, count, 30, TimeUnit.SECONDS, queue, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** Answers the request without blocking the caller. Slow work runs on another thread. */
    void handle(HttpRequest request, HttpExchange exchange) {
        Optional<HttpReply> page = pages.answer(request);
        if (page.isPresent()) {
            exchange.send(page.get());
            return;
        }
        if (ServerSentEventStream.isAskedFor(request)) {
            stream(request, exchange);
            return;
        }
        boolean mayWait = mayWait(request);
        try {
            if (mayWait || isLarge(request)) {
                (mayWait ? longPolls : large).execute(() -> handleLarge(request, exchange, mayWait));
            } else {
                small.execute(() -> exchange.send(answer(request)));
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("rejected a request: too many long polls are waiting for records", e);
            exchange.send(busy(MAX_LONG_POLLS, "requests that wait for records"));
        }
    }

    private static HttpReply busy(int limit, String limited) {
        return HttpReply.error(503, "The server is busy: it handles at most " + limit + " " + limited + " at a time")
                .with("Retry-After", "1");
    }

    private void stream(HttpRequest request, HttpExchange exchange) {
        CompletableFuture<?> unused = exchange.ended().thenRun(streams::decrementAndGet);
        if (streams.incrementAndGet() > MAX_STREAMS) {
            exchange.send(busy(MAX_STREAMS, "event streams"));
            return;
        }
        ServerSentEventStream.Server server =
                new ServerSentEventStream.Server(this::answerForStream, large, () -> isStopping);
        large.execute(new ServerSentEventStream(request, exchange, server)::run);
    }

    private HttpReply answerForStream(HttpRequest request) {
        AtomicReference<HttpReply> reply = new AtomicReference<>();
        largeCalls.run(Optional.empty(), () -> reply.set(answer(request)));
        return Objects.requireNonNull(reply.get());
    }

    RequestMetrics metrics() {
        return metrics;
    }

    /** Ends all event streams because the server stops. The streams would never end by themselves. */
    void stopStreams() {
        isStopping = true;
    }

    private static boolean mayWait(HttpRequest request) {
        return request.method().equals("GET")
                && !request.target()
                        .queryParameters()
                        .getOrDefault("max_wait_ms", "0")
                        .equals("0");
    }

    private static boolean isLarge(HttpRequest request) {
        String path = request.target().rawPath();
        return request.body().size() > SMALL_BODY_BYTES
                // A small compressed body can become large when it is decompressed.
                || request.header("content-encoding").isPresent()
                || (request.method().equals("GET") && path.endsWith("/records"))
                || path.startsWith(LambdaInvokeApi.PREFIX);
    }

    /**
     * Handles a request whose response can be large. {@link #largeCalls} limits how many such requests run at once. A
     * request counts toward this limit until its response is sent and no longer needs memory.
     */
    private void handleLarge(HttpRequest request, HttpExchange exchange, boolean mayWait) {
        Optional<BooleanSupplier> isAbandoned =
                mayWait ? Optional.of(() -> exchange.ended().isDone()) : Optional.empty();
        largeCalls.run(isAbandoned, () -> {
            exchange.send(answer(request));
            exchange.ended()
                    .copy()
                    .orTimeout(MAX_SEND.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(timeout -> {
                        exchange.cutOff();
                        return null;
                    })
                    .join();
        });
    }

    private HttpReply answer(HttpRequest request) {
        try {
            Optional<HttpReply> group = groups.apply(request);
            if (group.isPresent()) {
                return group.get().endingWithNewline();
            }
            Optional<HttpReply> invoked = invoke.answer(request);
            if (invoked.isPresent()) {
                return invoked.get();
            }
            if (!LambdaPayloadLimit.admits(request)) {
                return HttpReply.error(413, LambdaPayloadLimit.TOO_LARGE);
            }
            return gateway.answer(request).endingWithNewline();
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", request.method(), request.target().rawPath(), e);
            return HttpReply.error(500, "Internal Server Error");
        }
    }

    @Override
    public void close() {
        small.shutdown();
        large.shutdown();
        longPolls.shutdown();
    }
}
