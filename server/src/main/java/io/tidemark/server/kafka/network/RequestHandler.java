package io.tidemark.server.kafka.network;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;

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
}
