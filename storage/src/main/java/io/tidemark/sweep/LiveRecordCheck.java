package io.tidemark.sweep;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TopicItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SegmentFinder;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.FrameCodec;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the orphan segments that have no deleted record, such as those that a join has replaced. To keep them delays no
 * erasure. One instance for each run. Thread-safe.
 */
final class LiveRecordCheck {
    private static final int TOPICS_PER_QUERY = 500;

    /** A batch begins with its base offset, and the length of the rest. */
    private static final int BATCH_PREFIX_BYTES = Long.BYTES + Integer.BYTES;

    /** No larger segment is joined. */
    private static final int MAX_BATCH_BYTES = 16 << 20;

    private final ObjectStore objects;
    private final ItemStore items;
    private Optional<Set<TopicId>> uncompacted = Optional.empty();

    LiveRecordCheck(ObjectStore objects, ItemStore items) {
        this.objects = objects;
        this.items = items;
    }

    Predicate<SegmentOrphanFinder.Listed> hasOnlyLiveRecords(PartitionId partition) {
        Optional<PartitionHead> head = uncompactedTopics().contains(partition.topic())
                ? new PartitionHeadStore(items).read(partition)
                : Optional.empty();
        if (head.isEmpty()) {
            return _ -> false;
        }
        long low = head.get().offsets().low();
        long thinned =
                Math.max(head.get().offsets().cleaned(), head.get().offsets().erased());
        // A trim inside a batch keeps its base offset, and so the name of its segment. Only the batch shows what is
        // left.
        long cutBatch = low == 0
                ? 0
                : SegmentFinder.containing(items, partition, low)
                        .map(LogSegment::firstOffset)
                        .orElse(low);
        return segment -> segment.firstOffset() >= thinned
                && (segment.firstOffset() >= low
                        || (segment.firstOffset() == cutBatch && beginsAtOrAbove(segment, low)));
    }

    private synchronized Set<TopicId> uncompactedTopics() {
        if (uncompacted.isEmpty()) {
            Set<TopicId> found = new HashSet<>();
            for (Topic topic : TopicItem.topics(items, TOPICS_PER_QUERY)) {
                if (!topic.deleting() && !topic.config().isCompacted()) {
                    found.add(topic.id());
                }
            }
            uncompacted = Optional.of(found);
        }
        return uncompacted.get();
    }

    /** Is synchronized, so that only one batch is in memory. */
    private synchronized boolean beginsAtOrAbove(SegmentOrphanFinder.Listed segment, long offset) {
        String key = segment.object().key();
        try {
            Optional<Bytes> beginning = LogSegment.isCompressedKey(key) ? readFirstFrame(key) : readFirstBatch(key);
            return beginning
                    .flatMap(batch -> StoredBatch.at(segment.firstOffset(), batch)
                            .verified()
                            .firstAtOrAfter(Long.MIN_VALUE, 0))
                    .filter(first -> first.offset() >= offset)
                    .isPresent();
        } catch (CorruptBatchException _) {
            return false;
        }
    }

    private Optional<Bytes> readFirstBatch(String key) {
        return objects.get(key, 0, BATCH_PREFIX_BYTES)
                .filter(prefix -> prefix.size() == BATCH_PREFIX_BYTES)
                .map(prefix ->
                        prefix.slice(Long.BYTES, Integer.BYTES).asByteBuffer().getInt())
                .filter(length -> length > 0 && length <= MAX_BATCH_BYTES)
                .flatMap(length -> objects.get(key, 0, BATCH_PREFIX_BYTES + length));
    }

    /** An orphan has no item with the size of its content. So this takes the size from the frame, up to a limit. */
    private Optional<Bytes> readFirstFrame(String key) {
        return objects.get(key, 0, FrameCodec.MAX_HEADER_BYTES).flatMap(header -> {
            byte[] content = new byte[FrameCodec.plainBytesOfFirst(header, MAX_BATCH_BYTES)];
            return objects.get(key, 0, FrameCodec.maxStoredBytes(content.length))
                    .map(frames -> {
                        FrameCodec.decompress(
                                frames.slice(0, FrameCodec.storedBytesOfFirst(frames)), ByteBuffer.wrap(content));
                        return Bytes.wrap(content);
                    });
        });
    }
}
