package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Reports what a worker has done with records that it has received.
 *
 * @param type RELEASE delivers the records again, and REJECT never does. RENEW extends the whole lock.
 * @param offsets If absent, the acknowledgement applies to all records that the lock still holds.
 * @param reason Why the records failed. If this request turns them into dead letters, the first 1,000 characters become
 *     their header {@code __dlq.errors.message}.
 */
public record AcknowledgementData(
        String lock,
        Type type,
        @MaxItems(500) @Schema("minItems: 1") Optional<List<Long>> offsets,
        Optional<String> reason)
        implements Request {
    /** What should happen to the records. */
    public enum Type {
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW
    }
}
