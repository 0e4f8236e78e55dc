package io.tidemark.topic;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds and recognizes the names of dead-letter topics, and names the headers that say where a dead letter came from.
 *
 * <p>A subscription's topic is {@code TOPIC.SUBSCRIPTION.dead}, so its name identifies its owner. A queue's topic can
 * have any name that begins with {@code dlq.}, so only the headers of its records identify their source. ACLs and the
 * IAM policies of the Terraform module rely on both forms.
 *
 * <p>The methods take and return strings, because a name that they build can be too long for a {@link TopicName}.
 */
public final class DeadLetterNames {
    public static final String QUEUE_PREFIX = "dlq.";

    /** The prefix of the headers that a queue adds to a dead letter, as in KIP-1191. */
    public static final String QUEUE_HEADER_PREFIX = "__dlq.errors.";

    /** The prefix of the headers that a subscription adds to a dead letter. */
    public static final String SUBSCRIPTION_HEADER_PREFIX = "tidemark-";

    public static final OriginHeaders QUEUE_ORIGIN = OriginHeaders.withPrefix(QUEUE_HEADER_PREFIX);
    public static final OriginHeaders SUBSCRIPTION_ORIGIN = OriginHeaders.withPrefix(SUBSCRIPTION_HEADER_PREFIX);
    public static final List<OriginHeaders> ORIGIN_HEADERS = List.of(QUEUE_ORIGIN, SUBSCRIPTION_ORIGIN);

    private static final int DIGEST_CHARS = 8;
    private static final Pattern WITH_DIGEST = Pattern.compile(".*-[0-9a-f]{" + DIGEST_CHARS + "}");

    private static final String SUBSCRIPTION_SUFFIX = ".dead";
    /** A topic name can contain dots, but a subscription name cannot. */
    private static final Pattern OF_SUBSCRIPTION =
            Pattern.compile("(.+)\\.([^.]+)" + Pattern.quote(SUBSCRIPTION_SUFFIX));

    /** The subscription that writes to a dead-letter topic. */
    public record Owner(String topic, String subscription) {}

    /** The names of the headers that say where the record of a dead letter was. */
    public record OriginHeaders(String topic, String partition, String offset) {
        private static OriginHeaders withPrefix(String prefix) {
            return new OriginHeaders(prefix + "topic", prefix + "partition", prefix + "offset");
        }
    }

    private DeadLetterNames() {}

    /** Returns the default dead-letter topic of a group's queue. */
    public static String forGroup(String group) {
        return QUEUE_PREFIX + group;
    }

    /**
     * Returns the dead-letter topic of a queue that does not use its group's, such as
     * {@code dlq.workers.refunds-1f0c9a3e}. Without the digest, the name could be the default of the group
     * {@code workers.refunds}, or differ from another one only in '.' and '_', or in a part that is cut off.
     */
    public static String forFurtherQueue(String groupsTopic, String group, String topic) {
        return shortenedForDigest(groupsTopic + "." + topic) + "-" + digest(group, topic);
    }

    /** Returns whether {@code name} has the form that {@link #forFurtherQueue} gives to the queues of a group. */
    public static boolean isForFurtherQueue(String name, String groupsTopic) {
        return name.startsWith(shortenedForDigest(groupsTopic + "."))
                && WITH_DIGEST.matcher(name).matches();
    }

    /** Returns eight hexadecimal digits that identify a queue. They are stored, so they must never change. */
    public static String digest(String group, String topic) {
        Bytes hash = Sha256.of(Bytes.utf8(group + "/" + topic).asByteBuffer());
        return HexFormat.of().formatHex(hash.toByteArray(), 0, DIGEST_CHARS / 2);
    }

    private static String shortenedForDigest(String name) {
        return name.substring(0, Math.min(name.length(), TopicName.MAX_LENGTH - 1 - DIGEST_CHARS));
    }

    public static String forSubscription(String topic, String subscription) {
        return topic + "." + subscription + SUBSCRIPTION_SUFFIX;
    }

    public static boolean isForQueues(String name) {
        return name.startsWith(QUEUE_PREFIX);
    }

    public static boolean isForSubscription(String name) {
        return name.endsWith(SUBSCRIPTION_SUFFIX);
    }

    public static boolean isDeadLetterTopic(String name) {
        return isForQueues(name) || isForSubscription(name);
    }

    /** Reverses {@link #forSubscription}. Returns empty for any other name. */
    public static Optional<Owner> ownerOf(String name) {
        Matcher parts = OF_SUBSCRIPTION.matcher(name);
        return parts.matches() ? Optional.of(new Owner(parts.group(1), parts.group(2))) : Optional.empty();
    }

    /**
     * Returns whether {@code name} belongs to a subscription of {@code topic}. A dead-letter topic can have
     * subscriptions too, so this also holds for {@code orders.billing.dead.alerts.dead} and {@code orders}.
     */
    public static boolean descendsFrom(String name, String topic) {
        return ownerOf(name)
                .map(owner -> owner.topic().equals(topic) || descendsFrom(owner.topic(), topic))
                .orElse(false);
    }

    /** Returns whether the topic {@code name} can contain dead letters with records of {@code topic}. */
    public static boolean canHoldRecordsOf(String name, String topic) {
        return isForQueues(name) || descendsFrom(name, topic);
    }
}
