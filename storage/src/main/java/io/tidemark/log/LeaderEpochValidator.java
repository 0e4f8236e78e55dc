package io.tidemark.log;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.Optional;

/**
 * Checks the leader epoch of a request. Any Tidemark server can read any partition, so the epoch never changes: it is
 * always 0.
 */
final class LeaderEpochValidator {
    static final int CURRENT = 0;

    private LeaderEpochValidator() {}

    /**
     * Returns the current leader epoch if the client's epoch is the same. Otherwise returns the error
     * FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH.
     *
     * @param expected the leader epoch that the client knows. If it is empty, the epoch is not checked.
     */
    static ResultOrError<Integer> check(Optional<Integer> expected) {
        int epoch = expected.orElse(CURRENT);
        if (epoch < CURRENT) {
            return ResultOrError.failure(
                    KafkaError.FENCED_LEADER_EPOCH,
                    "The leader epoch " + epoch + " is outdated; the current one is " + CURRENT + ".");
        }
        if (epoch > CURRENT) {
            return ResultOrError.failure(
                    KafkaError.UNKNOWN_LEADER_EPOCH,
                    "The leader epoch " + epoch + " is newer than the current one, which is " + CURRENT + ".");
        }
        return ResultOrError.of(CURRENT);
    }
}
