package io.tidemark.log;

import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes partitions with the data in their heads. Reads no batches. Thread-safe. */
public final class PartitionOffsetsAndSizeReader {
    private final TopicAndPartitionFinder partitions;
    private final PartitionHeadStore heads;
    private final Clock clock;

    /**
     * An idempotent producer that has written to a partition, as in Kafka's DescribeProducers.
     *
     * @param lastSequence sequence number of its newest record; empty if only its epoch is known
     * @param lastAppend when it last wrote to the partition, with a precision of one minute
     * @param transactionStart first offset of its open transaction in this partition; empty if it has none
     */
    public record ActiveProducer(
            ProducerEpoch producer,
            Optional<Integer> lastSequence,
            Instant lastAppend,
            Optional<Long> transactionStart) {}

    public PartitionOffsetsAndSizeReader(TopicAndPartitionFinder partitions, PartitionHeadStore heads, Clock clock) {
        this.partitions = partitions;
        this.heads = heads;
        this.clock = clock;
    }

    /** Returns the offsets and the size of each partition, in the order of the list. Reads the heads in bulk. */
    public List<ResultOrError<PartitionOffsetsAndSize>> status(List<TopicPartition> asked) {
        if (asked.isEmpty()) {
            return List.of();
        }
        List<ResultOrError<ResolvedPartition>> found = asked.stream()
                .map(partition -> PartitionErrorConverter.guard(partition, () -> partitions.find(partition)))
                .toList();
        // if the store fails, return the same error for all partitions
        return PartitionErrorConverter.guard(
                asked.get(0),
                () -> status(asked, found),
                error -> Collections.nCopies(asked.size(), ResultOrError.failure(error)));
    }

    private List<ResultOrError<PartitionOffsetsAndSize>> status(
            List<TopicPartition> asked, List<ResultOrError<ResolvedPartition>> found) {
        List<PartitionId> existing = new ArrayList<>();
        found.forEach(answer -> answer.map(partition -> existing.add(partition.id())));
        Map<PartitionId, PartitionHead> read = heads.readAll(existing);
        List<ResultOrError<PartitionOffsetsAndSize>> answers = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            ResultOrError<ResolvedPartition> partition = found.get(i);
            answers.add(PartitionErrorConverter.guard(
                    asked.get(i),
                    () -> partition.then(known -> head(
                                    known,
                                    Optional.ofNullable(read.get(known.id())).or(() -> heads.read(known.id())))
                            .map(PartitionOffsetsAndSize::of))));
        }
        return answers;
    }

    private ResultOrError<PartitionHead> head(ResolvedPartition partition, Optional<PartitionHead> head) {
        return head.map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(partitions.missingHead(partition.topic())));
    }

    /**
     * Returns the idempotent producers in the partition's head, ordered by id. Idle producers can be missing, because
     * their state moves from the head to separate items.
     */
    public ResultOrError<List<ActiveProducer>> producers(TopicPartition partition) {
        return PartitionErrorConverter.guard(
                partition,
                () -> partitions
                        .find(partition)
                        .then(found -> head(found, heads.read(found.id())))
                        .map(head -> producers(head, clock.instant())));
    }

    private static List<ActiveProducer> producers(PartitionHead head, Instant now) {
        List<ActiveProducer> producers = new ArrayList<>();
        head.producers().forEach((id, state) -> producers.add(producer(head, id, state, now)));
        producers.sort(Comparator.comparingLong(each -> each.producer().producerId()));
        return producers;
    }

    private static ActiveProducer producer(PartitionHead head, long producerId, ProducerState state, Instant now) {
        ProducerEpoch producer = new ProducerEpoch(producerId, state.epoch());
        // sequence numbers wrap around from Integer.MAX_VALUE to 0
        Optional<Integer> lastSequence = state.batches().isEmpty()
                ? Optional.empty()
                : Optional.of((state.nextSequence() - 1) & Integer.MAX_VALUE);
        Instant lastAppend = now.truncatedTo(ChronoUnit.MINUTES).minus(Duration.ofMinutes(state.idleMinutes(now)));
        // An aborted transaction stays in the head for a short time after its marker is appended. The marker has
        // already ended the transaction, so do not report it as open.
        Optional<Long> transactionStart = head.transactions()
                .openOf(producerId)
                .filter(open -> open.producer().equals(producer)
                        && head.transactions().abortMarker(open).isEmpty())
                .flatMap(head.transactions()::firstOffset);
        return new ActiveProducer(producer, lastSequence, lastAppend, transactionStart);
    }
}
