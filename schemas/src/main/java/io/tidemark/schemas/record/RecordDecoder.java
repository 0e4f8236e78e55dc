package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decodes the records of one answer, or of one call to a subscriber. The caller ends these when the {@link CpuBudget} is
 * used up. Thread-safe.
 */
public final class RecordDecoder {
    /**
     * A record of a few bytes can fail after megabytes of JSON. It takes no space in its page, and a page decodes it
     * twice. So such JSON counts in the {@link CpuBudget} with a high price: about ten such records end a page.
     */
    private static final Duration COST_OF_WASTED_BYTE = Duration.ofNanos(250);

    private final SchemaFinder schemas;

    /** By schema and message. A type keeps its schema in memory, so Java must be able to free it. */
    private final Map<String, SoftReference<ValueType>> types = new ConcurrentHashMap<>();

    public RecordDecoder(SchemaLookup lookup) {
        this.schemas = new SchemaFinder(lookup);
    }

    /**
     * Returns empty if the part names no schema of the registry.
     *
     * @throws io.tidemark.store.StoreUnavailableException if the store fails
     */
    public Optional<Decoded> decode(RecordPart part, StoredRecord record) {
        Optional<TaggedBytes> tagged = tagged(part, record);
        return tagged.isEmpty()
                ? Optional.empty()
                : tagged.flatMap(data -> schemas.find(data.tag())
                        .map(schema -> decode(schema, data))
                        .filter(decoded -> !data.mayBeLongKey(part) || hasContent(decoded)));
    }

    public static boolean namesSchema(RecordPart part, StoredRecord record) {
        return tagged(part, record).isPresent();
    }

    /** Says in parentheses why a part that names a schema has no JSON. A small long begins with the id 0, and names none. */
    public Optional<String> whyUndecoded(RecordPart part, StoredRecord record) {
        return tagged(part, record)
                .filter(data -> !data.tag().equals(new SchemaTag.Id(0)))
                .flatMap(data -> schemas.find(data.tag())
                        .map(schema -> decode(schema, data).error().map(error -> "(cannot be decoded: " + error + ")"))
                        .orElseGet(() -> Optional.of("(" + schemas.causeOfMiss(data.tag()) + ")")));
    }

    /** Protobuf passes over unknown fields, so other bytes can seem to be an empty message. */
    private static boolean hasContent(Decoded decoded) {
        return decoded.json().filter(json -> !json.utf8().equals("{}")).isPresent();
    }

    /** Returns the type of a part for which {@link #decode} has given JSON. */
    public ValueType typeOf(RecordPart part, StoredRecord record) {
        return tagged(part, record)
                .flatMap(data -> schemas.find(data.tag()).map(schema -> typeOf(schema, data)))
                .orElse(ValueType.ANY);
    }

    private ValueType typeOf(RegisteredSchema schema, TaggedBytes data) {
        Codec codec = schemas.codecOf(schema);
        String name = schema.id() + " " + codec.typeNameOf(data);
        return Optional.ofNullable(types.get(name)).map(SoftReference::get).orElseGet(() -> {
            ValueType type = new ValueType(codec.shapeOf(data), Optional.empty());
            types.put(name, new SoftReference<>(type));
            return type;
        });
    }

    private static Optional<TaggedBytes> tagged(RecordPart part, StoredRecord record) {
        Optional<Bytes> bytes = part.of(record);
        return bytes.isEmpty() ? Optional.empty() : TaggedBytes.find(part, bytes.get(), record.headers());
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
        Codec codec = schemas.codecOf(schema);
        try (ByteOutput out = new ByteOutput(2 * data.data().size())) {
            try {
                JsonValues.write(out, json -> codec.decode(data, json));
            } catch (MisfitException e) {
                CpuBudget.charge(COST_OF_WASTED_BYTE.multipliedBy(out.size()));
                throw e;
            }
            return out.toBytes();
        }
    }
}
