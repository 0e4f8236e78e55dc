package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.cli.input.TypedOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tells whether a topic has deleted records that the notes call loaded. Asks the API once. */
final class DeletedRecords {
    private final ApiClient api;
    private final TargetTopic topic;
    private List<Long> logStarts = List.of();
    private boolean hasGaps;

    DeletedRecords(ApiClient api, TargetTopic topic) {
        this.api = api;
        this.topic = topic;
    }

    /**
     * Returns what the user must know about a loaded file. Without another pass over it, only the partition of its first
     * record is known. So a deletion in another one leaves a doubt.
     */
    Optional<String> noteFor(RecordHashes file, LoadHistory history) {
        if (logStarts.isEmpty()) {
            List<JsonNode> partitions = api.list(ApiCall.topicPath(topic.name()) + "/partitions");
            hasGaps = hasGaps(partitions);
            logStarts = partitions.stream()
                    .map(partition -> partition.path("log_start_offset").asLong())
                    .toList();
        }
        Optional<Part.Producer> first = history.firstProducerOf(file);
        List<Long> loadStarts = first.map(Part.Producer::startOffsets).orElse(List.of());
        List<Integer> trimmed = IntStream.range(0, logStarts.size())
                .filter(i -> logStarts.get(i) > (i < loadStarts.size() ? loadStarts.get(i) : 0))
                .boxed()
                .toList();
        if (trimmed.isEmpty() && !topic.isCompacted() && !hasGaps) {
            return Optional.empty();
        }
        boolean hasLostFirst = first.filter(producer -> trimmed.contains(producer.partitionOf(1, file.first())))
                .isPresent();
        return Optional.of("  Some or all of the loaded records " + (hasLostFirst ? "are" : "may be")
                + " deleted from " + topic.name() + ". No load writes them there again, not even with --again."
                + " To get them back, load the file into a new topic, or delete this topic first.");
    }

    /** A repair or an erasure leaves offsets without a record. The index counts the records, so this reads none. */
    private boolean hasGaps(List<JsonNode> partitions) {
        long offsets = partitions.stream()
                .mapToLong(partition -> TypedOffset.droppedIn(partition)
                        .keptBetween(
                                partition.path("log_start_offset").asLong(),
                                partition.path("high_watermark").asLong()))
                .sum();
        JsonNode histogram = api.json(
                ApiCall.get(ApiCall.topicPath(topic.name()) + "/histogram?buckets=1&isolation_level=read_uncommitted"));
        return histogram
                        .path("data")
                        .valueStream()
                        .mapToLong(bucket -> bucket.path("at_most").asLong())
                        .sum()
                < offsets;
    }
}
