package io.tidemark.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.ResultOrError;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fails each store call of a two-partition transaction in turn. The client then retries or crashes. Readers must see
 * all records of the transaction or none, and the next transaction must succeed.
 */
final class CoordinatorCrashTest {
    private static final Duration TICK = Duration.ofMinutes(1);
    private static final int MAX_ATTEMPTS = 6;

    static Stream<Arguments> ways() {
        return Stream.of(Loss.values()).flatMap(loss -> Stream.of(true, false).map(end -> Arguments.of(loss, end)));
    }

    @ParameterizedTest
    @MethodSource("ways")
    @Exhaustive
    void transactionCompletesIfClientRetriesAfterStoreFailure(Loss loss, boolean committed) {
        for (int callNumber = 1; ; callNumber++) {
            TopicEnvironment env = TopicEnvironment.inMemory(2);
            FaultInjector faults = new FaultInjector().lose(callNumber, loss);
            TestTransactionalProducer client = new TestTransactionalProducer(env.process(faults));
            transaction(client, committed, MAX_ATTEMPTS);
            if (!faults.triggered()) {
                assertThat(callNumber).as("calls").isGreaterThan(10);
                return;
            }
            faults.applyLateCalls();
            String description = loss + " at " + callNumber + " of " + faults.calls();
            assertThat(seen(env)).as(description).isEqualTo(committed ? List.of("a.0", "b.0") : List.of());
            assertNothingOpen(env, description);
            assertNextTransactionCommits(env, client, description);
        }
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void readersSeeAllOrNoRecordsOfTransactionAfterCrash(Loss loss) {
        for (int callNumber = 1; ; callNumber++) {
            TopicEnvironment env = TopicEnvironment.inMemory(2);
            FaultInjector faults = new FaultInjector().lose(callNumber, loss);
            StoreInterceptor stopped = new FaultInjector().stopAfter(callNumber).before(faults);
            boolean decided = transaction(new TestTransactionalProducer(env.process(stopped)), true, 1);
            if (!faults.triggered()) {
                return;
            }
            String description = loss + " at " + callNumber + " of " + faults.calls();
            faults.applyLateCalls();
            env.clock().advance(TestTransactionalProducer.TIMEOUT);
            maintain(env);

            List<String> seen = seen(env);
            assertThat(seen).as(description).isIn(List.of(), List.of("a.0", "b.0"));
            assertThat(!decided || seen.size() == 2).as(description).isTrue();
            assertNothingOpen(env, description);
            assertNextTransactionCommits(env, new TestTransactionalProducer(env.process()), description);
        }
    }

    /**
     * Writes a record to each of two partitions in one transaction, and ends it. Tries each request at most
     * {@code attempts} times. Returns whether all requests have succeeded.
     */
    private static boolean transaction(TestTransactionalProducer client, boolean committed, int attempts) {
        return until(attempts, client::init)
                && until(attempts, () -> all(client.sendAll(Map.of(0, "a"))))
                && until(attempts, () -> all(client.sendAll(Map.of(1, "b"))))
                && until(attempts, () -> client.end(committed));
    }

    private static ResultOrError<?> all(List<? extends ResultOrError<?>> answers) {
        return answers.get(0);
    }

    private static boolean until(int attempts, Supplier<ResultOrError<?>> call) {
        for (int i = 0; i < attempts; i++) {
            if (call.get() instanceof ResultOrError.Success) {
                return true;
            }
        }
        return false;
    }

    private static void assertNextTransactionCommits(
            TopicEnvironment env, TestTransactionalProducer client, String description) {
        int before = seen(env).size();
        assertThat(until(3, client::init)).as(description).isTrue();
        TopicEnvironment.value(client.sendAll(Map.of(0, "next")).get(0));
        TopicEnvironment.value(client.commit());
        assertThat(seen(env)).as(description).hasSize(before + 1).contains("next.0");
    }

    private static void assertNothingOpen(TopicEnvironment env, String description) {
        for (int partition = 0; partition < 2; partition++) {
            assertThat(env.head(partition).transactions().open())
                    .as(description)
                    .isEmpty();
            assertThat(env.head(partition).transactions().aborting())
                    .as(description)
                    .isEmpty();
            assertThat(env.head(partition).offsets().high()).as(description).isLessThanOrEqualTo(2);
        }
        assertThat(new DataIntegrityAudit(env.objects(), env.items(), env.clock(), Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .as(description)
                .filteredOn(finding -> finding.rule() != AuditRule.ORPHANS_ARE_DELETED)
                .isEmpty();
    }

    private static List<String> seen(TopicEnvironment env) {
        return Stream.of(0, 1)
                .flatMap(partition -> TestTransactionalProducer.visible(env.process(), partition).stream())
                .toList();
    }

    private static void maintain(TopicEnvironment env) {
        for (int i = 0; i < 2; i++) {
            MaintenanceReport report = env.process().maintain(MaintenanceRequest.due(TICK));
            assertThat(report.failed()).isEmpty();
            env.clock().advance(TICK);
        }
    }
}
