package io.tidemark.functions;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Lets the heap grow before the snapshot. On Lambda it begins tiny, and each step up takes a full collection. These took a
 * third of a first compaction. The warm-up causes such collections anyway; the module turns {@code System.gc()} off.
 */
final class HeapGrowth {
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    /** With about 20 MB in use, the heap then has 200 MB. */
    private static final String FREE_PERCENT = "85";

    private Optional<String> usual = Optional.empty();

    /** Until {@link #end}, each full collection makes a large step. */
    void begin() {
        usual = Optional.of(java().getVMOption(MIN_FREE).getValue());
        java().setVMOption(MAX_FREE, "100");
        java().setVMOption(MIN_FREE, FREE_PERCENT);
    }

    void end() {
        usual.ifPresent(percent -> java().setVMOption(MIN_FREE, percent));
    }

    private static HotSpotDiagnosticMXBean java() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
}
