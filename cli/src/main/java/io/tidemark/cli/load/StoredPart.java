package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.common.Bytes;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.wire.PartitionData;
import java.util.Optional;

/** Reads the batches that one partition has of a part, from an offset to the present end of the partition. */
final class StoredPart {
    private static final int FETCH_BYTES = 2 << 20;

    private final ApiClient api;
    private final String path;
    private final Part.Producer producer;
    private final long end;
    private final DroppedOffsets dropped;
    private boolean hasGap;
    private Bytes fetched = Bytes.EMPTY;
    private long offset;

    StoredPart(ApiClient api, String partitionPath, Part.Producer producer, long offset) {
        PartitionData partition = api.get(partitionPath, PartitionData.class);
        this.api = api;
        this.path = partitionPath;
        this.producer = producer;
        this.end = partition.highWatermark();
        this.dropped = TypedOffset.droppedIn(partition);
        this.hasGap = dropped.hasMissedRecords(offset, partition.logStartOffset());
        this.offset = offset;
    }

    /**
     * Returns whether a trim, a compaction, an erasure or a repair has removed a whole batch. Nothing shows whether it belonged to
     * the part, so {@link #next} ends there.
     */
    boolean hasGap() {
        return hasGap;
    }

    /** Returns the first offset that was not looked at. */
    long offset() {
        return offset;
    }

    Optional<StoredBatch> next() {
        while (offset < end && !hasGap) {
            if (fetched.isEmpty()) {
                fetched = fetch(api, path, offset, FETCH_BYTES);
            }
            long next = fetched.isEmpty() ? end : fetched.asByteBuffer().getLong();
            hasGap = dropped.keptBetween(offset, next) > 0;
            if (hasGap || fetched.isEmpty()) {
                break;
            }
            StoredBatch batch = StoredBatch.at(fetched.asByteBuffer().getLong(), fetched);
            fetched = fetched.part(batch.sizeBytes(), Integer.MAX_VALUE);
            offset = batch.lastOffset() + 1;
            if (batch.producer()
                    .filter(other -> other.producerId() == producer.id() && other.producerEpoch() == producer.epoch())
                    .isPresent()) {
                return Optional.of(batch);
            }
        }
        return Optional.empty();
    }

    /** Returns whole batches, and at least one if the partition has one from this offset on. */
    static Bytes fetch(ApiClient api, String path, long offset, int maxBytes) {
        return Bytes.wrap(api.bytes(ApiCall.get(path + "/records?offset=" + offset + "&max_bytes=" + maxBytes)
                .withHeader("Accept", "application/octet-stream")));
    }
}
