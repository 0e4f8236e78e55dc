package io.tidemark.queue;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.log.PartitionOffsets;
import java.util.random.RandomGenerator;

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
}
