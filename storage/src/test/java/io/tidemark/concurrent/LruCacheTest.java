package io.tidemark.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LruCacheTest {
    private final LruCache<String, Integer> cache = new LruCache<>(2);

    @Test
    void largeValueEvictsSeveralEntries() {
        LruCache<Integer, String> texts = new LruCache<>(6, String::length);
        texts.put(0, "clear");
        texts.clear();
        texts.put(1, "aa");
        texts.put(2, "bb");
        texts.put(3, "xx");
        texts.put(3, "cc");

        texts.put(4, "ddd");

        assertThat(IntStream.rangeClosed(0, 4).filter(key -> texts.get(key).isPresent()))
                .containsExactly(3, 4);
    }

    @Test
    void fullCacheRemovesLeastRecentlyUsedEntry() {
        cache.put("a", 1);
        cache.put("b", 2);
        assertThat(cache.get("a")).contains(1);
        cache.put("c", 3);
        assertThat(cache.get("b")).isEmpty();
        assertThat(cache.get("a")).contains(1);
        assertThat(cache.get("c")).contains(3);
    }

    @Test
    void cachePutReturnsThePreviousEntry() {
        assertThat(cache.put("a", 1)).isEmpty();
        assertThat(cache.put("a", 2)).contains(1);
        assertThat(cache.get("a")).contains(2);
    }

    @Test
    void mergingAnExistingKeyCombinesOldAndNewValue() {
        cache.merge("a", 1, Integer::sum);
        cache.merge("a", 2, Integer::sum);
        assertThat(cache.get("a")).contains(3);
    }

    @Test
    void mergingANewKeyIntoAFullCacheEvictsAnEntry() {
        cache.put("a", 1);
        cache.put("b", 2);
        cache.merge("c", 3, Integer::sum);
        assertThat(cache.get("a")).isEmpty();
    }

    @Test
    void cacheOfVaryingEntriesHoldsFewerLargeOnes() {
        LruCache<Integer, Integer> sizes = LruCache.ofVaryingEntries(100, bytes -> bytes);
        int large = (int) (HeapShare.SMALL_CACHE.bytes() * 2 / 5);
        for (int key = 0; key < 3; key++) {
            sizes.put(key, large);
        }

        assertThat(sizes.get(0)).isEmpty();
        assertThat(sizes.get(1)).isPresent();
    }
}
