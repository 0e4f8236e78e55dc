package io.tidemark.server.kafka.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.concurrent.MemoryBudget;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class ResponseSizeTest {
    private static final int LIMIT = 1 << 20;

    private final ResponseMemory memory = new ResponseMemory(new MemoryBudget("responses", LIMIT), 4 * LIMIT);

    private ResponseSize sized(ApiKeys type, long bytes) {
        ResponseSize size = new ResponseSize(memory, type);
        size.add(bytes);
        return size;
    }

    @Test
    void responsesBeyondHalfOfThePoolTakeTurnsWithThoseOfTheirType() {
        ResponseSize fitting = sized(ApiKeys.METADATA, LIMIT / 2);
        ResponseSize first = sized(ApiKeys.METADATA, LIMIT);
        ResponseSize second = sized(ApiKeys.METADATA, ResponseSize.SMALL_BYTES);
        assertThatThrownBy(() -> second.add(1)).isInstanceOf(ResponseSize.NoTurnException.class);
        CompletableFuture<Void> turn = second.awaitTurn();

        assertThat(sized(ApiKeys.LIST_GROUPS, LIMIT).isAdmitted()).isTrue();
        fitting.release();
        assertThat(turn).isNotDone();
        first.release();

        assertThat(turn).isDone();
        assertThat(memory.budget().usedBytes()).isZero();
    }

    @Test
    void turnWaitsForResponsesThatAreNotSent() {
        memory.budget().add(LIMIT);
        CompletableFuture<Void> turn = sized(ApiKeys.METADATA, 1).awaitTurn();
        assertThat(turn).isNotDone();

        memory.release(LIMIT / 2);

        assertThat(turn).isDone();
    }

    @Test
    void responseAboveTheLargestSizeIsRefused() {
        assertThatThrownBy(() -> sized(ApiKeys.METADATA, 4 * LIMIT + 1)).isInstanceOf(TimeoutException.class);
    }
}
