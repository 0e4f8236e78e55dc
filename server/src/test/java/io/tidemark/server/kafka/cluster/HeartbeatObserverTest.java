package io.tidemark.server.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cluster.ServerRegistry.Server;
import io.tidemark.server.kafka.cluster.HeartbeatObserver.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HeartbeatObserverTest {
    private final HeartbeatObserver observer = new HeartbeatObserver();

    @Test
    void serverOfTheFirstReadIsAliveOnlyAfterItsNextHeartbeat() {
        assertThat(at(0, server(1, 7), server(2, 7)).alive()).isEmpty();

        Verdict later = at(3, server(1, 7), server(2, 8));

        assertThat(later.alive()).containsExactly(server(2, 8));
        assertThat(later.unknown()).containsExactly(server(1, 7));
    }

    @Test
    void serverThatNeverShowsLifeIsUnknownUntilItMustHaveGivenUpItsGroups() {
        at(0, server(1, 7));

        assertThat(at(14, server(1, 7)).unknown()).hasSize(1);
        assertThat(at(15, server(1, 7))).isEqualTo(Verdict.NONE);
    }

    @Test
    void serverThatJoinsIsAliveAtOnceAndDeadAfter15SilentSeconds() {
        at(0);

        assertThat(at(1, server(1, 0)).alive()).hasSize(1);
        assertThat(at(15, server(1, 0)).alive()).hasSize(1);
        assertThat(at(16, server(1, 0))).isEqualTo(Verdict.NONE);
        assertThat(at(17, server(1, 1)).alive()).hasSize(1);
        assertThat(at(18)).isEqualTo(Verdict.NONE);
    }

    @Test
    void deadServerIsForgottenAfterFiveMinutes() {
        at(0, server(1, 7));

        assertThat(at(299, server(1, 7)).forgotten()).isEmpty();
        assertThat(at(300, server(1, 7)).forgotten()).containsExactly(server(1, 7));
    }

    private Verdict at(long second, Server... registered) {
        return observer.observe(List.of(registered), Duration.ofSeconds(second).toNanos());
    }

    private static Server server(int id, long heartbeats) {
        return new Server(id, "host", id, "process " + id, heartbeats, Optional.empty(), Optional.empty());
    }
}
