package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Object store that keeps small batch objects in the item store (DynamoDB). All other objects go to the wrapped object
 * store (S3). The object key determines the store; see {@link SmallObjectItem}. Thread-safe.
 */
public final class SizeRoutingObjectStore extends ForwardingObjectStore {
    /** Maximum number of attempts to store a small object while the item store is unavailable. */
    private static final int MAX_PUTS = 3;

    /** Maximum number of small objects that are deleted at the same time. Each needs a thread. */
    private static final int DELETES_AT_ONCE = 25;

    private static final String HIGHEST = "~";

    private final ObjectStore objects;
    private final ItemStore items;
    private final Executor executor;

    private SizeRoutingObjectStore(ObjectStore objects, ItemStore items, Executor executor) {
        super(objects);
        this.objects = objects;
        this.items = items;
        this.executor = executor;
    }

    /**
     * Returns a store that keeps small batch objects in {@code items} (DynamoDB), and all others in {@code objects}
     * (S3). Returns {@code objects} itself if it is already such a store.
     *
     * @param executor runs the requests of {@link #getAll} and {@link #delete} in parallel
     */
    public static ObjectStore of(ObjectStore objects, ItemStore items, Executor executor) {
        return objects instanceof SizeRoutingObjectStore
                ? objects
                : new SizeRoutingObjectStore(objects, items, executor);
    }

    /** Works like {@link #of}, but uses {@code items} also if {@code objects} already has an item store. */
    public static ObjectStore through(ObjectStore objects, ItemStore items, Executor executor) {
        return of(bucketOf(objects), items, executor);
    }

    /** Returns the store without the small objects. */
    public static ObjectStore bucketOf(ObjectStore objects) {
        return objects instanceof SizeRoutingObjectStore routing ? routing.objects : objects;
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        Optional<ItemKey> small = SmallObjectItem.key(key);
        objects.checkFreeSpace();
        if (small.isPresent()) {
            return putItem(small.get(), content);
        }
        return objects.putIfAbsent(key, content);
    }

    /**
     * Stores a small object as an item, and retries if the store does not respond. An existing item with the same
     * content counts as success, because an earlier attempt may have created it.
     */
    private boolean putItem(ItemKey key, Bytes content) {
        Item item = SmallObjectItem.encode(content);
        boolean mayBeStored = false;
        for (int puts = 1; ; puts++) {
            try {
                ConditionalWriteResult<Item> outcome =
                        items.put(key, item, List.of(ItemFormatVersion.absentCondition()));
                return outcome instanceof ConditionalWriteResult.Applied
                        || (mayBeStored
                                && outcome.equals(new ConditionalWriteResult.ConditionFailed<>(Optional.of(item))));
            } catch (StoreUnavailableException e) {
                if (puts == MAX_PUTS || e.kind() != Kind.OUTAGE) {
                    throw e;
                }
                mayBeStored |= e.effect() == Effect.UNKNOWN;
            }
        }
    }

    /**
     * Starts to write a large object in parts.
     *
     * @throws IllegalArgumentException if the key belongs to a small object. A small object is a single DynamoDB item,
     *     so write it with {@link #putIfAbsent}.
     */
    @Override
    public ObjectWriter write(String key) {
        if (SmallObjectItem.key(key).isPresent()) {
            throw new IllegalArgumentException("the small object " + key + " cannot be written in parts");
        }
        return objects.write(key);
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        Optional<ItemKey> small = SmallObjectItem.key(key);
        if (small.isEmpty()) {
            return objects.get(key, position, length);
        }
        ObjectStore.checkRange(position, length);
        return items.get(small.get()).map(item -> part(small.get(), item, position, length));
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        if (SmallObjectItem.key(key).isEmpty()) {
            return objects.readInto(key, position, target);
        }
        Optional<Bytes> content = get(key, position, target.remaining());
        content.ifPresent(bytes -> target.put(bytes.asByteBuffer()));
        return content.isPresent();
    }

    private static Bytes part(ItemKey key, Item item, long position, int length) {
        return SmallObjectItem.decode(key, item).part(position, length);
    }

    /**
     * Reads byte ranges of several objects. The requests run in parallel, and one DynamoDB request reads up to
     * {@link ItemStore#MAX_KEYS} small objects.
     */
    @Override
    public List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        List<List<ObjectRange>> requests = new ArrayList<>();
        List<ObjectRange> small = new ArrayList<>();
        for (ObjectRange range : ranges) {
            if (SmallObjectItem.key(range.key()).isPresent()) {
                small.add(range);
            } else {
                requests.add(List.of(range));
            }
        }
        for (int from = 0; from < small.size(); from += ItemStore.MAX_KEYS) {
            requests.add(small.subList(from, Math.min(from + ItemStore.MAX_KEYS, small.size())));
        }
        Map<ObjectRange, Optional<Bytes>> read = new HashMap<>();
        ParallelTaskRunner.map(executor, requests, this::read).forEach(read::putAll);
        return ranges.stream()
                .map(range -> Objects.requireNonNull(read.get(range)))
                .toList();
    }

    /** Reads byte ranges with one store request. If there are several ranges, all must be in small objects. */
    private Map<ObjectRange, Optional<Bytes>> read(List<ObjectRange> request) {
        if (request.size() == 1) {
            ObjectRange range = request.get(0);
            return Map.of(range, get(range.key(), range.position(), range.length()));
        }
        Map<ObjectRange, ItemKey> keys = new HashMap<>();
        for (ObjectRange range : request) {
            ObjectStore.checkRange(range.position(), range.length());
            keys.put(range, SmallObjectItem.key(range.key()).orElseThrow());
        }
        Map<ItemKey, Item> found = readItems(Set.copyOf(keys.values()));
        Map<ObjectRange, Optional<Bytes>> read = new HashMap<>();
        keys.forEach((range, key) -> read.put(
                range,
                Optional.ofNullable(found.get(key)).map(item -> part(key, item, range.position(), range.length()))));
        return read;
    }

    /** An object never changes, so the cheaper read can only miss a new one. Those are read again consistently. */
    private Map<ItemKey, Item> readItems(Set<ItemKey> keys) {
        Map<ItemKey, Item> found = new HashMap<>(items.getAllEventuallyConsistent(keys));
        if (found.size() < keys.size()) {
            found.putAll(items.getAll(
                    keys.stream().filter(key -> !found.containsKey(key)).collect(Collectors.toUnmodifiableSet())));
        }
        return found;
    }

    @Override
    public Optional<String> describeLoss(String key) {
        return SmallObjectItem.key(key).isPresent() ? Optional.empty() : objects.describeLoss(key);
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        List<StoredObject> found = new ArrayList<>(objects.list(prefix, after, limit));
        // The result is the first `limit` keys of S3 and DynamoDB together. If S3 has already returned `limit` keys, no
        // higher key can be in the result. So the DynamoDB query can stop at the last S3 key.
        String last = found.size() == limit ? found.get(limit - 1).key() : prefix + HIGHEST;
        found.addAll(listSmall(prefix, after, last, limit));
        found.sort(Comparator.comparing(StoredObject::key));
        return List.copyOf(found.subList(0, Math.min(limit, found.size())));
    }

    private List<StoredObject> listSmall(String prefix, String after, String last, int limit) {
        List<StoredObject> found = new ArrayList<>();
        String first = after.compareTo(prefix) > 0 ? after : prefix;
        for (ItemRangeQuery range : SmallObjectItem.between(first, last, limit)) {
            ItemIterator entries = new ItemIterator(items, range);
            while (found.size() < limit && entries.hasNext()) {
                ItemQueryResult.ItemWithKey entry = entries.next();
                String key = SmallObjectItem.objectKey(entry.key());
                if (!key.equals(after)) {
                    int sizeBytes =
                            SmallObjectItem.decode(entry.key(), entry.item()).size();
                    found.add(new StoredObject(key, sizeBytes));
                }
            }
        }
        return found;
    }

    @Override
    public void delete(List<String> keys) {
        List<ItemKey> small =
                keys.stream().flatMap(key -> SmallObjectItem.key(key).stream()).toList();
        ParallelTaskRunner.map(executor, DELETES_AT_ONCE, small, key -> items.delete(key, List.of()));
        objects.delete(
                keys.stream().filter(key -> SmallObjectItem.key(key).isEmpty()).toList());
    }
}
