package io.tidemark.simulation;

import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Records the ItemStore and ObjectStore calls of one Tidemark process, numbered from 1. Tests can fail selected calls,
 * or run actions before or after them. Thread-safe.
 */
public final class FaultInjector implements StoreInterceptor {

    /** How a store call fails: whether it still takes effect, and when. */
    public enum Loss {
        /** The call has no effect, and the exception says so. */
        NO_EFFECT(0),
        /** The call has no effect, but the exception reports the outcome as unknown. */
        NO_EFFECT_UNKNOWN(0),
        /** The call takes effect, but the process gets an error, because the response is lost. */
        LOST_REPLY(0),
        /** Simulates a delayed request. The store call throws now, but takes effect after the next store call. */
        LATE(1),
        /** Simulates a long delay. The store call throws now, but takes effect after three more store calls. */
        VERY_LATE(3);

        private final int delayCalls;

        Loss(int delayCalls) {
            this.delayCalls = delayCalls;
        }
    }

    /** Whether the simulated failure happens before or after the store call takes effect. */
    public enum Stop {
        BEFORE(Loss.NO_EFFECT_UNKNOWN),
        AFTER(Loss.LOST_REPLY);

        private final Loss loss;

        Stop(Loss loss) {
            this.loss = loss;
        }
    }

    private static final int MAX_RANDOM_DELAY_CALLS = 4;

    private final List<StoreCall> calls = new ArrayList<>();
    private final List<LateCall> lateCalls = new ArrayList<>();
    private final List<ObjIntConsumer<StoreCall>> before = new CopyOnWriteArrayList<>();
    private final List<Consumer<StoreCall>> after = new CopyOnWriteArrayList<>();
    private final List<Rule> rules = new CopyOnWriteArrayList<>();
    private final AtomicBoolean triggered = new AtomicBoolean();
    private volatile boolean isLocal;
    private volatile Kind cause = Kind.OUTAGE;
    private volatile Consumer<LateCall> delayer = this::addLateCall;

    private record Fault(Loss loss, int delayCalls) {
        Fault(Loss loss) {
            this(loss, loss.delayCalls);
        }
    }

    private record LateCall(int dueAfter, Supplier<?> action) {}

    /** Decides whether a store call fails, and whether it still takes effect. */
    private interface Rule {
        Optional<Fault> faultOf(StoreCall call, int number);
    }

    /**
     * Runs an action before each store call. The action gets the call and its number. If the action throws an
     * exception, the store call does not run.
     */
    public FaultInjector beforeEach(ObjIntConsumer<StoreCall> action) {
        before.add(action);
        return this;
    }

    /**
     * Runs an action before the store call with this number. If the action throws an exception, the store call does not
     * run.
     */
    public FaultInjector beforeCall(int number, Runnable action) {
        return beforeEach((_, current) -> {
            if (current == number) {
                triggered.set(true);
                action.run();
            }
        });
    }

    /**
     * Runs an action before the first store call that matches {@code selected}. If the action throws an exception, the
     * store call does not run.
     */
    public FaultInjector beforeFirst(Predicate<StoreCall> selected, Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        return beforeEach((call, _) -> {
            if (selected.test(call) && done.compareAndSet(false, true)) {
                triggered.set(true);
                action.run();
            }
        });
    }

    /**
     * Runs an action after each successful store call. If the action throws an exception, the process gets this
     * exception instead of the result of the call.
     */
    public FaultInjector afterEach(Consumer<StoreCall> action) {
        after.add(action);
        return this;
    }

    /** Makes every store call that matches {@code selected} fail. These calls have no effect. */
    public FaultInjector fail(Predicate<StoreCall> selected) {
        return add((call, _) -> selected.test(call) ? Optional.of(new Fault(Loss.NO_EFFECT)) : Optional.empty());
    }

    /**
     * Fails store call {@code number}, counting from 1.
     *
     * @param loss whether the failed call still takes effect, and when
     */
    public FaultInjector lose(int number, Loss loss) {
        return lose(_ -> true, number, loss);
    }

    /**
     * Fails one store call that matches {@code selected}.
     *
     * @param number which of the matching calls fails; 1 for the first one
     * @param loss whether the failed call still takes effect, and when
     */
    public FaultInjector lose(Predicate<StoreCall> selected, int number, Loss loss) {
        AtomicInteger count = new AtomicInteger();
        return add((call, _) -> {
            boolean isLost = selected.test(call) && count.incrementAndGet() == number;
            return isLost ? Optional.of(new Fault(loss)) : Optional.empty();
        });
    }

    /**
     * Makes random store calls fail. If {@code oneIn} is 4, about one of 4 calls fails. Some of the failed calls still
     * take effect, immediately or later.
     */
    public FaultInjector loseAtRandom(RandomGenerator random, int oneIn) {
        return add((_, _) -> switch (random.nextInt(3 * oneIn)) {
            case 0 -> Optional.of(new Fault(Loss.NO_EFFECT));
            case 1 -> Optional.of(new Fault(Loss.LOST_REPLY));
            case 2 -> Optional.of(new Fault(Loss.LATE, 1 + random.nextInt(MAX_RANDOM_DELAY_CALLS)));
            default -> Optional.empty();
        });
    }

    /**
     * Fails only store call {@code number}, counting from 1.
     *
     * @param stop whether the failed call still takes effect
     */
    public FaultInjector failAt(int number, Stop stop) {
        return lose(number, stop.loss);
    }

    /**
     * Simulates a process crash: store call {@code number} and all later calls fail.
     *
     * @param stop whether the crash happens before or after that call takes effect
     */
    public FaultInjector stopAt(int number, Stop stop) {
        return failAt(number, stop).stopAfter(number);
    }

    /** Simulates a crash of the process after the store call with this number. All later calls fail. */
    public FaultInjector stopAfter(int number) {
        return add(
                (_, current) -> current > number ? Optional.of(new Fault(Loss.NO_EFFECT_UNKNOWN)) : Optional.empty());
    }

    /**
     * Makes the object store report that it is on this machine. Tidemark then does not parallelize its object reads and
     * writes. Call this before the Tidemark process starts.
     */
    public FaultInjector local() {
        isLocal = true;
        return this;
    }

    @Override
    public boolean isLocal() {
        return isLocal;
    }

    /** Sets the cause that the injected exceptions report. The default is an outage. */
    public FaultInjector withCause(Kind kind) {
        cause = kind;
        return this;
    }

    /** Stops injecting failures. Store calls that were already delayed are not cancelled, and can still take effect. */
    public void heal() {
        rules.clear();
    }

    /** Calls {@code choice} for each store call, to decide whether and how the call fails. */
    public FaultInjector loseIf(Function<StoreCall, Optional<Loss>> choice) {
        return add((call, _) -> choice.apply(call).map(Fault::new));
    }

    /**
     * Lets the test decide when the store calls that fail with {@link Loss#LATE} or {@link Loss#VERY_LATE} take effect.
     * For each such call, {@code scheduler} gets a task that performs the real store call.
     */
    public FaultInjector delayWith(Consumer<Supplier<?>> scheduler) {
        delayer = late -> scheduler.accept(late.action());
        return this;
    }

    /**
     * Applies the failed store calls that are still waiting to take effect (see {@link Loss#LATE}). Keeps the order in
     * which the process sent them.
     */
    public void applyLateCalls() {
        applyLateCalls(Integer.MAX_VALUE);
    }

    /** Returns whether a failure was injected, or a {@link #beforeCall} or {@link #beforeFirst} action has run. */
    public boolean triggered() {
        return triggered.get();
    }

    /** Returns all store calls of the process in order, including failed ones. */
    public synchronized List<StoreCall> calls() {
        return List.copyOf(calls);
    }

    public synchronized int count() {
        return calls.size();
    }

    public synchronized long count(StoreCall.CallType kind) {
        return calls.stream().filter(call -> call.kind() == kind).count();
    }

    @Override
    public <T> T intercept(StoreCall call, Supplier<T> action) {
        int number = record(call);
        before.forEach(each -> each.accept(call, number));
        Optional<Fault> fault = faultOf(call, number);
        try {
            if (fault.isPresent()) {
                throw lose(call, number, action, fault.get());
            }
            T answer = action.get();
            after.forEach(each -> each.accept(call));
            return answer;
        } finally {
            applyLateCalls(number);
        }
    }

    private FaultInjector add(Rule rule) {
        rules.add(rule);
        return this;
    }

    private synchronized int record(StoreCall call) {
        calls.add(call);
        return calls.size();
    }

    private Optional<Fault> faultOf(StoreCall call, int number) {
        // Ask every rule, also after the first match, because some rules count calls.
        List<Fault> faults = new ArrayList<>();
        rules.forEach(rule -> rule.faultOf(call, number).ifPresent(faults::add));
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        triggered.set(true);
        return Optional.of(faults.get(0));
    }

    private StoreUnavailableException lose(StoreCall call, int number, Supplier<?> action, Fault fault) {
        if (fault.loss() == Loss.LOST_REPLY) {
            var _ = action.get();
        }
        if (fault.delayCalls() > 0) {
            delayer.accept(new LateCall(number + fault.delayCalls(), action));
        }
        if (fault.loss() == Loss.NO_EFFECT) {
            return new StoreUnavailableException(Effect.NONE, cause, "blocked " + call);
        }
        Effect effect = call.isWrite() ? Effect.UNKNOWN : Effect.NONE;
        return new StoreUnavailableException(effect, cause, fault.loss() + " at call " + number + ", " + call);
    }

    private synchronized void addLateCall(LateCall call) {
        lateCalls.add(call);
    }

    private void applyLateCalls(int number) {
        for (LateCall call : removeDueCalls(number)) {
            try {
                var _ = call.action().get();
            } catch (StoreUnavailableException lostAgain) {
                // The delayed call can itself fail, for example in a second FaultInjector. Ignore that: the caller
                // already got an exception when it made the call.
            }
        }
    }

    private synchronized List<LateCall> removeDueCalls(int number) {
        List<LateCall> due =
                lateCalls.stream().filter(call -> call.dueAfter() <= number).toList();
        lateCalls.removeAll(due);
        return due;
    }
}
