package io.tidemark.client;

import io.tidemark.client.transport.Problem;
import java.util.Map;

/** An earlier call has used this idempotency key for other records, or for another version of their schema. */
public final class IdempotencyKeyReusedException extends WriteException {
    private static final long serialVersionUID = 1L;

    IdempotencyKeyReusedException(
            Problem cause, long taken, Map<Long, String> refused, Map<Long, NewRecord> records, String advice) {
        super(cause, taken, refused, records, advice);
    }
}
