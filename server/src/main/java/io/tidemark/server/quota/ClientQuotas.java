package io.tidemark.server.quota;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.api.invocation.Change;
import io.tidemark.cluster.access.QuotaStore;
import io.tidemark.server.quota.QuotaMeter.Throttled;
import io.tidemark.server.runtime.ServerEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.QuotaType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's copy of the stored quotas, and its counters. Only traffic makes it read the store again. Thread-safe. */
public final class ClientQuotas {
    public static final String PRODUCER_RATE = "producer_byte_rate";
    public static final String CONSUMER_RATE = "consumer_byte_rate";
    public static final List<String> NAMES = List.of(PRODUCER_RATE, CONSUMER_RATE);

    /** From this age on, traffic starts a read in the background. */
    static final Duration REFRESH_AFTER = Duration.ofSeconds(10);

    /** From this age on, bytes are counted only after that read. */
    static final Duration MAX_AGE = Duration.ofSeconds(20);

    /** A slower store does not hold up clients. The known quotas then stay in force. */
    static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final CompletableFuture<Boolean> AT_ONCE = CompletableFuture.completedFuture(true);
    private static final Logger LOG = LoggerFactory.getLogger(ClientQuotas.class);

    private final QuotaStore store;
    private final boolean isAlone;
    private final Executor workers;
    private final ServerEnvironment environment;
    private final QuotaMeter writes;
    private final QuotaMeter reads;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile CompletableFuture<Boolean> refresh = AT_ONCE;
    private volatile long checkedNanos;
    private volatile boolean isLoaded;

    /**
     * Loads the quotas. If that fails, there are none until a later read succeeds.
     *
     * @param isAlone whether no other process can change the store
     * @param maxBytes the memory for all counters
     */
    public ClientQuotas(
            QuotaStore store, boolean isAlone, long maxBytes, Executor workers, ServerEnvironment environment) {
        this.store = store;
        this.isAlone = isAlone;
        this.workers = workers;
        this.environment = environment;
        this.writes = new QuotaMeter(PRODUCER_RATE, QuotaType.PRODUCE, maxBytes / 2, environment.kafkaTime());
        this.reads = new QuotaMeter(CONSUMER_RATE, QuotaType.FETCH, maxBytes / 2, environment.kafkaTime());
        refresh();
    }

    public QuotaMeter writes() {
        return writes;
    }

    public QuotaMeter reads() {
        return reads;
    }

    /** Notes traffic, and returns a future that completes when its bytes can be counted. It never fails. */
    public CompletableFuture<?> whenCurrent() {
        long ageNanos = environment.nanoTime() - checkedNanos;
        if (ageNanos < REFRESH_AFTER.toNanos() || (isAlone && isLoaded)) {
            return AT_ONCE;
        }
        if (isRefreshing.compareAndSet(false, true)) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            refresh = environment.completeOnTimeout(done, false, MAX_WAIT);
            workers.execute(() -> {
                refresh();
                done.complete(true);
            });
        }
        return ageNanos < MAX_AGE.toNanos() ? AT_ONCE : refresh;
    }

    private void refresh() {
        try {
            load();
        } catch (RuntimeException e) {
            LOG.warn("cannot read the quotas, so the last known quotas still apply: {}", e.getMessage());
        } finally {
            checkedNanos = environment.nanoTime();
            isRefreshing.set(false);
        }
    }

    /** Reads the rates of each entity from the store, and puts them in force. */
    public synchronized Map<Map<String, String>, Map<String, Long>> load() {
        return use(store.load());
    }

    /** Changes the stored quotas. The change is in force on this server when the call returns. */
    public synchronized void alter(List<QuotaStore.Alteration> alterations) {
        // A write that fails may still be stored.
        isLoaded = false;
        use(store.alter(alterations));
    }

    private Map<Map<String, String>, Map<String, Long>> use(Map<Map<String, String>, Map<String, Long>> rates) {
        writes.use(rates);
        reads.use(rates);
        isLoaded = true;
        return rates;
    }

    /** Returns the fields of an alteration for the change log. */
    public static Change describe(QuotaStore.Alteration alteration) {
        Map<String, String> names = new TreeMap<>(alteration.entity());
        names.replaceAll((_, name) -> name.isEmpty() ? "<default>" : name);
        return Change.WITHOUT_FIELDS
                .withOptional("name", Optional.ofNullable(names.get(ClientQuotaEntity.USER)))
                .withOptional("client_id", Optional.ofNullable(names.get(ClientQuotaEntity.CLIENT_ID)))
                .withPairs(
                        "quotas",
                        new TreeMap<>(alteration.rates()).entrySet(),
                        Map.Entry::getKey,
                        rate -> rate.getValue().map(String::valueOf).orElse("DELETE"));
    }

    Stream<Throttled> throttled() {
        return Stream.concat(writes.throttled().stream(), reads.throttled().stream())
                .sorted(QuotaMeter.LATEST_FIRST);
    }

    public void addMetricsTo(PrometheusRegistry registry) {
        CounterWithCallback.builder()
                .name("tidemark_throttled_seconds_total")
                .help("Time for which a quota has throttled the clients that share it")
                .labelNames("quota", "user", "client_id")
                // Long names can be equal after they were shortened.
                .callback(counter -> throttled()
                        .collect(Collectors.groupingBy(
                                each -> List.of(each.quota(), each.user(), each.clientId()),
                                Collectors.summingLong(each -> each.throttling().totalMs())))
                        .forEach((labels, ms) -> counter.call(ms / 1_000.0, labels.toArray(String[]::new))))
                .register(registry);
    }
}
