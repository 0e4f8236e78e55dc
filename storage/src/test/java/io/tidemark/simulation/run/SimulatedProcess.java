package io.tidemark.simulation.run;

import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.ResultOrError;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.pacing.Sender;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives one thread access to a simulated Tidemark process. The process's store calls fail at random, and sometimes it
 * crashes. After a crash, it restarts with empty caches.
 */
public final class SimulatedProcess {
    private static final List<Duration> COMMIT_INTERVALS =
            List.of(Duration.ZERO, Duration.ofMillis(250), Duration.ofSeconds(1));

    private final Host host;
    private boolean faulty;

    /**
     * How often faults happen in a simulated process.
     *
     * @param oneIn 60 means that about 1 in 60 store calls fails; 0 disables failures
     * @param stallOneIn 40 means that about 1 in 40 store calls is slow
     * @param maxSkew maximum difference between the clock of the process and the true time
     */
    public record FaultRates(int oneIn, int stallOneIn, Duration maxSkew) {
        private static final int USUAL_STALL_ONE_IN = 40;

        public FaultRates(int oneIn, Duration maxSkew) {
            this(oneIn, USUAL_STALL_ONE_IN, maxSkew);
        }

        /** Returns a copy in which about one in {@code calls} store calls is slow. */
        public FaultRates stalledOneIn(int calls) {
            return new FaultRates(oneIn, calls, maxSkew);
        }
    }

    /**
     * Starts a simulated Tidemark process. Only one thread may use this object; call {@link #newClient} for each
     * further thread.
     */
    public SimulatedProcess(TestEnvironment env, ActorScheduler scheduler, Random random, FaultRates faults) {
        this(new Host(env, scheduler, random, faults));
    }

    private SimulatedProcess(Host host) {
        this.host = host;
    }

    /** Returns a new instance for use by another thread. Both instances share one simulated process. */
    public SimulatedProcess newClient() {
        return new SimulatedProcess(host);
    }

    /** Sends a request to the process, and returns the answer. Returns an empty result if the process crashed. */
    public <T> Optional<T> ask(Function<TestProcess, T> operation) {
        return run(running -> operation.apply(running.tidemark()));
    }

    /**
     * Sends Produce requests without waiting in between, and returns their results. Chooses at random between a Kafka
     * connection, where they wait for the commit interval, and a call of the library. Empty if the process crashed.
     */
    public Optional<List<List<ResultOrError<BatchAppendResult>>>> produce(
            String client, List<ProduceRequest> requests) {
        if (host.random.nextBoolean()) {
            return ask(log -> log.beginProduce(requests, client).get());
        }
        return run(running -> {
            var answers = requests.stream()
                    .map(request -> running.writer()
                            .produce(
                                    new Sender(client, request.transactionalId(), true, false, false, _ -> {}),
                                    /* sizeBytes= */ 0,
                                    () -> request))
                    .toList();
            running.background().await(CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)));
            return answers.stream().map(CompletableFuture::join).toList();
        });
    }

    /** Ends a transaction. Its markers mostly wait for the commit interval. Empty if the process crashed. */
    public Optional<ResultOrError<EndTransactionResult>> endTransaction(EndTransactionRequest request) {
        if (host.random.nextInt(4) == 0) {
            return ask(log -> log.endTransaction(request));
        }
        return run(running -> running.background().await(running.writer().endTransaction(request)));
    }

    /** Pauses this thread, so that the simulation can run its other threads. */
    public void idle() {
        host.running.faults().sleep(Duration.ZERO);
    }

    /**
     * Calls an external service, such as a subscriber's Lambda function. The call can fail in the same ways as a store
     * call, and the process can crash.
     */
    public <T> T callOutside(StoreCall call, Supplier<T> action) {
        return host.running.faults().intercept(call, action);
    }

    /**
     * Runs code that uses the item store directly, with the faults of this process. Returns its result, or an empty
     * result if the process crashed.
     */
    public <T> Optional<T> maintain(Function<ItemStore, T> step) {
        return run(running -> step.apply(host.env.items(running.faults())));
    }

    /**
     * Runs maintenance with a clock that is set forward by {@code ahead}. So maintenance can merge data that would
     * otherwise be too young. The sweep takes its time from the store, so {@code ahead} does not affect it.
     *
     * @return empty if the process crashed
     */
    public <T> Optional<T> maintainAhead(Duration ahead, Function<MaintenanceRunner, T> steps) {
        return run(running -> {
            RuntimeEnvironment environment = running.environment();
            RuntimeEnvironment later = new RuntimeEnvironment(
                    Clock.offset(environment.clock(), ahead),
                    host.random,
                    environment.sleeper(),
                    environment.executor());
            return steps.apply(new MaintenanceRunner(
                    host.env.objects(running.faults()),
                    host.env.items(running.faults()),
                    later,
                    MaintenanceSettings.USUAL));
        });
    }

    /** Returns the time on the clock of this simulated process. The clock may be ahead or behind. */
    public Instant now() {
        return host.running.environment().clock().instant();
    }

    /**
     * Returns whether the process crashed or had a failed store call during this thread's last operation. Failed calls
     * of other threads in the same simulated process also count.
     */
    public boolean wasFaulty() {
        return faulty;
    }

    /**
     * Returns an executor that simulates a busy thread pool. It runs about half of the tasks immediately, and never
     * starts the others. This tests that Tidemark runs a task on the calling thread if the pool does not start it.
     */
    Executor executor() {
        return host.executor();
    }

    private <T> Optional<T> run(Function<Running, T> operation) {
        Running running = host.running;
        int failures = running.faults().failures();
        try {
            T answer = operation.apply(running);
            faulty = running.faults().failures() > failures;
            return Optional.of(answer);
        } catch (ProcessCrash crash) {
            faulty = true;
            host.restart(running);
            return Optional.empty();
        }
    }

    /** The in-memory state of a process, which is lost when the process crashes. */
    private record Running(
            ScheduledStoreAccess faults,
            RuntimeEnvironment environment,
            TestProcess tidemark,
            IntervalWriter writer,
            ClientDrivenScheduler background) {}

    /** Starts the process, and restarts it after a crash. Shared by all clients of the process. */
    private static final class Host {
        private final TestEnvironment env;
        private final ActorScheduler scheduler;
        private final Random random;
        private final FaultRates faults;
        private Running running;

        Host(TestEnvironment env, ActorScheduler scheduler, Random random, FaultRates faults) {
            this.env = env;
            this.scheduler = scheduler;
            this.random = random;
            this.faults = faults;
            this.running = start();
        }

        void restart(Running crashed) {
            if (running.equals(crashed)) {
                running = start();
            }
        }

        Executor executor() {
            return task -> {
                if (random.nextBoolean()) {
                    task.run();
                }
            };
        }

        private Running start() {
            int maxSkewMs = Math.toIntExact(faults.maxSkew().toMillis());
            Duration skew = Duration.ofMillis(random.nextInt(2 * maxSkewMs) - maxSkewMs);
            ScheduledStoreAccess interceptor = new ScheduledStoreAccess(scheduler, random, faults);
            RuntimeEnvironment environment =
                    new RuntimeEnvironment(Clock.offset(env.clock(), skew), random, interceptor, executor());
            Duration interval = COMMIT_INTERVALS.get(random.nextInt(COMMIT_INTERVALS.size()));
            TestProcess tidemark = new TestProcess(
                    env.objects(interceptor),
                    env.items(interceptor),
                    environment,
                    TidemarkSettings.DEFAULT.withCommitInterval(interval));
            ClientDrivenScheduler background = new ClientDrivenScheduler(scheduler);
            return new Running(interceptor, environment, tidemark, tidemark.newIntervalWriter(background), background);
        }
    }
}
