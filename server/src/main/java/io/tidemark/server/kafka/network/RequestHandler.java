package io.tidemark.server.kafka.network;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Handles the requests of one Kafka API key. Thread-safe.
 *
 * @param <R> Kafka's class for these requests
 */
@FunctionalInterface
public interface RequestHandler<R extends AbstractRequest> {

    /**
     * Starts to work on the request, and returns without waiting for the response.
     *
     * @return the reply. If it completes with an exception, the client gets the Kafka error for this exception.
     */
    CompletableFuture<KafkaReply> handle(R request, ClientRequestContext source);

    /** A handler that waits for the stores, and so runs on a worker thread. */
    @FunctionalInterface
    interface Blocking<R extends AbstractRequest> {
        /** Returns the response. If it throws, the client gets the Kafka error for the exception. */
        AbstractResponse answer(R request, ClientRequestContext source);
    }
}
