package io.tidemark.functions;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * Lets the heap grow before the snapshot. On Lambda it begins tiny, and each step up takes a full collection. These took a
 * third of a first compaction. Unlike {@code -Xms}, this leaves the new pages untouched, so the snapshot does not grow.
 */
final class HeapGrowth {
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    /** With about 20 MB in use, the heap then has 200 MB. */
    private static final String FREE_PERCENT = "85";

    private HeapGrowth() {}

    static void run() {
        HotSpotDiagnosticMXBean java = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String usual = java.getVMOption(MIN_FREE).getValue();
        java.setVMOption(MAX_FREE, "100");
        java.setVMOption(MIN_FREE, FREE_PERCENT);
        System.gc();
        java.setVMOption(MIN_FREE, usual);
    }
}
