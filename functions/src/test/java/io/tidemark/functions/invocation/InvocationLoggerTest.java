package io.tidemark.functions.invocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.invocation.MetricLogLine;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.functions.FixedLambdaContext;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InvocationLoggerTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);

    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final MeteredItemStore items = new MeteredItemStore(store.items(), meter);
    private final ObjectStore objects = new MeteredObjectStore(store.objects(), meter);
    private final List<String> output = new ArrayList<>();
    private final InvocationRunner invocations = invocations(Map.of("Stage", "prod", "Team", "data"));

    @Test
    void eachInvocationPrintsOneLineOfMetrics() {
        run(call -> {
            call.setSubject(new FunctionInvocation.Subject("fetchRecords", Optional.of("orders"), Optional.of("0")));
            call.add(InvocationMetric.RECORDS, 5);
            call.addErrors(List.of(
                    ResultOrError.of(1),
                    ResultOrError.failure(KafkaError.INVALID_RECORD, "a"),
                    ResultOrError.failure(KafkaError.INVALID_RECORD, "b"),
                    ResultOrError.failure(KafkaError.REQUEST_TIMED_OUT, "c")));
            assertThat(objects.putIfAbsent("k", Bytes.utf8("object"))).isTrue();
        });

        assertThat(output)
                .containsExactly("{\"_aws\":{\"Timestamp\":" + NOW.toEpochMilli()
                        + ",\"CloudWatchMetrics\":[{\"Namespace\":\"Tidemark\",\"Dimensions\":[[\"FunctionName\"],"
                        + "[\"FunctionName\",\"Stage\",\"Team\"]],\"Metrics\":[{\"Name\":\"Errors\",\"Unit\":\"Count\"},{\"Name\":\"ColdStarts\","
                        + "\"Unit\":\"Count\"},{\"Name\":\"Records\",\"Unit\":\"Count\"}]}]},"
                        + "\"FunctionName\":\"prod-fetch\",\"Stage\":\"prod\",\"Team\":\"data\",\"Requests\":1,\"Errors\":3,\"Latency\":0,"
                        + "\"ColdStarts\":1,\"Records\":5,\"ObjectWrites\":1,\"Errors.INVALID_RECORD\":2,"
                        + "\"Errors.REQUEST_TIMED_OUT\":1,\"request_id\":\"request\",\"function\":\"fetch\","
                        + "\"cold_start\":true,\"operation\":\"fetchRecords\",\"topic\":\"orders\",\"partition\":0}");
    }

    @Test
    void functionNameIsTheOnlyMetricDimensionByDefault() {
        invocations(Map.of()).run("fetch", LambdaCalls.of(FixedLambdaContext.with(Duration.ofSeconds(25))), _ -> "");

        assertThat(last().at("/_aws/CloudWatchMetrics/0/Dimensions"))
                .isEqualTo(StrictJsonMapper.read("[[\"FunctionName\"]]"));
    }

    @Test
    void builtInFieldNamesOfTheMetricLogLineAreNotAllowedAsDimensionNames() {
        run(call -> {
            call.setSubject(new FunctionInvocation.Subject("fetchRecords", Optional.of("orders"), Optional.of("0")));
            call.addError("INVALID_RECORD");
        });

        last().fieldNames()
                .forEachRemaining(name -> assertThat(MetricLogLine.isReservedName(name))
                        .as(name)
                        .isNotEqualTo(Set.of("Stage", "Team").contains(name)));
    }

    @Test
    void readUnitMetricIncludesStoreCallsOfAllThreads() {
        items.get(new ItemKey("before", "the call"));
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try {
            for (int i = 1; i <= 20; i++) {
                run(_ -> assertThat(ParallelTaskRunner.map(
                                threads,
                                IntStream.range(0, 50).boxed().toList(),
                                each -> items.get(new ItemKey("p" + each, "s"))))
                        .hasSize(50));
                assertThat(last().path("ReadUnits").intValue()).as("call %s", i).isEqualTo(50);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void failedConditionalWriteCountsAsConflictAndUsesWriteUnits() {
        ItemKey key = new ItemKey("p", "s");
        run(_ -> {
            items.put(key, Item.EMPTY, List.of(ItemFormatVersion.absentCondition()));
            items.put(key, Item.EMPTY, List.of(ItemFormatVersion.currentCondition()));
        });
        assertThat(last().path("WriteUnits").intValue()).isEqualTo(2);
        assertThat(last().path("Conflicts").intValue()).isOne();
    }

    @Test
    void firstInvocationAfterStartOrSnapshotRestoreIsAColdStart() {
        run(_ -> {});
        run(_ -> {});
        assertThat(last().path("cold_start").booleanValue()).isFalse();
        assertThat(last().has("ColdStarts")).isFalse();

        invocations.restored();
        run(_ -> {});
        assertThat(last().path("ColdStarts").intValue()).isOne();
    }

    @Test
    void invocationMarkedAsIdlePrintsNoMetrics() {
        run(FunctionInvocation::setIdle);
        assertThat(output).isEmpty();
    }

    @Test
    void failedInvocationPrintsMetrics() {
        assertThatIllegalStateException()
                .isThrownBy(() -> run(_ -> {
                    throw new IllegalStateException("broken");
                }));
        assertThat(last().path("Requests").intValue()).isOne();
    }

    @Test
    void deadlineForStartingAWriteIsSixSecondsBeforeLambdaTimeout() {
        run(Duration.ofSeconds(6), call -> assertThat(call.isLate()).isFalse());
        run(Duration.ofMillis(5_999), call -> assertThat(call.isLate()).isTrue());
        run(Duration.ofSeconds(8), call -> {
            assertThat(call.capToTimeLeft(Duration.ofSeconds(1))).isEqualTo(Duration.ofSeconds(1));
            assertThat(call.capToTimeLeft(Duration.ofSeconds(20))).isEqualTo(Duration.ofSeconds(2));
        });
    }

    private InvocationRunner invocations(Map<String, String> dimensions) {
        return new InvocationRunner(
                CLOCK,
                Duration.ofSeconds(6),
                new InvocationLogger(
                        CLOCK,
                        new JsonLogFormatter(),
                        meter,
                        Optional.of(new MetricLogLine("Tidemark", "prod-fetch", dimensions, false)),
                        output::add));
    }

    private void run(Consumer<FunctionInvocation> work) {
        run(Duration.ofSeconds(25), work);
    }

    private void run(Duration left, Consumer<FunctionInvocation> work) {
        invocations.run("fetch", LambdaCalls.of(FixedLambdaContext.with(left)), call -> {
            work.accept(call);
            return "";
        });
    }

    private JsonNode last() {
        return StrictJsonMapper.read(output.getLast());
    }
}
