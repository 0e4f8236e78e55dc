package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConcurrentRunner;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.embedded.ItemStoreDiskRecorder.ItemDiskEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Checks that the embedded item store needs few fsyncs for many writes, and that its file stays small. */
@ResourceLock(ItemStoreDiskRecorder.LOCK)
class ItemStoreSyncCountTest {
    private static final ItemKey HEAD = new ItemKey("p", "H");
    private static final long MIB = 1024 * 1024;

    @TempDir
    java.nio.file.Path directory;

    @Test
    void severalConcurrentWritesNeedOnlyOneDiskSync() throws Exception {
        int threads = 64;
        int rounds = 30;
        long updates = (long) threads * rounds;
        EmbeddedItemStore store = ItemStoreDiskRecorder.openStore(directory);
        store.put(HEAD, new Item(Map.of("high", ItemValue.of(0))), List.of());
        long before = syncs();
        ConcurrentRunner.run(threads, thread -> {
            for (int round = 0; round < rounds; round++) {
                store.update(
                        HEAD,
                        ItemUpdate.builder().add(AttributePath.of("high"), 1).build());
            }
            return thread;
        });
        assertThat(store.get(HEAD)).contains(new Item(Map.of("high", ItemValue.of(updates))));
        assertThat(syncs() - before).isLessThan(updates / 4);
        store.close();
    }

    @Test
    @Exhaustive
    void databaseFileStaysSmallAfterManyWrites() throws IOException {
        int writes = 1_500;
        int coldItems = 300;
        SplittableRandom random = new SplittableRandom(3);
        java.nio.file.Path file = directory.resolve("items.mv");
        try (EmbeddedStore opened = EmbeddedStore.open(directory)) {
            ItemStore store = opened.items();
            for (int i = 0; i < writes; i++) {
                byte[] tail = new byte[4_000];
                random.nextBytes(tail);
                store.put(HEAD, new Item(Map.of("tail", ItemValue.of(Bytes.wrap(tail)))), List.of());
                ItemKey cold = new ItemKey("p", "B#" + random.nextInt(coldItems));
                store.put(
                        cold,
                        new Item(Map.of("refs", ItemValue.of(Bytes.wrap(tail).slice(0, 1_000)))),
                        List.of());
            }
            assertThat(Files.size(file)).isLessThan(4 * MIB);
            assertThat(Files.size(directory.resolve("items.mv.writes"))).isLessThanOrEqualTo(Journal.MAX_BYTES);
        }
        assertThat(Files.size(file)).isLessThan(4 * MIB);
    }

    private static long syncs() {
        return ItemStoreDiskRecorder.events().stream()
                .filter(ItemDiskEvent.ItemFileSynced.class::isInstance)
                .count();
    }
}
