package io.tidemark.ops.repair;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The erasures of records in all topics with one name. A topic can be deleted and created again between the backup and
 * the erasure, so only the name connects an erasure with the restored topic. Does no I/O.
 *
 * @param restored the id of the restored topic; empty if the backup can have only its dead letters
 * @param salts the ids of the topics in which the erasures were made
 */
record TopicErasures(Optional<TopicId> restored, Set<TopicId> salts, Map<Bytes, List<ErasureRecord>> byHash) {
    static final TopicErasures NONE = new TopicErasures(Optional.empty(), Set.of(), Map.of());

    static Map<String, TopicErasures> byName(List<ErasureRecord> erasures, List<Topic> restoredTopics) {
        Map<TopicName, Topic> topics = restoredTopics.stream().collect(toMap(Topic::name, topic -> topic));
        Map<String, TopicErasures> byName = new HashMap<>();
        erasures.stream()
                .filter(erasure -> erasure.scope() != ErasureRecord.Scope.TABLE)
                .collect(groupingBy(ErasureRecord::topic))
                .forEach((name, own) -> byName.put(name.value(), of(Optional.ofNullable(topics.get(name)), own)));
        return byName;
    }

    private static TopicErasures of(Optional<Topic> restored, List<ErasureRecord> erasures) {
        List<ErasureRecord> relevant = erasures.stream()
                .filter(erasure -> restored.map(topic -> erasure.canAffect(topic.id(), topic.createdAt()))
                        .orElse(true))
                .toList();
        return new TopicErasures(
                restored.map(Topic::id),
                relevant.stream().map(ErasureRecord::topicId).collect(toSet()),
                relevant.stream().collect(groupingBy(ErasureRecord::keyHash)));
    }

    boolean affects(int partition) {
        return byHash.values().stream().flatMap(List::stream).anyMatch(erasure -> endOf(erasure, partition) > 0);
    }

    /** Returns whether the record with this position and key is erased. */
    boolean covers(int partition, long offset, Bytes key) {
        return salts.stream()
                .flatMap(salt -> byHash.getOrDefault(ErasureRecord.hashOf(salt, key), List.of()).stream())
                .anyMatch(erasure -> offset < endOf(erasure, partition));
    }

    private long endOf(ErasureRecord erasure, int partition) {
        return restored.map(id -> erasure.endIn(new PartitionId(id, partition))).orElseGet(erasure::endElsewhere);
    }
}
