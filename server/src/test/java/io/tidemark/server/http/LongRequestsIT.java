package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** As many long requests arrive as there are threads for large ones. Those that may go on never end. */
final class LongRequestsIT {
    private static final String RECORDS = InMemoryApiClient.TOPICS + "/t/records";
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");

    private final HttpCapacity capacity = ServerApiHost.capacityOf(768L << 20, Duration.ofDays(1));
    private final ServerApiHost server = new ServerApiHost(capacity, List.of());
    private final CompletableFuture<ApiReply> end = new CompletableFuture<>();

    @BeforeEach
    void start() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        server.start(TestDependencies.of(tidemark, InMemoryApiClient.CLUSTER, Clock.systemUTC()));
        AwkwardRecords.createTopic(tidemark, "t");
        List<CompletableFuture<ApiReply>> requests = Stream.generate(
                        () -> server.dispatcher().work(true, this::workForEver))
                .limit(capacity.largeThreads())
                .toList();
        ConditionWaiter.holds(
                "a quarter of the requests have ended",
                () -> requests.stream().filter(CompletableFuture::isDone).count() == capacity.largeThreads() / 4);
    }

    private ApiReply workForEver() {
        CpuBudget.charge(Duration.ofSeconds(1));
        return CpuBudget.isUsedUp() ? ApiReply.noContent() : end.join();
    }

    @AfterEach
    void stop() {
        end.complete(ApiReply.noContent());
        server.close();
    }

    @Test
    void furtherLongReadGetsAShortPageThatAdvances() {
        for (int i = 0; i < 10; i++) {
            String unknownGuid =
                    Base64.getEncoder().encodeToString(HexFormat.of().parseHex("01%032x".formatted(i)));
            String header = "{\"name\":\"__value_schema_id\",\"value\":\"" + unknownGuid + "\"}";
            server.send(
                    "POST",
                    RECORDS,
                    JSON,
                    "{\"headers\":[" + header + "],\"value\":{\"type\":\"STRING\",\"data\":\"x\"}}");
        }

        ApiResponse page = server.send("GET", RECORDS, Map.of(), "");

        assertThat(page.json().path("data").size()).isBetween(1, 3);
        assertThat(page.json().has("next_page_token")).isTrue();
    }
}
