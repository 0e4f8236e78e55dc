package io.tidemark.layout;

import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemValue;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The open transactions of a partition, as stored in its head.
 *
 * @param open the first offset of each open transaction
 * @param aborting the offset of the abort marker, for each transaction whose abort is half done. An abort first appends
 *     the marker. Then it stores an {@link AbortedTransaction} item, which tells readers to skip the records. Only
 *     after that does it remove the transaction from {@code open} and {@code aborting}.
 */
public record OpenTransactions(
        Map<ProducerAndTransactionNumber, Long> open, Map<ProducerAndTransactionNumber, Long> aborting) {
    public static final OpenTransactions NONE = new OpenTransactions(Map.of(), Map.of());

    static final String OPEN = "tx";
    static final String ABORTING = "ab";

    public OpenTransactions {
        open = Map.copyOf(open);
        aborting = Map.copyOf(aborting);
    }

    public Optional<Long> firstOffset(ProducerAndTransactionNumber transaction) {
        return Optional.ofNullable(open.get(transaction));
    }

    /**
     * Returns the offset of the transaction's abort marker. Returns empty before the marker is appended, and after the
     * finished abort has removed the transaction from the head.
     */
    public Optional<Long> abortMarker(ProducerAndTransactionNumber transaction) {
        return Optional.ofNullable(aborting.get(transaction));
    }

    /** Returns the open transaction of a producer. A producer has at most one open transaction. */
    public Optional<ProducerAndTransactionNumber> openOf(long producerId) {
        return open.keySet().stream()
                .filter(transaction -> transaction.producerId() == producerId)
                .findFirst();
    }

    /** Returns the first offset of the oldest open transaction. */
    public Optional<Long> lowestFirstOffset() {
        return open.isEmpty() ? Optional.empty() : Optional.of(Collections.min(open.values()));
    }

    /** Returns a copy with one more open transaction. */
    OpenTransactions with(ProducerAndTransactionNumber transaction, long firstOffset) {
        Map<ProducerAndTransactionNumber, Long> all = new HashMap<>(open);
        all.put(transaction, firstOffset);
        return new OpenTransactions(all, aborting);
    }

    static AttributePath openPath(ProducerAndTransactionNumber transaction) {
        return AttributePath.of(OPEN, transaction.toString());
    }

    static AttributePath abortingPath(ProducerAndTransactionNumber transaction) {
        return AttributePath.of(ABORTING, transaction.toString());
    }

    ItemValue encodeOpen() {
        return encode(open);
    }

    ItemValue encodeAborting() {
        return encode(aborting);
    }

    static OpenTransactions decode(AttributeReader attributes) {
        return new OpenTransactions(decode(attributes, OPEN), decode(attributes, ABORTING));
    }

    private static ItemValue encode(Map<ProducerAndTransactionNumber, Long> offsets) {
        Map<String, ItemValue> entries = new HashMap<>();
        offsets.forEach((transaction, offset) -> entries.put(transaction.toString(), ItemValue.of(offset)));
        return new ItemValue.Dictionary(entries);
    }

    private static Map<ProducerAndTransactionNumber, Long> decode(AttributeReader attributes, String attribute) {
        Map<ProducerAndTransactionNumber, Long> offsets = new HashMap<>();
        attributes.map(attribute).forEach((name, value) -> {
            if (!(value instanceof ItemValue.Number offset)) {
                throw attributes.damaged(attribute, "a map of offsets");
            }
            try {
                offsets.put(ProducerAndTransactionNumber.parse(name), offset.value());
            } catch (IllegalArgumentException _) {
                throw attributes.damaged(attribute + "." + name, "a transaction");
            }
        });
        return offsets;
    }
}
