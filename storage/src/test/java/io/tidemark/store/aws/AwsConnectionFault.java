package io.tidemark.store.aws;

/** Fault that {@link FaultProxy} injects into a request to S3 or DynamoDB, or into the reply. */
enum AwsConnectionFault {
    NONE(true),
    /** The connection is reset before the store gets the request. */
    RESET(false),
    /** The store executes the request, but the connection ends without a reply. */
    DROPPED_REPLY(true),
    /** The store executes the request, but the connection is reset in the middle of the reply. */
    CUT_REPLY(true),
    /**
     * The store executes the request at once, but the proxy holds back the reply until {@link FaultProxy#releaseLate}.
     * So the client's timeout expires first.
     */
    LATE_REPLY(true),
    /**
     * The proxy holds back the request until {@link FaultProxy#releaseLate}. So the store executes it only after the
     * client's timeout has expired.
     */
    LATE_REQUEST(true),
    ERROR_500(false),
    /** The store executes the request, but the client gets the HTTP status 500, an internal server error. */
    ERROR_500_AFTER_EFFECT(true),
    ERROR_503(false),
    THROTTLED(false),
    /** The client gets an "access denied" error. A retry does not help. */
    DENIED(false),
    MISSING(false),
    OTHER_REGION(false);

    private final boolean reachesStore;

    AwsConnectionFault(boolean reachesStore) {
        this.reachesStore = reachesStore;
    }

    boolean reachesStore() {
        return reachesStore;
    }

    /** Returns whether a retry can succeed after this fault. */
    boolean isTemporary() {
        return this != DENIED && this != MISSING && this != OTHER_REGION;
    }

    /** Returns whether the fault delays the request or its reply until the client's timeout has expired. */
    boolean isLate() {
        return this == LATE_REPLY || this == LATE_REQUEST;
    }
}
