package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A small server has two threads for large requests, and one permit for a long one. 32 splits arrive, and take long.
 */
final class SplitsBesideWritesIT {
    private static final String RECORDS = InMemoryApiClient.TOPICS + "/t/records";
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");

    private final ServerApiHost server =
            new ServerApiHost(ServerApiHost.capacityOf(192L << 20, Duration.ofDays(1)), List.of());
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicBoolean hasAskedForAPermit = new AtomicBoolean();
    private final AtomicInteger working = new AtomicInteger();

    @AfterEach
    void stop() {
        end.complete(true);
        callers.shutdown();
        server.close();
    }

    @Test
    void longWriteIsNotRefusedAndEachSplitIsAnswered() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess setup = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        AwkwardRecords.createTopic(setup, "read");
        TestEnvironment.value(setup.topics().create(new NewTopic("t", Optional.of(3), Map.of())));
        ItemKey head = PartitionHead.key(TestEnvironment.value(setup.topics().describe(new TopicName("read")))
                .partition(0));
        ItemStore slow = new ForwardingItemStore(store.items()) {
            @Override
            public Optional<Item> get(ItemKey key) {
                CpuBudget.charge(Duration.ofSeconds(1));
                if (key.sortKey().equals("t")) {
                    CpuBudget.requirePermit();
                    hasAskedForAPermit.set(true);
                } else if (key.equals(head) && !CpuBudget.isUsedUp()) {
                    working.incrementAndGet();
                    end.join();
                }
                return super.get(key);
            }
        };
        TestProcess tidemark = new TestProcess(store.objects(), slow, ProductionRuntimeEnvironment.create());
        server.start(TestDependencies.of(tidemark, InMemoryApiClient.CLUSTER, Clock.systemUTC()));
        List<CompletableFuture<ApiResponse>> splits = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> server.send(
                                "GET",
                                InMemoryApiClient.TOPICS + "/read/records?partition=0",
                                Map.of("priority", "u=7, i"),
                                ""),
                        callers))
                .limit(32)
                .toList();
        ConditionWaiter.holds("a split is long", () -> working.get() > 0);

        String record =
                "{\"partition_id\":%d,\"value\":{\"type\":\"STRING\",\"data\":\"" + "x".repeat(100_000) + "\"}}";
        ApiResponse write =
                server.send("POST", RECORDS, JSON, record.formatted(0) + record.formatted(1) + record.formatted(2));

        assertThat(write.values())
                .extracting(report -> report.path("error_code").asInt())
                .containsExactly(200, 200, 200);
        assertThat(hasAskedForAPermit).isTrue();
        assertThat(working).hasValue(1);
        end.complete(true);
        assertThat(splits)
                .extracting(split -> split.join().status())
                .hasSize(32)
                .containsOnly(200);
    }
}
