package io.tidemark.server.kafka.network;

import java.util.Optional;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The response to a Kafka request, and the action to run after it was sent.
 *
 * @param response the response; empty if the client does not want one (acks=0)
 * @param afterSend runs when the response was sent or the connection is closed, for example to release memory
 */
public record KafkaReply(Optional<AbstractResponse> response, Runnable afterSend) {

    public static KafkaReply of(AbstractResponse response) {
        return new KafkaReply(Optional.of(response), () -> {});
    }

    public static KafkaReply none() {
        return new KafkaReply(Optional.empty(), () -> {});
    }
}
