package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureLink;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.RowRemoval;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Detects erasures that the replaced log has made since the backup, but of which it has no {@link ErasureRecord}. A
 * restore cannot repeat them. Release 0.12.0 records none, and neither does an interrupted request. Only reads.
 */
record UnrecordedErasures(ItemStore restored, ItemStore replaced) {
    /** Returns the restored topics that may have had such an erasure. */
    SortedSet<TopicName> topics(List<ErasureRecord> records) {
        SortedSet<TopicName> found = new TreeSet<>();
        Map<PartitionId, List<ErasureLink>> chains =
                linksOf(replaced).stream().collect(Collectors.groupingBy(ErasureLink::partition));
        for (Topic topic : Cutover.publicTopics(restored)) {
            if (isGoneWithoutTrace(topic, chains) || hasBrokenChain(topic, chains)) {
                found.add(topic.name());
            }
        }
        Set<Bytes> recorded = records.stream().map(ErasureRecord::keyHash).collect(Collectors.toSet());
        for (StoredTable table : ErasurePlan.tablesOf(restored)) {
            if (hasUnrecordedRequest(table.topicId(), recorded)) {
                found.add(table.topic());
            }
        }
        return found;
    }

    private boolean isGoneWithoutTrace(Topic topic, Map<PartitionId, List<ErasureLink>> chains) {
        PartitionId first = topic.partition(0);
        return replaced.get(PartitionHead.key(first)).isEmpty()
                && chains.getOrDefault(first, List.of()).stream().noneMatch(ErasureLink::isClosing);
    }

    private boolean hasBrokenChain(Topic topic, Map<PartitionId, List<ErasureLink>> chains) {
        Map<PartitionId, PartitionHead> replacedHeads = new PartitionHeadStore(replaced).readAll(topic.partitions());
        return new PartitionHeadStore(restored)
                .readAll(topic.partitions()).entrySet().stream()
                        .anyMatch(head -> hasUnrecordedErasure(
                                head.getValue(),
                                Optional.ofNullable(replacedHeads.get(head.getKey())),
                                chains.getOrDefault(head.getKey(), List.of())));
    }

    /** Each value that {@code erased} has had since the backup must be the result of a link. */
    private static boolean hasUnrecordedErasure(
            PartitionHead restoredHead, Optional<PartitionHead> replacedHead, List<ErasureLink> chain) {
        Set<Long> unexplained = new HashSet<>();
        replacedHead.ifPresent(head -> unexplained.add(head.offsets().erased()));
        chain.forEach(link -> unexplained.add(link.before()));
        chain.forEach(link -> unexplained.remove(link.after()));
        return unexplained.stream()
                .anyMatch(erased -> erased > restoredHead.offsets().erased());
    }

    /** An erasure from only an Iceberg table changes no head. It shows as long as its request is stored. */
    private boolean hasUnrecordedRequest(TopicId table, Set<Bytes> recorded) {
        ItemRangeQuery requests = RowRemoval.range(table, Cutover.ITEMS_PER_QUERY);
        return Cutover.readSound(replaced, requests, (_, item) -> RowRemoval.decode(table, item)).stream()
                .filter(request -> request.salt().isEmpty() && request.isErasure())
                .filter(request -> !recorded.contains(ErasureRecord.salted(table, request.keyHash())))
                .anyMatch(request -> restored.get(request.key()).isEmpty());
    }

    /**
     * Returns the links that the restored log needs to take the replaced log's place in a later restore: those that it
     * lacks, and closing links for the topics that this restore drops.
     */
    List<ErasureLink> linksToCarry(Instant now) {
        Set<ErasureLink> known = Set.copyOf(linksOf(restored));
        List<ErasureLink> links = new ArrayList<>(linksOf(replaced));
        links.removeIf(known::contains);
        Set<TopicId> kept = Cutover.topicsOf(restored).stream().map(Topic::id).collect(Collectors.toSet());
        for (Topic topic : Cutover.topicsOf(replaced)) {
            if (!kept.contains(topic.id())) {
                links.addAll(ErasureLink.closing(new PartitionHeadStore(replaced).readAll(topic.partitions()), now));
            }
        }
        return links;
    }

    static List<ErasureLink> linksOf(ItemStore log) {
        return Cutover.readSound(log, ErasureLink.all(), ErasureLink::decode);
    }
}
