package io.tidemark.queue;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.QueueTestLog.EXPIRY;
import static io.tidemark.queue.QueueTestLog.QUEUE;
import static io.tidemark.queue.QueueTestLog.all;
import static io.tidemark.queue.QueueTestLog.deliveryCounts;
import static io.tidemark.queue.QueueTestLog.page;
import static io.tidemark.queue.QueueTestLog.say;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.QueueBoard;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ItemKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkFinderTest {
    private final QueueTestLog log = new QueueTestLog(20).created();
    private final ItemKey board = QueueBoard.key(log.env.topic().id(), QUEUE.group());

    @ParameterizedTest
    @CsvSource({"1, 0, 1000", "1, 30, 3000", "20, 0, 1000", "20, 30, 3000", "20, 3600, 5000", "200, 0, 2000"})
    void pauseGrowsWithTheSilenceAndWithThePartitions(int partitions, int silentSeconds, long pauseMs) {
        QueueTestLog idle = new QueueTestLog(partitions).created();
        idle.env.passes(Duration.ofSeconds(silentSeconds));

        assertThat(idle.receive(1).retryAfter().toMillis()).isBetween(pauseMs, pauseMs * 5 / 4);
    }

    @Test
    void workerThatWaitsAsItIsToldFindsANewRecord() {
        Duration pause = log.receive(1).retryAfter();
        log.append(13, 1);
        assertThat(log.receive(1).records()).isEmpty();

        log.env.passes(pause);

        assertThat(log.receive(1).records()).hasSize(1);
    }

    @Test
    void scanFindsAnExpiredLock() {
        log.append(13, 1);
        log.receive(1);
        log.env.passes(Duration.ofSeconds(5));
        log.receive(1);

        log.env.passes(EXPIRY);

        assertThat(deliveryCounts(log.receive(1))).containsExactly(2);
    }

    @Test
    void workerThatLosesTheTurnDoesNotScan() {
        log.receive(1);
        log.env.passes(Duration.ofSeconds(1));
        FaultInjector calls = new FaultInjector().beforeFirst(StoreCall::isWrite, () -> log.receive(1));

        value(log.env.process(calls).queues().receive(QUEUE, all(), page(1, 100)));

        assertThat(calls.calls()).last().matches(call -> call.isWrite() && call.isFor(board));
    }

    @Test
    void seekShowsOnTheBoardAtOnce() {
        log.append(13, 1);
        log.acknowledge(say(ACCEPT, log.receive(1)));
        log.env.passes(Duration.ofSeconds(5));
        log.receive(1);

        value(log.admin.seek(QUEUE, QueueEntry.EARLIEST, _ -> true));

        assertThat(log.receive(1).records()).hasSize(1);
    }

    @Test
    void turnFromAClockFarAheadDoesNotStopTheScans() {
        log.env
                .items()
                .put(board, new QueueBoard(log.env.clock().millis() + 3_600_000, 1_000, List.of()).encode(), List.of());
        log.append(13, 1);

        assertThat(log.receive(1).records()).hasSize(1);
    }
}
