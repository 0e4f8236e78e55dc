package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.MemoryBudget;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

final class OffsetMemoryTest {
    private static final OffsetCommitKey KEY =
            new OffsetCommitKey().setGroup("g").setTopic("t");
    private static final String METADATA = "m".repeat(1_000);
    private static final CoordinatorRecord OFFSET = CoordinatorRecord.record(
            KEY, new ApiMessageAndVersion(new OffsetCommitValue().setMetadata(METADATA), (short) 4));

    private final MemoryBudget budget = new MemoryBudget("offsets", 1_000);
    private final OffsetMemory memory = new OffsetMemory(budget);

    @Test
    void fullMemoryRefusesOnlyOffsetsThatNeedMore() {
        memory.apply(OFFSET);

        assertThat(memory.hasCapacityFor("g", "t", 0, METADATA)).isTrue();
        assertThat(memory.hasCapacityFor("g", "t", 0, METADATA + METADATA)).isFalse();
        assertThat(memory.hasCapacityFor("g", "t", 1, null)).isFalse();
        assertThat(memory.hasCapacityFor("other", "t", 0, "")).isFalse();
    }

    @Test
    void replacedAndDeletedOffsetsFreeTheirMemory() {
        memory.apply(OFFSET);
        memory.apply(OFFSET);
        memory.apply(CoordinatorRecord.tombstone(KEY));
        assertThat(budget.usedBytes()).isZero();

        memory.apply(OFFSET);
        memory.clear();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void groupAndOpenTransactionsAreCountedBesideTheOffset() {
        memory.apply(OFFSET);
        long committed = budget.usedBytes();
        assertThat(committed).isEqualTo(memory.sizeOf("g") + GroupSize.GROUP_BYTES);

        memory.addPending(7, OFFSET);
        assertThat(memory.hasCapacityForPending()).isFalse();
        memory.removePending(7);

        assertThat(memory.hasCapacityForPending()).isTrue();
        assertThat(budget.usedBytes()).isEqualTo(committed);
    }
}
