package io.tidemark.partition.keyindex;

import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Says how much of a topic its key files cover. Thread-safe. */
public final class KeyIndexStatusReader {
    private final PartitionHeadStore heads;

    /**
     * Divides the offsets of a partition.
     *
     * @param indexed in key files
     * @param missing merged, but in no key file
     * @param recent not merged yet, so no key file can have them
     */
    public record Status(long indexed, long missing, long recent) {}

    public KeyIndexStatusReader(PartitionHeadStore heads) {
        this.heads = heads;
    }

    /** Returns the status by partition. For a topic without the index, returns none and sends no request. */
    public Map<Integer, Status> read(Topic topic, List<TopicPartition> partitions) {
        if (!topic.config().hasKeyIndex()) {
            return Map.of();
        }
        Map<Integer, Status> found = new HashMap<>();
        for (int from = 0; from < partitions.size(); from += ItemStore.MAX_KEYS) {
            List<PartitionId> some = partitions.stream()
                    .skip(from)
                    .limit(ItemStore.MAX_KEYS)
                    .map(partition -> topic.partition(partition.partition()))
                    .toList();
            Map<PartitionId, PartitionHead> read = heads.readAll(some);
            Map<ItemKey, Item> lists =
                    heads.items().getAll(some.stream().map(KeyFileList::key).collect(Collectors.toSet()));
            read.forEach((id, head) -> found.put(
                    id.partition(),
                    status(head.offsets(), KeyFileList.decode(Optional.ofNullable(lists.get(KeyFileList.key(id)))))));
        }
        return found;
    }

    private static Status status(PartitionHead.Offsets offsets, KeyFileList list) {
        long merged = Math.max(offsets.low(), offsets.merged());
        long indexed = list.countIndexed(offsets.low(), merged, offsets.dropped());
        return new Status(
                indexed, offsets.dropped().keptBetween(offsets.low(), merged) - indexed, offsets.high() - merged);
    }
}
