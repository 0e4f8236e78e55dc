package io.tidemark.client;

import io.tidemark.client.transport.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A write has stopped. Records are numbered from 0, in the order in which the call or the producer took them. */
public sealed class WriteException extends TidemarkException permits ConflictException, IdempotencyKeyReusedException {
    private static final long serialVersionUID = 1L;

    private final long taken;
    private final transient SortedMap<Long, String> refused;
    private final transient SortedMap<Long, NewRecord> records;
    private String idempotencyKey = "";

    WriteException(Problem cause, long taken, Map<Long, String> refused, Map<Long, NewRecord> records, String advice) {
        super(
                cause.message() + " (Records: " + (taken - records.size()) + " stored, " + refused.size() + " refused, "
                        + (records.size() - refused.size()) + " unknown.)" + advice,
                cause.status(),
                cause.kafkaError(),
                false,
                false);
        this.taken = taken;
        this.refused = Collections.unmodifiableSortedMap(new TreeMap<>(refused));
        this.records = Collections.unmodifiableSortedMap(new TreeMap<>(records));
    }

    WriteException withKey(Optional<String> key) {
        idempotencyKey = key.orElse("");
        return this;
    }

    /** Returns the key with which to repeat the whole call; empty if it sent no key, or several generated keys. */
    public Optional<String> idempotencyKey() {
        return Optional.of(idempotencyKey).filter(key -> !key.isEmpty());
    }

    /** Returns the records that are stored. */
    public LongStream stored() {
        return LongStream.range(0, taken).filter(number -> !records.containsKey(number));
    }

    /** Returns the records that this call has certainly not stored, each with the reason. */
    public Map<Long, String> refused() {
        return refused;
    }

    /** Returns the records that may or may not be stored. */
    public List<Long> unknown() {
        return records.keySet().stream()
                .filter(number -> !refused.containsKey(number))
                .toList();
    }

    /** Returns the refused and the unknown records themselves. */
    public Map<Long, NewRecord> records() {
        return records;
    }
}
