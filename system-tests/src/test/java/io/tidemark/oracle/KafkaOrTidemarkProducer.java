package io.tidemark.oracle;

import io.tidemark.oracle.ComparedProducer.Given;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the requests of one producer to one of the two compared logs: a broker or Tidemark. Remembers the producer ids
 * from this log, because the two logs assign different ids. Used by one thread.
 */
final class KafkaOrTidemarkProducer {
    private final ComparedProducer calls;
    private final Set<Long> given = new HashSet<>();
    private long producerId = ComparedProducer.NONE;

    KafkaOrTidemarkProducer(ComparedProducer calls) {
        this.calls = calls;
    }

    ComparedProducer calls() {
        return calls;
    }

    long producerId() {
        return producerId;
    }

    boolean gave(long id) {
        return given.contains(id);
    }

    /**
     * Returns the response as text, such as "new id, epoch 0", and remembers the producer id in it. The text leaves out
     * the producer id, because Kafka and Tidemark assign different ids.
     */
    String describe(Given answer) {
        if (answer.error() != Errors.NONE) {
            return answer.error().name();
        }
        boolean same = answer.producerId() == producerId;
        producerId = answer.producerId();
        given.add(producerId);
        return (same ? "same id, epoch " : "new id, epoch ") + answer.epoch();
    }
}
