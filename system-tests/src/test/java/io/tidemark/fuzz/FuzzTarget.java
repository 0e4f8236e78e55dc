package io.tidemark.fuzz;

import com.sun.management.ThreadMXBean;
import io.tidemark.server.search.Findings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;

/** What Jazzer calls in its own process. */
public final class FuzzTarget {
    static final String PARSER_PROPERTY = "tidemark.parser";

    /** The code that Jazzer has instrumented is several times slower. */
    private static final Duration MAX_CPU_TIME = Findings.MAX_CPU_TIME.multipliedBy(4);

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final FuzzedParser PARSER = create(System.getProperty(PARSER_PROPERTY));

    private FuzzTarget() {}

    private static FuzzedParser create(String name) {
        try {
            return Class.forName(name)
                    .asSubclass(FuzzedParser.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot create " + name, e);
        }
    }

    /** Loads most classes before the time of the search starts. Jazzer needs long to instrument them. */
    public static void fuzzerInitialize() throws IOException {
        for (byte[] example : PARSER.examples()) {
            PARSER.parse(example);
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        // The first run may only have loaded a class, which Jazzer has instrumented.
        if (excessOf(input).isPresent()) {
            excessOf(input).ifPresent(excess -> {
                throw new AssertionError(input.length + " bytes have " + excess);
            });
        }
    }

    /** Parses the input, and says what it has used too much of. */
    private static Optional<String> excessOf(byte[] input) throws IOException {
        long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        long nanosBefore = THREADS.getCurrentThreadCpuTime();
        PARSER.parse(input);
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore;
        Duration cpuTime = Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - nanosBefore);
        if (allocated > Findings.MAX_ALLOCATED_BYTES) {
            return Optional.of("allocated " + (allocated >> 20) + " MiB");
        }
        return cpuTime.compareTo(MAX_CPU_TIME) > 0
                ? Optional.of("used " + cpuTime.toMillis() + " ms of CPU time")
                : Optional.empty();
    }
}
