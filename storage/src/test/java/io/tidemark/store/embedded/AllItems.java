package io.tidemark.store.embedded;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Reads every item of a data directory, which the interface of the item store cannot do. */
public final class AllItems {

    private AllItems() {}

    public static Map<ItemKey, Item> in(Path directory) throws IOException {
        try (Manifest manifest = Manifest.read(directory, UninterruptibleFile::new)) {
            ItemFiles files = ItemFiles.read(directory, manifest, UninterruptibleFile::new, Journal.MAX_BYTES);
            Map<ItemKey, Item> items = new TreeMap<>();
            EmbeddedDatabaseSerializers.items(files.store()).forEach((key, item) -> items.put(key, item.item()));
            files.close();
            return items;
        }
    }
}
