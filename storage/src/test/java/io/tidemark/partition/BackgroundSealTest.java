package io.tidemark.partition;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests sealing in the background, which moves the tail into a page while appends continue. The tests use no threads.
 * Background tasks wait in a queue until the test runs them, or until an append waits for their result.
 */
final class BackgroundSealTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector faults = new FaultInjector();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isInTask;
    private int pauses;
    private Duration paused = Duration.ZERO;

    private final RuntimeEnvironment.Sleeper sleeper = new RuntimeEnvironment.Sleeper() {
        @Override
        public void sleep(Duration duration) {
            assertThat(isInTask).as("an append must not sleep").isTrue();
            pauses++;
            paused = paused.plus(duration);
        }

        @Override
        public void await(CompletableFuture<?> future) {
            runTasks();
            assertThat(future).isDone();
        }
    };

    private final TestProcess process = new TestProcess(
            env.objects(faults),
            env.items(faults),
            new RuntimeEnvironment(env.clock(), new Random(1), sleeper, tasks::add),
            new TidemarkSettings(MaintenanceSettings.USUAL, Duration.ofMinutes(1), 0, /* sealsInBackground= */ true));

    @Test
    void appendsDoNotWaitForBackgroundPageWrite() {
        append(40);
        assertThat(env.head(0).offsets().sealed()).isZero();
        assertThat(tasks).hasSize(1);

        runTasks();

        assertThat(env.head(0).offsets().sealed()).isEqualTo(40);
        assertThat(TopicEnvironment.readFrom(env.process(), 0, 0)).hasSize(40);
    }

    @Test
    void appendWaitsForBackgroundPageWriteIfTheHeadIsFull() {
        append(BatchReferencePage.MAX_REFERENCES + 1);

        assertThat(tasks).isEmpty();
        assertThat(env.head(0).tail()).hasSize(1);
    }

    @Test
    void failedPageWriteIsRetriedByALaterAppend() {
        append(TailWriter.SEAL_LENGTH);
        faults.fail(StoreCall::isWrite);
        runTasks();
        faults.heal();
        assertThat(pauses).isZero();
        assertThat(env.head(0).offsets().sealed()).isZero();

        append(TailWriter.SEAL_LENGTH);
        runTasks();

        assertThat(env.head(0).tail()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = StoreCall.CallType.class,
            names = {"PUT", "UPDATE"})
    void throttledSealIsRepeatedWithoutAnotherAppend(StoreCall.CallType throttled) {
        append(TailWriter.SEAL_LENGTH);
        faults.withCause(Kind.THROTTLED).fail(call -> call.kind() == throttled && paused.toSeconds() < 10);

        runTasks();

        assertThat(paused).isGreaterThanOrEqualTo(Duration.ofSeconds(10));
        assertThat(env.head(0).tail()).isEmpty();
        assertThat(TopicEnvironment.readFrom(env.process(), 0, 0)).hasSize(TailWriter.SEAL_LENGTH);
    }

    @Test
    void repeatsOfThrottledSealsAreSpreadOverSeconds() {
        Set<Long> seconds = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            append(TailWriter.SEAL_LENGTH);
            paused = Duration.ZERO;
            faults.withCause(Kind.THROTTLED).fail(_ -> paused.isZero());
            runTasks();
            seconds.add(paused.toSeconds());
        }

        assertThat(seconds).hasSizeGreaterThan(5).allMatch(second -> second <= 8);
    }

    @Test
    void sealOfALongTailOnlyBacksOffAndThenGivesUp() {
        append(2 * TailWriter.SEAL_LENGTH);
        faults.withCause(Kind.THROTTLED).fail(StoreCall::isWrite);

        runTasks();

        assertThat(pauses).isEqualTo(TailWriter.MAX_THROTTLED_TRIES - 1);
        assertThat(env.head(0).tail()).hasSize(2 * TailWriter.SEAL_LENGTH);
    }

    /** A busy partition is sealed while it gets further batches, so its tail does not become empty again. */
    @Test
    void throttledEntryOfTheMaintenanceQueueIsWrittenWithALaterAppend() {
        faults.withCause(Kind.THROTTLED).fail(BackgroundSealTest::writesQueueEntry);
        append(2);
        faults.heal();
        int before = faults.calls().size();

        append(3);

        assertThat(faults.calls().stream().skip(before).filter(BackgroundSealTest::writesQueueEntry))
                .hasSize(1);
    }

    private static boolean writesQueueEntry(StoreCall call) {
        return call.isWrite() && call.key().contains("due#");
    }

    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            value(produce(process, 0, plain("a", i)));
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            isInTask = true;
            tasks.remove().run();
            isInTask = false;
        }
    }
}
