package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.wire.ProducedBatch;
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
 * a late request, has already stored. The stored batches then show where to go on. It also refuses a batch that has
 * overtaken another, so several can be on their way once it knows the producer.
 */
final class PartitionWriter {
    /** A partition forgets an idle producer after a day, and then accepts any sequence. */
    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    /** A batch that overtakes another is sent twice. So many then travel alone, which keeps repeats near a tenth. */
    private static final int ALONE_AFTER_REFUSAL = 32;

    private final ApiClient api;
    private final TargetTopic topic;
    private final String path;
    private final Part.Producer producer;
    private final Clock clock;

    /** Below this offset, the partition has exactly {@link #stored} records of the part. */
    private long knownOffset;

    private long stored;
    private long written;
    private Instant checkedAt = Instant.EPOCH;

    /** So many batches must be acknowledged one by one before others are sent ahead. */
    private long aloneBatches;

    /** A batch that the partition has stored, with all before it. */
    record Receipt(long firstNumber, int records, long endOffset, Instant sentAt) {}

    PartitionWriter(ApiClient api, TargetTopic topic, int partition, Part.Producer producer, Clock clock) {
        this.api = api;
        this.topic = topic;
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

    /** A partition that does not know the producer accepts any sequence. So it must have acknowledged one lately. */
    boolean maySendAhead() {
        return aloneBatches == 0 && !hasPaused();
    }

    private boolean hasPaused() {
        return clock.instant().isAfter(checkedAt.plus(MAX_PAUSE));
    }

    /** Sends a batch without waiting for earlier ones. Returns empty if it is refused. Any thread may call this. */
    Optional<Receipt> sendAhead(long firstNumber, List<InputRecord> records) {
        try {
            return Optional.of(send(firstNumber, records));
        } catch (ApiRefusal _) {
            return Optional.empty();
        }
    }

    /** Takes the results of {@link #sendAhead} in the order of the batches, and stores what was refused. */
    void finishAhead(long firstNumber, List<InputRecord> records, Optional<Receipt> receipt) {
        receipt.ifPresentOrElse(this::note, () -> {
            aloneBatches = ALONE_AFTER_REFUSAL;
            write(firstNumber, records);
        });
    }

    /** Stores the records that are not stored yet. The first of them has this number in the partition. */
    void write(long firstNumber, List<InputRecord> records) {
        if (hasPaused()) {
            findStored();
        }
        while (stored < firstNumber + records.size()) {
            List<InputRecord> rest = records.subList(Math.toIntExact(stored - firstNumber), records.size());
            long before = stored;
            try {
                note(send(stored, rest));
                aloneBatches = Math.max(0, aloneBatches - 1);
            } catch (ApiRefusal e) {
                // A newer epoch shows that another run has finished this part, and has begun the next one.
                if (e.is("OUT_OF_ORDER_SEQUENCE_NUMBER") || e.is("INVALID_PRODUCER_EPOCH")) {
                    findStored();
                }
                if (stored == before) {
                    topic.requireNotDeleted(api);
                    throw new CommandFailure("lines " + rest.get(0).line() + " to "
                            + rest.getLast().line() + ": " + e.getMessage());
                }
            }
        }
    }

    private Receipt send(long firstNumber, List<InputRecord> records) {
        int sequence = (int) (firstNumber & Integer.MAX_VALUE);
        Instant now = clock.instant();
        ApiCall call = append(
                path + "/records",
                records.stream().map(InputRecord::record).toList(),
                Optional.of(new ProducerIdAndSequence(producer.id(), producer.epoch(), sequence)));
        return new Receipt(
                firstNumber, records.size(), api.call(call, ProducedBatch.class).lastOffset() + 1, now);
    }

    private void note(Receipt receipt) {
        written += receipt.records();
        stored = receipt.firstNumber() + receipt.records();
        knownOffset = receipt.endOffset();
        checkedAt = receipt.sentAt();
    }

    /** Counts the records of this load in the batches that this writer has not seen. */
    private void findStored() {
        checkedAt = clock.instant();
        aloneBatches = Math.max(1, aloneBatches);
        StoredPart batches = new StoredPart(api, path, producer, knownOffset);
        for (Optional<StoredBatch> batch = batches.next(); batch.isPresent(); batch = batches.next()) {
            stored += batch.get().offsetCount();
        }
        if (batches.hasGap()) {
            throw new CommandFailure("Records have been deleted from the topic since this load began, so it cannot"
                    + " determine which ones it has written. Load into a new topic.");
        }
        knownOffset = batches.offset();
    }
}
