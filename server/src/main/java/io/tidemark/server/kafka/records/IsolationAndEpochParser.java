package io.tidemark.server.kafka.records;

import io.tidemark.log.IsolationLevel;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Reads the fields that all requests of consumers have in common. */
final class IsolationAndEpochParser {
    private static final int NO_LEADER_EPOCH = -1;

    private IsolationAndEpochParser() {}

    static IsolationLevel isolation(byte level) {
        return switch (level) {
            case 0 -> IsolationLevel.READ_UNCOMMITTED;
            case 1 -> IsolationLevel.READ_COMMITTED;
            default -> throw new InvalidRequestException("isolation_level is " + level + ", but must be 0 or 1.");
        };
    }

    /** Parses the leader epoch field of a request. Returns empty if the field is not set. */
    static Optional<Integer> leaderEpoch(int epoch) {
        return epoch == NO_LEADER_EPOCH ? Optional.empty() : Optional.of(epoch);
    }
}
