package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.LruCache;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RecentObjectCacheTest {
    private final ObjectStore objects = EmbeddedStore.inMemory().objects();
    private final ObjectStore cache = new RecentObjectCache(objects, 2 * (LruCache.SMALL_ENTRY_BYTES + 5));

    @Test
    void fullCacheEvictsOldestObjectAndKeepsNewerObjects() {
        for (String key : List.of("a", "b", "c")) {
            assertThat(cache.putIfAbsent(key, Bytes.utf8(key.repeat(5)))).isTrue();
        }
        objects.delete(List.of("a", "b", "c"));

        assertThat(cache.get("a", 0, 5)).isEmpty();
        assertThat(cache.get("b", 0, 9)).contains(Bytes.utf8("bbbbb"));
        assertThat(cache.get("c", 3, 9)).contains(Bytes.utf8("cc"));
        assertThat(cache.get("c", 9, 9)).contains(Bytes.EMPTY);
    }

    @Test
    void getAllReturnsCacheHitsAndMissesInRequestOrder() {
        objects.putIfAbsent("old", Bytes.utf8("old"));
        cache.putIfAbsent("new", Bytes.utf8("new"));

        assertThat(cache.getAll(List.of(
                        new ObjectRange("old", 0, 3), new ObjectRange("new", 0, 3), new ObjectRange("none", 0, 3))))
                .containsExactly(Optional.of(Bytes.utf8("old")), Optional.of(Bytes.utf8("new")), Optional.empty());
    }

    @Test
    void deletedObjectIsNotReadFromTheCache() {
        cache.putIfAbsent("a", Bytes.utf8("1234567890"));
        cache.delete(List.of("a", "other"));
        cache.putIfAbsent("b", Bytes.utf8("1234567890"));
        objects.delete(List.of("b"));

        assertThat(cache.get("a", 0, 9)).isEmpty();
        assertThat(cache.get("b", 0, 10)).contains(Bytes.utf8("1234567890"));
    }

    @Test
    void rejectedPutIsNotCached() {
        objects.putIfAbsent("a", Bytes.utf8("first"));

        assertThat(cache.putIfAbsent("a", Bytes.utf8("second"))).isFalse();
        assertThat(cache.get("a", 0, 9)).contains(Bytes.utf8("first"));
    }
}
