package io.tidemark.schemas.record;

import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Decodes the records of one answer, or of one call to a subscriber. Thread-safe. */
public final class RecordDecoder {
    /** A record of a few bytes can fail after megabytes of JSON. Without this limit, such records would block a read. */
    private static final long MAX_WASTED_BYTES = 8L * RecordLimits.MAX_BYTES;

    private final SchemaFinder schemas;
    private final AtomicLong wastedBytes = new AtomicLong();

    public RecordDecoder(SchemaLookup lookup) {
        this.schemas = new SchemaFinder(lookup);
    }

    /**
     * Returns empty if the part names no schema of the registry.
     *
     * @throws io.tidemark.store.StoreUnavailableException if the store fails
     */
    public Optional<Decoded> decode(RecordPart part, StoredRecord record) {
        return part.of(record)
                .flatMap(bytes -> TaggedBytes.find(part, bytes, record.headers()))
                .flatMap(data -> schemas.find(part, data.tag()).map(schema -> decode(schema, data)));
    }

    /** Returns whether a limit for the sum of all records may have left one undecoded, or may leave the next one. */
    public boolean hasReachedLimit() {
        return wastedBytes.get() > MAX_WASTED_BYTES || schemas.hasReachedLimit();
    }

    /** Returns the record with the JSON of each part that can be decoded. */
    DeliveredRecord decode(DeliveredRecord delivered) {
        return delivered.withJson(json(RecordPart.KEY, delivered.record()), json(RecordPart.VALUE, delivered.record()));
    }

    private Optional<DeliveredRecord.Json> json(RecordPart part, StoredRecord record) {
        return decode(part, record)
                .flatMap(decoded -> decoded.json()
                        .map(json -> new DeliveredRecord.Json(decoded.type().name(), decoded.schemaId(), json)));
    }

    private Decoded decode(RegisteredSchema schema, TaggedBytes data) {
        try {
            return new Decoded(schema.type(), schema.id(), Optional.of(json(schema, data)), Optional.empty());
        } catch (MisfitException e) {
            return new Decoded(schema.type(), schema.id(), Optional.empty(), Optional.of(e.getMessage()));
        }
    }

    private Bytes json(RegisteredSchema schema, TaggedBytes data) {
        data.requireDecodableSize();
        if (wastedBytes.get() > MAX_WASTED_BYTES) {
            throw new MisfitException("too many records before this one have failed: read it alone");
        }
        Codec codec = schemas.codecOf(schema);
        try (ByteOutput out = new ByteOutput(2 * data.data().size())) {
            try {
                JsonValues.write(out, json -> codec.decode(data, json));
            } catch (MisfitException e) {
                wastedBytes.addAndGet(out.size());
                throw e;
            }
            return out.toBytes();
        }
    }
}
