package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Tidemark;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.Kind;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemUpdate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ConcurrentAppendTest {
    private static final int TIMES = 20;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final Tidemark others = env.process(new FaultInjector().fail(call -> call.kind() == Kind.PUT));

    @Test
    void appendSucceedsAfterRepeatedlyFindingTheTailFull() {
        TailFiller gate = new TailFiller();

        BatchAppendResult appended = value(produce(env.process(gate), 0, plain("slow", 1)));

        assertThat(gate.filled).isEqualTo(TIMES);
        assertThat(appended.baseOffset()).isEqualTo((long) TIMES * AppendDecision.MAX_TAIL_LENGTH);
    }

    @Test
    void appendSucceedsDespiteRepeatedHeadUpdateConflicts() {
        // Increments the fencing counter of the head, so that the head update of an in-flight append fails.
        ItemUpdate fenceAppends =
                ItemUpdate.builder().add(PartitionHead.FENCING_COUNTER, 1).build();
        FaultInjector gate = new FaultInjector().beforeEach((call, number) -> {
            if (call.isHeadUpdate() && env.head(0).fencing().fencingCounter() < TIMES) {
                env.items().update(PartitionHead.key(env.topic().partition(0)), fenceAppends);
            }
        });

        assertThat(value(produce(env.process(gate), 0, plain("slow", 1))).baseOffset())
                .isZero();

        assertThat(env.head(0).fencing().fencingCounter()).isEqualTo(TIMES);
    }

    /**
     * Fills the partition's tail just before each head update, so that an append loses the race {@link #TIMES} times.
     */
    private final class TailFiller implements StoreInterceptor {
        private int filled;

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            int length = env.head(0).tail().size();
            boolean isHeadUpdate = call.kind() == Kind.UPDATE && call.key().endsWith(" H");
            if (isHeadUpdate && filled < TIMES && length < AppendDecision.MAX_TAIL_LENGTH) {
                for (int i = length; i < AppendDecision.MAX_TAIL_LENGTH; i++) {
                    value(produce(others, 0, plain("other", 1)));
                }
                filled++;
            }
            return action.get();
        }
    }
}
