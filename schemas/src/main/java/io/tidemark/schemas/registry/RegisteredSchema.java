package io.tidemark.schemas.registry;

import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.schemas.format.ParsedSchema;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A stored schema with its parsed form. Thread-safe. */
public final class RegisteredSchema {
    private final StoredSchema stored;
    private final ParsedSchema parsed;
    private volatile int memoryBytes;
    private final Map<Class<?>, Object> derived = new ConcurrentHashMap<>();

    RegisteredSchema(StoredSchema stored, ParsedSchema parsed, int memoryBytes) {
        this.stored = stored;
        this.parsed = parsed;
        this.memoryBytes = memoryBytes;
    }

    public int id() {
        return stored.id();
    }

    public UUID guid() {
        return stored.guid();
    }

    /** Returns what identifies the schema. After an import, one schema can have several ids and GUIDs. */
    public UUID fingerprint() {
        return stored.content().fingerprint();
    }

    public SchemaType type() {
        return stored.content().type();
    }

    public ParsedSchema parsed() {
        return parsed;
    }

    /** Returns an object that is built from the schema, such as a decoder. It is cached as long as the schema is. */
    public <T> T derived(Class<T> kind, Function<ParsedSchema, T> build) {
        Object known = derived.get(kind);
        if (known == null) {
            T built = build.apply(parsed);
            known = Objects.requireNonNullElse(derived.putIfAbsent(kind, built), built);
        }
        return kind.cast(known);
    }

    /** Estimates the memory of the parsed schema, and of what is derived from it. */
    public int memoryBytes() {
        return memoryBytes;
    }

    void setMemoryBytes(int bytes) {
        memoryBytes = bytes;
    }
}
