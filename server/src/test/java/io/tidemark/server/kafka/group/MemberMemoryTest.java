package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.MemoryBudget;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberMemoryTest {
    private final MemberMemory memory = new MemberMemory(new MemoryBudget("members", 1 << 20));

    @Test
    void patternIsMatchedOnceAndWithoutTheLockThatOtherGroupsNeed() {
        List<Boolean> wasLocked = new ArrayList<>();
        PartitionCounts topics = new PartitionCounts(1, new AbstractMap<>() {
            @Override
            public Set<String> keySet() {
                wasLocked.add(Thread.holdsLock(memory));
                return super.keySet();
            }

            @Override
            public Set<Map.Entry<String, Integer>> entrySet() {
                return Map.of("orders", 1_000).entrySet();
            }
        });
        GroupPart subscription = new GroupPart(0, 0, List.of(), "ord.*", List.of());

        memory.admit("g", "first", subscription, topics);
        memory.admit("g", "second", subscription, topics);

        assertThat(wasLocked).containsExactly(false);
        assertThat(memory.sizeOf("g")).isGreaterThan(1_000L * GroupPart.PARTITION_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "4, true", "5, false", "6, false"})
    void recordWithoutAClassicMemberFreesItUnlessItIsOlderThanTheJoin(int generation, boolean isCounted) {
        MemberMemory.ClassicMember member = new MemberMemory.ClassicMember("m");
        memory.joined("g", member, 5, GroupPart.ofBytes(1_000));

        memory.apply(CoordinatorRecord.record(
                new GroupMetadataKey().setGroup("g"),
                new ApiMessageAndVersion(new GroupMetadataValue().setGeneration(generation), (short) 3)));

        assertThat(memory.has("g", member)).isEqualTo(isCounted);
    }

    @Test
    void deletedClassicGroupHoldsNoMemory() {
        memory.joined("g", new MemberMemory.ClassicMember("m"), 5, GroupPart.ofBytes(1_000));

        memory.apply(CoordinatorRecord.tombstone(new GroupMetadataKey().setGroup("g")));

        assertThat(memory.sizeOf("g")).isZero();
    }
}
