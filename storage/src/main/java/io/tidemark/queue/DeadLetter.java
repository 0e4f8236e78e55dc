package io.tidemark.queue;

import io.tidemark.common.Bytes;
import io.tidemark.queue.group.GroupId;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A dead letter of a queue, as {@link DeadLetterWriter} has written it.
 *
 * @param partition where its record was, together with {@code offset}
 * @param timestampMs that of its record; that of the dead letter, if a release before 0.7.0 has written it
 */
public record DeadLetter(StoredRecord stored, int partition, long offset, long timestampMs, int deliveries) {
    private static final String PREFIX = DeadLetterNames.QUEUE_HEADER_PREFIX;
    private static final String DELIVERIES = PREFIX + "delivery.count";
    private static final String MESSAGE = PREFIX + "message";

    /**
     * Returns empty unless the record is a dead letter of this group's queue on this topic, and not on a deleted one
     * with the same name. A dead letter from before 0.12.0 lacks the id of its topic, so the time when it was written
     * decides.
     */
    public static Optional<DeadLetter> of(Topic topic, GroupId group, StoredRecord record) {
        Map<String, String> headers = new HashMap<>();
        record.headers().stream()
                .filter(header -> header.name().startsWith(PREFIX))
                .forEach(header -> header.value().ifPresent(value -> headers.put(header.name(), value.utf8())));
        boolean isOfThisTopic = Optional.ofNullable(headers.get(PREFIX + "topic.id"))
                .map(topic.id().toString()::equals)
                .orElse(record.timestampMs() >= topic.createdAt().toEpochMilli());
        if (!isOfThisTopic
                || !topic.name().value().equals(headers.get(DeadLetterNames.QUEUE_ORIGIN.topic()))
                || !group.value().equals(headers.get(PREFIX + "group"))) {
            return Optional.empty();
        }
        try {
            return Optional.of(new DeadLetter(
                            record,
                            Integer.parseInt(headers.getOrDefault(DeadLetterNames.QUEUE_ORIGIN.partition(), "")),
                            Long.parseLong(headers.getOrDefault(DeadLetterNames.QUEUE_ORIGIN.offset(), "")),
                            Long.parseLong(
                                    headers.getOrDefault(PREFIX + "timestamp", Long.toString(record.timestampMs()))),
                            Short.parseShort(headers.getOrDefault(DELIVERIES, ""))))
                    .filter(deadLetter -> deadLetter.partition >= 0);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** Returns the dead letter with the time of its record, and without the headers that were added. */
    public StoredRecord content() {
        List<RecordHeader> own = stored.headers().stream()
                .filter(header -> !header.name().startsWith(PREFIX))
                .toList();
        return new StoredRecord(stored.offset(), timestampMs, stored.key(), stored.value(), own);
    }

    /** Returns false if the dead letter only names its record. A function would take it for a tombstone. */
    public boolean hasContent() {
        return !content().equals(StoredRecord.withoutContent(stored.offset(), timestampMs));
    }

    public NewRecord copy(long nowMs) {
        return new NewRecord(nowMs, stored.key(), stored.value(), stored.headers());
    }

    /** Returns the dead letter that follows one more failed delivery. */
    public NewRecord failedAgain(String reason, long nowMs) {
        List<RecordHeader> headers = new ArrayList<>(stored.headers());
        headers.removeIf(header -> List.of(DELIVERIES, MESSAGE).contains(header.name()));
        int count = Math.min(deliveries + 1, Short.MAX_VALUE);
        headers.add(new RecordHeader(DELIVERIES, Optional.of(Bytes.utf8(Integer.toString(count)))));
        headers.add(new RecordHeader(MESSAGE, Optional.of(Bytes.utf8(Acknowledgement.cut(reason)))));
        return new NewRecord(nowMs, stored.key(), stored.value(), headers);
    }
}
