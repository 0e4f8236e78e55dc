package io.tidemark.producer;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.function.LongSupplier;

/**
 * A producer id with one of its epochs. Clients since Kafka 4.0 get a new epoch for each transaction (KIP-890). Older
 * clients keep their epoch when a transaction ends.
 */
public record ProducerEpoch(long producerId, short epoch) {
    /** The last epoch of a producer id. After this epoch, the producer gets a new id. Kafka uses the same limit. */
    public static final short LAST = Short.MAX_VALUE - 1;

    private static final String SEPARATOR = ".";

    public ProducerEpoch {
        if (producerId < 0 || epoch < 0) {
            throw new IllegalArgumentException("invalid producer id " + producerId + " or epoch " + epoch);
        }
    }

    /** Returns the producer that a request names, or an error if no producer can have these numbers. */
    public static ResultOrError<ProducerEpoch> of(long producerId, short epoch) {
        return producerId < 0 || epoch < 0
                ? ResultOrError.failure(
                        KafkaError.INVALID_PRODUCER_ID_MAPPING, "The producer id or its epoch is negative.")
                : ResultOrError.of(new ProducerEpoch(producerId, epoch));
    }

    /**
     * Returns the next epoch. After {@link #LAST}, this is epoch 0 of a new producer id.
     *
     * <p>Kafka's implementation is {@code
     * org.apache.kafka.coordinator.transaction.TransactionMetadata.isEpochExhausted}.
     *
     * @param newProducerId supplies a new producer id if one is needed
     */
    public ProducerEpoch next(LongSupplier newProducerId) {
        return epoch >= LAST
                ? new ProducerEpoch(newProducerId.getAsLong(), (short) 0)
                : new ProducerEpoch(producerId, (short) (epoch + 1));
    }

    /**
     * Parses the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static ProducerEpoch parse(String text) {
        int separator = text.indexOf(SEPARATOR);
        if (separator < 0) {
            throw new IllegalArgumentException(text);
        }
        return new ProducerEpoch(
                Long.parseLong(text.substring(0, separator)), Short.parseShort(text.substring(separator + 1)));
    }

    @Override
    public String toString() {
        return producerId + SEPARATOR + epoch;
    }
}
