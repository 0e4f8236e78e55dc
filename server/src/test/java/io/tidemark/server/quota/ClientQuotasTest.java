package io.tidemark.server.quota;

import static io.tidemark.server.quota.ClientQuotas.CONSUMER_RATE;
import static io.tidemark.server.quota.ClientQuotas.PRODUCER_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.cluster.access.QuotaStore;
import io.tidemark.cluster.access.QuotaStore.Alteration;
import io.tidemark.server.quota.QuotaCounter.Verdict;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientQuotasTest {
    private static final int COUNTERS = 20;
    private static final Map<String, String> ANN = Map.of("user", "ann");

    private final VirtualEnvironment time = new VirtualEnvironment();
    private final TestEnvironment stores = new TestEnvironment(1);
    private final QuotaStore ofOtherServer = new QuotaStore(stores.items(), stores.environment());
    private final List<Runnable> workers = new ArrayList<>();
    private int storeCalls;
    private boolean isStoreDown;
    private final ClientQuotas quotas = start(/* isAlone= */ false);

    private ClientQuotas start(boolean isAlone) {
        FaultInjector calls =
                new FaultInjector().beforeEach((_, _) -> storeCalls++).fail(_ -> isStoreDown);
        long bytes = 2L * COUNTERS * (QuotaMeter.COUNTER_BYTES + 100);
        return new ClientQuotas(
                new QuotaStore(stores.items(calls), stores.environment()), isAlone, bytes, workers::add, time);
    }

    private static List<Alteration> set(Map<String, String> entity, String quota, long rate) {
        return List.of(new Alteration(entity, Map.of(quota, Optional.of(rate).filter(above -> above > 0))));
    }

    private QuotaCounter writes(String user, String clientId) {
        return quotas.writes().counter(user, clientId).orElseThrow();
    }

    private void work() {
        workers.forEach(Runnable::run);
        workers.clear();
    }

    @Test
    void firstQuotaInKafkasOrderApplies() {
        String user = "jwt:a b";
        List<Map<String, String>> order = List.of(
                Map.of("user", user, "client-id", "app"),
                Map.of("user", user, "client-id", ""),
                Map.of("user", user),
                Map.of("user", "", "client-id", "app"),
                Map.of("user", "", "client-id", ""),
                Map.of("user", ""),
                Map.of("client-id", "app"),
                Map.of("client-id", ""));
        order.forEach(entity -> quotas.alter(set(entity, PRODUCER_RATE, order.indexOf(entity) + 1)));

        for (Map<String, String> entity : order) {
            assertThat(writes(user, "app").freeBytes()).as("%s", entity).isEqualTo(10L * (order.indexOf(entity) + 1));
            quotas.alter(set(entity, PRODUCER_RATE, 0));
        }
        assertThat(quotas.writes().counter(user, "app")).isEmpty();
    }

    @Test
    void clientsOfAUserShareItsQuotaButUsersDoNotShareTheDefault() {
        quotas.alter(set(Map.of("user", ""), PRODUCER_RATE, 1_000));

        assertThat(writes("ann", "a").count(10_000)).isZero();
        assertThat(writes("ann", "b").count(2_500)).isEqualTo(2_500);
        assertThat(writes("bob", "a").count(2_500)).isZero();
        assertThat(quotas.reads().counter("ann", "a")).isEmpty();
    }

    @Test
    void throttleTimeOutlastsKafkasWindowAndRefusedBytesDoNotCount() {
        quotas.alter(set(ANN, PRODUCER_RATE, 1_000));
        assertThat(writes("ann", "").admit(70_000)).isZero();

        time.advance(Duration.ofSeconds(59));
        assertThat(writes("ann", "").admit(70_000)).isEqualTo(1_000);
        time.advance(Duration.ofSeconds(1));
        assertThat(writes("ann", "").admit(10_000)).isZero();
        assertThat(writes("ann", "").waitMs()).isZero();

        time.advance(Duration.ofSeconds(11));
        assertThat(writes("ann", "").wasThrottled()).isTrue();
        time.advance(Duration.ofMillis(1));
        assertThat(writes("ann", "").wasThrottled()).isFalse();
    }

    @Test
    void refusedRequestGetsOneTurnAlthoughAConnectionKeepsExtendingTheThrottleTime() {
        quotas.alter(set(ANN, PRODUCER_RATE, 1_000));
        QuotaCounter counter = writes("ann", "");
        assertThat(counter.count(12_000)).isEqualTo(2_000);
        assertThat(counter.admit(1)).isEqualTo(2_000);

        time.advance(Duration.ofSeconds(1));
        assertThat(counter.count(1_000)).isEqualTo(3_000);
        assertThat(counter.admit(1)).isEqualTo(1_000);
        time.advance(Duration.ofSeconds(1));

        assertThat(counter.admit(1_000)).isZero();
        assertThat(counter.admit(1)).isEqualTo(4_000);
    }

    @Test
    void latestThrottledClientIsFirstAlsoIfItReads() {
        quotas.alter(set(ANN, PRODUCER_RATE, 1));
        quotas.alter(set(ANN, CONSUMER_RATE, 1));
        writes("ann", "").count(20);
        quotas.reads().counter("ann", "").orElseThrow().count(30);

        assertThat(quotas.throttled()).extracting("quota").containsExactly(CONSUMER_RATE, PRODUCER_RATE);
    }

    @Test
    void clientWithoutAnIdHasNoQuotaOfTheDefaultClientId() {
        quotas.alter(set(Map.of("client-id", ""), PRODUCER_RATE, 1));
        quotas.alter(set(Map.of("user", "ann", "client-id", ""), PRODUCER_RATE, 1));

        assertThat(quotas.writes().counter("ann", "")).isEmpty();
    }

    @Test
    void hugeThrottleTimeDoesNotOverflowAndEndsOnlyWithAChangeOfItsQuota() {
        quotas.alter(set(ANN, PRODUCER_RATE, 1));
        assertThat(writes("ann", "").count(30_000_000)).isEqualTo(Integer.MAX_VALUE);

        quotas.alter(set(Map.of("user", "bob"), PRODUCER_RATE, 5));
        assertThat(writes("ann", "").waitMs()).isEqualTo(Integer.MAX_VALUE);
        quotas.alter(set(ANN, PRODUCER_RATE, 10_000_000));
        assertThat(writes("ann", "").waitMs()).isZero();
        assertThat(writes("ann", "").freeBytes()).isEqualTo(70_000_000);
    }

    @Test
    void fetchThatDoesNotFitIsNotCountedAndHoldsUpNobodyElse() {
        QuotaCounter counter = readsOfAnn(1_000);
        assertThat(counter.countIfItFits(8_000)).isEqualTo(new Verdict(true, 0));

        assertThat(counter.countIfItFits(8_000)).isEqualTo(new Verdict(false, 6_000));

        assertThat(counter.takeTurn()).isZero();
        assertThat(counter.countIfItFits(2_000)).isEqualTo(new Verdict(true, 0));
        assertThat(quotas.throttled())
                .singleElement()
                .extracting("throttling.totalMs")
                .isEqualTo(6_000L);
    }

    @Test
    void batchThatIsLargerThanTheWindowPassesOnceInItsThrottleTime() {
        QuotaCounter counter = readsOfAnn(1_000);
        counter.count(5_000);
        assertThat(counter.countIfItFits(65_000)).isEqualTo(new Verdict(true, 60_000));
        assertThat(counter.countIfItFits(1)).isEqualTo(new Verdict(false, 11_000));

        time.advance(Duration.ofSeconds(11));
        assertThat(counter.countIfItFits(1)).isEqualTo(new Verdict(true, 0));
        assertThat(counter.countIfItFits(65_000)).isEqualTo(new Verdict(false, 49_000));
        time.advance(Duration.ofSeconds(49));
        assertThat(counter.countIfItFits(65_000).fits()).isTrue();
    }

    /** The quota is 100 KB/s. One consumer has a backlog of such batches, and the other gets 100 bytes in each second. */
    @ParameterizedTest
    @ValueSource(ints = {1_000, 16_000, 300_000, 1_000_100})
    void backlogGetsMostOfTheQuotaWithFewDroppedReadsAndLeavesRoomForASmallConsumer(int batchBytes) {
        QuotaCounter counter = readsOfAnn(100_000);
        long backlogBytes = 0;
        int dropped = 0;
        int smallDropped = 0;
        int dueMs = 0;

        for (int nowMs = 0; nowMs < 600_000; nowMs += 10) {
            if (nowMs >= dueMs) {
                long bytes = Math.max(1, counter.fetchBytes() / batchBytes) * batchBytes;
                Verdict verdict = counter.countIfItFits(bytes);
                backlogBytes += verdict.fits() ? bytes : 0;
                dropped += verdict.fits() ? 0 : 1;
                dueMs = nowMs + verdict.throttleMs();
            }
            if (nowMs % 1_010 == 0 && !counter.countIfItFits(100).fits()) {
                smallDropped++;
            }
            time.advance(Duration.ofMillis(10));
        }

        assertThat(backlogBytes / 600).isBetween(80_000L, 100_000L);
        assertThat(dropped).as("dropped reads in 600 seconds").isLessThan(600);
        assertThat(smallDropped).as("of 595 small fetches").isLessThan(6);
    }

    private QuotaCounter readsOfAnn(long rate) {
        quotas.alter(set(ANN, CONSUMER_RATE, rate));
        return quotas.reads().counter("ann", "").orElseThrow();
    }

    @Test
    void manyClientIdsDropOnlyTheLeastRecentlyUsedCounters() {
        quotas.alter(set(Map.of("client-id", ""), PRODUCER_RATE, 1));
        for (int i = 0; i < 1_000; i++) {
            writes("ann", "busy").count(1);
            writes("ann", "id" + i).count(100);
        }

        assertThat(quotas.throttled()).hasSize(COUNTERS);
        assertThat(writes("ann", "busy").count(0)).isEqualTo(990_000);
        assertThat(writes("ann", "id0").count(0))
                .as("Kafka's sensor is new too")
                .isZero();

        writes("ann", "x".repeat(8_000)).count(100);
        assertThat(quotas.throttled()).hasSizeLessThan(COUNTERS / 4);
    }

    @Test
    void longIdsThatBeginAlikeShareASeries() {
        quotas.alter(set(Map.of("client-id", ""), PRODUCER_RATE, 1));
        PrometheusRegistry registry = new PrometheusRegistry();
        quotas.addMetricsTo(registry);

        writes("ann", "x".repeat(300)).count(100);
        writes("ann", "x".repeat(301)).count(100);

        assertThat(registry.scrape().get(0).getDataPoints())
                .singleElement()
                .hasFieldOrPropertyWithValue("value", 180.0);
        time.advance(Duration.ofMinutes(62));
        assertThat(quotas.throttled()).isEmpty();
    }

    @Test
    void idleServerReadsNothingAndItsFirstBytesWaitForTheNewQuotas() {
        ofOtherServer.alter(set(ANN, PRODUCER_RATE, 1));
        time.advance(Duration.ofHours(1));
        assertThat(workers).isEmpty();
        assertThat(storeCalls).as("at the start").isOne();

        CompletableFuture<?> first = quotas.whenCurrent();
        assertThat(quotas.whenCurrent()).isNotDone();
        work();

        assertThat(first).isCompleted();
        assertThat(storeCalls).isEqualTo(2);
        assertThat(quotas.writes().counter("ann", "")).isPresent();
    }

    @Test
    void busyServerReadsOnceInTenSecondsAndNeverWaits() {
        ofOtherServer.alter(set(ANN, PRODUCER_RATE, 1));
        for (int second = 1; second <= 60; second++) {
            time.advance(Duration.ofSeconds(1));
            assertThat(quotas.whenCurrent()).isCompleted();
            work();
            assertThat(quotas.writes().counter("ann", "").isPresent()).isEqualTo(second >= 10);
        }
        assertThat(storeCalls).isEqualTo(1 + 6);
    }

    @Test
    void slowOrFailingStoreLeavesTheKnownQuotasInForce() {
        quotas.alter(set(ANN, PRODUCER_RATE, 1));
        time.advance(ClientQuotas.MAX_AGE);
        isStoreDown = true;

        CompletableFuture<?> first = quotas.whenCurrent();
        time.advance(ClientQuotas.MAX_WAIT);
        assertThat(first).isCompleted();
        work();

        assertThat(quotas.whenCurrent()).isCompleted();
        assertThat(workers).isEmpty();
        assertThat(quotas.writes().counter("ann", "")).isPresent();
    }

    @Test
    void serverThatIsAloneReadsOnlyUntilItHasSucceeded() {
        ofOtherServer.alter(set(ANN, PRODUCER_RATE, 1));
        storeCalls = 0;
        isStoreDown = true;
        ClientQuotas alone = start(/* isAlone= */ true);
        isStoreDown = false;

        for (int i = 0; i < 3; i++) {
            time.advance(ClientQuotas.REFRESH_AFTER);
            assertThat(alone.whenCurrent()).isCompleted();
            work();
        }

        assertThat(storeCalls).isEqualTo(2);
        assertThat(alone.writes().counter("ann", "")).isPresent();
    }
}
