package io.tidemark.store;

/**
 * Thrown if a call to the item store or the object store fails. A failed write may still take effect; see
 * {@link #effect()}.
 */
public final class StoreUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Says whether a failed call may have changed stored data. */
    public enum Effect {
        /** The call has changed nothing, and will change nothing later. So the caller can safely repeat the call. */
        NONE,
        /** It is unknown whether the store has applied the write. It may even apply the write later. */
        UNKNOWN
    }

    /** The reason why a call to a store has failed. */
    public enum Kind {
        /** The store or the network does not answer. This is temporary. */
        OUTAGE("The store could not be reached. Try again in a moment."),
        /** The store is throttling requests. This is temporary. */
        THROTTLED("The store is throttling requests. Try again in a moment."),
        /** The local disk on which the store keeps its data is full or broken. */
        DISK("The service's disk is full or has failed. Free some space on it, then try again."),
        /** The store keeps its data in memory, and the memory is full. */
        MEMORY("The service's memory is full. Delete topics, or start the service with a data directory."
                + " Then try again."),
        /** The service has no valid AWS credentials, or lacks a permission that the call needs. */
        DENIED("The store denied access to the service. An operator can find the missing permission in the log."),
        /**
         * The DynamoDB table or the S3 bucket does not exist in this region. Or the table has the wrong key attributes.
         */
        MISSING("The service's store was not found. An operator can find the cause in the log.");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        /**
         * Returns the error message for clients. It contains no details about the store; operators find those in the
         * application log.
         */
        public String advice() {
            return advice;
        }
    }

    private final Effect effect;
    private final Kind kind;
    private boolean isMessageForClients;

    public StoreUnavailableException(Effect effect, Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.effect = effect;
        this.kind = kind;
    }

    public StoreUnavailableException(Effect effect, Kind kind, String message) {
        super(message);
        this.effect = effect;
        this.kind = kind;
    }

    /** Creates an exception for a store that does not answer, of kind {@link Kind#OUTAGE}. */
    public StoreUnavailableException(Effect effect, String message, Throwable cause) {
        this(effect, Kind.OUTAGE, message, cause);
    }

    /** Creates an exception for a store that does not answer, of kind {@link Kind#OUTAGE}. */
    public StoreUnavailableException(Effect effect, String message) {
        this(effect, Kind.OUTAGE, message);
    }

    /** Creates an {@link Kind#OUTAGE} without effect, whose message also goes to clients. */
    public static StoreUnavailableException withAdvice(String message) {
        StoreUnavailableException failure = new StoreUnavailableException(Effect.NONE, message);
        failure.isMessageForClients = true;
        return failure;
    }

    /** Returns the error message for clients. */
    public String advice() {
        return isMessageForClients ? String.valueOf(getMessage()) : kind.advice();
    }

    /** Returns whether this failure only means that the store has too many requests. */
    public static boolean isThrottling(RuntimeException failure) {
        return failure instanceof StoreUnavailableException unavailable && unavailable.kind == Kind.THROTTLED;
    }

    public Effect effect() {
        return effect;
    }

    public Kind kind() {
        return kind;
    }
}
