package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.sweep.SweepEnvironment;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests many interleavings of maintenance with lookups and fetches. Each response must match a state that the log had
 * during the request.
 */
@Exhaustive
final class LookupDuringMaintenanceTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneMaintenanceRunCompletesAllOverdueSteps(boolean expires) {
        LogWithPendingMaintenance log = new LogWithPendingMaintenance(expires);

        MaintenanceReport report = log.run(new FaultInjector());

        assertThat(report.done())
                .containsKeys(
                        MaintenanceStepName.SEAL,
                        MaintenanceStepName.REBUILD_INDEX,
                        MaintenanceStepName.REMOVE,
                        MaintenanceStepName.MERGE,
                        MaintenanceStepName.SWEEP);
        assertThat(report.done().containsKey(MaintenanceStepName.RETENTION)).isEqualTo(expires);
        assertThat(report.swept().orElseThrow().objectsDeleted()).isPositive();
        assertThat(log.offsets().low())
                .isEqualTo(expires ? LogWithPendingMaintenance.PAGED : LogWithPendingMaintenance.LOG_START);
        assertThat(log.offsets().merged()).isEqualTo(log.offsets().high());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lookupIsCorrectIfAWholeMaintenanceRunHappensBetweenItsReads(boolean expires) {
        for (LookupOrFetch request : LookupOrFetch.all(new LogWithPendingMaintenance(expires))) {
            int calls = 1;
            for (int at = 0; at < calls; at++) {
                LogWithPendingMaintenance log = new LogWithPendingMaintenance(expires);
                ReadingProcess reader = new ReadingProcess(log);
                String where = "a run at call " + at;

                reader.send(request, new FaultInjector().beforeCall(at + 1, () -> log.run(new FaultInjector())), where);

                calls = Math.max(calls, reader.calls());
                reader.send(request, new FaultInjector(), where + ", and again");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lookupIsCorrectWhileMaintenanceIsPausedAtAnyStoreCall(boolean expires) {
        LogWithPendingMaintenance log = new LogWithPendingMaintenance(expires);
        ReadingProcess reader = new ReadingProcess(log);
        log.run(new FaultInjector().beforeEach((call, _) -> {
            LookupOrFetch.all(log).forEach(request -> reader.send(request, new FaultInjector(), "before " + call));
        }));
        LookupOrFetch.all(log).forEach(request -> reader.send(request, new FaultInjector(), "after the run"));
    }

    /**
     * Maintenance can write to the store between any two reads of a lookup. So this test pauses maintenance before each
     * write, and starts a lookup. The write then happens just before the lookup's n-th read, for every n.
     *
     * @param expires whether retention also deletes records
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lookupIsCorrectIfOneMaintenanceWriteHappensBetweenItsReads(boolean expires) {
        for (LookupOrFetch request : LookupOrFetch.all(new LogWithPendingMaintenance(expires))) {
            int[] calls = {1};
            for (int at = 0; at < calls[0]; at++) {
                int atCall = at;
                LogWithPendingMaintenance log = new LogWithPendingMaintenance(expires);
                ReadingProcess reader = new ReadingProcess(log);
                log.run(new StoreInterceptor() {
                    @Override
                    public <T> T intercept(StoreCall call, Supplier<T> action) {
                        if (!call.isWrite()) {
                            // A read by maintenance cannot affect a concurrent lookup, so there is no race to test.
                            return action.get();
                        }
                        OneTimeAction<T> write = new OneTimeAction<>(action);
                        reader.send(
                                request,
                                new FaultInjector().beforeCall(atCall + 1, write::get),
                                call + " at call " + atCall);
                        calls[0] = Math.max(calls[0], reader.calls());
                        return write.get();
                    }
                });
            }
        }
    }

    /**
     * Process that sends lookups and fetches while another process runs maintenance. It already has the topic in its
     * cache. Not thread-safe.
     */
    private static final class ReadingProcess {
        private final LogWithPendingMaintenance log;
        private final TestProcess tidemark;
        private FaultInjector current = new FaultInjector();

        ReadingProcess(LogWithPendingMaintenance log) {
            this.log = log;
            StoreInterceptor faults = new StoreInterceptor() {
                @Override
                public <T> T intercept(StoreCall call, Supplier<T> action) {
                    return current.intercept(call, action);
                }
            };
            this.tidemark = log.env.process(faults);
            SweepEnvironment.value(tidemark.topics().describe(log.topic.name()));
        }

        void send(LookupOrFetch request, FaultInjector faults, String where) {
            current = faults;
            request.check(log, tidemark, where);
        }

        /** Returns how many store calls the last lookup or fetch has needed. */
        int calls() {
            return current.calls().size();
        }
    }

    /**
     * Runs an action only when {@link #get} is called for the first time. Later calls return the same result. Not
     * thread-safe.
     */
    private static final class OneTimeAction<T> {
        private final Supplier<T> action;
        private Optional<Supplier<T>> done = Optional.empty();

        OneTimeAction(Supplier<T> action) {
            this.action = action;
        }

        T get() {
            if (done.isEmpty()) {
                T answer = action.get();
                done = Optional.of(() -> answer);
            }
            return done.get().get();
        }
    }
}
