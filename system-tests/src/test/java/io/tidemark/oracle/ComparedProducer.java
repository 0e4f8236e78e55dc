package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the requests of a transactional producer, either to a Kafka broker or to Tidemark. Both return responses of the
 * same type, so that tests can compare them.
 */
interface ComparedProducer {
    /** Value for a missing producer id or a missing epoch, in requests and responses. */
    int NONE = -1;

    /** Response to InitProducerId or EndTxn. It contains the producer id and epoch that the producer must use next. */
    record Given(Errors error, long producerId, int epoch) {
        static Given refused(Errors error) {
            return new Given(error, NONE, NONE);
        }
    }

    Given init(Optional<String> transactionalId, int timeoutMs, long producerId, int epoch);

    /** Sends EndTxn. The response contains the producer id and epoch for the next transaction. */
    Given end(String transactionalId, long producerId, int epoch, boolean committed);

    /** Appends a batch to partition 0 of the topic, and returns the error in the response. */
    Errors produce(String topic, Optional<String> transactionalId, Bytes batch);
}
