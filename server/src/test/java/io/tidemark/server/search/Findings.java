package io.tidemark.server.search;

import com.sun.management.ThreadMXBean;
import io.tidemark.server.LoggedErrors;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;

/** Watches a server in this process while it gets input, and collects what must not happen. */
public final class Findings implements AutoCloseable {
    /** Four times the largest limit, which is that of a batch after decompression. Garbage counts too. */
    public static final long MAX_ALLOCATED_BYTES = 256L << 20;

    /** For all threads of the server. Time in which a thread waits for a core does not count, so load hardly changes it. */
    public static final Duration MAX_CPU_TIME = Duration.ofSeconds(5);

    private static final int MAX_SHOWN_CHARS = 1_500;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final LoggedErrors log = new LoggedErrors();
    private final List<String> found = new ArrayList<>();
    private final Map<Outcome, Integer> outcomes = new TreeMap<>();

    private final Duration maxCpuTime;

    public enum Outcome {
        ACCEPTED,
        REFUSED,
        /** The request may wait for a long time, for example for other members of a group. */
        NOT_AWAITED
    }

    /** Sends one input. Throws {@link AssertionError} for a wrong answer, and {@link IOException} for a missing one. */
    @FunctionalInterface
    public interface Exchange {
        Outcome run() throws IOException;
    }

    public Findings() {
        this(MAX_CPU_TIME);
    }

    Findings(Duration maxCpuTime) {
        this.maxCpuTime = maxCpuTime;
    }

    /** Runs the exchange, and notes each problem together with the input. A hang ends the search. */
    public Outcome check(String input, Exchange exchange) {
        LongSupplier allocatedBytes = growthOf(THREADS::getThreadAllocatedBytes);
        LongSupplier cpuNanos = growthOf(ids -> THREADS.getThreadCpuTime(ids));
        List<String> problems = new ArrayList<>();
        Outcome outcome = Outcome.REFUSED;
        try {
            outcome = exchange.run();
        } catch (AssertionError e) {
            problems.add(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new AssertionError("no answer to " + shortened(input) + "\nearlier findings: " + found, e);
        }
        long allocated = allocatedBytes.getAsLong();
        if (allocated > MAX_ALLOCATED_BYTES) {
            problems.add("allocated " + (allocated >> 20) + " MiB");
        }
        Duration cpuTime = Duration.ofNanos(cpuNanos.getAsLong());
        if (cpuTime.compareTo(maxCpuTime) > 0) {
            problems.add("used " + cpuTime.toMillis() + " ms of CPU time");
        }
        // The server's own admin client logs an error for each request that is refused.
        log.take().stream()
                .filter(error -> !error.getLoggerName().startsWith("org.apache.kafka.clients."))
                .filter(error -> !isRefusedEvent(error))
                .forEach(error -> problems.add(describe(error)));
        if (!problems.isEmpty()) {
            found.add(shortened(String.join("\n", problems)) + "\n  after " + shortened(input));
        }
        outcomes.merge(outcome, 1, Integer::sum);
        return outcome;
    }

    /** An event that is no HTTP request must fail its invocation, and each failed invocation is logged. */
    private static boolean isRefusedEvent(LogRecord error) {
        return error.getThrown() instanceof IllegalArgumentException refusal
                && String.valueOf(refusal.getMessage()).contains("accepts only HTTP requests");
    }

    /** Returns by how much a counter has grown since this call, in all threads but that of the test. */
    private static LongSupplier growthOf(UnaryOperator<long[]> counters) {
        Map<Long, Long> before = byThread(counters);
        return () -> byThread(counters).entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }

    private static Map<Long, Long> byThread(UnaryOperator<long[]> counters) {
        long[] ids = THREADS.getAllThreadIds();
        long[] counts = counters.apply(ids);
        Map<Long, Long> byId = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            byId.put(ids[i], counts[i]);
        }
        byId.remove(Thread.currentThread().threadId());
        return byId;
    }

    private static String describe(LogRecord error) {
        String cause = Optional.ofNullable(error.getThrown())
                .map(thrown -> Arrays.stream(thrown.getStackTrace())
                        .limit(6)
                        .map(String::valueOf)
                        .collect(Collectors.joining("\n    at ", " " + shortened(thrown.toString()) + "\n    at ", "")))
                .orElse("");
        return "logged " + shortened(error.getMessage()) + cause;
    }

    /** Also shortens each long repetition, because the end of an input may be what matters. */
    private static String shortened(String text) {
        String plain = text.substring(0, Math.min(text.length(), 200_000)).replaceAll("(%..|.)\\1{20,}+", "$1$1$1…");
        return plain.length() <= MAX_SHOWN_CHARS ? plain : plain.substring(0, MAX_SHOWN_CHARS) + "…";
    }

    List<String> all() {
        return List.copyOf(found);
    }

    /** Returns how often each outcome has occurred since the last call. */
    Map<Outcome, Integer> takeOutcomes() {
        Map<Outcome, Integer> counted = Map.copyOf(outcomes);
        outcomes.clear();
        return counted;
    }

    @Override
    public void close() {
        log.close();
    }
}
