package io.tidemark.queue;

import io.tidemark.layout.Lease;
import io.tidemark.layout.Mark;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How far a queue has come. */
public record QueueStatus(
        QueueName name,
        TopicId topicId,
        Optional<TopicName> deadLetterTopic,
        Duration retryBackoff,
        List<Partition> partitions) {
    /**
     * How far a queue has come in one partition. The numbers count offsets, so they include markers and compacted records
     * that no worker has passed yet.
     *
     * @param startOffset all offsets below this one are finished
     * @param lag the offsets that are not finished, including the held, the dead and the waiting ones
     * @param held the offsets that were handed out and not acknowledged, even if their lock has expired
     * @param dead the offsets that wait for their dead letter
     * @param skipped the offsets that were deleted before the queue had finished them, since the last seek
     * @param waiting the offsets that have failed, and whose next delivery is not due yet
     */
    public record Partition(
            int partition, long startOffset, long lag, long held, long dead, long skipped, long waiting) {
        /** A deleted offset counts as skipped before a request has stored that, unless a worker can still accept it. */
        static Partition of(int partition, PartitionHead.Offsets log, ShareItem share, long waiting) {
            long next = Math.max(share.next(), log.low());
            long start = next;
            long lag = log.dropped().keptBetween(next, log.high());
            long skipped = share.skipped() + log.dropped().keptBetween(share.next(), next);
            long held = 0;
            long dead = 0;
            for (Lease lease : share.leases().values()) {
                for (long offset = lease.first(); offset < lease.end(); offset++) {
                    Mark mark = lease.mark(offset);
                    if (mark.is(Mark.State.DONE)) {
                        continue;
                    }
                    if (offset < log.low() && !mark.is(Mark.State.HELD)) {
                        skipped++;
                        continue;
                    }
                    start = Math.min(start, offset);
                    lag++;
                    if (mark.is(Mark.State.HELD)) {
                        held++;
                    }
                    if (mark.is(Mark.State.DEAD)) {
                        dead++;
                    }
                }
            }
            return new Partition(partition, start, lag, held, dead, skipped, waiting);
        }
    }

    public QueueStatus {
        partitions = List.copyOf(partitions);
    }

    public long lag() {
        return partitions.stream().mapToLong(Partition::lag).sum();
    }
}
