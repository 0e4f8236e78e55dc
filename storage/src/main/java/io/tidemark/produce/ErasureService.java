package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ErasureLink;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.ErasureRecord.Scope;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.ErasureRequests.ErasureRequest;
import io.tidemark.layout.ErasureRequests.State;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.RowRemoval;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stores erasure requests, which maintenance carries out, and reports their progress. Thread-safe. */
public record ErasureService(
        RecordProduceService records,
        TopicAndPartitionFinder partitions,
        PartitionHeadStore heads,
        RuntimeEnvironment environment) {
    private static final int MAX_ATTEMPTS = 10;

    /**
     * The erasure requests of a partition that have not ended.
     *
     * @param erasing how many may still have records to remove
     * @param tombstones how many have only their tombstone left
     * @param oldestMs when the oldest of them all was given
     * @param offsets the tombstones of those that have not failed, if the caller has asked for them
     */
    public record Status(int erasing, int tombstones, int failed, long oldestMs, Optional<List<Long>> offsets) {}

    /**
     * Appends a tombstone, and stores an erasure request and an {@link ErasureRecord} for it. Returns its offset. After
     * a failure the tombstone may be there without a request. It then erases nothing, and the next request for its key
     * removes it.
     */
    public ResultOrError<Long> erase(TopicPartition partition, Bytes key, RequestDeadline deadline) {
        return inPartition(partition, found -> {
            long erasedBefore =
                    heads.read(found.id()).map(head -> head.offsets().erased()).orElse(0L);
            // The record comes last. A backup that has it must also have the request, or nothing would erase the key.
            return request(found, partition, key, deadline).map(offset -> {
                record(found.topic(), key, Scope.PARTITION, RowRemoval.endsOf(partition.partition(), offset + 1));
                new ErasureLink(environment.clock().millis(), found.id(), erasedBefore, offset + 1)
                        .store(heads.items());
                return offset;
            });
        });
    }

    /**
     * Makes a later restore erase a key from all of a topic. That includes records that only a backup still has, for
     * example because of a trim. It removes nothing from this log.
     *
     * @param ends the high watermark of each partition
     */
    public void eraseFromBackups(Topic topic, Bytes key, List<Long> ends) {
        record(topic, key, Scope.TOPIC, ends);
    }

    private void record(Topic topic, Bytes key, Scope scope, List<Long> ends) {
        Bytes hash = ErasureRecord.hashOf(topic.id(), key);
        new ErasureRecord(environment.clock().millis(), topic.name(), topic.id(), hash, scope, "", ends)
                .store(heads.items());
    }

    /**
     * Works like {@link #erase} for a restore, which keeps the record of the first erasure. A record with the new
     * offset would make a rollback erase what was written after that erasure.
     */
    public ResultOrError<Long> repeat(TopicPartition partition, Bytes key) {
        return inPartition(partition, found -> request(found, partition, key, RequestDeadline.NONE));
    }

    private ResultOrError<Long> inPartition(
            TopicPartition partition, Function<ResolvedPartition, ResultOrError<Long>> action) {
        return PartitionErrorConverter.guard(
                partition, () -> partitions.findWritableNow(partition).then(action));
    }

    private ResultOrError<Long> request(
            ResolvedPartition found, TopicPartition partition, Bytes key, RequestDeadline deadline) {
        if (ErasureRequests.read(heads.items(), found.id()).requests().size() >= ErasureRequests.MAX_REQUESTS) {
            return full();
        }
        NewRecord tombstone =
                new NewRecord(environment.clock().millis(), Optional.of(key), Optional.empty(), List.of());
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                partition.topic(),
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(partition.partition()), tombstone)),
                Optional.empty(),
                Optional.empty());
        // A new topic of the same name must not get the tombstone, because the request goes to this one.
        return records.produce(request.within(deadline), found.topic(), RecordProduceService.OnInvalid.APPEND_OTHERS)
                .get(0)
                .then(stored -> announceAndStore(
                        found, new ErasureRequest(stored.offset(), stored.timestampMs(), 0, stored.timestampMs())));
    }

    /**
     * The head comes first: maintenance reads the requests, and the sweep deletes early, only if it has {@code erased}.
     */
    private ResultOrError<Long> announceAndStore(ResolvedPartition found, ErasureRequest request) {
        return ConflictRetry.run(environment, MAX_ATTEMPTS, () -> raiseErased(found, request.offset() + 1))
                .orElseGet(ErasureService::contested)
                .then(_ -> store(found, request));
    }

    private ResultOrError<Long> store(ResolvedPartition found, ErasureRequest request) {
        PartitionId id = found.id();
        Optional<ErasureRequests> stored =
                ErasureRequests.update(heads.items(), id, environment, old -> add(old, request));
        if (stored.isEmpty()) {
            return contested();
        }
        if (!stored.get().requests().contains(request)) {
            return full();
        }
        PartitionMaintenanceTask due = PartitionMaintenanceTask.exactly(
                found.topic().name(), id, environment.clock().instant());
        heads.items().put(due.key(), due.encode(), List.of());
        return ResultOrError.of(request.offset());
    }

    /** Returns empty after a conflict. */
    private Optional<ResultOrError<Long>> raiseErased(ResolvedPartition found, long end) {
        Optional<PartitionHead> head = heads.read(found.id());
        if (head.isEmpty()) {
            return Optional.of(ResultOrError.failure(partitions.missingHead(found.topic())));
        }
        boolean isRaised = head.get().offsets().erased() >= end
                || heads.update(found.id(), head.get().raiseErased(end)) instanceof ConditionalWriteResult.Applied;
        return isRaised ? Optional.of(ResultOrError.of(end)) : Optional.empty();
    }

    private static ResultOrError<Long> contested() {
        return ResultOrError.failure(
                KafkaError.REQUEST_TIMED_OUT,
                "The tombstone was written, but the erasure request could not be stored, because"
                        + " other requests kept changing the partition. Send the request again.");
    }

    private static ErasureRequests add(ErasureRequests old, ErasureRequest request) {
        return old.with(Stream.concat(
                        old.where(other -> other.offset() != request.offset()).stream(), Stream.of(request))
                .limit(ErasureRequests.MAX_REQUESTS)
                .toList());
    }

    private static ResultOrError<Long> full() {
        return ResultOrError.failure(
                KafkaError.POLICY_VIOLATION,
                "The partition has " + ErasureRequests.MAX_REQUESTS
                        + " unfinished erasures, which is the limit. An erasure finishes when"
                        + " delete.retention.ms has passed since its records were removed."
                        + " Wait for that, or lower delete.retention.ms.");
    }

    /** Returns the status of those of these partitions that have erasure requests. */
    public Map<Integer, Status> status(Topic topic, List<Integer> numbers, boolean withOffsets) {
        Map<Integer, Status> found = new HashMap<>();
        for (int from = 0; from < numbers.size(); from += ItemStore.MAX_KEYS) {
            Map<ItemKey, PartitionId> some = numbers.stream()
                    .skip(from)
                    .limit(ItemStore.MAX_KEYS)
                    .map(topic::partition)
                    .collect(Collectors.toMap(ErasureRequests::key, id -> id));
            heads.items().getAll(some.keySet()).forEach((key, item) -> {
                PartitionId id = Objects.requireNonNull(some.get(key));
                ErasureRequests stored = ErasureRequests.decode(id, item);
                if (!stored.requests().isEmpty()) {
                    found.put(id.partition(), statusOf(stored, withOffsets));
                }
            });
        }
        return found;
    }

    private static Status statusOf(ErasureRequests stored, boolean withOffsets) {
        List<ErasureRequest> sound = stored.where(request -> request.state() != State.FAILED);
        return new Status(
                stored.where(ErasureRequest::needsPass).size(),
                stored.in(State.ERASED).size(),
                stored.in(State.FAILED).size(),
                stored.requests().get(0).requestedMs(),
                withOffsets
                        ? Optional.of(sound.stream().map(ErasureRequest::offset).toList())
                        : Optional.empty());
    }
}
