package io.tidemark.produce.pacing;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * The sender of a request.
 *
 * @param wantsAnswer false for {@code acks=0}
 * @param isOnLane whether the connection is one of many that the client has opened to have more requests in flight
 * @param isThrottled whether a quota has slowed the client lately. It then does not count as one that waits.
 * @param onEarlyFlush is told if the request does not wait for the whole interval. It must not block.
 */
public record Sender(
        String connectionId,
        Optional<String> transactionalId,
        boolean wantsAnswer,
        boolean isOnLane,
        boolean isThrottled,
        Consumer<EarlyFlushCause> onEarlyFlush) {}
