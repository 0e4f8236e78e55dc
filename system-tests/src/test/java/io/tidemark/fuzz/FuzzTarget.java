package io.tidemark.fuzz;

import com.sun.management.ThreadMXBean;
import io.tidemark.server.search.Findings;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/** What Jazzer calls in its own process. */
public final class FuzzTarget {
    static final String PARSER_PROPERTY = "tidemark.parser";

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
        long allocated = allocatedFor(input);
        if (allocated > Findings.MAX_ALLOCATED_BYTES) {
            // The input may only have loaded a class, which Jazzer has instrumented.
            allocated = allocatedFor(input);
        }
        if (allocated > Findings.MAX_ALLOCATED_BYTES) {
            throw new AssertionError(input.length + " bytes have allocated " + (allocated >> 20) + " MiB");
        }
    }

    private static long allocatedFor(byte[] input) throws IOException {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        PARSER.parse(input);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
