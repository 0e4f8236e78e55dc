package io.tidemark.server.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.ServerRegistry.Server;
import io.tidemark.layout.ServerRegistrationItem;
import io.tidemark.server.runtime.HealthLog;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OwnRegistrationTest {
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final FaultInjector faults = new FaultInjector();
    private final ServerRegistry registry = new ServerRegistry(store.items());
    private final List<String> events = new ArrayList<>();
    private long nowNanos;
    private boolean portAnswers = true;
    private final OwnRegistration own = new OwnRegistration(
            new ServerRegistry(new InterceptedItemStore(store.items(), faults)),
            new Broker("test", 1, "own", 9092),
            "own",
            () -> portAnswers,
            () -> nowNanos);

    @BeforeEach
    void join() {
        own.join();
        own.onResumed(() -> events.add("resumed"));
        own.onBroken(() -> events.add("broken"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void deletedServerJoinsAgainWithItsIdAndGivesUpItsGroups() {
        registry.join("other", 9092, "other", Optional.empty());
        registry.removeIfSilent(entry());

        heartbeatAt(3);

        assertThat(registry.all())
                .extracting(Server::nodeId, Server::host)
                .containsExactly(tuple(1, "own"), tuple(2, "other"));
        assertThat(events).containsExactly("resumed");
    }

    @Test
    void deletedServerGetsANewIdIfItsOwnIsTakenEvenIfTheReplyIsLost() {
        registry.removeIfSilent(entry());
        registry.join("other", 9092, "other", Optional.empty());
        faults.lose(call -> call.kind() == StoreCall.CallType.PUT, 1, FaultInjector.Loss.LOST_REPLY);

        assertThatThrownBy(() -> heartbeatAt(3)).isInstanceOf(StoreUnavailableException.class);
        heartbeatAt(6);

        assertThat(own.nodeId()).isEqualTo(2);
        assertThat(registry.all())
                .extracting(Server::nodeId, Server::host)
                .containsExactly(tuple(1, "other"), tuple(2, "own"));
    }

    @Test
    void serverDoesNotEvictANewProcessAtItsAddress() {
        Server successor = registry.join("own", 9092, "successor", Optional.empty());

        heartbeatAt(11);
        own.leave();

        assertThat(registry.all()).containsExactly(successor);
        assertThat(own.isOverdue()).isTrue();
    }

    @Test
    void serverThatHasLeftDoesNotJoinAgainWithAHeartbeatThatWasUnderWay() {
        faults.beforeFirst(call -> call.kind() == StoreCall.CallType.UPDATE, own::leave);

        heartbeatAt(3);

        assertThat(registry.all()).isEmpty();
    }

    @Test
    void lateDeleteSparesAServerThatHasSentAHeartbeat() {
        Server seenAsDead = entry();
        heartbeatAt(3);

        registry.removeIfSilent(seenAsDead);

        assertThat(entry().heartbeats()).isEqualTo(1);
    }

    @Test
    void storedRegistrationPromisesToRejoin() {
        assertThat(store.items()
                        .get(ServerRegistrationItem.key(1))
                        .orElseThrow()
                        .attribute("rejoins"))
                .isPresent();
    }

    @Test
    void serverIsBrokenOnlyAfterAMinuteWithoutAPassedCheck() {
        portAnswers = false;
        heartbeatAt(3);
        heartbeatAt(62);
        portAnswers = true;
        heartbeatAt(65);
        portAnswers = false;
        heartbeatAt(68);
        heartbeatAt(127);
        assertThat(events).containsExactly("resumed");
        assertThat(entry().heartbeats()).isEqualTo(1);

        heartbeatAt(128);

        assertThat(events).containsExactly("resumed", "broken");
    }

    @Test
    void healthyServerSaysSoOnceAMinute() {
        Logger health = Logger.getLogger(HealthLog.NAME);
        Thread test = Thread.currentThread();
        health.setLevel(Level.INFO);
        health.setFilter(line -> {
            if (Thread.currentThread().equals(test)) {
                events.add(Duration.ofNanos(nowNanos).toSeconds() + " " + line.getMessage());
            }
            return false;
        });
        try {
            for (int second = 3; second < 130; second += 3) {
                portAnswers = second < 120;
                heartbeatAt(second);
            }
        } finally {
            health.setFilter(null);
            health.setLevel(null);
        }

        assertThat(events).containsExactly("3 the server is healthy", "63 the server is healthy");
    }

    private void heartbeatAt(long second) {
        nowNanos = Duration.ofSeconds(second).toNanos();
        own.heartbeat();
    }

    private Server entry() {
        return registry.all().stream()
                .filter(server -> server.host().equals("own"))
                .findFirst()
                .orElseThrow();
    }
}
