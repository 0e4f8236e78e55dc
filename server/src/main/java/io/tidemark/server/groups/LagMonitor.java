package io.tidemark.server.groups;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.Log;
import io.tidemark.server.groups.GroupLagReader.Lag;
import io.tidemark.server.groups.GroupLagReader.Measurement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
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
    private final GroupLagReader lags;
    private final Clock clock;
    private volatile List<Lag> measured = List.of();
    private Map<Position, CommitProgress> progress = Map.of();

    private record Position(String groupId, TopicPartition partition) {}

    /**
     * A group's committed offset in one partition.
     *
     * @param since when the monitor last saw this offset change, or saw the group without lag
     * @param isReported whether a warning about this partition is already logged
     */
    private record CommitProgress(long committed, Instant since, boolean isReported) {}

    /** Creates the monitor, and registers its lag metric in {@code registry}. */
    public LagMonitor(Admin admin, Log log, Clock clock, PrometheusRegistry registry) {
        this.groups = new ConsumerGroupStateReader(admin);
        this.lags = new GroupLagReader(admin, log.topics(), log.readableRanges());
        this.clock = clock;
        GaugeWithCallback.builder()
                .name("tidemark_consumer_group_lag")
                .help("Records that a consumer group has not read yet")
                .labelNames("group", "topic", "partition")
                .callback(gauge -> measured.forEach(lag -> gauge.call(
                        (double) lag.records(),
                        lag.groupId(),
                        lag.partition().topic(),
                        Integer.toString(lag.partition().partition()))))
                .register(registry);
    }

    /** Measures the lag of all groups once. Leaves out the groups and partitions that cannot be read. */
    @Override
    public void run() {
        try {
            Measurement measurement = lags.measure(groups.ids());
            measured = measurement.lags();
            if (!measurement.failures().isEmpty()) {
                LOG.info(
                        "the lag of some groups or partitions is unknown, count={} first={}",
                        measurement.failures().size(),
                        measurement.failures().get(0).toString());
            }
            warn(newlyStalled(measurement.lags()));
        } catch (ExecutionException e) {
            LOG.debug("the consumer groups cannot be listed", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Lag> newlyStalled(List<Lag> all) {
        Instant now = clock.instant();
        Map<Position, CommitProgress> next = new HashMap<>();
        List<Lag> stalled = new ArrayList<>();
        for (Lag lag : all) {
            Position position = new Position(lag.groupId(), lag.partition());
            CommitProgress before = progress.getOrDefault(position, new CommitProgress(-1, now, false));
            boolean moves = lag.records() == 0 || before.committed() != lag.committed();
            CommitProgress current = moves ? new CommitProgress(lag.committed(), now, false) : before;
            boolean isStalled = Duration.between(current.since(), now).compareTo(STALL_THRESHOLD) >= 0;
            if (isStalled && !current.isReported()) {
                stalled.add(lag);
                current = new CommitProgress(current.committed(), current.since(), true);
            }
            next.put(position, current);
        }
        progress = next;
        return stalled;
    }

    private void warn(List<Lag> stalled) throws InterruptedException {
        Map<String, Map<TopicPartition, MemberDescription>> readers = readers(stalled);
        for (Lag lag : stalled) {
            LOG.warn(
                    "a consumer group is not advancing, group={} partition={} offset={} lag={} member={}",
                    lag.groupId(),
                    lag.partition(),
                    lag.committed(),
                    lag.records(),
                    Optional.ofNullable(readers.get(lag.groupId()))
                            .map(members -> Optional.ofNullable(members.get(lag.partition()))
                                    .map(MemberDescription::clientId)
                                    .orElse("none"))
                            .orElse("unknown"));
        }
    }

    private Map<String, Map<TopicPartition, MemberDescription>> readers(List<Lag> stalled) throws InterruptedException {
        Map<String, Map<TopicPartition, MemberDescription>> readers = new HashMap<>();
        try {
            groups.describe(stalled.stream().map(Lag::groupId).distinct().toList())
                    .forEach((id, group) -> readers.put(id, ConsumerGroupStateReader.readers(group)));
        } catch (ExecutionException e) {
            LOG.debug("the members of stalled groups are unknown", e);
        }
        return readers;
    }
}
