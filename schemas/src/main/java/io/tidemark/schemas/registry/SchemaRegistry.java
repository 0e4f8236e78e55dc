package io.tidemark.schemas.registry;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.registry.RegistryStore;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.store.StoreUnavailableException;

/**
 * The schema registry of one process. Thread-safe. Any number of processes can use the same store. Creating it sends
 * no request, and loads no class of Avro, Protobuf or the JSON validator.
 *
 * <p>Its parts throw {@link SchemaException} for a request that they refuse, and {@link StoreUnavailableException} if
 * the store fails.
 */
public final class SchemaRegistry {
    private final SchemaLookup lookup;
    private final SubjectSettings settings;
    private final SubjectReader subjects;
    private final Registrar registrar;
    private final SubjectDeleter deleter;

    public SchemaRegistry(RegistryStore store) {
        SubjectQuota quota = new SubjectQuota(store, SchemaLimits.MAX_SUBJECTS);
        this.lookup = new SchemaLookup(store, HeapShare.SCHEMAS.bytes());
        this.settings = new SubjectSettings(store, quota);
        this.subjects = new SubjectReader(store, lookup);
        this.registrar = new Registrar(store, lookup, settings, quota);
        this.deleter = new SubjectDeleter(store, subjects, settings);
    }

    public SchemaLookup lookup() {
        return lookup;
    }

    public SubjectSettings settings() {
        return settings;
    }

    public SubjectReader subjects() {
        return subjects;
    }

    public Registrar registrar() {
        return registrar;
    }

    public SubjectDeleter deleter() {
        return deleter;
    }
}
