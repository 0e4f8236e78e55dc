package io.tidemark.producer;

/**
 * Identifies one transaction of a producer. The epoch is not enough, because clients before Kafka 4.0 use one epoch for
 * many transactions.
 *
 * @param number sequential number of this transaction within its transactional id
 */
public record ProducerAndTransactionNumber(ProducerEpoch producer, long number) {
    private static final char SEPARATOR = '.';

    public ProducerAndTransactionNumber {
        if (number < 0) {
            throw new IllegalArgumentException("invalid number " + number);
        }
    }

    public long producerId() {
        return producer.producerId();
    }

    /**
     * Parses the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static ProducerAndTransactionNumber parse(String text) {
        int separator = text.lastIndexOf(SEPARATOR);
        if (separator < 0) {
            throw new IllegalArgumentException(text);
        }
        return new ProducerAndTransactionNumber(
                ProducerEpoch.parse(text.substring(0, separator)), Long.parseLong(text.substring(separator + 1)));
    }

    @Override
    public String toString() {
        return producer.toString() + SEPARATOR + number;
    }
}
