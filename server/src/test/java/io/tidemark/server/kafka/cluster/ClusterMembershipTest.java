package io.tidemark.server.kafka.cluster;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cluster.ServerRegistry;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that share a table, in simulated time. Each sends a heartbeat every 3 s, and reads the list every second. */
final class ClusterMembershipTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final int PARTITIONS = 30;

    @RegisterExtension
    static final SilencedLogger OUTAGES = SilencedLogger.of(ClusterMembership.class.getPackageName());

    private final VirtualEnvironment time = new VirtualEnvironment();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final ServerRegistry registry = new ServerRegistry(store.items());
    private int processes;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void firstServerJoinsAtOnceAndLeadsAllPartitions() {
        Server a = new Server("a");
        assertThat(a.list.hasJoined()).isFalse();
        assertThat(registry.all()).isEmpty();

        a.list.join();

        assertThat(time.elapsed()).isZero();
        assertThat(a.list.hasJoined()).isTrue();
        assertThat(a.leaders()).containsOnly("a");
        assertThat(a.list.hasSuccessors()).isFalse();
    }

    @Test
    void newServerWaitsForAHeartbeatOfTheOthersAndKnowsThemWhenItJoins() {
        Server a = join("a");

        Server b = join("b");

        assertThat(time.elapsed()).isEqualTo(ofSeconds(3));
        assertThat(b.list.self().id()).isEqualTo(2);
        assertThat(b.sees()).containsExactly("a", "b");
        assertThat(a.sees()).containsExactly("a");
    }

    @Test
    void runningServerLearnsOfANewOneWithinASecondAndIsToldOnce() {
        Server a = join("a");
        Server b = join("b");
        List<List<String>> changes = new ArrayList<>();
        a.list.onChange(() -> changes.add(a.sees()));

        time.advance(ofSeconds(1));
        assertThat(a.leaders()).isEqualTo(b.leaders()).contains("a", "b");

        time.advance(Duration.ofMinutes(1));
        assertThat(changes).containsExactly(List.of("a", "b"));
    }

    @Test
    void newServerWaitsFiveSecondsForASilentServerAndDoesNotListIt() {
        registry.join("silent", 9092, "silent", Optional.empty());

        Server a = join("a");

        assertThat(time.elapsed()).isEqualTo(ofSeconds(5));
        assertThat(a.sees()).containsExactly("a");
        assertThat(a.list.mayBeAlive("silent")).isTrue();
        time.advance(ofSeconds(10));
        assertThat(a.list.mayBeAlive("silent")).isFalse();
    }

    @Test
    void restartAtTheSameAddressKeepsTheNodeIdAndDoesNotWaitForTheOldProcess() {
        Server other = join("other");
        Server crashed = join("a");
        other.list.close();
        crashed.loseTable();
        Duration before = time.elapsed();

        Server restarted = join("a");

        assertThat(time.elapsed()).isEqualTo(before);
        assertThat(restarted.list.self().id()).isEqualTo(2);
        assertThat(restarted.list.mayBeAlive(crashed.list.incarnationId())).isFalse();
    }

    @Test
    void allServersNameTheSameCoordinatorForATransactionalId() {
        Server a = join("a");
        Server b = join("b");
        time.advance(ofSeconds(1));
        List<String> ids = IntStream.range(0, 20).mapToObj(i -> "t" + i).toList();

        assertThat(ids.stream().map(a.list::transactionCoordinator).toList())
                .isEqualTo(ids.stream().map(b.list::transactionCoordinator).toList())
                .contains(a.list.self(), b.list.self());
    }

    @Test
    void serverThatLeavesSendsClientsToTheOthersAtOnce() {
        Server a = join("a");
        Server b = join("b");
        time.advance(ofSeconds(1));
        assertThat(a.list.hasSuccessors()).isTrue();

        a.list.leave();

        assertThat(a.sees()).containsExactly("b");
        assertThat(a.list.transactionCoordinator("t")).isEqualTo(b.list.self());
        assertThat(a.list.controllerId()).isEqualTo(2);
        assertThat(a.list.hasSuccessors()).isFalse();
    }

    @Test
    void serverThatHasLeftStaysOffTheListButStillFollowsIt() {
        Server a = join("a");
        join("b");

        a.list.leave();
        join("c");
        time.advance(Duration.ofMinutes(1));

        assertThat(registered()).containsExactly("b", "c");
        assertThat(a.sees()).containsExactly("b", "c");
    }

    @Test
    void othersTakeOverWithinASecondOnlyThePartitionsOfTheServerThatLeft() {
        Server a = join("a");
        Server b = join("b");
        Server c = join("c");
        time.advance(ofSeconds(1));
        List<String> before = a.leaders();
        assertThat(before).contains("a", "b", "c");

        c.list.leave();
        time.advance(ofSeconds(1));

        List<String> after = a.leaders();
        assertThat(after).doesNotContain("c").isEqualTo(b.leaders()).isEqualTo(c.leaders());
        assertThat(IntStream.range(0, PARTITIONS)
                        .filter(i -> !after.get(i).equals(before.get(i)))
                        .mapToObj(before::get))
                .containsOnly("c");
        assertThat(a.list.mayBeAlive(c.list.incarnationId())).isFalse();
    }

    @Test
    void twoServersThatLeaveAtOnceSendClientsToTheirSuccessorsWithinASecond() {
        List<Server> old = List.of(join("a"), join("b"));
        Server c = join("c");
        join("d");

        old.forEach(server -> assertThat(server.list.hasSuccessors()).isTrue());
        old.forEach(server -> server.list.leave());
        time.advance(ofSeconds(1));

        assertThat(c.sees()).containsExactly("c", "d");
        old.forEach(server -> assertThat(server.leaders()).isEqualTo(c.leaders()));
    }

    @ParameterizedTest
    @EnumSource(FaultInjector.Loss.class)
    void startSurvivesTheLossOfEachCall(FaultInjector.Loss loss) {
        // A start reads the list twice, registers, and reads the list again.
        for (int call = 1; call <= 4; call++) {
            Server a = new Server("a");
            a.table.lose(call, loss);

            a.list.join();
            a.table.applyLateCalls();

            assertThat(a.table.triggered()).isTrue();
            assertThat(registry.all())
                    .extracting(ServerRegistry.Server::incarnationId)
                    .containsExactly(a.list.incarnationId());
            assertThat(a.list.self().id()).isEqualTo(1);
            a.list.close();
        }
    }

    @Test
    void startThatGivesUpLeavesNoRegistration() {
        Server a = new Server("a");
        a.table.loseIf(
                call -> call.kind() == CallType.PUT ? Optional.of(FaultInjector.Loss.LOST_REPLY) : Optional.empty());

        assertThatThrownBy(a.list::join).isInstanceOf(StoreUnavailableException.class);

        assertThat(registered()).isEmpty();
    }

    @Test
    void closedServerIsOffTheListAndCallsTheTableNoMore() {
        Server a = join("a");

        a.list.close();
        int calls = a.table.count();
        time.advance(Duration.ofMinutes(1));

        assertThat(registered()).isEmpty();
        assertThat(a.table.count()).isEqualTo(calls);
    }

    @Test
    void deadServerLosesItsPartitionsAfterFifteenSeconds() {
        Server a = join("a");
        Server b = join("b");
        time.advance(ofSeconds(1));

        b.loseTable();

        time.advance(ofSeconds(14));
        assertThat(a.list.find(b.list.incarnationId())).contains(b.list.self());
        time.advance(ofSeconds(1));
        assertThat(a.leaders()).containsOnly("a");
        assertThat(a.list.mayBeAlive(b.list.incarnationId())).isFalse();
    }

    @Test
    void registrationOfADeadServerIsDeletedAfterFiveMinutes() {
        join("a");
        Server b = join("b");
        time.advance(ofSeconds(1));

        b.loseTable();

        time.advance(ofSeconds(299));
        assertThat(registered()).containsExactly("a", "b");
        time.advance(ofSeconds(1));
        assertThat(registered()).containsExactly("a");
    }

    @Test
    void serverWithoutHeartbeatsIsOverdueAfterTenSecondsWhileOthersStillListIt() {
        Server a = join("a");
        Server b = join("b");

        b.loseTable();

        time.advance(ofSeconds(10));
        assertThat(b.list.isHeartbeatOverdue()).isFalse();
        time.advance(ofMillis(1));
        assertThat(b.list.isHeartbeatOverdue()).isTrue();
        assertThat(a.sees()).containsExactly("a", "b");
    }

    @Test
    void overdueServerGivesUpItsGroupsOnceBeforeItAnswersAgain() {
        Server a = join("a");
        Server b = join("b");
        List<Boolean> wasOverdueInCallback = new ArrayList<>();
        b.list.onHeartbeatResumed(() -> wasOverdueInCallback.add(b.list.isHeartbeatOverdue()));
        b.loseTable();
        time.advance(ofSeconds(20));
        assertThat(a.sees()).containsExactly("a");

        b.table.heal();
        time.advance(ofSeconds(10));

        assertThat(wasOverdueInCallback).containsExactly(true);
        assertThat(b.list.isHeartbeatOverdue()).isFalse();
        assertThat(a.sees()).containsExactly("a", "b");
    }

    @Test
    void serverWhosePortFailsIsDroppedByTheOthersAndIsBrokenAfterAMinute() {
        Server a = join("a");
        Server b = join("b");
        List<Duration> broken = new ArrayList<>();
        Duration firstFailedCheck = time.elapsed().plusSeconds(3);
        b.list.onBroken(() -> broken.add(time.elapsed().minus(firstFailedCheck)));

        b.portAnswers = false;
        time.advance(ofSeconds(65));

        assertThat(a.sees()).containsExactly("a");
        assertThat(broken).containsExactly(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {-24, 24})
    void jumpOfTheWallClockNeitherKillsAServerNorHidesADeadOne(int hours) {
        Server a = join("a");
        Server b = join("b");
        time.advance(ofSeconds(1));
        b.loseTable();

        time.clock().advance(Duration.ofHours(hours));

        time.advance(ofSeconds(1));
        assertThat(b.list.isHeartbeatOverdue()).isFalse();
        assertThat(a.sees()).containsExactly("a", "b");
        time.advance(ofSeconds(14));
        assertThat(b.list.isHeartbeatOverdue()).isTrue();
        assertThat(a.sees()).containsExactly("a");
    }

    @Test
    void slowHeartbeatsStillStartEveryThreeSeconds() {
        Server a = join("a");
        List<Long> starts = a.heartbeatSeconds();
        a.table.beforeEach((call, _) -> time.sleep(ofSeconds(isHeartbeat(call) ? 2 : 0)));

        time.advance(ofSeconds(11));

        assertThat(starts).containsExactly(3L, 6L, 9L);
    }

    @Test
    void heartbeatsThatWereMissedAreNotMadeUp() {
        Server a = join("a");
        List<Long> starts = a.heartbeatSeconds();
        a.table.beforeFirst(ClusterMembershipTest::isHeartbeat, () -> time.sleep(ofSeconds(10)));

        time.advance(ofSeconds(19));

        assertThat(starts).containsExactly(3L, 13L, 16L, 19L);
    }

    @Test
    void serverKeepsItsGroupsIfFourOfFiveHeartbeatsAreThrottled() {
        Server a = join("a");
        AtomicInteger tries = new AtomicInteger();
        a.table.withCause(Kind.THROTTLED).fail(call -> isHeartbeat(call) && tries.incrementAndGet() % 5 != 0);

        for (int second = 0; second < 32; second++) {
            time.advance(ofSeconds(1));
            assertThat(a.list.isHeartbeatOverdue()).isFalse();
        }
        assertThat(tries).hasValue(10 * 5);
    }

    @Test
    void serverWhoseHeartbeatsAreAllThrottledBecomesOverdue() {
        Server a = join("a");
        a.table.withCause(Kind.THROTTLED).fail(ClusterMembershipTest::isHeartbeat);

        time.advance(ofSeconds(11));

        assertThat(a.list.isHeartbeatOverdue()).isTrue();
    }

    @Test
    void slowReadOfTheListDelaysNoHeartbeat() {
        Server a = join("a");
        List<Long> starts = a.heartbeatSeconds();
        a.table.beforeFirst(call -> call.kind() == CallType.QUERY, () -> time.sleep(ofSeconds(9)));

        time.advance(ofSeconds(11));

        assertThat(starts).containsExactly(3L, 6L, 9L);
    }

    @Test
    void replicasAreTheServersInTheRackOfTheLeaderAndServersWithoutARackFormOne() {
        List<Server> servers = List.of(
                new Server("a1", Optional.of("a")),
                new Server("b1", Optional.of("b")),
                new Server("old1"),
                new Server("a2", Optional.of("a")),
                new Server("old2"));
        servers.forEach(server -> server.list.join());
        time.advance(ofSeconds(5));

        assertThat(servers)
                .isNotEmpty()
                .allSatisfy(server -> assertThat(server.replicas())
                        .isEqualTo(servers.get(0).replicas())
                        .containsOnly(
                                List.of(1, 4, 1),
                                List.of(4, 1, 4),
                                List.of(2, 2, 2),
                                List.of(3, 5, 3),
                                List.of(5, 3, 5)));
    }

    @Test
    void racksDoNotChangeTheLeadersThatEarlierReleasesChoose() {
        Server a = join("a");
        Server b = join("b");
        List<String> withoutRacks = b.leaders();
        b.list.close();

        Server restarted = new Server("b", Optional.of("zone"));
        restarted.list.join();
        time.advance(ofSeconds(5));

        assertThat(a.list.all()).extracting(Broker::rack).containsExactly(Optional.empty(), Optional.of("zone"));
        assertThat(a.leaders()).isEqualTo(restarted.leaders()).isEqualTo(withoutRacks);
    }

    @Test
    void deletedServerJoinsAgainWithItsRack() {
        new Server("a", Optional.of("zone")).list.join();
        registry.remove(registry.all().get(0));

        time.advance(ofSeconds(4));

        assertThat(registry.all()).extracting(ServerRegistry.Server::rack).containsExactly(Optional.of("zone"));
    }

    private Server join(String host) {
        Server server = new Server(host);
        server.list.join();
        return server;
    }

    private List<String> registered() {
        return registry.all().stream().map(ServerRegistry.Server::host).toList();
    }

    private static boolean isHeartbeat(StoreCall call) {
        return call.kind() == CallType.UPDATE;
    }

    /** A server process, with its own connection to the table. The tests call it by its host. */
    private final class Server {
        final FaultInjector table = new FaultInjector();
        final ClusterMembership list;
        boolean portAnswers = true;

        Server(String host) {
            this(host, Optional.empty());
        }

        Server(String host, Optional<String> rack) {
            this.list = ClusterMembership.shared(
                    new ServerRegistry(new InterceptedItemStore(store.items(), table)),
                    new Broker("test", 1, host, 9092, rack),
                    "process-" + processes++,
                    () -> portAnswers,
                    time);
        }

        /** Makes all calls to the table fail. For the other servers, this is the same as a crash. */
        void loseTable() {
            table.fail(_ -> true);
        }

        /** Returns a list that gets the second in which each later heartbeat starts. */
        List<Long> heartbeatSeconds() {
            List<Long> seconds = new ArrayList<>();
            table.beforeEach((call, _) -> {
                if (isHeartbeat(call)) {
                    seconds.add(time.elapsed().toSeconds());
                }
            });
            return seconds;
        }

        List<String> sees() {
            return list.all().stream().map(Broker::host).toList();
        }

        /** Returns the three replicas of each partition. */
        List<List<Integer>> replicas() {
            Topic topic = new Topic(
                    new TopicName("orders"),
                    TOPIC,
                    PARTITIONS,
                    TopicConfig.DEFAULTS,
                    Instant.EPOCH,
                    false,
                    Optional.of(3));
            return IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> list.replicas(topic, partition))
                    .toList();
        }

        /** Returns the leader of each partition. */
        List<String> leaders() {
            return IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> list.leader(TOPIC, partition).host())
                    .toList();
        }
    }
}
