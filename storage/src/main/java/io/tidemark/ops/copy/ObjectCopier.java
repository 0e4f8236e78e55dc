package io.tidemark.ops.copy;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Copies the objects that the target lacks. An object never changes, so one that is there is right. One instance for each copy. */
final class ObjectCopier {
    /** A lane has about three copies of a part in memory. So either kind of lanes needs up to 200 MB. */
    private static final int PART_BYTES = 8 << 20;

    private static final int LANES_FOR_LONG = 8;
    private static final int SHORT_BYTES = 512 << 10;
    private static final int LANES_FOR_SHORT = 128;

    private final ObjectStore from;
    private final ObjectStore to;
    private final LogItems source;
    private final LogItems target;
    private final LogCopy.Listener listener;
    private final AtomicLong objects = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    ObjectCopier(ObjectStore from, ObjectStore toBucket, LogItems source, LogItems target, LogCopy.Listener listener) {
        this.from = SizeRoutingObjectStore.bucketOf(from);
        this.to = toBucket;
        this.source = source;
        this.target = target;
        this.listener = listener;
    }

    /** Counts no object that the bucket had from an earlier run. */
    long objects() {
        return objects.get();
    }

    long bytes() {
        return bytes.get();
    }

    void copy(UsedObjects used) {
        Listing sources = new Listing(from);
        Listing targets = new Listing(to);
        List<ItemKey> inTable = new ArrayList<>();
        List<StoredObject> inBucket = new ArrayList<>();
        for (String key : used.keys().keySet()) {
            Optional<ItemKey> small = SmallObjectItem.key(key);
            small.ifPresent(inTable::add);
            if (small.isEmpty() && targets.find(key).isEmpty()) {
                sources.find(key).ifPresentOrElse(inBucket::add, () -> failIfNeeded(used, key));
            }
        }
        LongConsumer copied = listener.begin(
                "objects", inBucket.stream().mapToLong(StoredObject::sizeBytes).sum());
        inBucket.stream()
                .collect(Collectors.partitioningBy(object -> object.sizeBytes() <= SHORT_BYTES))
                .forEach((isShort, group) -> loop(isShort ? LANES_FOR_SHORT : LANES_FOR_LONG)
                        .forEach(group, object -> {
                            if (source.retry(() -> transfer(object))) {
                                count(object.sizeBytes());
                            } else {
                                failIfNeeded(used, object.key());
                            }
                            copied.accept(object.sizeBytes());
                        }));
        LongConsumer copiedSmall = listener.begin("small batches", inTable.size());
        loop(LogItems.RANGES_AT_ONCE).forEach(LogItems.inRequests(inTable), keys -> {
            copySmall(used, keys);
            copiedSmall.accept(keys.size());
        });
    }

    /** Lists the target's objects with unmerged batches. Ends after the page that reaches {@code maxKeys}. */
    Map<String, Long> sizesInTarget(int maxKeys) {
        NavigableMap<String, Long> sizes = new TreeMap<>();
        List<StoredObject> page;
        do {
            String after = sizes.isEmpty() ? "" : sizes.lastKey();
            page = target.retry(() -> to.list(ObjectId.KEY_PREFIX, after, ObjectStore.MAX_LISTED));
            page.forEach(object -> sizes.put(object.key(), object.sizeBytes()));
        } while (page.size() == ObjectStore.MAX_LISTED && sizes.size() < maxKeys);
        return sizes;
    }

    /** Returns false if the source no longer has the whole object. */
    private boolean transfer(StoredObject object) {
        to.checkFreeSpace();
        if (object.sizeBytes() <= PART_BYTES) {
            Optional<Bytes> content = part(object, 0);
            content.ifPresent(whole -> to.putIfAbsent(object.key(), whole));
            return content.isPresent();
        }
        try (ObjectWriter writer = to.write(object.key())) {
            for (long position = 0; position < object.sizeBytes(); position += PART_BYTES) {
                Optional<Bytes> part = part(object, position);
                if (part.isEmpty()) {
                    return false;
                }
                writer.append(part.get());
            }
            writer.commitIfAbsent();
            return true;
        }
    }

    private Optional<Bytes> part(StoredObject object, long position) {
        int length = Math.clamp(object.sizeBytes() - position, 1, PART_BYTES);
        return from.get(object.key(), position, length).filter(part -> part.size() == length);
    }

    private void copySmall(UsedObjects used, List<ItemKey> keys) {
        Map<ItemKey, Item> found = source.getAll(keys);
        keys.stream()
                .filter(key -> !found.containsKey(key))
                .forEach(key -> failIfNeeded(used, SmallObjectItem.objectKey(key)));
        to.checkFreeSpace();
        target.putMissing(found.entrySet().stream()
                .map(entry -> new ItemWithKey(entry.getKey(), entry.getValue()))
                .toList());
        found.forEach((key, item) -> count(SmallObjectItem.decode(key, item).size()));
    }

    private void count(long sizeBytes) {
        objects.incrementAndGet();
        bytes.addAndGet(sizeBytes);
    }

    private static void failIfNeeded(UsedObjects used, String key) {
        if (used.keys().getOrDefault(key, false)) {
            throw CopyException.missing("The object " + key);
        }
    }

    private ParallelLoop loop(int count) {
        return new ParallelLoop(source.environment().executor(), count);
    }

    /** Finds objects by ascending keys, with one request for up to 1,000. */
    private final class Listing {
        private final ObjectStore store;
        private final NavigableMap<String, StoredObject> page = new TreeMap<>();
        private String listedTo = "";

        Listing(ObjectStore store) {
            this.store = store;
        }

        Optional<StoredObject> find(String key) {
            if (key.compareTo(listedTo) > 0) {
                String folder = key.substring(0, key.indexOf('/') + 1);
                page.clear();
                source.retry(() -> store.list(folder, key.substring(0, key.length() - 1), ObjectStore.MAX_LISTED))
                        .forEach(object -> page.put(object.key(), object));
                listedTo = page.size() < ObjectStore.MAX_LISTED ? folder + "~" : page.lastKey();
            }
            return Optional.ofNullable(page.get(key));
        }
    }
}
