package io.tidemark.schemas.record;

import io.tidemark.concurrent.LruCache;
import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.Optional;

/**
 * Decodes values for a caller that keeps the result for good, such as a table. Unlike {@link RecordDecoder}, it serves
 * any number of records. Not thread-safe.
 */
public final class ShapedDecoder {
    private static final int MAX_MISSES = 1_000;

    private final SchemaLookup lookup;
    private final LruCache<SchemaTag, Boolean> misses = new LruCache<>(MAX_MISSES);
    private int highestId = Integer.MAX_VALUE;

    /** @param shapeKey is equal only for values of the same shape */
    public record Value(Bytes json, Shape shape, String shapeKey) {}

    public ShapedDecoder(SchemaLookup lookup) {
        this.lookup = lookup;
    }

    /** Call this after reading more records. Their schemas may have been registered since. */
    public void forgetMisses() {
        misses.clear();
        highestId = Integer.MAX_VALUE;
    }

    /**
     * Returns empty if the value names no schema of the registry.
     *
     * @throws MisfitException if the value does not fit its schema
     * @throws io.tidemark.store.StoreUnavailableException if the store fails
     */
    public Optional<Value> decode(StoredRecord record) {
        return record.value()
                .flatMap(bytes -> TaggedBytes.find(RecordPart.VALUE, bytes, record.headers()))
                .flatMap(data -> find(data.tag()).map(schema -> decode(schema, data)));
    }

    private Value decode(RegisteredSchema schema, TaggedBytes data) {
        data.requireDecodableSize();
        Codec codec = Codec.of(schema, lookup);
        try (ByteOutput out = new ByteOutput(2 * data.data().size())) {
            JsonValues.write(out, json -> codec.decodeWithZeros(data, json));
            return new Value(out.toBytes(), codec.shapeOf(data), schema.id() + " " + codec.typeNameOf(data));
        }
    }

    private Optional<RegisteredSchema> find(SchemaTag tag) {
        if (misses.get(tag).isPresent()
                || (tag instanceof SchemaTag.Id id && (id.value() < 1 || id.value() > highestId))) {
            return Optional.empty();
        }
        Optional<RegisteredSchema> found = tag instanceof SchemaTag.Id id
                ? lookup.byId(id.value())
                : lookup.byGuid(((SchemaTag.Guid) tag).value());
        if (found.isEmpty()) {
            misses.put(tag, true);
            // Many binary values begin with a zero byte by chance. This request rules out most of their numbers.
            highestId = highestId == Integer.MAX_VALUE ? lookup.highestId() : highestId;
        }
        return found;
    }
}
