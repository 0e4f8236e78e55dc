package io.tidemark.schemas.registry;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.LruCache;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;

/**
 * Finds schemas by id and by GUID. A schema never changes, so it is cached without a time limit. A miss is never cached.
 * Thread-safe.
 */
public final class SchemaLookup {
    private static final int STORED_ENTRY_BYTES = 512;

    private final RegistryStore store;
    private final LruCache<Integer, RegisteredSchema> parsed;
    private final LruCache<Integer, StoredSchema> stored;
    private final LruCache<UUID, Integer> ids;

    SchemaLookup(RegistryStore store, long cacheBytes) {
        this.store = store;
        this.parsed = cache(cacheBytes * 12 / 16, RegisteredSchema::memoryBytes);
        this.stored = cache(cacheBytes * 3 / 16, SchemaLookup::memoryBytes);
        this.ids = cache(cacheBytes / 16, _ -> LruCache.SMALL_ENTRY_BYTES);
    }

    /** An entry that is larger than the cache stays in it alone. Otherwise each record would load its schema. */
    private static <K, V> LruCache<K, V> cache(long maxBytes, ToIntFunction<V> bytesOf) {
        return new LruCache<>(maxBytes, value -> (int) Math.min(maxBytes, bytesOf.applyAsInt(value)));
    }

    private static int memoryBytes(StoredSchema schema) {
        SchemaContent content = schema.content();
        int chars = content.text().length()
                + content.metadata().orElse("").length()
                + content.links().stream()
                        .map(SchemaContent.Link::reference)
                        .mapToInt(reference ->
                                reference.name().length() + reference.subject().length())
                        .sum();
        return STORED_ENTRY_BYTES * (1 + content.links().size())
                + 2 * chars
                + content.descriptor().size();
    }

    /** Returns a schema if that needs no request. */
    public Optional<RegisteredSchema> cached(int id) {
        return parsed.get(id);
    }

    /** Returns a schema if that needs no request. */
    public Optional<RegisteredSchema> cached(UUID guid) {
        return ids.get(guid).flatMap(this::cached);
    }

    public Optional<RegisteredSchema> byId(int id) {
        return cached(id).or(() -> stored(id).map(this::parse));
    }

    public Optional<RegisteredSchema> byGuid(UUID guid) {
        return idOf(guid).flatMap(this::byId);
    }

    /** Counts memory that something derived from a schema needs beyond the usual estimate. */
    public void grow(RegisteredSchema schema, int bytes) {
        // The size of a value must not change while the cache has it.
        synchronized (parsed) {
            parsed.remove(schema.id());
            schema.setMemoryBytes(schema.memoryBytes() + bytes);
            parsed.put(schema.id(), schema);
        }
    }

    /** Reads the highest id from the store; 0 if there is no schema. */
    public int highestId() {
        return store.schemaWithHighestId().map(StoredSchema::id).orElse(0);
    }

    /** Reads a subject from the store. A name that is not in use gives a subject without versions. */
    public Subject subject(String name) {
        return store.subject(SubjectNames.check(name));
    }

    /** Returns a schema without parsing it. */
    public Optional<StoredSchema> stored(int id) {
        return stored.get(id).or(() -> remember(stored, id, store.schema(id)));
    }

    public Optional<Integer> idOf(UUID guid) {
        return ids.get(guid).or(() -> remember(ids, guid, store.idOf(guid)));
    }

    /** Returns the schema with an id that a stored item has. */
    public StoredSchema existing(int id) {
        return stored(id).orElseThrow(() -> RegistryStore.missingSchema(id));
    }

    /** Returns the parsed form of a stored schema. */
    public ParsedSchema parsed(StoredSchema schema) {
        return cached(schema.id()).orElseGet(() -> parse(schema)).parsed();
    }

    /** Returns the text of a stored schema. A large Protobuf schema is stored without one. */
    public String text(StoredSchema schema) {
        String text = schema.content().text();
        if (schema.content().type() == SchemaType.PROTOBUF && text.contains("map<")) {
            return ((ProtobufSchema) parsed(schema)).corrected(text);
        }
        return text.isEmpty() ? parsed(schema).text() : text;
    }

    /** Returns the descriptor of a Protobuf schema in base64, and the text of any other schema. */
    public String serialized(StoredSchema schema) {
        return schema.content().type() == SchemaType.PROTOBUF
                ? ((ProtobufSchema) parsed(schema)).serialized()
                : schema.content().text();
    }

    /** Stores a schema unless its id is taken. Returns the schema that has the id afterwards. */
    StoredSchema add(StoredSchema schema) {
        StoredSchema owner = store.addSchema(schema);
        stored.put(owner.id(), owner);
        return owner;
    }

    SchemaSource source(SchemaType type, String text, Bytes descriptor, List<SchemaContent.Link> links) {
        return SchemaSource.load(
                type, text, descriptor, links, id -> existing(id).content());
    }

    private RegisteredSchema parse(StoredSchema schema) {
        SchemaContent content = schema.content();
        SchemaSource source = source(content.type(), content.text(), content.descriptor(), content.links());
        RegisteredSchema registered = source.withParsed(form -> new RegisteredSchema(schema, form, source.keptBytes()));
        parsed.put(schema.id(), registered);
        return registered;
    }

    private static <K, V> Optional<V> remember(LruCache<K, V> cache, K key, Optional<V> found) {
        found.ifPresent(value -> cache.put(key, value));
        return found;
    }
}
