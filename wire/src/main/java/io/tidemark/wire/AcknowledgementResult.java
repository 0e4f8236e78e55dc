package io.tidemark.wire;

/** The outcome of one acknowledgement. */
public enum AcknowledgementResult {
    /** The acknowledgement has taken effect. */
    APPLIED,
    /** The records had already been finished, by any worker. */
    FINISHED,
    /** Nothing has changed, because a record was released or delivered to another worker, or the queue was moved. */
    LOCK_LOST
}
