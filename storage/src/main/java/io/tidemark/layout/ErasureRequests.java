package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The item {@code E} of a partition: its requests to erase the history of a key. A request names its tombstone, so the
 * item has no key of a record. A request takes 32 bytes: the components of its record, in their order.
 *
 * <p>The item is never deleted before its topic. Otherwise a late write could bring a finished request back.
 *
 * @param revision rises with each write; 0 if the item is not stored
 * @param requests in the order of their offsets
 * @param ranMs for how long the last pass has worked
 * @param progressMs when a pass has last stored its progress
 */
public record ErasureRequests(long revision, List<ErasureRequest> requests, long ranMs, long progressMs) {
    public static final ErasureRequests NONE = new ErasureRequests(0, List.of(), 0, 0);
    public static final int MAX_REQUESTS = 2_000;

    /** A failed request stays this long, so that an operator sees it. */
    private static final Duration FAILED_TIME = Duration.ofDays(30);

    private static final Duration MAX_REST = Duration.ofDays(1);
    private static final int REST_PER_WORK = 10;
    private static final int MAX_ATTEMPTS = 10;
    private static final int REQUEST_BYTES = 4 * Long.BYTES;
    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final String ORDERS = "orders";

    public enum State {
        WAITING,
        RUNNING,
        /** Only the tombstone is left. */
        ERASED,
        /** The tombstone was lost before the end of the pass, and the key with it. */
        FAILED
    }

    /**
     * A request to remove the records that lie before a tombstone, and have its key.
     *
     * @param requestedMs the timestamp of the tombstone
     * @param next the key has no record below this offset; -1 if the request has failed
     * @param changedMs when {@code next} was set
     */
    public record ErasureRequest(long offset, long requestedMs, long next, long changedMs) {
        public State state() {
            if (next <= 0) {
                return next == 0 ? State.WAITING : State.FAILED;
            }
            return next > offset ? State.ERASED : State.RUNNING;
        }

        public boolean needsPass() {
            return next >= 0 && next <= offset;
        }

        /**
         * Returns whether this is the batch with the request's tombstone. The offset alone does not prove that, because
         * a restored log can have a producer's record there.
         */
        public boolean isTombstoneBatch(StoredBatch batch) {
            return batch.baseOffset() == offset
                    && batch.lastOffset() == offset
                    && batch.producerId().isEmpty()
                    && batch.maxTimestampMs() == requestedMs;
        }

        public ErasureRequest cleanBelow(long end, long nowMs) {
            return needsPass() && end > next ? new ErasureRequest(offset, requestedMs, end, nowMs) : this;
        }

        public ErasureRequest failed(long nowMs) {
            return needsPass() ? new ErasureRequest(offset, requestedMs, -1, nowMs) : this;
        }
    }

    public ErasureRequests {
        requests = requests.stream()
                .sorted(Comparator.comparingLong(ErasureRequest::offset))
                .toList();
    }

    public List<ErasureRequest> where(Predicate<ErasureRequest> wanted) {
        return requests.stream().filter(wanted).toList();
    }

    public List<ErasureRequest> in(State state) {
        return where(request -> request.state() == state);
    }

    public ErasureRequests with(List<ErasureRequest> newer) {
        return new ErasureRequests(revision, newer, ranMs, progressMs);
    }

    /** Changes the requests that have the offsets of these. */
    public ErasureRequests changing(List<ErasureRequest> some, UnaryOperator<ErasureRequest> change) {
        List<Long> offsets = some.stream().map(ErasureRequest::offset).toList();
        return with(requests.stream()
                .map(request -> offsets.contains(request.offset()) ? change.apply(request) : request)
                .toList());
    }

    /** Notes that a pass has worked between two times. Call this before the change of its requests. */
    public ErasureRequests worked(long fromMs, long toMs) {
        long beforeMs = in(State.RUNNING).isEmpty() ? 0 : ranMs;
        return new ErasureRequests(revision, requests, beforeMs + Math.max(0, toMs - fromMs), toMs);
    }

    /** Returns from when maintenance has work with this request. */
    public Instant dueOf(ErasureRequest request, Duration deleteRetention) {
        long changedMs = request.changedMs();
        return Instant.ofEpochMilli(
                switch (request.state()) {
                    case WAITING ->
                        Math.max(changedMs, progressMs + Math.min(MAX_REST.toMillis(), REST_PER_WORK * ranMs));
                    case RUNNING -> changedMs;
                    case ERASED -> changedMs + Math.min(deleteRetention.toMillis(), Long.MAX_VALUE - changedMs);
                    case FAILED -> changedMs + FAILED_TIME.toMillis();
                });
    }

    public static ItemKey key(PartitionId partition) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), "E");
    }

    public static ErasureRequests read(ItemStore items, PartitionId partition) {
        return items.get(key(partition)).map(item -> decode(partition, item)).orElse(NONE);
    }

    /** Changes the stored item, and returns the result. Returns empty if other writers always came first. */
    public static Optional<ErasureRequests> update(
            ItemStore items,
            PartitionId partition,
            RuntimeEnvironment environment,
            UnaryOperator<ErasureRequests> change) {
        return ConflictRetry.run(environment, MAX_ATTEMPTS, () -> {
            ErasureRequests old = read(items, partition);
            ErasureRequests changed = change.apply(old);
            ErasureRequests next =
                    new ErasureRequests(old.revision + 1, changed.requests, changed.ranMs, changed.progressMs);
            ItemCondition unchanged = old.revision == 0
                    ? ItemCondition.absent(REVISION)
                    : ItemCondition.equal(REVISION, ItemValue.of(old.revision));
            ConditionalWriteResult<Item> result = items.put(key(partition), next.encode(), List.of(unchanged));
            return result instanceof ConditionalWriteResult.Applied ? Optional.of(next) : Optional.empty();
        });
    }

    public Item encode() {
        ByteBuffer packed = ByteBuffer.allocate(requests.size() * REQUEST_BYTES);
        requests.forEach(request -> packed.putLong(request.offset())
                .putLong(request.requestedMs())
                .putLong(request.next())
                .putLong(request.changedMs()));
        return new ItemBuilder()
                .set(REVISION, ItemValue.of(revision))
                .set(ORDERS, ItemValue.of(Bytes.wrap(packed.array())))
                .set("ran", ItemValue.of(ranMs))
                .set("progressAt", ItemValue.of(progressMs))
                .build();
    }

    public static ErasureRequests decode(PartitionId partition, Item item) {
        AttributeReader read = ItemFormatVersion.read("erasure requests of " + partition, item);
        ByteBuffer packed = read.bytes(ORDERS).asByteBuffer();
        if (packed.remaining() % REQUEST_BYTES != 0) {
            throw read.damaged(ORDERS, "a list of erasure requests");
        }
        List<ErasureRequest> requests = new ArrayList<>();
        while (packed.hasRemaining()) {
            requests.add(new ErasureRequest(packed.getLong(), packed.getLong(), packed.getLong(), packed.getLong()));
        }
        return new ErasureRequests(read.number(REVISION), requests, read.number("ran"), read.number("progressAt"));
    }
}
