package io.tidemark.server.kafka.records;

import io.tidemark.queue.QueuePartition;
import java.util.Comparator;
import org.apache.kafka.common.Uuid;

/** A partition as a share consumer names it. It may not exist. Its order keeps maps fast if hash codes collide. */
record SessionPartition(Uuid topicId, int number) implements Comparable<SessionPartition> {
    private static final Comparator<SessionPartition> ORDER =
            Comparator.comparing(SessionPartition::topicId).thenComparingInt(SessionPartition::number);

    static SessionPartition of(QueuePartition partition) {
        return new SessionPartition(TopicNameResolver.uuid(partition.id().topic()), partition.number());
    }

    @Override
    public int compareTo(SessionPartition other) {
        return ORDER.compare(this, other);
    }
}
