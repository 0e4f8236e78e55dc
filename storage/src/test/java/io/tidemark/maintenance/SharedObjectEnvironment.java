package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Test environment with one topic, whose partitions are written together. So their batches share objects. */
final class SharedObjectEnvironment extends SweepEnvironment {
    /** The number of writes that fill a page. */
    static final int PAGE = 16;

    static final MaintenanceRequest DUE = MaintenanceRequest.due(Duration.ofMinutes(14));

    final Topic topic;

    private final TestProcess writer = process();
    private final int valueBytes;
    private final int[] written;

    SharedObjectEnvironment(int partitions, int valueBytes) {
        super(11);
        this.topic = create("orders", partitions);
        this.valueBytes = valueBytes;
        this.written = new int[partitions];
    }

    /** Sends requests with one record for each partition. */
    void write(int requests) {
        write(requests, IntStream.range(0, written.length).toArray());
    }

    /** Sends requests with one record for each of these partitions, two seconds apart. */
    void write(int requests, int... partitions) {
        for (int i = 0; i < requests; i++) {
            List<PartitionBatch> batches = new ArrayList<>();
            for (int partition : partitions) {
                NewRecord next = new NewRecord(
                        now().toEpochMilli(),
                        Optional.empty(),
                        Optional.of(valueAt(partition, written[partition]++)),
                        List.of());
                batches.add(new PartitionBatch(
                        new TopicPartition(topic.name(), partition),
                        BatchWriter.write(List.of(next), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
            }
            writer.produce(new ProduceRequest(Optional.empty(), batches)).forEach(SweepEnvironment::value);
            passes(Duration.ofSeconds(2));
        }
    }

    private Bytes valueAt(int partition, long offset) {
        String name = partition + "@" + offset;
        return Bytes.utf8(name + ".".repeat(valueBytes - name.length()));
    }

    /** Runs the due maintenance in a new process with these limits. */
    MaintenanceReport runDue(StoreInterceptor faults, MaintenanceSettings settings, MergeLimits limits) {
        return new MaintenanceRunner(objects(faults), items(faults), environment(), settings, limits).run(DUE);
    }

    PartitionHead.Offsets offsets(int partition) {
        return head(topic.partition(partition)).offsets();
    }

    /** Returns for each partition the offset at which its segments end. */
    List<Integer> merged() {
        return IntStream.range(0, written.length)
                .mapToObj(partition -> (int) offsets(partition).merged())
                .toList();
    }

    static boolean readsBatches(StoreCall call) {
        return call.kind() == StoreCall.CallType.GET_OBJECT && !call.key().startsWith("segments/");
    }

    static long batchReads(FaultInjector calls) {
        return calls.calls().stream()
                .filter(SharedObjectEnvironment::readsBatches)
                .count();
    }

    void assertAllRecordsAreReadable(String where) {
        for (int partition = 0; partition < written.length; partition++) {
            assertRecordsAreReadable(partition, where);
        }
    }

    /** Checks that each record of the partition is at its offset. */
    void assertRecordsAreReadable(int partition, String where) {
        int next = 0;
        while (next < written[partition]) {
            List<StoredBatch> batches = fetch(new TopicPartition(topic.name(), partition), next, 1 << 20)
                    .batches();
            assertThat(batches).as(where).isNotEmpty();
            for (StoredBatch batch : batches) {
                assertThat(batch.baseOffset()).as(where).isEqualTo(next);
                assertThat(batch.records().get(0).value()).as(where).contains(valueAt(partition, next++));
            }
        }
    }
}
