package io.tidemark.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProducerBatchOrderEnforcerTest {
    private final ProducerBatchOrderEnforcer order = new ProducerBatchOrderEnforcer(new FailedBatches());
    private final PendingBatch first = enqueue();
    private final PendingBatch second = enqueue();
    private final PendingBatch third = enqueue();

    @Test
    void thirdBatchCannotOvertakeTheFirstIfTheSecondFails() {
        failWithoutRetry(second);

        assertThat(canBeAppended(third)).isFalse();
    }

    @Test
    void nextBatchCanBeAppendedAfterANonRetriableError() {
        failWithoutRetry(first);

        assertThat(canBeAppended(second)).isTrue();
    }

    private PendingBatch enqueue() {
        PendingBatch batch = AppendDecisionTest.pending(Optional.empty(), false);
        order.enter(List.of(batch), Optional.of("connection"), 1);
        return batch;
    }

    private static void failWithoutRetry(PendingBatch batch) {
        batch.answer(ResultOrError.failure(new KafkaErrorDetails(KafkaError.UNKNOWN_SERVER_ERROR, "unexpected")));
    }

    private static boolean canBeAppended(PendingBatch batch) {
        return batch.queuePosition().orElseThrow().mayFollow(List.of());
    }
}
