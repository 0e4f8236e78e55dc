package io.tidemark.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LeaderEpochValidatorTest {

    @Test
    void requestWithCurrentOrNoLeaderEpochIsAccepted() {
        assertThat(LeaderEpochValidator.check(Optional.empty())).isEqualTo(ResultOrError.of(0));
        assertThat(LeaderEpochValidator.check(Optional.of(0))).isEqualTo(ResultOrError.of(0));
    }

    @Test
    void requestWithOlderOrNewerLeaderEpochIsRejected() {
        assertRefused(-1, KafkaError.FENCED_LEADER_EPOCH);
        assertRefused(-2, KafkaError.FENCED_LEADER_EPOCH);
        assertRefused(1, KafkaError.UNKNOWN_LEADER_EPOCH);
        assertRefused(Integer.MAX_VALUE, KafkaError.UNKNOWN_LEADER_EPOCH);
    }

    private static void assertRefused(int epoch, KafkaError error) {
        assertThat(LeaderEpochValidator.check(Optional.of(epoch)))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
