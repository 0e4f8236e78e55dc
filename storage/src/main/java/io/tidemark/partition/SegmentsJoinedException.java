package io.tidemark.partition;

import io.tidemark.topic.PartitionId;

/** A walk through the segments must begin again, because a join has replaced some that it has passed. Nothing is missing. */
public final class SegmentsJoinedException extends StalePartitionHeadException {

    private static final long serialVersionUID = 1L;

    public SegmentsJoinedException(PartitionId partition, long offset) {
        super("the segments of " + partition + " at offset " + offset + " were joined");
    }
}
