package io.tidemark.delivery;

import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.ErasedKeys;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Stores dead letters, which are records that the function of a subscription could not handle. They are appended to a
 * separate topic. The headers of a dead letter say from which partition and offset the record came, and why the
 * function has failed. Thread-safe.
 */
public final class DeadLetterTopics {
    private static final String HEADER_PREFIX = DeadLetterNames.SUBSCRIPTION_HEADER_PREFIX;
    private static final String TOPIC = DeadLetterNames.SUBSCRIPTION_ORIGIN.topic();
    private static final String TOPIC_ID = HEADER_PREFIX + "topic-id";
    private static final String PARTITION = DeadLetterNames.SUBSCRIPTION_ORIGIN.partition();
    private static final String OFFSET = DeadLetterNames.SUBSCRIPTION_ORIGIN.offset();
    private static final String ERROR = HEADER_PREFIX + "error";
    private static final RecordHeader CONTENT_OMITTED = header(HEADER_PREFIX + "content", "omitted");

    /**
     * Configs of a topic for dead letters. Its records never expire. Records of any size and with any timestamp are
     * accepted.
     */
    public static final Map<String, String> CONFIGS = Map.of(
            "retention.ms", "-1",
            "max.message.bytes", Integer.toString(Integer.MAX_VALUE),
            "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));

    private final TopicAdmin topics;
    private final Function<ProduceRequest, List<ResultOrError<BatchAppendResult>>> produce;
    private final ErasedKeys erased;

    /** @param produce appends record batches */
    public DeadLetterTopics(
            TopicAdmin topics,
            Function<ProduceRequest, List<ResultOrError<BatchAppendResult>>> produce,
            ErasedKeys erased) {
        this.erased = erased;
        this.topics = topics;
        this.produce = produce;
    }

    /** Returns the name of the topic for the dead letters of a subscription, or INVALID_REQUEST if it is too long. */
    static ResultOrError<TopicName> topicOf(TopicName topic, SubscriptionName subscription) {
        String name = DeadLetterNames.forSubscription(topic.value(), subscription.value());
        if (name.length() <= TopicName.MAX_LENGTH) {
            return ResultOrError.of(new TopicName(name));
        }
        return ResultOrError.failure(
                KafkaError.INVALID_REQUEST,
                "The name of the dead-letter topic would be " + name + ", which is longer than " + TopicName.MAX_LENGTH
                        + " characters. Choose a shorter name for the subscription, or disable its dead letters.");
    }

    /** Creates the topic for dead letters, unless it already exists. */
    public ResultOrError<Topic> createTopic(TopicName name) {
        ResultOrError<Topic> created = topics.create(new NewTopic(name.value(), Optional.of(1), CONFIGS));
        return created.hasError(KafkaError.TOPIC_ALREADY_EXISTS) ? topics.describe(name) : created;
    }

    /** Appends a record, which was read from the partition {@code read}, to the topic for dead letters. */
    ResultOrError<?> append(
            TopicName topic, Topic source, ResolvedPartition read, DeliveredRecord delivered, String error) {
        StoredRecord record = delivered.record();
        List<RecordHeader> headers = new ArrayList<>(withoutOurs(record.headers()));
        headers.add(header(TOPIC, delivered.source().topic().value()));
        headers.add(header(PARTITION, Integer.toString(delivered.source().partition())));
        headers.add(header(OFFSET, Long.toString(delivered.sourceOffset())));
        headers.add(header(ERROR, error));
        headers.add(header(TOPIC_ID, source.id().toString()));
        NewRecord deadLetter = new NewRecord(Math.max(-1, record.timestampMs()), record.key(), record.value(), headers);
        TopicPartition name = new TopicPartition(read.topic().name(), read.id().partition());
        return append(topic, name, read.topic().id(), Map.of(record.offset(), deadLetter));
    }

    /**
     * Appends dead letters as one batch, and creates their topic if it is missing. Leaves out those whose record is
     * being erased. Queues use this too.
     *
     * <p>Fails with a retriable error if a record has been deleted and may also have been erased. The caller's retry
     * reads the log again, and treats the record like any other that was deleted before its delivery.
     *
     * @param readTopicId the id that the topic of {@code read} had when the records were read
     * @param deadLetters by the offset that their record has in the partition {@code read}
     */
    public ResultOrError<?> append(
            TopicName topic, TopicPartition read, TopicId readTopicId, Map<Long, NewRecord> deadLetters) {
        return PartitionErrorConverter.guard(topic, () -> {
            TreeMap<Long, NewRecord> kept = new TreeMap<>(deadLetters);
            ErasedKeys.Check check = erased.check(kept.firstKey());
            kept.entrySet()
                    .removeIf(each ->
                            check.covers(read, each.getKey(), each.getValue().key()));
            if (kept.isEmpty()) {
                return ResultOrError.of(0L);
            }
            boolean mayBeErased = kept.entrySet().stream()
                    .anyMatch(each -> check.cannotTell(
                            read, each.getKey(), each.getValue().key()));
            // Erasure requests are deleted with their topic. So the check was valid only if the topic still exists now.
            boolean hasKeys = kept.values().stream().anyMatch(each -> each.key().isPresent());
            if (mayBeErased || (hasKeys && !exists(read.topic(), readTopicId))) {
                return ResultOrError.failure(
                        KafkaError.KAFKA_STORAGE_ERROR,
                        "The record was deleted during its delivery, and its key may have been erased.");
            }
            return write(topic, List.copyOf(kept.values())).map(BatchAppendResult::baseOffset);
        });
    }

    /**
     * Returns a test for the records of one call of a redrive or a replay: whether an erasure covers the value, in the partition
     * {@code read} or in that of its origin. No tombstone would follow such a value.
     */
    public Predicate<DeliveredRecord> erasedValues(TopicPartition read) {
        ErasedKeys.Check check = erased.check(0);
        return each -> each.record().value().isPresent()
                && (check.covers(read, each.record().offset(), each.record().key())
                        || check.covers(
                                each.source(),
                                each.sourceOffset(),
                                each.record().key()));
    }

    private boolean exists(TopicName name, TopicId id) {
        return topics.describe(name) instanceof ResultOrError.Success<Topic>(var found)
                && found.id().equals(id);
    }

    private ResultOrError<BatchAppendResult> write(TopicName topic, List<NewRecord> deadLetters) {
        Bytes batch = BatchWriter.plain(deadLetters, Optional.empty());
        ResultOrError<BatchAppendResult> answer = tryToAppend(topic, batch);
        boolean isMissing = answer.hasError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        return isMissing ? createTopic(topic).then(_ -> tryToAppend(topic, batch)) : answer;
    }

    private ResultOrError<BatchAppendResult> tryToAppend(TopicName topic, Bytes batch) {
        PartitionBatch target = new PartitionBatch(new TopicPartition(topic, 0), batch);
        return produce.apply(new ProduceRequest(Optional.empty(), List.of(target)))
                .get(0);
    }

    /**
     * Converts a record from a dead-letter topic back to the record that the subscriber could not handle. Restores its
     * original topic, partition, offset and headers.
     */
    static DeliveredRecord restored(DeliveredRecord deadLetter) {
        StoredRecord record = deadLetter.record();
        Map<String, String> ours = new HashMap<>();
        record.headers().forEach(header -> header.value().ifPresent(value -> ours.put(header.name(), value.utf8())));
        try {
            TopicPartition source = new TopicPartition(
                    new TopicName(ours.getOrDefault(TOPIC, "")), Integer.parseInt(ours.getOrDefault(PARTITION, "")));
            long offset = Long.parseLong(ours.getOrDefault(OFFSET, ""));
            StoredRecord first = new StoredRecord(
                    record.offset(), record.timestampMs(), record.key(), record.value(), withoutOurs(record.headers()));
            return new DeliveredRecord(source, offset, deadLetter.timestampType(), first);
        } catch (IllegalArgumentException _) {
            // the origin headers are missing or invalid: a client wrote this record directly to the dead-letter topic
            return deadLetter;
        }
    }

    /**
     * Returns whether a dead letter is from a deleted topic that had the name of {@code source}. One from before 0.12.0
     * lacks the id of its topic. If both its record and the topic of the dead letters are older than {@code source},
     * the records of that topic decide.
     */
    static boolean isOfDeletedTopic(
            StoredRecord deadLetter, Topic deadLetters, Topic source, Predicate<DeliveredRecord> isUnknown) {
        if (deadLetter.headers().stream().anyMatch(header -> header.name().equals(TOPIC_ID))) {
            return !deadLetter.headers().contains(header(TOPIC_ID, source.id().toString()));
        }
        DeliveredRecord origin = restored(new DeliveredRecord(
                new TopicPartition(deadLetters.name(), 0), deadLetter.offset(), TimestampType.CREATE_TIME, deadLetter));
        return deadLetters.createdAt().isBefore(source.createdAt())
                && deadLetter.timestampMs() < source.createdAt().toEpochMilli()
                && (!source.hasPartition(origin.source().partition()) || isUnknown.test(origin));
    }

    /** Returns what stands for a record that is too large to copy. */
    static StoredRecord withoutContent(StoredRecord record) {
        return new StoredRecord(
                record.offset(), record.timestampMs(), Optional.empty(), Optional.empty(), List.of(CONTENT_OMITTED));
    }

    /** Returns whether a dead letter only names a record. A subscriber would take it for a tombstone. */
    static boolean lacksContent(StoredRecord deadLetter) {
        return deadLetter.value().isEmpty() && deadLetter.headers().contains(CONTENT_OMITTED);
    }

    private static List<RecordHeader> withoutOurs(List<RecordHeader> headers) {
        return headers.stream()
                .filter(header ->
                        !List.of(TOPIC, TOPIC_ID, PARTITION, OFFSET, ERROR).contains(header.name()))
                .toList();
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, Optional.of(Bytes.utf8(value)));
    }
}
