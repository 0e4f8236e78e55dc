package io.tidemark.simulation.queue;

import static io.tidemark.simulation.queue.QueueSimulation.QUEUE;

import io.tidemark.TestProcess;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.RecordLock;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.simulation.queue.QueueModel.Position;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Gives the queue a function, and plays AWS around it. Events of the stream and starts get lost, come late or twice. Each
 * run is a new {@link FaultyProcess} with little time. The function fails, hangs, is throttled, and names failed records.
 */
final class SimulatedQueueFunction implements Runnable {
    private static final int LOSES_ONE_IN = 5;
    private static final int MISHAP_ONE_IN = 12;
    private static final int MAX_HANG_MS = 200_000;

    private final QueueSimulation simulation;
    private final QueueModel model;
    private final Random random;
    private final int concurrency;
    private final List<Call> running = new ArrayList<>();
    private final Optional<Troubles> troubles;
    private final Set<Position> called = new HashSet<>();
    private boolean nextCallHangs;
    private int mostRunning;
    private int puts;

    /** @param function has a new name with each PUT. So the calls of a deleted queue do not count for the next one. */
    private record Call(String function, FaultyProcess process, int number, List<Position> records) {}

    /** @param troubles with these, nothing is lost, late or throttled after their end */
    SimulatedQueueFunction(QueueSimulation simulation, Optional<Troubles> troubles) {
        this.troubles = troubles;
        this.simulation = simulation;
        this.model = simulation.model();
        this.random = simulation.random();
        this.concurrency = 1 + random.nextInt(12);
    }

    @Override
    public void run() {
        for (int second = 0; !simulation.isOver(); second += 5) {
            if (simulation.env().process().queueFunctions().find(QUEUE).equals(ResultOrError.of(Optional.empty()))) {
                Settings settings = new Settings(
                        "function " + ++puts, concurrency, 1 + random.nextInt(troubles.isPresent() ? 50 : 10), false);
                inNewProcess(
                        process -> process.log().queueFunctions().put(QUEUE, settings, 1, /* startsPaused= */ false));
            }
            if (second % 60 == 0) {
                inNewProcess(process -> process.log().queueFunctions().wakeDueAndMeasureLag(this::start));
            }
            simulation.pause(5_000);
        }
    }

    void letNextCallHang() {
        nextCallHangs = true;
    }

    /** Returns whether a call was free all the time. */
    boolean hadFreeCallSinceLastAsked() {
        boolean wasFree = mostRunning < concurrency;
        mostRunning = running.size();
        return wasFree;
    }

    boolean isInCall(Position record) {
        return running.stream().anyMatch(call -> call.records().contains(record));
    }

    Set<Position> calledSinceLastAsked() {
        Set<Position> records = Set.copyOf(called);
        called.clear();
        return records;
    }

    void headChanged(PartitionId partition) {
        perhaps(process -> process.log().queueFunctions().wake(List.of(partition), this::start));
    }

    private void start(QueueName queue) {
        perhaps(this::deliver);
    }

    private void perhaps(Consumer<FaultyProcess> action) {
        if (!isCalm() && random.nextInt(LOSES_ONE_IN) == 0) {
            model.count("lost start");
            return;
        }
        for (int copies = isMishap() ? 2 : 1; copies > 0 && !simulation.isOver(); copies--) {
            simulation
                    .time()
                    .schedule(Duration.ofMillis(random.nextInt(isMishap() ? 20_000 : 500)), () -> inNewProcess(action));
        }
    }

    private void inNewProcess(Consumer<FaultyProcess> action) {
        try {
            action.accept(simulation.faultyProcess());
        } catch (StoreUnavailableException _) {
            model.count("failed invocation");
        }
    }

    private void deliver(FaultyProcess process) {
        long endMs = simulation.nowMs()
                + (troubles.isPresent()
                        ? random.nextInt(20_000, 570_000)
                        : random.nextInt(random.nextBoolean() ? 2_000 : 100_000));
        RequestDeadline deadline = new RequestDeadline(
                process.clock().instant().plusMillis(endMs - simulation.nowMs()), () -> !simulation.isOver());
        TestProcess log = process.log();
        try {
            log.queueFunctions()
                    .deliver(
                            QUEUE,
                            new QueueFunctionService.Host(
                                    (function, records) -> call(function, records, process),
                                    simulation.time(),
                                    deadline,
                                    _ -> {}));
        } finally {
            if (process.hasCrashed()) {
                model.count("crashed run");
            }
        }
    }

    private Response call(String function, List<DeliveredRecord> records, FaultyProcess process) {
        if (troubles.filter(Troubles::throttlesFunction).isPresent()) {
            return new Response.Unavailable("throttled", false);
        }
        if (isMishap()) {
            model.count("throttled function");
            return new Response.Unavailable(
                    "throttled", false, Duration.ZERO, /* mayTakeOthers= */ random.nextBoolean());
        }
        List<Position> positions = records.stream()
                .map(each -> new Position(each.source().partition(), each.sourceOffset()))
                .toList();
        Call call = new Call(function, process, random.nextInt(), positions);
        called.addAll(positions);
        running.add(call);
        mostRunning = Math.max(mostRunning, running.size());
        try {
            checkConcurrency(function);
            return handle(records, process);
        } catch (RuntimeException | AssertionError e) {
            // The run would take it for a failure of the function.
            simulation.fail(e);
            throw e;
        } finally {
            running.remove(call);
        }
    }

    private void checkConcurrency(String function) {
        List<FaultyProcess> callers = running.stream()
                .filter(call ->
                        call.function().equals(function) && !call.process().hasCrashed())
                .map(Call::process)
                .toList();
        QueueModel.require(callers.size() <= concurrency, "more calls run than the concurrency allows");
        if (callers.size() == concurrency && callers.stream().distinct().count() > 1) {
            model.count("all threads busy in two runs");
        }
    }

    private Response handle(List<DeliveredRecord> records, FaultyProcess process) {
        int durationMs = random.nextInt(isMishap() ? MAX_HANG_MS : 1_000);
        if (nextCallHangs) {
            nextCallHangs = false;
            durationMs = (int) SubscriberInvoker.CALL_LIMIT.toMillis();
            model.count("call that hangs");
        }
        DeliveredRecord first = records.get(0);
        List<RecordLock> locks = new ArrayList<>();
        TreeSet<Integer> failed = new TreeSet<>();
        for (DeliveredRecord each : records) {
            String value = each.record().value().orElseThrow().utf8();
            int count = each.deliveryCount().orElseThrow();
            RecordLock lock = model.lastLockOf(process, first.source().partition(), each.sourceOffset(), count);
            QueueModel.require(!simulation.hides(value), "an aborted record was delivered");
            model.received(lock, each.sourceOffset(), count, simulation.nowMs());
            model.promise(lock, simulation.nowMs() + durationMs);
            if (value.equals("poison") || QueueSimulation.verdict(value, random) != Acknowledgement.Type.ACCEPT) {
                failed.add(locks.size());
            }
            locks.add(lock);
        }
        simulation.pause(durationMs);
        int style = random.nextInt(3);
        for (int i = 0; i < locks.size(); i++) {
            boolean isHandled =
                    failed.isEmpty() || (style == 1 && i < failed.first()) || (style == 2 && !failed.contains(i));
            model.sending(new Acknowledgement(
                    locks.get(i),
                    isHandled ? Acknowledgement.Type.ACCEPT : Acknowledgement.Type.RELEASE,
                    Optional.of(Set.of(records.get(i).sourceOffset()))));
        }
        if (failed.isEmpty()) {
            return new Response.Handled();
        }
        model.count(List.of("failed call", "named record", "others handled").get(style));
        return new Response.Failed(
                style > 0 ? Optional.of(failed.first()) : Optional.empty(), "failed", style == 2 ? failed : Set.of());
    }

    private boolean isMishap() {
        return !isCalm() && random.nextInt(MISHAP_ONE_IN) == 0;
    }

    private boolean isCalm() {
        return troubles.filter(Troubles::areOver).isPresent();
    }
}
