package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the records of a part that belong to one partition. Used by one thread at a time.
 *
 * <p>The sequence of a record is its number in the partition. So the partition refuses a record that another run, or
 * a late request, has already stored. The stored batches then show where to go on.
 */
final class PartitionWriter {
    /** A partition forgets an idle producer after a day, and then accepts any sequence. */
    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    private final ApiClient api;
    private final String path;
    private final Part.Producer producer;
    private final Clock clock;

    /** Below this offset, the partition has exactly {@link #stored} records of the part. */
    private long knownOffset;

    private long stored;
    private long written;
    private Instant checkedAt = Instant.EPOCH;

    PartitionWriter(ApiClient api, TargetTopic topic, int partition, Part.Producer producer, Clock clock) {
        this.api = api;
        this.path = topic.partitionPath(partition);
        this.producer = producer;
        this.clock = clock;
        this.knownOffset = producer.startOffsets().get(partition);
    }

    /** Returns the request that appends one batch. */
    static ApiCall append(String path, List<NewRecord> records, Optional<ProducerIdAndSequence> sequence) {
        Bytes batch = BatchWriter.plain(records, sequence);
        return new ApiCall("POST", path, Map.of("Content-Type", "application/octet-stream"), batch, true);
    }

    /** Returns how many records this run has written. */
    long written() {
        return written;
    }

    /** Stores the records that are not stored yet. The first of them has this number in the partition. */
    void write(long firstNumber, List<InputRecord> records) {
        if (clock.instant().isAfter(checkedAt.plus(MAX_PAUSE))) {
            findStored();
        }
        while (stored < firstNumber + records.size()) {
            List<InputRecord> rest = records.subList(Math.toIntExact(stored - firstNumber), records.size());
            long before = stored;
            try {
                send(rest);
            } catch (ApiRefusal e) {
                // A newer epoch shows that another run has finished this part, and has begun the next one.
                if (e.is("OUT_OF_ORDER_SEQUENCE_NUMBER") || e.is("INVALID_PRODUCER_EPOCH")) {
                    findStored();
                }
                if (stored == before) {
                    throw new CommandFailure("lines " + rest.get(0).line() + " to "
                            + rest.get(rest.size() - 1).line() + ": " + e.getMessage());
                }
            }
        }
    }

    private void send(List<InputRecord> records) {
        int sequence = (int) (stored & Integer.MAX_VALUE);
        Instant now = clock.instant();
        JsonNode answer = api.json(append(
                path + "/records",
                records.stream().map(InputRecord::record).toList(),
                Optional.of(new ProducerIdAndSequence(producer.id(), producer.epoch(), sequence))));
        knownOffset = answer.path("last_offset").asLong() + 1;
        stored += records.size();
        written += records.size();
        checkedAt = now;
    }

    /** Counts the records of this load in the batches that this writer has not seen. */
    private void findStored() {
        checkedAt = clock.instant();
        StoredPart batches = new StoredPart(api, path, producer, knownOffset);
        if (batches.isPartlyDeleted()) {
            throw new CommandFailure("The topic has deleted records since this load began, so it is not clear which are"
                    + " stored. Load into a new topic.");
        }
        for (Optional<StoredBatch> batch = batches.next(); batch.isPresent(); batch = batches.next()) {
            stored += batch.get().offsetCount();
        }
        knownOffset = batches.offset();
    }
}
