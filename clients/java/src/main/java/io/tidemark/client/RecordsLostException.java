package io.tidemark.client;

/** A read cannot return the offsets of one partition from {@code fromOffset} up to but not including {@code toOffset}. */
public final class RecordsLostException extends TidemarkException {
    private static final long serialVersionUID = 1L;

    private final int partition;
    private final long fromOffset;
    private final long toOffset;

    RecordsLostException(String topic, int partition, long fromOffset, long toOffset, String reason) {
        super("The offsets " + fromOffset + " to " + (toOffset - 1) + " of partition " + partition + " of " + topic
                + " " + reason + ". To continue without them, set onLost in the query.");
        this.partition = partition;
        this.fromOffset = fromOffset;
        this.toOffset = toOffset;
    }

    public int partition() {
        return partition;
    }

    public long fromOffset() {
        return fromOffset;
    }

    public long toOffset() {
        return toOffset;
    }
}
