package io.tidemark.schemas.record;

import io.tidemark.record.UnreadableDataException;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the schemas that the records of one request name. Many binary keys begin with a zero byte by chance, so it
 * limits the requests for ids that do not exist. What it has not found once, it never finds. Thread-safe.
 */
final class SchemaFinder {
    /** Keys may use only half of these requests, so that they cannot hide the schemas of the values. */
    static final int MAX_VAIN_REQUESTS = 20;

    /** More schemas than the cache holds would be parsed again and again. A large one counts as several. */
    private static final int MAX_PARSED = 1_000;

    private static final int LARGE_SCHEMA_BYTES = 512 << 10;
    private static final System.Logger LOG = System.getLogger(SchemaFinder.class.getName());

    private final SchemaLookup lookup;
    private final Set<SchemaTag> missing = ConcurrentHashMap.newKeySet();
    private final AtomicInteger parsed = new AtomicInteger();
    private volatile boolean hasReachedLimit;
    private int vainRequests;
    private Optional<Integer> highestId = Optional.empty();

    SchemaFinder(SchemaLookup lookup) {
        this.lookup = lookup;
    }

    /** @throws io.tidemark.store.StoreUnavailableException if the store fails */
    Optional<RegisteredSchema> find(RecordPart part, SchemaTag tag) {
        if (missing.contains(tag)) {
            return Optional.empty();
        }
        Optional<RegisteredSchema> cached = tag instanceof SchemaTag.Id id
                ? lookup.cached(id.value())
                : lookup.cached(((SchemaTag.Guid) tag).value());
        return cached.or(() -> load(part, tag));
    }

    private Optional<RegisteredSchema> load(RecordPart part, SchemaTag tag) {
        Optional<RegisteredSchema> found = Optional.empty();
        try {
            if (parsed.get() < MAX_PARSED) {
                found = read(part, tag).flatMap(lookup::byId);
            } else {
                hasReachedLimit = true;
            }
        } catch (UnreadableDataException | SchemaException e) {
            LOG.log(Level.WARNING, "The schema with the " + tag + " cannot be read: " + e.getMessage());
        }
        found.ifPresentOrElse(
                schema -> parsed.addAndGet(1 + schema.memoryBytes() / LARGE_SCHEMA_BYTES), () -> missing.add(tag));
        return found;
    }

    /** Reads a schema into the cache, and returns its id. Parsing can wait for memory, so it must not hold this lock. */
    private synchronized Optional<Integer> read(RecordPart part, SchemaTag tag) {
        int maxVain = part == RecordPart.KEY ? MAX_VAIN_REQUESTS / 2 : MAX_VAIN_REQUESTS;
        if (missing.contains(tag) || (tag instanceof SchemaTag.Id id && !mayExist(id.value(), maxVain))) {
            return Optional.empty();
        }
        if (vainRequests >= maxVain) {
            hasReachedLimit = true;
            return Optional.empty();
        }
        Optional<Integer> id = tag instanceof SchemaTag.Guid guid
                ? lookup.idOf(guid.value())
                : Optional.of(((SchemaTag.Id) tag).value());
        Optional<Integer> existing = id.filter(number -> lookup.stored(number).isPresent());
        if (existing.isEmpty()) {
            vainRequests++;
            missing.add(tag);
        }
        return existing;
    }

    /** After the first miss, one request for the highest id rules out most other numbers. */
    private boolean mayExist(int id, int maxVain) {
        if (id < 1) {
            return false;
        }
        if (highestId.isEmpty() && vainRequests > 0 && vainRequests < maxVain) {
            highestId = Optional.of(lookup.highestId());
            vainRequests++;
        }
        return id <= highestId.orElse(id);
    }

    /** Returns whether it has given up on a schema that may exist. */
    boolean hasReachedLimit() {
        return hasReachedLimit;
    }

    Codec codecOf(RegisteredSchema schema) {
        return Codec.of(schema, lookup);
    }
}
