package io.tidemark.server.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.concurrent.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CoordinatorPartitionStateTest {
    private final CoordinatorPartitionState partition = new CoordinatorPartitionState(
            0, new GroupBudgets(new MemoryBudget("offsets", 1), new MemoryBudget("members", 1)));
    private final List<String> reported = new ArrayList<>();

    @Test
    void attemptToLoadGroupsFailsOnceANewerAttemptHasStarted() {
        int first = partition.markUnloaded();
        partition.setLeaderToken(first, "first");
        int second = partition.markUnloaded();
        partition.setLeaderToken(second, "second");

        assertThatThrownBy(() -> partition.setLeaderToken(first, "late")).hasMessageContaining("newer attempt");
        assertThatThrownBy(() -> partition.loaded(first, 9, 9, () -> reported.add("first")))
                .hasMessageContaining("newer attempt");
        assertThat(partition.isLoaded()).isFalse();
        assertThat(partition.leaderToken()).isEqualTo("second");

        partition.loaded(second, 9, 9, () -> reported.add("second"));
        assertThat(partition.isLoaded()).isTrue();
        assertThat(reported).containsExactly("second");
    }
}
