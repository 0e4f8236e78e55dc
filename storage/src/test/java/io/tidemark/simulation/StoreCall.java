package io.tidemark.simulation;

import io.tidemark.store.ItemKey;
import java.util.Locale;

/**
 * Call of a Tidemark process to the item store or the object store.
 *
 * @param key partition key and sort key of an item, or key of an object
 */
public record StoreCall(CallType kind, String key) {
    public enum CallType {
        GET,
        GET_ALL,
        QUERY,
        PUT,
        UPDATE,
        DELETE,
        GET_OBJECT,
        BEGIN_OBJECT,
        PUT_OBJECT,
        LIST_OBJECTS,
        DELETE_OBJECTS
    }

    /**
     * Describes a call that reads or writes the item with this key. If the item holds a small object, the call counts
     * as an object call. For example, GET becomes GET_OBJECT.
     */
    static StoreCall of(CallType kind, ItemKey key) {
        boolean isObject = key.partitionKey().startsWith("D#");
        return new StoreCall(isObject ? ofObject(kind) : kind, key.partitionKey() + " " + key.sortKey());
    }

    private static CallType ofObject(CallType kind) {
        return switch (kind) {
            case GET, GET_ALL -> CallType.GET_OBJECT;
            case QUERY -> CallType.LIST_OBJECTS;
            case PUT -> CallType.PUT_OBJECT;
            case DELETE -> CallType.DELETE_OBJECTS;
            default -> throw new IllegalArgumentException(kind + " of an object");
        };
    }

    /** Returns whether this call reads or writes the item with this key. */
    public boolean isFor(ItemKey item) {
        return equals(of(kind, item));
    }

    /** Returns whether this call accesses objects, including small objects that are stored as items. */
    public boolean isForObjects() {
        return switch (kind) {
            case GET_OBJECT, BEGIN_OBJECT, PUT_OBJECT, LIST_OBJECTS, DELETE_OBJECTS -> true;
            case GET, GET_ALL, QUERY, PUT, UPDATE, DELETE -> false;
        };
    }

    public boolean isWrite() {
        return switch (kind) {
            case PUT, UPDATE, DELETE, PUT_OBJECT, DELETE_OBJECTS -> true;
            case GET, GET_ALL, QUERY, GET_OBJECT, LIST_OBJECTS, BEGIN_OBJECT -> false;
        };
    }

    /**
     * Returns whether this call updates the head of a partition. Only such an update makes new batches visible to
     * consumers.
     */
    public boolean isHeadUpdate() {
        return kind == CallType.UPDATE && key.endsWith(" H");
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + key;
    }
}
