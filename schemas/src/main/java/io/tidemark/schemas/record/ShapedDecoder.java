package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.LruCache;
import io.tidemark.record.StoredRecord;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.topic.TopicName;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decodes keys and values for a caller that keeps the result for good, such as a table. Unlike {@link RecordDecoder}, it serves
 * any number of records. Not thread-safe.
 */
public final class ShapedDecoder {
    private static final int MAX_MISSES = 1_000;
    private static final int MAX_EARLIER_VERSIONS = 100;

    private final SchemaLookup lookup;
    private final TopicName topic;
    private final LruCache<SchemaTag, Boolean> misses = new LruCache<>(MAX_MISSES);

    /** Records can alternate between more schemas than the cache holds. Java frees these before its heap is full. */
    private final LruCache<SchemaTag, SoftReference<RegisteredSchema>> loaded =
            new LruCache<>(SchemaLimits.MAX_VERSIONS);

    private int highestId = Integer.MAX_VALUE;
    private Optional<List<Integer>> keyIds = Optional.empty();

    /**
     * @param shapeKey is equal only for values of the same shape
     * @param earlierShapes of the versions before its schema in the topic's usual subject, the oldest first
     */
    public record Value(Bytes json, Shape shape, String shapeKey, Supplier<Stream<Shape>> earlierShapes) {}

    public ShapedDecoder(SchemaLookup lookup, TopicName topic) {
        this.lookup = lookup;
        this.topic = topic;
    }

    /** Call this after reading more records. Their schemas may have been registered since. */
    public void forgetMisses() {
        misses.clear();
        keyIds = Optional.empty();
        highestId = Integer.MAX_VALUE;
    }

    /**
     * Returns empty if the part names no schema of the registry.
     *
     * @throws MisfitException if the value does not fit its schema
     * @throws io.tidemark.store.StoreUnavailableException if the store fails
     */
    public Optional<Value> decode(RecordPart part, StoredRecord record) {
        return part.of(record)
                .flatMap(bytes -> TaggedBytes.find(part, bytes, record.headers()))
                .flatMap(data -> find(data.tag())
                        .filter(schema -> !data.mayBeLongKey(part) || isRegisteredForKeys(schema))
                        .map(schema -> decode(part, schema, data)));
    }

    /** A table must not take a long for a key with a schema, because different keys could become the same. */
    private boolean isRegisteredForKeys(RegisteredSchema schema) {
        keyIds = keyIds.or(() -> Optional.of(idsOf(RecordPart.KEY)));
        return keyIds.orElseThrow().contains(schema.id());
    }

    private List<Integer> idsOf(RecordPart part) {
        return lookup.subject(part.subjectOf(topic)).versions().stream()
                .map(SubjectVersion::id)
                .toList();
    }

    private Value decode(RecordPart part, RegisteredSchema schema, TaggedBytes data) {
        data.requireDecodableSize();
        Codec codec = Codec.of(schema, lookup);
        try (ByteOutput out = new ByteOutput(2 * data.data().size())) {
            JsonValues.write(out, json -> codec.decodeWithZeros(data, json));
            String type = codec.typeNameOf(data);
            return new Value(
                    out.toBytes(),
                    codec.shapeOf(data),
                    part + " " + schema.id() + " " + type,
                    () -> versionsBefore(part, schema).flatMap(earlier -> shapeOf(earlier, data, type).stream()));
        }
    }

    private Stream<RegisteredSchema> versionsBefore(RecordPart part, RegisteredSchema schema) {
        List<Integer> ids = idsOf(part);
        int end = Math.max(0, ids.indexOf(schema.id()));
        return ids.subList(Math.max(0, end - MAX_EARLIER_VERSIONS), end).stream()
                .flatMap(id -> lookup.byId(id).stream())
                .filter(earlier -> earlier.type() == schema.type());
    }

    /** Returns empty if the data would have another type in this schema, or none. */
    private Optional<Shape> shapeOf(RegisteredSchema schema, TaggedBytes data, String type) {
        try {
            Codec codec = Codec.of(schema, lookup);
            return codec.typeNameOf(data).equals(type) ? Optional.of(codec.shapeOf(data)) : Optional.empty();
        } catch (MisfitException _) {
            return Optional.empty();
        }
    }

    private Optional<RegisteredSchema> find(SchemaTag tag) {
        return loaded.get(tag).map(SoftReference::get).or(() -> load(tag));
    }

    private Optional<RegisteredSchema> load(SchemaTag tag) {
        if (misses.get(tag).isPresent()
                || (tag instanceof SchemaTag.Id id && (id.value() < 1 || id.value() > highestId))) {
            return Optional.empty();
        }
        Optional<RegisteredSchema> found = switch (tag) {
            case SchemaTag.Id id -> lookup.byId(id.value());
            case SchemaTag.Guid guid -> lookup.byGuid(guid.value());
        };
        found.ifPresent(schema -> loaded.put(tag, new SoftReference<>(schema)));
        if (found.isEmpty()) {
            misses.put(tag, true);
            // Many binary values begin with a zero byte by chance. This request rules out most of their numbers.
            if (highestId == Integer.MAX_VALUE) {
                highestId = lookup.highestId();
            }
        }
        return found;
    }
}
