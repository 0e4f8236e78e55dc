package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests which requests wait for a slow head update, if the objects are on a local disk. */
final class LocalFlushTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final VirtualTime time = new VirtualTime();
    private final FaultInjector disk =
            new FaultInjector().local().beforeFirst(StoreCall::isHeadUpdate, () -> time.sleep(Duration.ofSeconds(1)));
    private final TestProcess process =
            env.process(disk, new RuntimeEnvironment(env.clock(), new Random(3), time, Runnable::run));
    private final List<String> answers = new ArrayList<>();

    @Test
    void smallAppendsBehindAHeadUpdateShareOneUpload() throws InterruptedException {
        time.run(List.of(append(0, "a"), append(0, "b"), append(0, "c"), append(0, "d")));

        assertThat(answers).containsExactlyInAnyOrder("a at 0", "b at 1", "c at 2", "d at 3");
        assertThat(disk.count(CallType.PUT_OBJECT)).isEqualTo(2);
    }

    @Test
    void otherPartitionsDoNotWait() throws InterruptedException {
        time.run(List.of(append(0, "slow"), append(0, "behind"), append(1, "other")));

        assertThat(answers).containsExactly("other at 0", "slow at 0", "behind at 1");
    }

    @Test
    void appendsGoOnAfterAHeadUpdateHasThrown() throws InterruptedException {
        disk.beforeFirst(StoreCall::isHeadUpdate, () -> {
            throw new AssertionError("a bug");
        });

        time.run(List.of(() -> assertThatThrownBy(append(0, "a")::run).hasMessage("a bug"), append(0, "b")));

        assertThat(answers).containsExactly("b at 0");
    }

    private Runnable append(int partition, String name) {
        return () -> answers.add(name + " at "
                + value(produce(process, partition, plain(name, 1))).baseOffset());
    }
}
