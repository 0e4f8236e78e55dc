package io.tidemark.log;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.produce.EarlierRecord;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.SequenceRules;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Makes an idempotency key belong to its user. Thread-safe.
 *
 * <p>Earlier releases and hosts without logins store a key without a user. Such a shared key does not say whose it is.
 * So a request keeps it only if the records that are stored under it are those of the request.
 */
public final class UserIdempotencyKeys {
    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final IdleProducerStore idleProducers;
    private final Executor executor;

    /** What a partition has stored under a shared key. */
    private enum Stored {
        NOTHING,
        SAME_RECORDS,
        OTHER_RECORDS
    }

    public UserIdempotencyKeys(
            TopicAndPartitionFinder partitions,
            PartitionReader reader,
            IdleProducerStore idleProducers,
            Executor executor) {
        this.partitions = partitions;
        this.reader = reader;
        this.idleProducers = idleProducers;
        this.executor = executor;
    }

    /** Returns the request with the key that it must be appended with. Makes up to two reads for each partition. */
    public ResultOrError<ProduceRecordsRequest> forUser(String user, ProduceRecordsRequest request) {
        if (request.idempotencyKey().isEmpty()) {
            return ResultOrError.of(request);
        }
        String key = request.idempotencyKey().get();
        // Partitions store a hash of this text, so it must never change. No header can have a line break.
        String ownKey = user.length() + "\n" + user + "\n" + key;
        Set<Integer> named = request.records().stream()
                .flatMap(entry -> entry.partition().stream())
                .collect(Collectors.toSet());
        return PartitionErrorConverter.guard(
                request.topic(),
                () -> partitions
                        .topic(request.topic(), named)
                        .map(topic -> isRetry(request, topic, key)
                                ? request
                                : request.withIdempotencyKey(Optional.of(ownKey))));
    }

    private boolean isRetry(ProduceRecordsRequest request, Topic topic, String key) {
        ProducerIdAndSequence shared =
                IdempotencyKey.idAndSequence(topic.id(), key, request.records().size());
        int keyless = Math.floorMod(shared.producerId(), topic.partitionCount());
        Map<Integer, List<NewRecord>> byPartition = new TreeMap<>();
        for (ProduceRecordsRequest.RecordWithPartition entry : request.records()) {
            int partition = entry.partition()
                    .or(() -> entry.record().partitionByKey(topic.partitionCount()))
                    .orElse(keyless);
            if (topic.hasPartition(partition)) {
                byPartition.computeIfAbsent(partition, _ -> new ArrayList<>()).add(entry.record());
            }
        }
        List<Stored> stored = ParallelTaskRunner.map(
                executor,
                List.copyOf(byPartition.entrySet()),
                each -> find(topic.partition(each.getKey()), shared, each.getValue()));
        return stored.contains(Stored.SAME_RECORDS) && !stored.contains(Stored.OTHER_RECORDS);
    }

    private Stored find(PartitionId partition, ProducerIdAndSequence shared, List<NewRecord> records) {
        return reader.read(partition, snapshot -> {
                    Optional<ProducerState> known = idleProducers.find(partition, snapshot.head(), shared.producerId());
                    if (known.isEmpty()) {
                        return Stored.NOTHING;
                    }
                    return IdempotencyKey.judgeRepeated(known.get(), shared, records.size())
                                    instanceof SequenceRules.Verdict.AlreadyAppended first
                            ? compare(snapshot, first.baseOffset(), records)
                            : Stored.OTHER_RECORDS;
                })
                .orElse(Stored.NOTHING);
    }

    private static Stored compare(PartitionSnapshot snapshot, long baseOffset, List<NewRecord> records) {
        Collection<EarlierRecord> earlier =
                EarlierRecord.compare(snapshot, baseOffset, records).values();
        if (earlier.isEmpty()) {
            return Stored.NOTHING;
        }
        return earlier.stream().anyMatch(EarlierRecord::differs) ? Stored.OTHER_RECORDS : Stored.SAME_RECORDS;
    }
}
