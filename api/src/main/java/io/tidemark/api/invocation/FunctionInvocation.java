package io.tidemark.api.invocation;

import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * One call of the API or of a job, with its caller, deadline, metrics and {@link Subject} (operation, topic,
 * partition). The deadline is shortly before the time limit, so that a write that has started can still finish.
 *
 * <p>Only the thread that runs the handler may add metrics. Other threads may read the subject and the deadline.
 */
public final class FunctionInvocation {
    private final String function;
    private final CallContext context;
    private final boolean coldStart;
    private final RequestDeadline deadline;
    private final Clock clock;
    private final Map<InvocationMetric, Long> counts = new EnumMap<>(InvocationMetric.class);
    private final Map<String, Long> errors = new TreeMap<>();
    private final AtomicLong searchedBytes = new AtomicLong();
    private volatile long recordBytes;
    private boolean isIdle;
    private List<Change> changes = List.of();
    private Optional<QueueLag> queueLag = Optional.empty();
    private Supplier<Duration> quotaPause = () -> Duration.ZERO;
    private Runnable searchCheck = () -> {};
    private volatile Subject subject = new Subject("", Optional.empty(), Optional.empty());

    public FunctionInvocation(
            String function, CallContext context, boolean coldStart, RequestDeadline deadline, Clock clock) {
        this.function = function;
        this.context = context;
        this.coldStart = coldStart;
        this.deadline = deadline;
        this.clock = clock;
        add(InvocationMetric.REQUESTS, 1);
        add(InvocationMetric.COLD_STARTS, coldStart ? 1 : 0);
    }

    /**
     * The operation, topic and partition of a request, for log lines and metrics.
     *
     * @param operation the OpenAPI operation id; empty if unknown
     * @param topic the name as the client wrote it, which may be invalid
     */
    public record Subject(String operation, Optional<String> topic, Optional<String> partition) {}

    /** The lag of one queue, in the units that were asked for. Each becomes a metric of its own. */
    public record QueueLag(String queue, Optional<Long> offsets, Optional<Long> seconds) {}

    /** Returns the name of the handler, such as {@code fetch}. */
    public String function() {
        return function;
    }

    /** Returns the caller, the request id and the time limit. */
    public CallContext context() {
        return context;
    }

    /** Returns whether this is the first invocation since the process was started or restored from a snapshot. */
    public boolean coldStart() {
        return coldStart;
    }

    public RequestDeadline deadline() {
        return deadline;
    }

    /** Returns whether it is too late to start a write, because the call could time out before the write ends. */
    public boolean isLate() {
        return deadline.hasPassed(clock);
    }

    /** Returns {@code time}, or less if the deadline comes sooner. */
    public Duration capToTimeLeft(Duration time) {
        return deadline.left(clock, time);
    }

    public void setSubject(Subject newSubject) {
        subject = newSubject;
    }

    public Subject subject() {
        return subject;
    }

    /** Sets what the running handler changes: one entry for each line in the {@link ChangeLog}. */
    public void setChanges(List<Change> all) {
        changes = all;
    }

    public List<Change> changes() {
        return changes;
    }

    public void setQueueLag(QueueLag lag) {
        queueLag = Optional.of(lag);
    }

    public Optional<QueueLag> queueLag() {
        return queueLag;
    }

    public void setQuotaPause(Supplier<Duration> pause) {
        quotaPause = pause;
    }

    /** Asks the host's quota for a turn to receive records. Returns zero, or else how long the caller must pause. */
    public Duration takeTurn() {
        return quotaPause.get();
    }

    public void setSearchCheck(Runnable check) {
        searchCheck = check;
    }

    /**
     * Begins to read stored records that the answer may not show. Any thread gives their bytes to the result, and the host
     * counts them against the caller's quota for reading. Throws the error for status 429 if that quota is exceeded.
     */
    public LongConsumer beginSearch() {
        searchCheck.run();
        return searchedBytes::addAndGet;
    }

    /** Returns the bytes that were searched since the last call of this method. */
    public long takeSearchedBytes() {
        return searchedBytes.getAndSet(0);
    }

    /** Tells the quotas the size of a write's records, if they can be far larger than its body. */
    public void setRecordBytes(long bytes) {
        recordBytes = bytes;
    }

    public long recordBytes() {
        return recordBytes;
    }

    /** Marks this invocation as idle, which means that it had nothing to do. No metrics are sent for it. */
    public void setIdle() {
        isIdle = true;
    }

    public boolean isIdle() {
        return isIdle;
    }

    public void add(InvocationMetric metric, long amount) {
        counts.merge(metric, amount, Long::sum);
    }

    /**
     * Counts an error.
     *
     * @param name the name of Kafka's error; if Kafka has none, a name such as HTTP_404
     */
    public void addError(String name) {
        add(InvocationMetric.ERRORS, 1);
        errors.merge(name, 1L, Long::sum);
    }

    /** Counts the errors among these results. */
    public void addErrors(List<? extends ResultOrError<?>> answers) {
        for (ResultOrError<?> answer : answers) {
            if (answer instanceof ResultOrError.Failure<?> refused) {
                addError(refused.details().error().name());
            }
        }
    }

    /** Returns whether any amount was added, even zero. */
    public boolean has(InvocationMetric metric) {
        return counts.containsKey(metric);
    }

    public long count(InvocationMetric metric) {
        return counts.getOrDefault(metric, 0L);
    }

    /** Returns how often each error occurred in this invocation, by the name of the error. */
    public Map<String, Long> errors() {
        return Map.copyOf(errors);
    }
}
