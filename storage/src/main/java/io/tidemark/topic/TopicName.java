package io.tidemark.topic;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.Set;

/**
 * A valid topic name: 1 to 249 characters of {@code [A-Za-z0-9._-]}, but not "." or "..".
 *
 * <p>Kafka has the same rules, in {@code org.apache.kafka.common.internals.Topic}.
 */
public record TopicName(String value) implements Comparable<TopicName> {
    public static final int MAX_LENGTH = 249;

    /** The topic in which the CLI's {@code load} keeps its checkpoints. */
    public static final String LOAD_CHECKPOINTS = "tidemark-loads";

    private static final Set<String> INTERNAL =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    /**
     * Creates a name from trusted text. Use {@link #parse} for names from clients.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public TopicName {
        if (!isValid(value)) {
            throw new IllegalArgumentException("invalid topic name: " + value);
        }
    }

    /**
     * Checks a name from a client. Returns the name, or INVALID_TOPIC_EXCEPTION with a message that explains the rules
     * for names.
     */
    public static ResultOrError<TopicName> parse(String value) {
        if (isValid(value)) {
            return ResultOrError.of(new TopicName(value));
        }
        return ResultOrError.failure(
                KafkaError.INVALID_TOPIC_EXCEPTION,
                "A topic name must have 1 to " + MAX_LENGTH
                        + " characters. Each must be a letter of A-Z or a-z, a digit,"
                        + " '.', '_' or '-'. The names \".\" and \"..\" are not allowed.");
    }

    /**
     * Returns whether two different names become equal if each '.' is replaced by '_'. Kafka does not allow two such
     * topics, because their metrics would have the same names.
     */
    public boolean collidesWith(TopicName other) {
        return !equals(other) && value.replace('.', '_').equals(other.value.replace('.', '_'));
    }

    /**
     * Returns whether Kafka uses a topic with this name for its own data, like {@code __consumer_offsets}. Clients may
     * read such a topic, but they cannot write to it.
     */
    public boolean isInternal() {
        return INTERNAL.contains(value);
    }

    private static boolean isValid(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c > 'z' || !(Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-')) {
                return false;
            }
        }
        return !value.isEmpty() && value.length() <= MAX_LENGTH && !value.equals(".") && !value.equals("..");
    }

    @Override
    public int compareTo(TopicName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
