package io.tidemark.queue;

import static java.util.stream.Collectors.toMap;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.Mark;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the dead letters of a lease, with the headers of KIP-1191. Thread-safe.
 *
 * <p>An offset stays dead until its dead letter is appended. If that fails, the next taker of the lease tries again. So
 * a dead letter can be doubled, but it is lost only if its record is deleted first.
 */
record DeadLetterWriter(PartitionFetcher fetcher, BatchCache cache, DeadLetterTopics topics, StoreClock clock) {
    // A dead letter without a reason from its worker has the message that a Kafka broker would write.
    private static final String REJECTED = "Offset rejected by client.";
    private static final String LIMIT_REACHED = "Offset delivery count exceeded the threshold.";

    /** A request copies this much of a lease. The rest waits for the next taker. */
    private static final int PAGE_BYTES = 4 << 20;

    /** A batch of several dead letters fits into a topic with the default {@code max.message.bytes}. */
    private static final int BATCH_BYTES = 900_000;

    /** More than the headers of a dead letter need, with the longest names of a topic and a group. */
    private static final int DEAD_LETTER_FRAME_BYTES = 1_000;

    private static final int HEADER_FRAME_BYTES = 10;
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);

    /**
     * Appends as many dead letters as it can, and returns the dead offsets that need none any more. Logs a failure.
     *
     * @param acknowledgements those of the same request, which say why records have failed
     */
    List<Long> write(SharedPartition partition, LeaseToken token, Lease lease, List<Acknowledgement> acknowledgements) {
        List<Long> dead = lease.offsets(Mark.State.DEAD);
        Optional<TopicName> topic = partition.queue().deadLetterTopic();
        if (dead.isEmpty() || topic.isEmpty()) {
            // This process may not know the configs yet. If there really is no topic, the next taker ends the offsets.
            return List.of();
        }
        if (CpuBudget.isUsedUp()) {
            // A request can name a hundred leases in each partition, and each may lie in a batch that is slow to
            // unpack.
            return List.of();
        }
        PageLimits limits = new PageLimits(dead.size(), PAGE_BYTES, DeadLetterWriter::sizeOf, RequestDeadline.NONE);
        LeaseReader.Found found =
                new LeaseReader(fetcher, cache, partition, limits, HeapShare.LARGEST_PIECE_BYTES).read(dead);
        LongFunction<Optional<String>> reasons = reasons(token, acknowledgements);
        List<Long> finished = new ArrayList<>(found.withoutRecord());
        for (List<RangeRecord> batch : batches(found.records(), reasons)) {
            ResultOrError<?> appended = topics.append(
                    topic.get(),
                    partition.queue().topicPartition(partition.number()),
                    partition.queue().topic().id(),
                    batch.stream()
                            .collect(toMap(
                                    record -> record.record().offset(),
                                    record -> deadLetter(partition, lease, record, reasons))));
            if (appended instanceof ResultOrError.Failure<?> failure) {
                LOG.warn(
                        "cannot append dead letters, group={} topic={} reason={}",
                        partition.queue().group(),
                        topic.get(),
                        failure.details().message());
                break;
            }
            batch.forEach(record -> finished.add(record.record().offset()));
        }
        return finished;
    }

    /** Returns the message for each offset of a lease, or empty if only its delivery count can tell why it has failed. */
    private static LongFunction<Optional<String>> reasons(LeaseToken token, List<Acknowledgement> acknowledgements) {
        List<Acknowledgement> failures = acknowledgements.stream()
                .filter(each -> each.lock().token().equals(token))
                .filter(each ->
                        each.type() == Acknowledgement.Type.RELEASE || each.type() == Acknowledgement.Type.REJECT)
                .toList();
        return offset ->
                failures.stream().filter(each -> each.names(offset)).findFirst().flatMap(DeadLetterWriter::reasonOf);
    }

    private static Optional<String> reasonOf(Acknowledgement failure) {
        if (failure.reason().isEmpty() && failure.type() == Acknowledgement.Type.REJECT) {
            return Optional.of(REJECTED);
        }
        return failure.reason();
    }

    private static List<List<RangeRecord>> batches(List<RangeRecord> records, LongFunction<Optional<String>> reasons) {
        List<List<RangeRecord>> batches = new ArrayList<>();
        long freeBytes = 0;
        for (RangeRecord record : records) {
            long sizeBytes = sizeOf(record.record())
                    + reasons.apply(record.record().offset())
                            .map(text -> Bytes.utf8(text).size())
                            .orElse(0);
            if (sizeBytes > freeBytes) {
                batches.add(new ArrayList<>());
                freeBytes = BATCH_BYTES;
            }
            batches.getLast().add(record);
            freeBytes -= sizeBytes;
        }
        return batches;
    }

    private static long sizeOf(StoredRecord record) {
        return DEAD_LETTER_FRAME_BYTES
                + (long) HEADER_FRAME_BYTES * record.headers().size()
                + new NewRecord(0, record.key(), record.value(), record.headers()).payloadBytes();
    }

    /**
     * A dead letter has the current time. With that of its record, retention could delete it at once. So that is a
     * header.
     */
    private NewRecord deadLetter(
            SharedPartition partition, Lease lease, RangeRecord found, LongFunction<Optional<String>> reasons) {
        OpenQueue queue = partition.queue();
        long offset = found.record().offset();
        StoredRecord content =
                queue.config().copiesDeadRecords() ? found.record() : StoredRecord.withoutContent(offset, 0);
        int deliveries = lease.mark(offset).deliveries();
        String message = reasons.apply(offset)
                .orElse(deliveries >= queue.config().deliveryCountLimit() ? LIMIT_REACHED : REJECTED);
        List<RecordHeader> headers = new ArrayList<>(content.headers());
        headers.removeIf(header -> header.name().startsWith(DeadLetterNames.QUEUE_HEADER_PREFIX));
        headers.add(new RecordHeader(
                DeadLetterNames.QUEUE_ORIGIN.topic(),
                Optional.of(Bytes.utf8(queue.topic().name().value()))));
        headers.add(header("partition", partition.number()));
        headers.add(header("offset", offset));
        headers.add(header("group", queue.group()));
        headers.add(header("delivery.count", deliveries));
        headers.add(header("message", found.isTooLarge() ? message + " It is too large to copy." : message));
        headers.add(header("timestamp", found.record().timestampMs()));
        headers.add(header("topic.id", queue.topic().id()));
        return new NewRecord(clock.millis(), content.key(), content.value(), headers);
    }

    private static RecordHeader header(String name, Object value) {
        return new RecordHeader(DeadLetterNames.QUEUE_HEADER_PREFIX + name, Optional.of(Bytes.utf8(value.toString())));
    }
}
