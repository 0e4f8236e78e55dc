package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After a kill, MVStore must find its last checkpoint, because the journal no longer has those writes. Checkpoints of very
 * different sizes land where it has not predicted them, so that only the header of the file leads to them.
 */
class KillAfterCheckpointTest {
    private static final int STARTS = 40;

    @Test
    void eachStartFindsTheCheckpointOfTheStartBefore(@TempDir Path directory) throws IOException {
        SplittableRandom random = new SplittableRandom(SeededTestRunner.firstSeed(20_270_107));
        Map<ItemKey, Item> acknowledged = new HashMap<>();
        Path data = Files.createDirectory(directory.resolve("0"));

        for (int start = 1; start <= STARTS; start++) {
            try (EmbeddedStore store = EmbeddedStore.open(data)) {
                for (int put = 0; put < 3; put++) {
                    byte[] filling = new byte[1 << random.nextInt(8, 16)];
                    random.nextBytes(filling);
                    ItemKey key = new ItemKey("p", "k" + random.nextInt(12));
                    Item item = new Item(Map.of("filling", ItemValue.of(Bytes.wrap(filling))));
                    store.items().put(key, item, List.of());
                    acknowledged.put(key, item);
                }
                data = DirectoryContent.of(data).writeTo(directory.resolve(Integer.toString(start)));
            }

            Map<ItemKey, Item> found = AllItems.in(data);
            assertThat(acknowledged.keySet())
                    .as("the items after kill %d", start)
                    .allMatch(key -> Objects.equals(acknowledged.get(key), found.get(key)));
        }
    }
}
