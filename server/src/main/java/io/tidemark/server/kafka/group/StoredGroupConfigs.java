package io.tidemark.server.kafka.group;

import io.tidemark.admin.GroupStore;
import io.tidemark.queue.group.Group;
import io.tidemark.queue.group.GroupId;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives Kafka's coordinator the stored configs of each group. They stay in the cache of {@link GroupStore}, because the
 * map of Kafka's class has no limit. Thread-safe.
 */
final class StoredGroupConfigs extends GroupConfigManager {
    /** A failing store may answer slowly. So after a failure, heartbeats go on without it for this time. */
    static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(StoredGroupConfigs.class);

    private final GroupStore groups;
    private final LongSupplier nanoTime;
    private volatile long pauseEndNanos;

    StoredGroupConfigs(GroupStore groups, GroupCoordinatorConfig settings, LongSupplier nanoTime) {
        super(settings, ShareGroupConfig.fromProps(Map.of()));
        this.groups = groups;
        this.nanoTime = nanoTime;
        this.pauseEndNanos = nanoTime.getAsLong();
    }

    /**
     * Reads what the coordinator needs for a heartbeat, so that its own thread does not wait. A member that joins gets
     * the newest configs. The others keep the known ones while the store fails.
     *
     * @throws StoreUnavailableException if the store fails, and no known configs will do
     */
    void prepareHeartbeat(String groupId, int memberEpoch) {
        if (!GroupId.isValid(groupId)) {
            return;
        }
        GroupId id = new GroupId(groupId);
        if (memberEpoch == 0 || groups.lastSeen(id).isEmpty()) {
            var _ = groups.fresh(id);
        } else {
            var _ = tryRecent(id);
        }
    }

    /** Reads a group that no heartbeat has prepared. The coordinator asks for it to set the timers of loaded members. */
    @Override
    public Optional<GroupConfig> groupConfig(String groupId) {
        return Optional.of(groupId)
                .filter(GroupId::isValid)
                .map(GroupId::new)
                .flatMap(id -> groups.lastSeen(id).or(() -> tryRecent(id)))
                .map(group -> group.config().overrides())
                .filter(overrides -> !overrides.isEmpty())
                .map(GroupConfig::new);
    }

    private Optional<Group> tryRecent(GroupId id) {
        if (nanoTime.getAsLong() - pauseEndNanos < 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(groups.recent(id));
        } catch (StoreUnavailableException e) {
            pauseEndNanos = nanoTime.getAsLong() + PAUSE_AFTER_FAILURE.toNanos();
            LOG.warn("cannot read the group configs: {}", e.getMessage());
        } catch (UnreadableDataException e) {
            LOG.error("cannot read the configs of a group", e);
        }
        return Optional.empty();
    }
}
