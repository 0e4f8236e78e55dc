package io.tidemark.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.runtime.ServerHeap.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerHeapTest {
    @ParameterizedTest
    @CsvSource({"DIRECTORY,false", "DIRECTORY,true", "MEMORY,false", "MEMORY,true", "AWS,false", "AWS,true"})
    void allBudgetsTogetherFitTheHeap(Stores stores, boolean hasTls) {
        for (long megabytes : new long[] {256, 768, 3_072}) {
            ServerHeap heap = new ServerHeap(megabytes << 20, stores, hasTls);

            long sum = heap.dataBytes()
                    + Stream.of(ServerPool.values()).mapToLong(heap::bytes).sum()
                    + Stream.of(HeapShare.values())
                            .mapToLong(share -> bytesOf(share, heap))
                            .sum();

            assertThat((double) sum / heap.heapBytes()).isBetween(0.85, 0.95);
        }
    }

    /** The start script chooses these heaps. */
    @ParameterizedTest
    @CsvSource({"DIRECTORY,2048", "AWS,2048", "MEMORY,4608"})
    void defaultHeapHolds2000ConnectionsAnd128MibOfOffsetsAlsoWithTls(Stores stores, long megabytes)
            throws IOException {
        ServerHeap heap = new ServerHeap(megabytes << 20, stores, true);

        assertThat(Files.readString(Path.of("../tidemark"))).contains("server_heap=" + megabytes + "m ");
        assertThat(NetworkLimits.of(heap).maxConnections()).isEqualTo(2_000);
        assertThat(heap.bytes(ServerPool.COMMITTED_OFFSETS)).isGreaterThanOrEqualTo(128L << 20);
    }

    /** Counts each part of the log unless it is named here. So a new part cannot be forgotten. */
    private static long bytesOf(HeapShare share, ServerHeap heap) {
        long bytes = share.bytesOf(heap.heapBytes());
        return switch (share) {
            case SMALL_CACHE -> bytes * HeapShare.SMALL_CACHES;
            // The steps of maintenance take turns.
            case MAINTENANCE_TABLE -> Math.max(bytes, heap.mergeBytes());
            case MERGE -> 0;

            case PACKED_OBJECT_INDEX -> heap.stores() == Stores.DIRECTORY ? bytes : 0;
            case SHARED_WINDOWS -> heap.stores() == Stores.AWS ? bytes : 0;
            default -> bytes;
        };
    }
}
