package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.input.RecordHashes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tells whether a topic has deleted records that the notes call loaded. Asks for the starts of the partitions once. */
final class DeletedRecords {
    private final ApiClient api;
    private final TargetTopic topic;
    private List<Long> logStarts = List.of();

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
            logStarts = topic.offsets(api, "log_start_offset");
        }
        Optional<Part.Producer> first = history.firstProducerOf(file);
        List<Long> loadStarts = first.map(Part.Producer::startOffsets).orElse(List.of());
        List<Integer> trimmed = IntStream.range(0, logStarts.size())
                .filter(i -> logStarts.get(i) > (i < loadStarts.size() ? loadStarts.get(i) : 0))
                .boxed()
                .toList();
        if (trimmed.isEmpty() && !topic.isCompacted()) {
            return Optional.empty();
        }
        boolean hasLostFirst = first.filter(producer -> trimmed.contains(producer.partitionOf(1, file.first())))
                .isPresent();
        return Optional.of("  Some or all of the loaded records " + (hasLostFirst ? "are" : "may be")
                + " deleted from " + topic.name() + ". No load writes them there again, not even with --again."
                + " To get them back, load the file into a new topic, or delete this topic first.");
    }
}
