package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.EventFilter;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.functions.invocation.LambdaCalls;
import io.tidemark.layout.ObjectId;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ItemKey;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.crac.Context;
import org.crac.Core;
import org.crac.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapStartHooksTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Context<Resource> NONE = Core.getGlobalContext();

    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();

    @Test
    void warmupBeforeSnapshotWritesNothing() {
        SnapStartWarmup.storeCalls("produce", store.objects(), store.items()).forEach(Runnable::run);
        assertThat(store.items().get(new ItemKey("primed", "-"))).isEmpty();
        assertThat(store.objects().list("", "", 10)).isEmpty();
    }

    @Test
    @Exhaustive
    void warmupReadsFromTailPagesAndSegmentsWithoutAConnection() throws IOException {
        FaultInjector seen = new FaultInjector();
        try (ServerSocketChannel endpoint = ServerSocketChannel.open()) {
            endpoint.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            AwsSettings aws = AwsSettings.of("table", "bucket")
                    .withRegion("us-east-1")
                    .withLimits(new AwsSettings.AwsCallLimits(MINUTE, MINUTE, MINUTE, 1, 8))
                    .withEndpoint(
                            URI.create("http://127.0.0.1:" + endpoint.socket().getLocalPort()));
            SnapStartWarmup warmup = new SnapStartWarmup(
                    environment,
                    NOW,
                    Optional.of(aws),
                    Optional.of(SeededTestRunner.size(2, 100)),
                    (objects, items, own) -> TestDependencies.of(
                            new TestProcess(
                                    new InterceptedObjectStore(objects, seen),
                                    new InterceptedItemStore(items, seen),
                                    own),
                            SnapStartWarmup.CLUSTER,
                            own.clock()));

            warmup.withConnections(connect -> Stream.of("lookup", "admin", "transactions", "schemas")
                    .forEach(name -> warmup.handler(name, connect)));

            assertThat(endpoint.accept()).isNull();
        }
        assertThat(seen.calls())
                .filteredOn(call -> call.kind().name().equals("GET_OBJECT"))
                .anyMatch(call -> call.toString().contains("data/"))
                .anyMatch(call -> call.toString().contains("segments/"));
        assertThat(seen.calls()).anyMatch(call -> call.toString().contains("B#"));
    }

    /** Otherwise the first request would load the classes and the native code of zstd. */
    @ParameterizedTest
    @ValueSource(strings = {"produce", "lookup", "fetch", "queues", "deliver", "maintenance", "admin"})
    @Exhaustive
    void warmupOfEachFunctionThatMayReadSegmentsReadsACompressedOne(String handler) {
        SubscriberInvocationConfig delivery = new SubscriberInvocationConfig(
                _ -> Optional.empty(), 10, (_, _) -> new SubscriberInvoker.Response.Handled(), _ -> {}, _ -> {});
        FaultInjector seen = new FaultInjector().local();
        AtomicBoolean isPrepared = new AtomicBoolean();
        List<String> read = new CopyOnWriteArrayList<>();
        seen.afterEach(call -> {
            if (isPrepared.get() && call.kind() == StoreCall.CallType.GET_OBJECT) {
                read.add(call.key());
            }
        });
        SnapStartWarmup warmup =
                new SnapStartWarmup(environment, NOW, Optional.empty(), Optional.of(1), (objects, items, own) -> {
                    TestProcess process = new TestProcess(new InterceptedObjectStore(objects, seen), items, own);
                    process.useFilters(EventFilter.compiler(new SchemaRegistry(process.registryStore()).lookup()));
                    return TestDependencies.of(process, SnapStartWarmup.CLUSTER, own.clock())
                            .with(delivery);
                });

        // The last round follows, so the reads that prepare the topics do not count.
        warmup.handler(handler, () -> isPrepared.set(true));

        assertThat(read).anyMatch(key -> key.endsWith(".log.zst"));
    }

    @ParameterizedTest
    @CsvSource({"45, 4", "55, 2", "90, 1"})
    void warmupEndsAMinuteAfterTheStartOfTheJvmWithOneLastRound(int secondsOfStart, int expectedRounds) {
        ManualClock time = new ManualClock(NOW.toEpochMilli());
        SnapStartWarmup warmup = new SnapStartWarmup(
                new RuntimeEnvironment(time, environment.random(), environment.sleeper(), environment.executor()),
                NOW.minusSeconds(secondsOfStart),
                Optional.empty(),
                Optional.empty(),
                (objects, items, own) -> TestDependencies.of(
                        new TestProcess(objects, items, own), SnapStartWarmup.CLUSTER, own.clock()));

        warmup.handler("transactions", () -> time.advance(Duration.ofSeconds(5)));

        assertThat(time.instant()).isEqualTo(NOW.plusSeconds(5L * expectedRounds));
    }

    @ParameterizedTest
    @CsvSource({
        "produce, GET GET_OBJECT UPDATE",
        "fetch, GET GET_OBJECT",
        "lookup, GET GET_OBJECT",
        "admin, GET GET_OBJECT UPDATE",
        "transactions, GET UPDATE",
        "schemas, GET",
        "queues, GET GET_OBJECT UPDATE",
        "maintenance, GET GET_OBJECT UPDATE",
        "wake, GET",
        "deliver, GET GET_OBJECT UPDATE",
    })
    void warmupContinuesAfterFailedAwsCalls(String handler, String expected) {
        FaultInjector denial = new FaultInjector().fail(_ -> true).withCause(Kind.DENIED);
        List<Runnable> priming = SnapStartWarmup.storeCalls(
                handler,
                new InterceptedObjectStore(store.objects(), denial),
                new InterceptedItemStore(store.items(), denial));
        HandlerDependencies service = service();
        SnapStartHooks snapshots =
                new SnapStartHooks(service.services().log().transactions(), service.invocations(), priming);

        assertThatCode(() -> snapshots.beforeCheckpoint(NONE)).doesNotThrowAnyException();
        assertThat(denial.calls()).map(call -> call.kind().name()).containsExactly(expected.split(" "));
    }

    /**
     * Processes that SnapStart restores from one snapshot all have a copy of the same random generator. The copies must
     * still create different ids. They do, because they get their numbers from the operating system. For comparison,
     * the test shows that copies of a generator with a fixed seed create equal ids.
     */
    @Test
    void processesRestoredFromOneSnapshotCreateDifferentObjectIds() throws IOException, ClassNotFoundException {
        RandomGenerator random = environment.random();
        assertThat(idOf(copy(random))).isNotEqualTo(idOf(copy(random)));

        SecureRandom seeded = seeded();
        assertThat(idOf(copy(seeded))).as("seeded generator").isEqualTo(idOf(copy(seeded)));
    }

    @Test
    void restoredProcessReservesNewProducerIds() {
        HandlerDependencies service = service();
        long first = producerId(service);
        assertThat(producerId(service)).isEqualTo(first + 1);

        new SnapStartHooks(service.services().log().transactions(), service.invocations(), List.of())
                .afterRestore(NONE);

        assertThat(producerId(service)).isGreaterThan(first + 500);
    }

    @Test
    void firstInvocationAfterRestoreIsReportedAsColdStart() {
        HandlerDependencies service = service();
        SnapStartHooks snapshots =
                new SnapStartHooks(service.services().log().transactions(), service.invocations(), List.of());
        assertThat(isCold(service)).isTrue();
        assertThat(isCold(service)).isFalse();

        snapshots.afterRestore(NONE);

        assertThat(isCold(service)).isTrue();
    }

    private static boolean isCold(HandlerDependencies service) {
        return service.invocations()
                .run(
                        "fetch",
                        LambdaCalls.of(FixedLambdaContext.with(Duration.ofSeconds(25))),
                        call -> call.coldStart());
    }

    private static long producerId(HandlerDependencies service) {
        JsonNode response = LambdaApiHost.invoke(
                new TransactionsHandler(service),
                LambdaApiHost.event(
                        "POST", "/v3/clusters/test/producers", Map.of("content-type", "application/json"), "{}", false),
                Duration.ofSeconds(25));
        return StrictJsonMapper.read(response.path("body").asText())
                .path("producer_id")
                .longValue();
    }

    private HandlerDependencies service() {
        return TestDependencies.of(
                new TestProcess(store.objects(), store.items(), environment), "test", Clock.systemUTC());
    }

    private static SecureRandom seeded() {
        try {
            SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
            random.setSeed(7);
            return random;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ObjectId idOf(RandomGenerator random) {
        return ObjectId.create(NOW, random);
    }

    private static RandomGenerator copy(RandomGenerator random) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(random);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return (RandomGenerator) in.readObject();
        }
    }
}
