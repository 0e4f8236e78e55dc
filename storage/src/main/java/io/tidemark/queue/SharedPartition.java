package io.tidemark.queue;

import io.tidemark.delivery.SeekEffect;
import io.tidemark.layout.Mark;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.log.PartitionOffsets;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** One partition of a queue, as a request has last seen it. Head and share item need not be of the same moment. */
record SharedPartition(OpenQueue queue, int number, PartitionHead head, ShareItem share) {
    SharedPartition with(ShareItem newer) {
        return new SharedPartition(queue, number, head, newer);
    }

    SharePlan plan(long nowMs, RandomGenerator random) {
        return queue.plan(share, offsetsOf(head), nowMs, random);
    }

    static PartitionOffsets offsetsOf(PartitionHead head) {
        return new PartitionOffsets(
                head.offsets().low(),
                head.lastStableOffset(),
                head.offsets().high(),
                head.offsets().dropped());
    }

    SeekEffect effectOfSeek(long offset) {
        long first = head.offsets().low();
        long next = Math.max(share.next(), first);
        long[] unfinished = share.leases().values().stream()
                .flatMapToLong(lease -> LongStream.range(Math.max(first, lease.first()), lease.end())
                        .filter(each -> !lease.mark(each).is(Mark.State.DONE)))
                .toArray();
        long below = LongStream.of(unfinished).filter(each -> each < offset).count();
        return new SeekEffect(
                number,
                Optional.of(LongStream.of(unfinished).min().orElse(next)),
                offset,
                head.offsets().dropped().keptBetween(next, offset) + below,
                Math.max(0, head.offsets().dropped().keptBetween(offset, next) - (unfinished.length - below)));
    }
}
