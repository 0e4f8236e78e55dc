package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemUpdate;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ConcurrentAppendTest {
    private static final int TIMES = 20;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TestProcess others = env.process(new FaultInjector().fail(call -> call.kind() == CallType.PUT));

    @Test
    @Exhaustive
    void appendSucceedsEvenIfOtherWritersKeepFillingTheTail() {
        AtomicInteger filled = new AtomicInteger();
        FaultInjector gate = new FaultInjector().beforeEach((call, _) -> {
            int free = AppendDecision.MAX_TAIL_LENGTH - env.head(0).tail().size();
            if (call.isHeadUpdate() && filled.get() < TIMES && free > 0) {
                for (int i = 0; i < free; i++) {
                    value(produce(others, 0, plain("other", 1)));
                }
                filled.incrementAndGet();
            }
        });

        BatchAppendResult appended = value(produce(env.process(gate), 0, plain("slow", 1)));

        assertThat(filled).hasValue(TIMES);
        assertThat(appended.baseOffset()).isEqualTo((long) TIMES * AppendDecision.MAX_TAIL_LENGTH);
    }

    @Test
    void appendSucceedsDespiteRepeatedHeadUpdateConflicts() {
        // An append commits only if the fencing counter, a number in the head, is unchanged. So incrementing the
        // counter forces a running append to retry.
        ItemUpdate fenceAppends =
                ItemUpdate.builder().add(PartitionHead.FENCING_COUNTER, 1).build();
        FaultInjector gate = new FaultInjector().beforeEach((call, _) -> {
            if (call.isHeadUpdate() && env.head(0).fencing().fencingCounter() < TIMES) {
                env.items().update(PartitionHead.key(env.topic().partition(0)), fenceAppends);
            }
        });

        assertThat(value(produce(env.process(gate), 0, plain("slow", 1))).baseOffset())
                .isZero();

        assertThat(env.head(0).fencing().fencingCounter()).isEqualTo(TIMES);
    }
}
