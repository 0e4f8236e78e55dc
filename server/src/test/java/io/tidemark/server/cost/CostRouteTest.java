package io.tidemark.server.cost;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.cluster.cost.SharedUsage;
import io.tidemark.common.Bytes;
import io.tidemark.produce.AvoidableWrites;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.wire.Metadata;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Servers that share a table, in simulated time. */
final class CostRouteTest {
    private static final OpenApiChecker DESCRIPTION = new OpenApiChecker();
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final EmbeddedStore store = EmbeddedStore.inMemory();

    private final VirtualEnvironment time = new VirtualEnvironment();
    private final List<String> live = new ArrayList<>();

    @BeforeEach
    void setClock() {
        time.clock().advance(Duration.between(time.clock().instant(), Instant.parse("2026-05-20T12:00:00Z")));
    }

    @Test
    void eachServerReportsTheSumOfBothAndAThirdMoreThanTheirPeaks() throws IOException {
        Server a = new Server("a", true);
        Server b = new Server("b", true);
        for (int pages : List.of(1_800, 720)) {
            a.upload(120);
            a.put("P#topic#0", pages);
            b.put("P#topic#1", 900);
            b.poll(480);
            a.avoidable = new AvoidableWrites.Totals(a.avoidable.uploads() + 60, 0, 0);
            b.avoidable = new AvoidableWrites.Totals(0, 0, b.avoidable.headUpdates() + 240);
            (pages == 720 ? a : b).clients.add("billing", InetAddress.getLoopbackAddress(), EarlyFlushCause.PROMPT);
            time.advance(MINUTE);
        }

        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("two-servers.json"))) {
            String expected = StrictJsonMapper.read(new String(file.readAllBytes(), UTF_8))
                    .toString();
            assertThat(a.report()).hasToString(expected);
            assertThat(b.report()).hasToString(expected);
        }
    }

    @Test
    void noCapacityIsAdvisedInTheFirstMinute() {
        Server a = new Server("a", true);
        a.put("P#topic#0", 100);

        assertThat(a.report().path("capacity").isNull()).isTrue();
        assertThat(a.report().path("dollars_per_month").asDouble())
                .as("as if in ten seconds")
                .isBetween(16.42, 16.43);
    }

    @Test
    void serverOfAnEarlierReleaseIsNamedAndPreventsAdvice() {
        Server a = new Server("a", true);
        live.add("old:9092");

        time.advance(MINUTE);

        assertThat(a.report().path("missing_servers")).hasToString("[\"old:9092\"]");
        assertThat(a.report().path("capacity").isNull()).isTrue();
    }

    @Test
    void idleTableIsCheaperOnDemand() {
        Server a = new Server("a", true);
        a.put("N", 20);

        time.advance(MINUTE);

        assertThat(a.report().at("/capacity/write_units").asInt()).isEqualTo(5);
        assertThat(a.report().at("/capacity/saved_dollars_per_month").asDouble())
                .isNegative();
    }

    @Test
    void adviceLeavesRoomToDeleteSmallUploads() {
        Server a = new Server("a", true);
        a.put("D#1", 240);
        a.put("P#topic#0", 480);

        time.advance(MINUTE);

        assertThat(a.report().at("/capacity/write_units").asInt()).isEqualTo(4 + 8 + 4 * 4);
    }

    @Test
    void localServerWritesNothingAndAdvisesNoCapacity() {
        Server laptop = new Server("laptop", false);

        time.advance(MINUTE);

        assertThat(laptop.report().path("is_billed").asBoolean(true)).isFalse();
        assertThat(laptop.report().path("capacity").isNull()).isTrue();
        assertThat(storedUsages()).isZero();
    }

    @Test
    void stoppedServerLeavesTheBillAtOnce() {
        Server a = new Server("a", true);
        Server b = new Server("b", true);
        time.advance(MINUTE);

        b.route.close();
        live.remove("b:9092");
        time.advance(MINUTE);

        assertThat(a.report().path("servers").findValuesAsText("address")).containsExactly("a:9092");
        assertThat(storedUsages()).isEqualTo(1);
    }

    @Test
    void killedServerLeavesTheBillAfterThreeMinutesAndItsItemIsDeleted() {
        Server a = new Server("a", true);
        Server b = new Server("b", true);
        time.advance(MINUTE);
        b.table.fail(_ -> true);

        time.advance(Duration.ofMinutes(3));
        assertThat(a.report().path("servers")).hasSize(2);
        time.advance(MINUTE);
        assertThat(a.report().path("servers")).hasSize(1);

        time.advance(Duration.ofHours(1));
        assertThat(storedUsages()).isEqualTo(1);
    }

    @Test
    void serverPublishesAgainAfterAnOutage() {
        Server a = new Server("a", true);
        Server b = new Server("b", true);
        b.table.fail(_ -> true);
        time.advance(MINUTE);
        assertThat(a.report().path("missing_servers")).hasSize(1);

        b.table.heal();
        time.advance(MINUTE);

        assertThat(a.report().path("missing_servers")).isEmpty();
    }

    @Test
    @Exhaustive
    void peakAndClientsAreForgottenAfterAWeek() {
        Server a = new Server("a", false);
        a.put("P#topic#0", 600);
        a.clients.add("billing", InetAddress.getLoopbackAddress(), EarlyFlushCause.BULK);

        time.advance(Duration.ofDays(7).minusMinutes(1));
        assertThat(a.report().at("/servers/0/peak_write_units").asInt()).isEqualTo(10);
        assertThat(a.report().path("clients")).hasSize(1);

        time.advance(Duration.ofMinutes(61));
        assertThat(a.report().at("/servers/0/peak_write_units").asInt(-1)).isZero();
        assertThat(a.report().at("/servers/0/seconds").asLong())
                .isEqualTo(Duration.ofDays(7).toSeconds());
        assertThat(a.report().path("clients")).isEmpty();
    }

    private int storedUsages() {
        return store.items()
                .query(ItemRangeQuery.ascending("N", "usage#", "usage$", 10))
                .entries()
                .size();
    }

    /** The usage of a server. Its own item is not counted, so that the prices are round. */
    private final class Server implements CostRoute.Cluster {
        final CauseMeter meter = new CauseMeter();
        final ItemStore items = meter.metered(store.items());
        final ObjectStore objects = meter.metered(store.objects());
        final EarlyClients clients = new EarlyClients(time.clock());
        final FaultInjector table = new FaultInjector();
        final String address;
        final CostRoute route;
        AvoidableWrites.Totals avoidable = new AvoidableWrites.Totals(0, 0, 0);

        Server(String host, boolean isOnAws) {
            this.address = host + ":9092";
            SharedUsage shared = new SharedUsage(new InterceptedItemStore(store.items(), table), time.clock(), host);
            this.route = new CostRoute(meter, this, isOnAws ? Optional.of(shared) : Optional.empty(), time);
            live.add(address);
        }

        void upload(int times) {
            for (int i = 0; i < times; i++) {
                objects.putIfAbsent("data/object", Bytes.utf8("x"));
            }
        }

        void put(String partitionKey, int times) {
            for (int i = 0; i < times; i++) {
                items.put(new ItemKey(partitionKey, "B#0"), Item.EMPTY, List.of());
            }
        }

        void poll(int times) {
            for (int i = 0; i < times; i++) {
                items.getAllEventuallyConsistent(Set.of(new ItemKey("P#topic#0", "H")));
            }
        }

        /** Returns the answer of the route, which must match the API description. */
        JsonNode report() {
            ObjectNode json = WireJson.tree(route.report().response(new Metadata("/cost", "cost")));
            assertThat(DESCRIPTION.answerErrors("getCost", 200, "application/json", List.of(json)))
                    .isEmpty();
            return json;
        }

        @Override
        public String bootstrapServers() {
            return address;
        }

        @Override
        public List<String> addresses() {
            return live;
        }

        @Override
        public EarlyClients earlyClients() {
            return clients;
        }

        @Override
        public AvoidableWrites.Totals avoidableWrites() {
            return avoidable;
        }
    }
}
