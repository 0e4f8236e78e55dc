package io.tidemark.server.quota;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import io.tidemark.server.quota.QuotaCounter.Throttling;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.network.Session;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ClientSensors;
import org.apache.kafka.server.quota.QuotaType;

/**
 * The counters of one kind of quota. Kafka's manager finds the quota of a client, and who shares it. It would keep any
 * number of counters, so this class drops the least recently used ones. Thread-safe.
 */
public final class QuotaMeter {
    /** An estimate for Kafka's two sensors with all samples, without the names. */
    static final int COUNTER_BYTES = 3_000;

    static final Comparator<Throttled> LATEST_FIRST =
            Comparator.comparing(each -> each.throttling().until(), Comparator.reverseOrder());

    private static final int MAX_REPORTED = 100;
    private static final int MAX_REPORTED_CHARS = 255;
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private final String quota;
    private final QuotaType type;
    private final long maxBytes;
    private final Time time;
    private final Metrics metrics;
    private final ClientQuotaManager manager;
    private final Map<ClientSensors, QuotaCounter> counters = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
    private Map<Map<String, String>, Long> limits = Map.of();
    private long usedBytes;

    /** Clients that were throttled. A name is empty if all users, or all client ids, share the quota. */
    record Throttled(String quota, String user, String clientId, Throttling throttling) {}

    QuotaMeter(String quota, QuotaType type, long maxBytes, Time time) {
        this.quota = quota;
        this.type = type;
        this.maxBytes = maxBytes;
        this.time = time;
        this.metrics = new Metrics(time);
        this.manager = new ClientQuotaManager(new ClientQuotaManagerConfig(), metrics, type, time, "");
        // This ends only its thread for throttled connections. The network thread does that work.
        manager.initiateShutdown();
    }

    /** Returns the counter of a client; empty if no quota applies to it. Reads only memory. */
    public Optional<QuotaCounter> counter(String user, String clientId) {
        return manager.quotasEnabled() && manager.quota(user, clientId).bound() < (double) Long.MAX_VALUE
                ? Optional.of(findOrAdd(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user), clientId))
                : Optional.empty();
    }

    /** Returns whether any client has a quota of this kind. */
    public synchronized boolean hasQuotas() {
        return !limits.isEmpty();
    }

    private synchronized QuotaCounter findOrAdd(KafkaPrincipal user, String clientId) {
        Session session = new Session(user, InetAddress.getLoopbackAddress());
        QuotaCounter counter = counters.computeIfAbsent(manager.getOrCreateQuotaSensors(session, clientId), added -> {
            usedBytes += bytesOf(added);
            return new QuotaCounter(
                    added.quotaSensor(),
                    metrics.metric(metrics.metricName("byte-rate", type.toString(), added.metricTags())),
                    time);
        });
        while (usedBytes > maxBytes) {
            ClientSensors oldest = counters.keySet().iterator().next();
            counters.remove(oldest);
            metrics.removeSensor(oldest.quotaSensor().name());
            metrics.removeSensor(oldest.throttleTimeSensor().name());
            usedBytes -= bytesOf(oldest);
        }
        return counter;
    }

    /** The names are in the tags and in both sensors, with up to two bytes for a character. */
    private static long bytesOf(ClientSensors sensors) {
        return COUNTER_BYTES + 6L * sensors.quotaSensor().name().length();
    }

    /** Puts the stored quotas of this kind in force. The counters keep their bytes. */
    synchronized void use(Map<Map<String, String>, Map<String, Long>> rates) {
        Map<Map<String, String>, Long> next = new HashMap<>();
        rates.forEach((entity, own) -> Optional.ofNullable(own.get(quota)).ifPresent(rate -> next.put(entity, rate)));
        if (next.equals(limits)) {
            return;
        }
        Stream.concat(next.keySet().stream(), limits.keySet().stream())
                .filter(entity -> !next.getOrDefault(entity, 0L).equals(limits.get(entity)))
                .distinct()
                .forEach(entity -> update(entity, Optional.ofNullable(next.get(entity))));
        limits = next;
        manager.updateQuotaMetricConfigs();
        counters.values().forEach(QuotaCounter::followQuota);
    }

    private void update(Map<String, String> entity, Optional<Long> rate) {
        manager.updateQuota(
                Optional.ofNullable(entity.get(USER))
                        .map(name -> name.isEmpty()
                                ? ClientQuotaManager.DEFAULT_USER_ENTITY
                                : new ClientQuotaManager.UserEntity(Sanitizer.sanitize(name))),
                Optional.ofNullable(entity.get(CLIENT_ID))
                        .map(name -> name.isEmpty()
                                ? ClientQuotaManager.DEFAULT_USER_CLIENT_ID
                                : new ClientQuotaManager.ClientIdEntity(name)),
                rate.map(limit -> Quota.upperBound(limit.doubleValue())));
    }

    /** Returns the clients that were throttled in the last hour, the latest first. */
    synchronized List<Throttled> throttled() {
        Instant since = Instant.ofEpochMilli(time.milliseconds()).minus(REPORTED_FOR);
        return counters.entrySet().stream()
                .flatMap(entry -> entry.getValue().throttling().stream()
                        .filter(throttling -> throttling.until().isAfter(since))
                        .map(throttling -> report(entry.getKey().metricTags(), throttling)))
                .sorted(LATEST_FIRST)
                .limit(MAX_REPORTED)
                .toList();
    }

    private Throttled report(Map<String, String> tags, Throttling throttling) {
        String user = Sanitizer.desanitize(tags.getOrDefault(USER, ""));
        return new Throttled(quota, shortened(user), shortened(tags.getOrDefault(CLIENT_ID, "")), throttling);
    }

    private static String shortened(String name) {
        return name.codePointCount(0, name.length()) <= MAX_REPORTED_CHARS
                ? name
                : name.substring(0, name.offsetByCodePoints(0, MAX_REPORTED_CHARS));
    }
}
