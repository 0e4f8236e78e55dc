package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.MemoryBudget;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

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
}
