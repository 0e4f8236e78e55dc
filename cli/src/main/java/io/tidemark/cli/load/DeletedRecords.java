package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.wire.HistogramBucket;
import io.tidemark.wire.HistogramData;
import io.tidemark.wire.PartitionData;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tells whether a topic has deleted records that the checkpoints call loaded. Reads the state of the topic once. */
final class DeletedRecords {
    private final ApiClient api;
    private final TargetTopic topic;
    private List<Long> logStarts = List.of();

    /** Whether some offsets have no record, as after a repair or an erasure, but also after a transaction. */
    private boolean hasGaps;

    /** Records that are appended while the topic is counted can hide a gap. */
    private boolean mayHaveGaps;

    DeletedRecords(ApiClient api, TargetTopic topic) {
        this.api = api;
        this.topic = topic;
    }

    /**
     * Returns what the user must know about a loaded file. Without another pass over it, only the partition of its first
     * record is known. So a deletion in another one leaves a doubt.
     */
    Optional<String> noteFor(CheckedFile checked, LoadHistory history) {
        if (logStarts.isEmpty()) {
            readTopic();
        }
        RecordHashes file = checked.hashes();
        Optional<Part.Producer> first = history.firstProducerOf(file);
        List<Long> loadStarts = first.map(Part.Producer::startOffsets).orElse(List.of());
        List<Integer> trimmed = IntStream.range(0, logStarts.size())
                .filter(i -> logStarts.get(i) > (i < loadStarts.size() ? loadStarts.get(i) : 0))
                .boxed()
                .toList();
        if (trimmed.isEmpty() && !topic.isCompacted() && !mayHaveGapIn(checked.summary())) {
            return Optional.empty();
        }
        boolean hasLostFirst = first.filter(producer -> trimmed.contains(producer.partitionOf(1, file.first())))
                .isPresent();
        return Optional.of("  Some or all of the loaded records " + (hasLostFirst ? "are" : "may be") + " deleted from "
                + topic.name() + ". They will not be written to this topic again, even with --again."
                + " To get them back, load the file into a new topic"
                + (hasLostFirst ? ", or delete this topic first." : "."));
    }

    private void readTopic() {
        List<PartitionData> before = api.partitions(topic.name());
        long records = count("");
        List<PartitionData> after = api.partitions(topic.name());
        hasGaps = records < offsets(before);
        mayHaveGaps = records < offsets(after);
        logStarts = after.stream().map(PartitionData::logStartOffset).toList();
    }

    /**
     * A file is intact if the topic has exactly its number of records in its time range. If the topic has more, the
     * records of other writers can hide a loss.
     */
    private boolean mayHaveGapIn(InputSummary file) {
        if (!mayHaveGaps) {
            return false;
        }
        long records = count("&from=" + file.minTimestampMs() + "&to=" + (file.maxTimestampMs() + 1));
        return records < file.records() || (records > file.records() && hasGaps);
    }

    private static long offsets(List<PartitionData> partitions) {
        return partitions.stream()
                .mapToLong(partition -> TypedOffset.droppedIn(partition)
                        .keptBetween(partition.logStartOffset(), partition.highWatermark()))
                .sum();
    }

    /** The index counts the records, so this reads at most the batches at the ends of the time range. */
    private long count(String timeRange) {
        String query = "/histogram?buckets=1&isolation_level=read_uncommitted" + timeRange;
        return api.get(ApiCall.topicPath(topic.name()) + query, HistogramData.class).data().stream()
                .mapToLong(HistogramBucket::atMost)
                .sum();
    }
}
