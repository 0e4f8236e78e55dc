package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.protocol.Errors;

/**
 * Log that sends each call to a random one of several Tidemark instances. The instances share their data, but each has
 * its own caches. So tests also find wrong results that come from stale caches.
 */
final class MultiInstanceLog implements ComparedLog {
    private final List<? extends ComparedLog> processes;
    private final RandomGenerator random;

    MultiInstanceLog(List<? extends ComparedLog> processes, RandomGenerator random) {
        this.processes = List.copyOf(processes);
        this.random = random;
    }

    @Override
    public Errors createTopic(String topic, int partitions, Map<String, String> configs) {
        return any().createTopic(topic, partitions, configs);
    }

    @Override
    public SortedMap<Integer, ProduceOutcome> produce(String topic, SortedMap<Integer, Bytes> batches) {
        return any().produce(topic, batches);
    }

    @Override
    public List<ListOffsetsOutcome> listOffsets(String topic, int partitions, long timestamp) {
        return any().listOffsets(topic, partitions, timestamp);
    }

    @Override
    public FetchOutcome fetch(String topic, int partition, long offset, int maxSizeBytes) {
        return any().fetch(topic, partition, offset, maxSizeBytes);
    }

    @Override
    public DeleteRecordsOutcome deleteRecords(String topic, int partition, long offset) {
        return any().deleteRecords(topic, partition, offset);
    }

    private ComparedLog any() {
        return processes.get(random.nextInt(processes.size()));
    }
}
