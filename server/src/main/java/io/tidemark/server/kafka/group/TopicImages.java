package io.tidemark.server.kafka.group;

import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Describes topics in the form of Kafka's controller. A topic needs the same memory with any number of partitions,
 * because the coordinator only counts them.
 */
final class TopicImages {
    private static final PartitionRegistration PARTITION = new PartitionRegistration(partition(Uuid.ZERO_UUID, 0));

    private TopicImages() {}

    static MetadataImage image(long version, Collection<Topic> topics) {
        TopicsImage all = TopicsImage.EMPTY;
        for (Topic topic : topics) {
            all = all.including(new TopicImage(
                    topic.name().value(), TopicNameResolver.uuid(topic.id()), new Partitions(topic.partitionCount())));
        }
        MetadataImage empty = MetadataImage.EMPTY;
        return new MetadataImage(
                new MetadataProvenance(version, 0, 0, true),
                empty.features(),
                empty.cluster(),
                all,
                empty.configs(),
                empty.clientQuotas(),
                empty.producerIds(),
                empty.acls(),
                empty.scram(),
                empty.delegationTokens());
    }

    static PartitionRecord partition(Uuid topicId, int number) {
        return new PartitionRecord()
                .setTopicId(topicId)
                .setPartitionId(number)
                .setReplicas(List.of())
                .setIsr(List.of())
                .setLeader(-1);
    }

    private static final class Partitions extends AbstractMap<Integer, PartitionRegistration> {
        private final int count;

        Partitions(int count) {
            this.count = count;
        }

        @Override
        public int size() {
            return count;
        }

        @Override
        public boolean containsKey(Object key) {
            return key instanceof Integer number && number >= 0 && number < count;
        }

        @Override
        public @Nullable PartitionRegistration get(Object key) {
            return containsKey(key) ? PARTITION : null;
        }

        @Override
        public Set<Entry<Integer, PartitionRegistration>> entrySet() {
            return IntStream.range(0, count)
                    .mapToObj(number -> Map.entry(number, PARTITION))
                    .collect(Collectors.toUnmodifiableSet());
        }
    }
}
