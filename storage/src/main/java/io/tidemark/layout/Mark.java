package io.tidemark.layout;

/**
 * What a {@link Lease} knows about one offset.
 *
 * @param deliveries how often the offset was handed out; 0 once it is done, so that done neighbours are equal
 */
public record Mark(State state, int deliveries) {
    public static final Mark DONE = new Mark(State.DONE, 0);

    /** The mark of an offset that is handed out for the first time. */
    public static final Mark CLAIMED = new Mark(State.HELD, 1);

    static final int MAX_DELIVERIES = 15;

    /** What happens next to an offset. */
    public enum State {
        /** The worker with the token of the lease has it. */
        HELD,
        /** It waits for its next delivery. */
        FREE,
        /** It is never delivered again, but its dead letter may be missing. */
        DEAD,
        DONE
    }

    public Mark {
        if (deliveries < 0 || deliveries > MAX_DELIVERIES) {
            throw new IllegalArgumentException("invalid number of deliveries: " + deliveries);
        }
    }

    public boolean is(State other) {
        return state == other;
    }
}
