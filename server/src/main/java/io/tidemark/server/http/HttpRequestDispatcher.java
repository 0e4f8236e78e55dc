package io.tidemark.server.http;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.api.ApiFactory;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.background.Job;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.RequestHead;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.server.access.CertificateFiles;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.quota.ClientQuotas;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerHeap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * What all HTTP requests of a server share: the API, its threads, and the limits. Small and large requests have
 * separate threads, so that small requests stay fast. Thread-safe.
 */
public final class HttpRequestDispatcher implements AutoCloseable {
    /** Maximum number of fetches that wait for new records. */
    static final int MAX_LONG_POLLS = 256;

    static final int MAX_STREAMS = 64;
    private static final int SMALL_THREADS = 64;

    /** How long a request may take. HTTP functions have the same timeout on Lambda. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(25);

    private final HttpApi api;
    private final InvocationRunner invocations;
    private final HttpCapacity capacity;
    private final ServerEnvironment environment;
    private final RequestMetrics metrics = new RequestMetrics();
    private final WaitingRequests longPolls = new WaitingRequests(MAX_LONG_POLLS);
    private final WaitingRequests streams = new WaitingRequests(MAX_STREAMS);

    // Each task in the queues of these threads holds a share of a memory budget, which limits the queues.
    private final ExecutorService small;
    private final ExecutorService large;

    private final CpuLimit smallCpu = new CpuLimit(SMALL_THREADS / 4);
    private final CpuLimit largeCpu;

    /** The splits of reads wait here, each for one unit. So they leave half of the large threads to other requests. */
    private final MemoryQueue splitPermits;

    /** A reader on a slow line leaves many replies unsent. So those of splits get only half of the memory for replies. */
    private final MemoryQueue splitReplies;

    /** @param jobs the jobs that the Invoke route can start */
    public HttpRequestDispatcher(
            HandlerDependencies service, List<Job> jobs, ServerHeap heap, ServerEnvironment environment) {
        this(service, jobs, HttpCapacity.of(heap, Duration.ofSeconds(1)), environment);
    }

    HttpRequestDispatcher(
            HandlerDependencies service, List<Job> jobs, HttpCapacity capacity, ServerEnvironment environment) {
        this.api = ApiFactory.forServer(service);
        this.invocations = service.invocations();
        this.capacity = capacity;
        this.environment = environment;
        this.small = Executors.newFixedThreadPool(SMALL_THREADS, environment.threads("http-small"));
        this.large = Executors.newFixedThreadPool(capacity.largeThreads(), environment.threads("http-large"));
        this.largeCpu = new CpuLimit(Math.max(1, capacity.largeThreads() * 3 / 4));
        int permits = Math.min(Runtime.getRuntime().availableProcessors(), capacity.largeThreads() / 2);
        this.splitPermits = MemoryQueue.gate(Math.max(1, permits));
        this.splitReplies = MemoryQueue.gate(capacity.replies().budget().limitBytes() / 2);
        api.add(new UiAndMonitoringEndpoints(metrics).byId()).add(new LambdaInvokeApi(api, jobs).byId());
    }

    /** Returns the registry with the metrics for {@code GET /metrics}. */
    public PrometheusRegistry registry() {
        return metrics.registry();
    }

    /** Returns the budgets that count the memory of the HTTP port. */
    public List<MemoryBudget> budgets() {
        return capacity.budgets();
    }

    /** Adds the handlers of routes whose part of the server starts later, by operation id. */
    public void add(Map<String, RouteHandler> handlers) {
        api.add(handlers);
    }

    public void countTrafficIn(TrafficMetrics traffic, ClientQuotas quotas) {
        new HttpTraffic(traffic).addTo(api);
        new HttpQuotas(quotas, environment).addTo(api);
    }

    /** Lets {@code /healthz} fail while the certificate has expired. Most health checks do not look at it themselves. */
    void checkHealthOf(CertificateFiles certificate) {
        api.decorate(
                route -> route.operationId().equals("getHealth"),
                healthy -> request -> certificate.hasExpired()
                        ? HttpError.unavailable("The server's certificate has expired. Renew it.")
                                .toReply()
                        : healthy.answer(request));
    }

    ApiReply answer(RequestHead head, Bytes body, Caller caller) {
        CallContext call = new CallContext(head.id(), caller, TIME_LIMIT);
        return invocations.run("http", call, invocation -> api.answer(head, () -> body, invocation));
    }

    MemoryQueue splitReplies() {
        return splitReplies;
    }

    MemoryQueue splitPermits() {
        return splitPermits;
    }

    /**
     * Works like {@link #work} for a request that holds one of the {@link #splitPermits}. It takes no permit of a long
     * write.
     */
    CompletableFuture<ApiReply> workOnSplit(Supplier<ApiReply> answer) {
        return CompletableFuture.supplyAsync(() -> CpuLimit.UNSHARED.call(answer), large);
    }

    /** Makes a reply on a worker thread, with a budget of CPU time. */
    CompletableFuture<ApiReply> work(boolean isLarge, Supplier<ApiReply> answer) {
        CpuLimit cpu = isLarge ? largeCpu : smallCpu;
        return CompletableFuture.supplyAsync(() -> cpu.call(answer), isLarge ? large : small);
    }

    /** Returns the event streams, or the long polls. */
    WaitingRequests waiting(boolean isStream) {
        return isStream ? streams : longPolls;
    }

    HttpCapacity capacity() {
        return capacity;
    }

    ServerEnvironment environment() {
        return environment;
    }

    RequestMetrics metrics() {
        return metrics;
    }

    @Override
    public void close() {
        small.shutdown();
        large.shutdown();
    }
}
