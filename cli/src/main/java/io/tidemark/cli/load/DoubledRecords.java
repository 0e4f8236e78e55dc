package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.UnreadableDataException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Notices that an export is loaded into the topic that it was read from. In each partition, it compares one record: the
 * first whose exported offset the topic still has.
 */
final class DoubledRecords {
    private final ApiClient api;
    private final TargetTopic topic;
    private final List<Long> ends;
    private final BitSet compared = new BitSet();
    private List<Long> logStarts = List.of();

    /** @param ends the end offsets of the partitions before the load */
    DoubledRecords(ApiClient api, TargetTopic topic, List<Long> ends) {
        this.api = api;
        this.topic = topic;
        this.ends = ends;
    }

    /** Returns a warning, for at most one record. */
    Optional<String> check(InputRecord input) {
        int partition = input.exportedPartition().orElse(ends.size());
        long offset = input.exportedOffset().orElse(Long.MAX_VALUE);
        if (partition >= ends.size() || offset >= ends.get(partition) || compared.get(partition)) {
            return Optional.empty();
        }
        String warning;
        try {
            if (!isStored(partition, offset, input.record())) {
                return Optional.empty();
            }
            warning = topic.name() + " already has the record of line " + input.line() + ", at offset " + offset
                    + " of partition " + partition + ". This load adds such records again, so readers get them twice."
                    + " To avoid that, load only the lines that the topic lacks, or load into a new topic.";
        } catch (CommandFailure | UnreadableDataException e) {
            warning = "whether " + topic.name() + " already has these records is unknown. " + e.getMessage();
        }
        compared.set(0, ends.size());
        return Optional.of(warning);
    }

    private boolean isStored(int partition, long offset, NewRecord exported) {
        if (logStarts.isEmpty()) {
            logStarts = topic.offsets(api, "log_start_offset");
        }
        if (partition >= logStarts.size() || offset < logStarts.get(partition)) {
            return false;
        }
        compared.set(partition);
        Bytes batch = StoredPart.fetch(api, topic.partitionPath(partition), offset, 1);
        return !batch.isEmpty()
                && StoredBatch.at(batch.asByteBuffer().getLong(), batch).records().stream()
                        .anyMatch(stored -> stored.offset() == offset
                                && stored.timestampMs() == exported.timestampMs()
                                && stored.key().equals(exported.key())
                                && stored.value().equals(exported.value()));
    }
}
