package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that one user, or the readers of one topic, leave room for others on the HTTP port. */
final class FairnessTest {
    @Test
    void userWithAllStreamsLeavesAFewToEachOtherUserUpToTwiceTheLimit() {
        WaitingRequests streams = new WaitingRequests(64);

        assertThat(open(streams, "greedy")).isEqualTo(64);
        assertThat(IntStream.range(0, 9).mapToLong(user -> open(streams, "user-" + user)))
                .containsExactly(8L, 8L, 8L, 8L, 8L, 8L, 8L, 8L, 0L);
        streams.remove("user-0");
        assertThat(open(streams, "greedy")).isZero();
        assertThat(open(streams, "admin")).isOne();
    }

    private static long open(WaitingRequests streams, String user) {
        long opened = 0;
        for (int i = 0; i < 100; i++) {
            if (streams.tryAdd(user)) {
                opened++;
            }
        }
        return opened;
    }

    @Test
    void otherTopicAndOtherUserPassTheQueueOfSlowReadersOnce() {
        MemoryQueue replies = new MemoryQueue(new MemoryBudget("replies", 20));
        List<String> granted = new ArrayList<>();

        for (String name : List.of("slow a", "slow a", "slow a", "slow b", "slow c", "admin a", "third a")) {
            String[] words = name.split(" ", 2);
            replies.newShare(new MemoryQueue.Owner(words[0], words[1])).addWhenFree(10, () -> granted.add(name));
        }

        assertThat(granted).containsExactly("slow a", "slow a", "slow b", "admin a");
    }
}
