package io.tidemark.server.groups;

import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.server.groups.ConsumerGroupStateReader.Lag;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the lag of consumer groups. Logs a warning if a group has not committed a new offset for some time, although
 * there are new records. Thread-safe.
 */
public final class LagMonitor implements Runnable {
    /** How long a lagging group may go without committing a new offset before a warning is logged. */
    static final Duration STALL_THRESHOLD = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(LagMonitor.class);

    private final ConsumerGroupStateReader groups;
    private final Clock clock;
    private final Gauge metric;
    private Map<Position, CommitProgress> progress = Map.of();

    private record GroupLag(String groupId, Lag lag) {}

    private record Position(String groupId, TopicPartition partition) {}

    /**
     * A group's committed offset in one partition.
     *
     * @param since when the monitor last saw this offset change, or saw the group without lag
     * @param isReported whether a warning about this partition is already logged
     */
    private record CommitProgress(long committed, Instant since, boolean isReported) {}

    /** Creates the monitor, and registers its lag metric in {@code registry}. */
    public LagMonitor(Admin admin, Clock clock, PrometheusRegistry registry) {
        this.groups = new ConsumerGroupStateReader(admin);
        this.clock = clock;
        this.metric = Gauge.builder()
                .name("tidemark_consumer_group_lag")
                .help("Records that a group has not read")
                .labelNames("group", "topic", "partition")
                .register(registry);
    }

    /** Measures the lag of all groups once. */
    @Override
    public void run() {
        try {
            List<GroupLag> measured = new ArrayList<>();
            for (ConsumerGroupDescription group : groups.describe(groups.ids()).values()) {
                groups.lags(group).forEach(lag -> measured.add(new GroupLag(group.groupId(), lag)));
            }
            update(measured);
            report(measured);
        } catch (ExecutionException e) {
            LOG.debug("the lag of consumer groups cannot be measured", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void update(List<GroupLag> measured) {
        metric.clear();
        for (GroupLag each : measured) {
            TopicPartition partition = each.lag().partition();
            metric.labelValues(each.groupId(), partition.topic(), Integer.toString(partition.partition()))
                    .set((double) each.lag().records());
        }
    }

    private synchronized void report(List<GroupLag> measured) {
        Instant now = clock.instant();
        Map<Position, CommitProgress> next = new HashMap<>();
        for (GroupLag each : measured) {
            Lag lag = each.lag();
            Position position = new Position(each.groupId(), lag.partition());
            CommitProgress before = progress.getOrDefault(position, new CommitProgress(-1, now, false));
            boolean moves = lag.records() == 0 || before.committed() != lag.committed();
            CommitProgress current = moves ? new CommitProgress(lag.committed(), now, false) : before;
            boolean isStalled = Duration.between(current.since(), now).compareTo(STALL_THRESHOLD) >= 0;
            if (isStalled && !current.isReported()) {
                LOG.warn(
                        "a consumer group is not advancing, group={} partition={} offset={} lag={} member={}",
                        each.groupId(),
                        lag.partition(),
                        lag.committed(),
                        lag.records(),
                        lag.member().map(member -> member.clientId()).orElse("none"));
                current = new CommitProgress(current.committed(), current.since(), true);
            }
            next.put(position, current);
        }
        progress = next;
    }
}
