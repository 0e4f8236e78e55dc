package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.store.ConcurrentRunner;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectStoreContract;
import io.tidemark.store.StoredObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;

/**
 * Contract tests of {@link SizeRoutingObjectStore}. Each subclass supplies the underlying item store and object store.
 */
abstract class SizeRoutingObjectStoreContract extends ObjectStoreContract {
    static final Executor PARALLEL = ForkJoinPool.commonPool();

    private final Random random = new Random();

    /** Returns the store in which the routing store keeps the large objects. */
    protected abstract ObjectStore bucket();

    protected abstract ItemStore items();

    @Override
    protected final ObjectStore objects() {
        return SizeRoutingObjectStore.of(bucket(), items(), PARALLEL);
    }

    @Test
    void largeObjectsAreStoredInTheBucketAndSmallOnesAsItems() {
        String small = key(SmallObjectItem.MAX_SIZE_BYTES);
        String large = key(SmallObjectItem.MAX_SIZE_BYTES + 1);

        assertThat(objects().putIfAbsent(small, Bytes.utf8("small"))).isTrue();
        assertThat(objects().putIfAbsent(large, Bytes.utf8("large"))).isTrue();

        assertThat(bucket().get(small, 0, 9)).isEmpty();
        assertThat(items().get(SmallObjectItem.key(small).orElseThrow()))
                .contains(SmallObjectItem.encode(Bytes.utf8("small")));
        assertThat(bucket().get(large, 0, 9)).contains(Bytes.utf8("large"));
        assertThat(objects().get(small, 0, 9)).contains(Bytes.utf8("small"));
        assertThat(objects().get(large, 0, 9)).contains(Bytes.utf8("large"));
    }

    @Test
    void byteRangesOfSmallAndLargeObjectsAreReadInTheSameWay() {
        for (String key : List.of(key(10), key(10_000))) {
            objects().putIfAbsent(key, Bytes.utf8("0123456789"));
            assertThat(objects().get(key, 3, 4)).contains(Bytes.utf8("3456"));
            assertThat(objects().get(key, 8, Integer.MAX_VALUE)).contains(Bytes.utf8("89"));
            assertThat(objects().get(key, 10, 1)).contains(Bytes.EMPTY);
            assertThat(objects().get(key, 1L << 40, 1)).contains(Bytes.EMPTY);
            assertThatThrownBy(() -> objects().get(key, -1, 1)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> objects().get(key, 0, 0)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(objects().get(key(10), 0, 1)).isEmpty();
    }

    @Test
    void concurrentPutsOfSmallObjectCreateOneObject() throws Exception {
        String key = key(1);
        List<Boolean> won = ConcurrentRunner.run(16, thread -> objects().putIfAbsent(key, Bytes.utf8("by " + thread)));
        assertThat(won).containsOnlyOnce(true);
        assertThat(objects().get(key, 0, 99)).contains(Bytes.utf8("by " + won.indexOf(true)));
        assertThat(objects().putIfAbsent(key, Bytes.utf8("by " + won.indexOf(true))))
                .isFalse();
    }

    @Test
    void smallObjectsCannotUseMultipartUpload() {
        assertThatThrownBy(() -> objects().write(key(1))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void byteRangesOfManyObjectsAreReturnedInTheRequestedOrder() {
        List<ObjectRange> ranges = new ArrayList<>();
        List<Optional<Bytes>> expected = new ArrayList<>();
        for (int i = 0; i < 2 * ItemStore.MAX_KEYS + 30; i++) {
            String key = key(i % 10 == 0 ? 10_000 : 10);
            boolean exists = i % 7 != 0;
            if (exists) {
                objects().putIfAbsent(key, Bytes.utf8("object " + i));
            }
            ranges.add(new ObjectRange(key, 7, 9));
            expected.add(exists ? Optional.of(Bytes.utf8("" + i)) : Optional.empty());
        }
        ranges.add(new ObjectRange(ranges.get(1).key(), 0, 6));
        expected.add(Optional.of(Bytes.utf8("object")));

        assertThat(objects().getAll(ranges)).isEqualTo(expected);
        assertThat(objects().getAll(List.of())).isEmpty();
    }

    @Test
    void listingReturnsSmallAndLargeObjectsInKeyOrder() {
        objects().delete(keys("data/", 1_000));
        List<StoredObject> stored = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String key = key(i % 3 == 0 ? 10_000 : 10);
            objects().putIfAbsent(key, Bytes.wrap(new byte[i]));
            stored.add(new StoredObject(key, i));
        }
        stored.sort(Comparator.comparing(StoredObject::key));

        assertThat(objects().list("data/", "", 1_000)).isEqualTo(stored);
        assertThat(objects().list("data", "", 1_000)).isEqualTo(stored);
        assertThat(objects().list("data/a", "", 1_000))
                .isEqualTo(stored.stream()
                        .filter(object -> object.key().startsWith("data/a"))
                        .toList());
        for (int limit : List.of(1, 7, 59, 60)) {
            assertThat(keys("data/", limit))
                    .as("limit %d", limit)
                    .isEqualTo(stored.stream().map(StoredObject::key).toList());
        }

        List<String> deleted = new ArrayList<>(
                stored.subList(10, 50).stream().map(StoredObject::key).toList());
        Collections.shuffle(deleted, random);
        objects().delete(deleted);

        stored.subList(10, 50).clear();
        assertThat(objects().list("data/", "", 1_000)).isEqualTo(stored);
    }

    /** Lists all keys with this prefix, with several calls that return at most {@code limit} keys each. */
    private List<String> keys(String prefix, int limit) {
        List<String> keys = new ArrayList<>();
        List<StoredObject> found = objects().list(prefix, "", limit);
        while (!found.isEmpty()) {
            assertThat(found).hasSizeLessThanOrEqualTo(limit);
            found.forEach(object -> keys.add(object.key()));
            found = objects().list(prefix, keys.getLast(), limit);
        }
        return keys;
    }

    /** Returns a new object key for an object of this size. */
    private String key(int sizeBytes) {
        return ObjectId.create(Instant.EPOCH, random).forSize(sizeBytes).objectKey();
    }
}
