package io.tidemark.wire;

/** The state of a subscription, or of one of its partitions. */
public enum SubscriptionState {
    /** Records are being delivered. */
    ACTIVE,
    /** Delivery has been stopped with {@code :pause}. */
    PAUSED,
    /**
     * Errors are blocking delivery: three consecutive attempts have failed, or the last attempt has failed and the next
     * record is a minute old or has used all its attempts. Delivery is retried within 15 minutes, or immediately after
     * {@code :resume}.
     */
    WAITING,
    /** A replay or a redrive has finished. */
    DONE
}
