package io.tidemark.record;

import com.sun.management.ThreadMXBean;
import io.tidemark.common.Bytes;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Builds small batches that become large when they are read. */
public final class ExpandingBatches {
    private ExpandingBatches() {}

    /** Returns a gzip batch with one record that has the key "k", no value, and this many empty headers. */
    public static Bytes withHeaders(int count) {
        Header[] headers = new Header[count];
        Arrays.fill(headers, new org.apache.kafka.common.header.internals.RecordHeader("", new byte[0]));
        return gzip(new SimpleRecord(0, new byte[] {'k'}, null, headers));
    }

    /** Returns a gzip batch with one record whose value has this many zeros. */
    public static Bytes withValue(int sizeBytes) {
        return gzip(new SimpleRecord(0, new byte[sizeBytes]));
    }

    static Bytes gzip(SimpleRecord... records) {
        return Bytes.copyOf(
                MemoryRecords.withRecords(Compression.gzip().build(), records).buffer());
    }

    /** Returns how many bytes this thread allocates during the work. */
    public static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
