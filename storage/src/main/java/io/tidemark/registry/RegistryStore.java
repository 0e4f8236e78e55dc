package io.tidemark.registry;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.SchemaGuidItem;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.SubjectItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The schemas and subjects in an item store. Every write is conditional, and no item is ever deleted. Thread-safe.
 *
 * <p>Every method throws {@link StoreUnavailableException} if the store fails.
 */
public final class RegistryStore {
    /** How often a write is tried while it conflicts with other writes. */
    private static final int MAX_ATTEMPTS = 16;
    /** From this attempt on, a lost reply ends the call. Each one has waited for the timeout of the store. */
    private static final int MAX_ATTEMPTS_WITHOUT_REPLY = 3;

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(10), Duration.ofMillis(500));
    private static final int SUBJECTS_PER_QUERY = 2_000;

    private final ItemStore items;
    private final RuntimeEnvironment environment;

    /**
     * What to do with a subject.
     *
     * @param subject its new state. If it is unchanged, nothing is written.
     * @param answer what the caller gets once that state is stored
     */
    public record Change<T>(Subject subject, T answer) {}

    /** A change of the item with this revision. */
    private record Write<T>(Change<T> change, long revision, long token) {}

    public RegistryStore(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
    }

    public static boolean fits(SchemaContent content) {
        Item item = SchemaItem.encode(new StoredSchema(0, content.fingerprint(), content));
        return ItemSize.bytes(SchemaItem.key(0), item) <= ItemSize.MAX_ITEM_BYTES;
    }

    /** Returns whether the subject fits into an item, with room for its settings and tokens. */
    public static boolean fits(Subject subject) {
        Item item = new SubjectItem(subject, 0, List.of()).encode();
        return ItemSize.bytes(SubjectItem.key(subject.name()), item) <= ItemSize.MAX_ITEM_BYTES - 1024;
    }

    /** Returns the error for an id that a stored item has, but no schema. */
    public static UnreadableDataException missingSchema(int id) {
        return new UnreadableItemException("the item of schema " + id + " is missing, but another item refers to it");
    }

    public Optional<StoredSchema> schema(int id) {
        if (id < 0) {
            return Optional.empty();
        }
        ItemKey key = SchemaItem.key(id);
        return items.get(key).map(item -> SchemaItem.decode(key, item));
    }

    public Optional<StoredSchema> schemaWithHighestId() {
        return ItemIterator.first(items, SchemaItem.newestFirst(1))
                .map(entry -> SchemaItem.decode(entry.key(), entry.item()));
    }

    /** Stores a schema unless its id is taken. Returns the schema that has the id afterwards. */
    public StoredSchema addSchema(StoredSchema schema) {
        ItemKey key = SchemaItem.key(schema.id());
        return SchemaItem.decode(key, putIfAbsent(key, SchemaItem.encode(schema)));
    }

    public Optional<Integer> idOf(UUID guid) {
        ItemKey key = SchemaGuidItem.key(guid);
        return items.get(key).map(item -> SchemaGuidItem.decode(key, item));
    }

    /** Gives a GUID an id unless it has one. Returns the id that it has afterwards. */
    public int addGuid(UUID guid, int id) {
        ItemKey key = SchemaGuidItem.key(guid);
        return SchemaGuidItem.decode(key, putIfAbsent(key, SchemaGuidItem.encode(id)));
    }

    private Item putIfAbsent(ItemKey key, Item item) {
        for (int attempt = 1; ; attempt++) {
            try {
                return switch (items.put(key, item, List.of(ItemFormatVersion.absentCondition()))) {
                    case ConditionalWriteResult.Applied<?> _ -> item;
                    case ConditionalWriteResult.ConditionFailed(var current) -> current.orElseThrow();
                };
            } catch (StoreUnavailableException e) {
                throwUnlessReplyWasLost(e, attempt);
            }
        }
    }

    /** Returns a subject, or the settings of the registry for {@link Subject#GLOBAL}. */
    public Subject subject(String name) {
        return read(name).subject();
    }

    /** Returns all subjects that are in use, in the order of their names. Reads them as the stream is consumed. */
    public Stream<Subject> subjects() {
        return ItemIterator.stream(items, SubjectItem.range(SUBJECTS_PER_QUERY), SubjectItem::decode)
                .map(SubjectItem::subject)
                .filter(subject -> !subject.isUnused());
    }

    /**
     * Changes a subject with a compare-and-set. After a conflict, {@code decide} gets the newer state. After a lost
     * reply, the same write is sent until the item shows whether it has applied. So no write applies after an answer.
     */
    public <T> T change(String name, Function<Subject, Change<T>> decide) {
        Write<T> write = null;
        for (int attempt = 1; ; attempt++) {
            SubjectItem current = read(name);
            if (write != null && current.tokens().contains(write.token())) {
                return write.change().answer();
            }
            if (write == null || write.revision() != current.revision()) {
                Change<T> change = decide.apply(current.subject());
                if (change.subject().equals(current.subject())) {
                    return change.answer();
                }
                write = new Write<>(
                        change, current.revision(), environment.random().nextLong());
            }
            if (replace(current, current.next(write.change().subject(), write.token()), attempt)) {
                return write.change().answer();
            }
        }
    }

    /** Returns false if the write has failed or may have failed, and the caller should read again. */
    private boolean replace(SubjectItem current, SubjectItem next, int attempt) {
        ItemKey key = SubjectItem.key(current.subject().name());
        try {
            if (items.put(key, next.encode(), List.of(current.unchangedCondition()))
                    instanceof ConditionalWriteResult.Applied) {
                return true;
            }
        } catch (StoreUnavailableException e) {
            throwUnlessReplyWasLost(e, attempt);
            return false;
        }
        if (attempt >= MAX_ATTEMPTS) {
            throw new StoreUnavailableException(
                    StoreUnavailableException.Effect.UNKNOWN,
                    StoreUnavailableException.Kind.THROTTLED,
                    "too many processes are changing " + key.sortKey() + " at the same time");
        }
        environment.sleeper().sleep(BACKOFF.pause(attempt, environment.random()));
        return false;
    }

    /** The store has already repeated a throttled call. A lost reply is ours to repeat. */
    private static void throwUnlessReplyWasLost(StoreUnavailableException failure, int attempt) {
        if (failure.effect() == StoreUnavailableException.Effect.NONE || attempt >= MAX_ATTEMPTS_WITHOUT_REPLY) {
            throw failure;
        }
    }

    private SubjectItem read(String name) {
        ItemKey key = SubjectItem.key(name);
        return items.get(key).map(item -> SubjectItem.decode(key, item)).orElseGet(() -> SubjectItem.absent(name));
    }
}
