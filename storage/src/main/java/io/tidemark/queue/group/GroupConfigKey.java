package io.tidemark.queue.group;

import io.tidemark.topic.ConfigType;
import io.tidemark.topic.ConfigType.Choice;
import io.tidemark.topic.ConfigType.Flag;
import io.tidemark.topic.ConfigType.Names;
import io.tidemark.topic.ConfigType.WholeNumber;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The configs of a group, with Kafka's names and defaults.
 *
 * <p>In Kafka, settings of the broker limit most values. Here the limits are fixed, and include all that a broker allows
 * by default.
 */
public enum GroupConfigKey {
    CONSUMER_ASSIGNMENT_INTERVAL("consumer.assignment.interval.ms", Limits.ASSIGNMENT_INTERVAL, "1000"),
    CONSUMER_HEARTBEAT_INTERVAL("consumer.heartbeat.interval.ms", Limits.HEARTBEAT_INTERVAL, "5000"),
    CONSUMER_SESSION_TIMEOUT("consumer.session.timeout.ms", Limits.SESSION_TIMEOUT, "45000"),
    DEAD_LETTER_COPY("errors.deadletterqueue.copy.record.enable", new Flag(), "false"),
    DEAD_LETTER_TOPIC("errors.deadletterqueue.topic.name", new DeadLetterTopicType(), ""),
    SHARE_ASSIGNMENT_INTERVAL("share.assignment.interval.ms", Limits.ASSIGNMENT_INTERVAL, "1000"),
    SHARE_AUTO_OFFSET_RESET("share.auto.offset.reset", new StartRule(), "latest"),
    SHARE_DELIVERY_COUNT_LIMIT("share.delivery.count.limit", new WholeNumber(2, 10), "5"),
    SHARE_HEARTBEAT_INTERVAL("share.heartbeat.interval.ms", Limits.HEARTBEAT_INTERVAL, "5000"),
    SHARE_ISOLATION_LEVEL(
            "share.isolation.level", new Choice(List.of("read_committed", "read_uncommitted")), "read_uncommitted"),
    SHARE_MAX_RECORD_LOCKS("share.partition.max.record.locks", new WholeNumber(100, 4_000), "2000"),
    SHARE_RECORD_LOCK_DURATION("share.record.lock.duration.ms", new WholeNumber(1_000, 3_600_000), "30000"),
    SHARE_RENEW_ENABLE("share.renew.acknowledge.enable", new Flag(), "true"),
    SHARE_SESSION_TIMEOUT("share.session.timeout.ms", Limits.SESSION_TIMEOUT, "45000"),
    STREAMS_ASSIGNMENT_INTERVAL("streams.assignment.interval.ms", Limits.ASSIGNMENT_INTERVAL, "1000"),
    STREAMS_ASSIGNOR("streams.assignor.name", new Choice(List.of("sticky")), "sticky"),
    STREAMS_HEARTBEAT_INTERVAL("streams.heartbeat.interval.ms", Limits.HEARTBEAT_INTERVAL, "5000"),
    STREAMS_INITIAL_REBALANCE_DELAY(
            "streams.initial.rebalance.delay.ms", new WholeNumber(0, Integer.MAX_VALUE), "3000"),
    STREAMS_STANDBY_REPLICAS("streams.num.standby.replicas", new WholeNumber(0, 2), "0"),
    STREAMS_RACK_TAGS("streams.rack.aware.assignment.tags", new Names(), ""),
    STREAMS_SESSION_TIMEOUT("streams.session.timeout.ms", Limits.SESSION_TIMEOUT, "45000"),
    RETRY_BACKOFF(
            "tidemark.retry.backoff.ms",
            Limits.RETRY_BACKOFF,
            "0",
            "How long a record waits after its first failed delivery."
                    + " The delay doubles with each further failure.");

    private final String configName;

    @SuppressWarnings("ImmutableEnumChecker") // Each type is immutable, but has no annotation that says so.
    private final ConfigType type;

    private final String defaultValue;
    private final String description;

    /** The limits that several configs or requests have in common. */
    public static final class Limits {
        static final WholeNumber ASSIGNMENT_INTERVAL = new WholeNumber(0, 15_000);
        public static final WholeNumber HEARTBEAT_INTERVAL = new WholeNumber(500, 15_000);

        /** What a member of a classic group may ask for. */
        public static final WholeNumber SESSION_TIMEOUT = new WholeNumber(6_000, 1_800_000);

        /** Also the longest wait after it has doubled. */
        public static final WholeNumber RETRY_BACKOFF = new WholeNumber(0, 900_000);

        private Limits() {}
    }

    GroupConfigKey(String configName, ConfigType type, String defaultValue) {
        this(configName, type, defaultValue, "");
    }

    /** Defines a config that Kafka does not have. */
    GroupConfigKey(String configName, ConfigType type, String defaultValue, String description) {
        this.description = description;
        this.configName = configName;
        this.type = type;
        this.defaultValue = defaultValue;
    }

    public static Optional<GroupConfigKey> named(String configName) {
        return Arrays.stream(values())
                .filter(key -> key.configName.equals(configName))
                .findFirst();
    }

    public String configName() {
        return configName;
    }

    public String defaultValue() {
        return defaultValue;
    }

    /** Returns empty for a config that Kafka has, because Kafka describes it. */
    public Optional<String> description() {
        return Optional.of(description).filter(text -> !text.isEmpty());
    }

    public boolean isKnownToKafka() {
        return description.isEmpty();
    }

    public ConfigType type() {
        return type;
    }
}
