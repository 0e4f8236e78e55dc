package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.DeadLetterNames.OriginHeaders;
import io.tidemark.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Says which records of one restored topic an erasure has removed after the backup. Does no I/O.
 *
 * @param own the erasures in this topic
 * @param sources the erasures in the topics whose dead letters this topic can have, by name
 */
record ErasedRecords(TopicErasures own, Map<String, TopicErasures> sources) {
    /** Picks the erasures that concern a topic, so the result stays equal if a key is erased elsewhere. */
    static ErasedRecords of(Topic topic, Map<String, TopicErasures> byTopic) {
        String name = topic.name().value();
        Map<String, TopicErasures> sources = new HashMap<>(byTopic);
        sources.keySet().removeIf(source -> !DeadLetterNames.canHoldRecordsOf(name, source));
        return new ErasedRecords(byTopic.getOrDefault(name, TopicErasures.NONE), sources);
    }

    boolean mayBeIn(int partition) {
        return own.affects(partition) || !sources.isEmpty();
    }

    /**
     * Returns whether a record is erased, or is the dead letter of an erased record. Such a dead letter has no erasure
     * of its own if it was trimmed or its topic was deleted between the backup and the erasure.
     */
    boolean contains(int partition, StoredRecord record) {
        if (record.key().isEmpty()) {
            return false;
        }
        Bytes key = record.key().get();
        return own.covers(partition, record.offset(), key)
                || DeadLetterNames.ORIGIN_HEADERS.stream()
                        .anyMatch(names -> isOriginErased(record.headers(), names, key));
    }

    private boolean isOriginErased(List<RecordHeader> headers, OriginHeaders names, Bytes key) {
        TopicErasures source = sources.get(lastText(headers, names.topic()));
        if (source == null) {
            return false;
        }
        try {
            int partition = Integer.parseInt(lastText(headers, names.partition()));
            return partition >= 0 && source.covers(partition, Long.parseLong(lastText(headers, names.offset())), key);
        } catch (NumberFormatException _) {
            // Any producer can write such headers.
            return false;
        }
    }

    private static String lastText(List<RecordHeader> headers, String name) {
        return headers.reversed().stream()
                .filter(header -> header.name().equals(name))
                .findFirst()
                .flatMap(RecordHeader::value)
                .map(Bytes::utf8)
                .orElse("");
    }
}
