package io.tidemark.queue.group;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.NearestName;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The configs of a group, all valid. Immutable. {@link GroupConfigKey} lists them.
 *
 * <p>Kafka's class for this is {@code org.apache.kafka.coordinator.group.GroupConfig}. A test compares the two.
 */
public final class GroupConfig {
    public static final GroupConfig DEFAULTS = new GroupConfig(Map.of());

    private static final Map<GroupConfigKey, GroupConfigKey> HEARTBEAT_OF_SESSION = new TreeMap<>(Map.of(
            GroupConfigKey.CONSUMER_SESSION_TIMEOUT, GroupConfigKey.CONSUMER_HEARTBEAT_INTERVAL,
            GroupConfigKey.SHARE_SESSION_TIMEOUT, GroupConfigKey.SHARE_HEARTBEAT_INTERVAL,
            GroupConfigKey.STREAMS_SESSION_TIMEOUT, GroupConfigKey.STREAMS_HEARTBEAT_INTERVAL));

    private final Map<String, String> overrides;

    private GroupConfig(Map<String, String> overrides) {
        this.overrides = Map.copyOf(overrides);
    }

    /**
     * Returns the configs with these values. Accepts names that this release does not know, because a later release may
     * have stored them. They have no effect, and stay through {@link #altered}.
     */
    public static ResultOrError<GroupConfig> ofStored(Map<String, String> overrides) {
        ResultOrError<GroupConfig> config = ResultOrError.of(new GroupConfig(overrides));
        for (GroupConfigKey key : GroupConfigKey.values()) {
            config = config.then(checked -> checked.normalizing(key));
        }
        return config.then(GroupConfig::consistent);
    }

    /**
     * Returns a copy with all changes, or INVALID_CONFIG if that is not valid. Returns INVALID_REQUEST if the list
     * changes a config twice.
     */
    public ResultOrError<GroupConfig> altered(List<TopicConfigChange> changes) {
        Map<String, String> altered = new HashMap<>(overrides);
        Set<String> names = new HashSet<>();
        for (TopicConfigChange change : changes) {
            if (GroupConfigKey.named(change.name()).isEmpty()) {
                return unknown(change.name());
            }
            if (!names.add(change.name())) {
                return ResultOrError.failure(
                        KafkaError.INVALID_REQUEST,
                        "The config " + change.name() + " appears more than once in the request.");
            }
            if (change instanceof TopicConfigChange.Assign assigned) {
                altered.put(assigned.name(), assigned.value());
            } else {
                altered.remove(change.name());
            }
        }
        return ofStored(altered);
    }

    /** Returns the valid dead-letter topic that these changes name. Whoever makes them must be allowed to write to it. */
    public static Optional<TopicName> deadLetterTopicIn(List<TopicConfigChange> changes) {
        for (TopicConfigChange change : changes) {
            if (change.name().equals(GroupConfigKey.DEAD_LETTER_TOPIC.configName())
                    && DEFAULTS.altered(List.of(change)) instanceof ResultOrError.Success<GroupConfig> valid) {
                return valid.value().deadLetterTopic();
            }
        }
        return Optional.empty();
    }

    /** Returns those of the changes whose config is not set for this group. */
    public List<TopicConfigChange> notSetAmong(List<TopicConfigChange> changes) {
        return changes.stream()
                .filter(change -> !overrides.containsKey(change.name()))
                .toList();
    }

    /** Returns the values that are set for this group, in the form that Kafka's DescribeConfigs returns. */
    public Map<String, String> overrides() {
        return overrides;
    }

    /** Returns the configs to show, by name. One that Kafka lacks is shown only if set: tools copy these lists. */
    public List<GroupConfigKey> described() {
        return Arrays.stream(GroupConfigKey.values())
                .filter(key -> key.isKnownToKafka() || isSet(key))
                .toList();
    }

    public boolean isSet(GroupConfigKey key) {
        return overrides.containsKey(key.configName());
    }

    public String value(GroupConfigKey key) {
        return overrides.getOrDefault(key.configName(), key.defaultValue());
    }

    public Duration lockDuration() {
        return Duration.ofMillis(number(GroupConfigKey.SHARE_RECORD_LOCK_DURATION));
    }

    /** Returns how long a record waits after its first failed delivery. */
    public Duration retryBackoff() {
        return Duration.ofMillis(number(GroupConfigKey.RETRY_BACKOFF));
    }

    public int deliveryCountLimit() {
        return number(GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT);
    }

    /** Returns how many offsets the leases of one partition may cover together. */
    public int maxRecordLocks() {
        return number(GroupConfigKey.SHARE_MAX_RECORD_LOCKS);
    }

    public boolean readsCommitted() {
        return value(GroupConfigKey.SHARE_ISOLATION_LEVEL).equals("read_committed");
    }

    public boolean allowsRenewal() {
        return Boolean.parseBoolean(value(GroupConfigKey.SHARE_RENEW_ENABLE));
    }

    /** Returns the {@link QueueEntry#start} of a queue that is created now, if its creator names none. */
    public long queueStart(Instant now) {
        return StartRule.start(value(GroupConfigKey.SHARE_AUTO_OFFSET_RESET), now);
    }

    public Optional<TopicName> deadLetterTopic() {
        return Optional.of(value(GroupConfigKey.DEAD_LETTER_TOPIC))
                .filter(name -> !name.isEmpty())
                .map(TopicName::new);
    }

    /** Returns whether a dead letter has the content of its record, and not only the headers that name it. */
    public boolean copiesDeadRecords() {
        return Boolean.parseBoolean(value(GroupConfigKey.DEAD_LETTER_COPY));
    }

    private int number(GroupConfigKey key) {
        return Integer.parseInt(value(key));
    }

    private ResultOrError<GroupConfig> normalizing(GroupConfigKey key) {
        if (!isSet(key)) {
            return ResultOrError.of(this);
        }
        return key.type().check(key.configName(), value(key)).map(normal -> {
            Map<String, String> normalized = new HashMap<>(overrides);
            normalized.put(key.configName(), normal);
            return new GroupConfig(normalized);
        });
    }

    private ResultOrError<GroupConfig> consistent() {
        for (Map.Entry<GroupConfigKey, GroupConfigKey> pair : HEARTBEAT_OF_SESSION.entrySet()) {
            GroupConfigKey session = pair.getKey();
            GroupConfigKey heartbeat = pair.getValue();
            if (number(session) <= number(heartbeat)) {
                return ResultOrError.failure(
                        KafkaError.INVALID_CONFIG,
                        "%s (%s) must be greater than %s (%s)."
                                .formatted(
                                        session.configName(),
                                        value(session),
                                        heartbeat.configName(),
                                        value(heartbeat)));
            }
        }
        return ResultOrError.of(this);
    }

    private static ResultOrError<GroupConfig> unknown(String name) {
        List<String> known = Arrays.stream(GroupConfigKey.values())
                .map(GroupConfigKey::configName)
                .toList();
        return ResultOrError.failure(
                KafkaError.INVALID_CONFIG,
                "Unknown group config '" + ConfigType.shown(name) + "'." + NearestName.hint(name, known)
                        + " Known configs are: " + String.join(", ", known) + ".");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupConfig config && overrides.equals(config.overrides);
    }

    @Override
    public int hashCode() {
        return overrides.hashCode();
    }

    @Override
    public String toString() {
        return new TreeMap<>(overrides).toString();
    }
}
