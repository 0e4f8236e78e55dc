package io.tidemark.schemas.registry;

import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.store.StoreUnavailableException;
import java.util.Optional;

/** Gives schemas their ids. A crash or a lost reply leaves at most an id that nothing uses. Thread-safe. */
final class SchemaIds {
    /** Each failed attempt means that another process has stored a schema. */
    private static final int MAX_ATTEMPTS = 1_000;

    private final RegistryStore store;
    private final SchemaLookup lookup;

    SchemaIds(RegistryStore store, SchemaLookup lookup) {
        this.store = store;
        this.lookup = lookup;
    }

    /** Returns the id of the schema, and stores it if it is new. The item of its fingerprint decides between racers. */
    int idOf(SchemaContent content) {
        return store.idOf(content.fingerprint())
                .orElseGet(() -> store.addGuid(content.fingerprint(), addWithNextId(content)));
    }

    private int addWithNextId(SchemaContent content) {
        Optional<StoredSchema> taken = store.schemaWithHighestId();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (taken.isPresent() && taken.get().content().hash().equals(content.hash())) {
                return taken.get().id();
            }
            int lastId = taken.map(StoredSchema::id).orElse(0);
            if (lastId == Integer.MAX_VALUE) {
                throw SchemaError.NOT_PERMITTED.exception("No schema ids are left, because the id " + lastId
                        + " is taken. Import the schema with an unused id.");
            }
            taken = Optional.of(lookup.add(new StoredSchema(lastId + 1, content.fingerprint(), content)));
        }
        throw new StoreUnavailableException(
                StoreUnavailableException.Effect.NONE,
                StoreUnavailableException.Kind.THROTTLED,
                "too many processes are registering schemas at the same time");
    }

    /**
     * Stores a schema with the id and the GUID that it has in another registry. Can be repeated.
     *
     * @throws SchemaException if another schema has the id or the GUID
     */
    void addImported(StoredSchema schema) {
        // Nothing is ever deleted, so a refused GUID must not use up the id.
        store.idOf(schema.guid()).ifPresent(id -> requireSameAsId(schema, id));
        requireSame(schema, lookup.add(schema), "id " + schema.id());
        requireSameAsId(schema, store.addGuid(schema.guid(), schema.id()));
        var _ = store.addGuid(schema.content().fingerprint(), schema.id());
    }

    private void requireSameAsId(StoredSchema schema, int idOfGuid) {
        if (idOfGuid != schema.id()) {
            requireSame(schema, lookup.existing(idOfGuid), "GUID " + schema.guid());
        }
    }

    private static void requireSame(StoredSchema schema, StoredSchema stored, String key) {
        if (!stored.content().hash().equals(schema.content().hash())) {
            throw SchemaError.NOT_PERMITTED.exception("Another schema already has the " + key + ".");
        }
    }
}
