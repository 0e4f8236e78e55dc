package io.tidemark.schemas.record;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaLookup;
import java.lang.System.Logger.Level;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the schemas that the records of one request name. It never gives up on a schema that may exist. Its reads count
 * in the {@link CpuBudget}, so that the request ends before there are too many. Thread-safe.
 */
final class SchemaFinder {
    /** About the time that a request waits for a schema. */
    private static final Duration READ_COST = Duration.ofMillis(5);

    /** Many binary keys begin with a zero byte by chance. Their reads cost money again in each request. */
    private static final Duration VAIN_READ_COST = Duration.ofMillis(100);

    private static final System.Logger LOG = System.getLogger(SchemaFinder.class.getName());

    private final SchemaLookup lookup;

    /** Records can alternate between more schemas than the cache holds. Java frees these before its heap is full. */
    private final Map<SchemaTag, SoftReference<RegisteredSchema>> loaded = new ConcurrentHashMap<>();

    private final Set<SchemaTag> unreadable = ConcurrentHashMap.newKeySet();

    // guarded by this
    private final Set<SchemaTag> missing = new HashSet<>();
    private Optional<Integer> highestId = Optional.empty();

    SchemaFinder(SchemaLookup lookup) {
        this.lookup = lookup;
    }

    /** @throws io.tidemark.store.StoreUnavailableException if the store fails */
    Optional<RegisteredSchema> find(SchemaTag tag) {
        Optional<RegisteredSchema> cached = switch (tag) {
            case SchemaTag.Id id -> lookup.cached(id.value());
            case SchemaTag.Guid guid -> lookup.cached(guid.value());
        };
        return cached.or(() -> Optional.ofNullable(loaded.get(tag)).map(SoftReference::get))
                .or(() -> unreadable.contains(tag) ? Optional.empty() : load(tag));
    }

    /** Returns why {@link #find} has found nothing. */
    String causeOfMiss(SchemaTag tag) {
        return unreadable.contains(tag)
                ? "the schema with the " + tag + " cannot be read; the server log has the cause"
                : "the registry has no schema with the " + tag;
    }

    private Optional<RegisteredSchema> load(SchemaTag tag) {
        try {
            Optional<RegisteredSchema> found = read(tag).flatMap(lookup::byId);
            found.ifPresent(schema -> loaded.put(tag, new SoftReference<>(schema)));
            return found;
        } catch (UnreadableDataException | SchemaException e) {
            LOG.log(Level.WARNING, "The schema with the " + tag + " cannot be read: " + e.getMessage());
            CpuBudget.charge(VAIN_READ_COST);
            unreadable.add(tag);
            return Optional.empty();
        }
    }

    /** Reads a schema into the cache, and returns its id. Parsing can wait for memory, so it must not hold this lock. */
    private synchronized Optional<Integer> read(SchemaTag tag) {
        if (missing.contains(tag) || (tag instanceof SchemaTag.Id id && !mayExist(id.value()))) {
            return Optional.empty();
        }
        Optional<Integer> id = switch (tag) {
            case SchemaTag.Id(var number) -> Optional.of(number);
            case SchemaTag.Guid(var guid) -> lookup.idOf(guid);
        };
        Optional<Integer> existing = id.filter(number -> lookup.stored(number).isPresent());
        CpuBudget.charge(existing.isPresent() ? READ_COST : VAIN_READ_COST);
        if (existing.isEmpty()) {
            missing.add(tag);
        }
        return existing;
    }

    /** After the first miss, one request for the highest id rules out most other numbers. */
    private boolean mayExist(int id) {
        if (id < 1) {
            return false;
        }
        if (highestId.isEmpty() && !missing.isEmpty()) {
            highestId = Optional.of(lookup.highestId());
        }
        return id <= highestId.orElse(id);
    }

    Codec codecOf(RegisteredSchema schema) {
        return Codec.of(schema, lookup);
    }
}
