package io.tidemark.queue;

import io.tidemark.layout.Lease;
import io.tidemark.layout.Mark;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;

/** How far a queue has come. */
public record QueueStatus(
        QueueName name, TopicId topicId, Optional<TopicName> deadLetterTopic, List<Partition> partitions) {
    /**
     * How far a queue has come in one partition. The numbers count offsets, so they include markers and compacted records
     * that no worker has passed yet.
     *
     * @param startOffset all offsets below this one are finished
     * @param lag the offsets that are not finished, including the held and the dead ones
     * @param held the offsets that were handed out and not acknowledged, even if their lock has expired
     * @param dead the offsets that wait for their dead letter
     * @param skipped the offsets that were deleted before the queue reached them, since the last seek
     */
    public record Partition(int partition, long startOffset, long lag, long held, long dead, long skipped) {
        static Partition of(int partition, PartitionHead.Offsets log, ShareItem share) {
            long next = Math.max(share.next(), log.low());
            long start = share.leases().values().stream()
                    .mapToLong(Lease::first)
                    .min()
                    .orElse(next);
            long held = count(share, Mark.State.HELD);
            long dead = count(share, Mark.State.DEAD);
            long lag = Math.max(0, log.high() - next) + held + dead + count(share, Mark.State.FREE);
            return new Partition(partition, start, lag, held, dead, share.skipped() + next - share.next());
        }

        private static long count(ShareItem share, Mark.State state) {
            return share.leases().values().stream()
                    .flatMap(lease -> lease.marks().stream())
                    .filter(mark -> mark.is(state))
                    .count();
        }
    }

    public QueueStatus {
        partitions = List.copyOf(partitions);
    }

    public long lag() {
        return partitions.stream().mapToLong(Partition::lag).sum();
    }
}
