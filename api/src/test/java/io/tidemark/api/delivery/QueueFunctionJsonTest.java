package io.tidemark.api.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.delivery.QueueFunctionJson.Sight;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Failure;
import io.tidemark.queue.group.QueueFunction.Runs;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.QueueFunctionData;
import org.junit.jupiter.api.Test;

final class QueueFunctionJsonTest {
    private static final QueueFunction TWO_LOST = QueueFunction.of(1, new Settings("f", 2, 1, false))
            .with(Runs.NONE.withLostCall(40_000, 0).withLostCall(30_000, 0))
            .with(new Failure("dropped", 0));

    @Test
    void functionWaitsWhileLostCallsTakeAllPermits() {
        QueueFunctionData function = QueueFunctionJson.write(TWO_LOST, 0, Sight.ALL, 29_999);

        assertThat(function.state()).isEqualTo(OpenEnum.of(QueueFunctionData.State.WAITING));
        assertThat(function.lastError()).contains("dropped", "until 1970-01-01T00:00:30Z", ":resume");
    }

    @Test
    void functionRunsOnceAPermitIsFree() {
        QueueFunctionData function = QueueFunctionJson.write(TWO_LOST, 0, Sight.ALL, 30_000);

        assertThat(function.state()).isEqualTo(OpenEnum.of(QueueFunctionData.State.RUNNING));
        assertThat(function.lastError()).isEqualTo("dropped");
    }

    @Test
    void waitHasItsReasonAlsoAfterAPutHasClearedTheError() {
        assertThat(QueueFunctionJson.write(TWO_LOST.cleared(), 0, Sight.ALL, 0).lastError())
                .contains(":resume");
    }
}
