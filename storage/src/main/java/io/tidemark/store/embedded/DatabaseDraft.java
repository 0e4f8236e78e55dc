package io.tidemark.store.embedded;

import io.tidemark.store.ItemKey;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/**
 * A new database that gets the live items of the current one, and then replaces it. MVStore never overwrites the bytes
 * of a deleted item on purpose, so only a new file is free of them.
 *
 * <p>Writes go on during the copy. Their threads call {@link #changed}, and one thread calls all other methods.
 */
final class DatabaseDraft implements Closeable {
    /** Limits the memory of a step, and how long a stop waits for it. */
    static final int STEP_BYTES = 4 << 20;

    private final Path path;
    private final CrashSafeMvStoreFile file;
    private final MVStore store;
    private final MVMap<ItemKey, EncodedItem> items;

    /** The items that were written since the last step. */
    private final Set<ItemKey> changed = ConcurrentHashMap.newKeySet();

    private Optional<ItemKey> next = Optional.empty();
    private boolean hasTakenOver;

    DatabaseDraft(Path path, CrashSafeMvStoreFile file, int format) {
        this.path = path;
        this.file = file;
        this.store = EmbeddedDatabaseSerializers.open(new MVStore.Builder().adoptFileStore(file));
        this.items = EmbeddedDatabaseSerializers.items(store);
        store.setStoreVersion(format);
    }

    MVStore store() {
        return store;
    }

    /** Notes items whose change the current database already shows. */
    void changed(Set<ItemKey> keys) {
        changed.addAll(keys);
    }

    /** Copies the next items, and those that have changed. Returns whether more follow. */
    boolean copyStep(MVMap<ItemKey, EncodedItem> source) {
        Cursor<ItemKey, EncodedItem> cursor = source.cursor(next.orElse(null));
        long bytes = 0;
        while (bytes < STEP_BYTES && cursor.hasNext()) {
            items.put(cursor.next(), cursor.getValue());
            bytes += cursor.getValue().memoryBytes();
        }
        next = cursor.hasNext() ? Optional.of(cursor.next()) : Optional.empty();
        copyChanged(source);
        return next.isPresent();
    }

    /** Copies the items that have changed, and syncs the file. */
    void copyChanged(MVMap<ItemKey, EncodedItem> source) {
        for (ItemKey key : List.copyOf(changed)) {
            // The key goes first, so that a write after the read adds it again.
            changed.remove(key);
            Optional.ofNullable(source.get(key)).ifPresentOrElse(item -> items.put(key, item), () -> items.remove(key));
        }
        store.commit();
        file.flush();
    }

    /** Replaces the database at this path. The caller then owns the returned file, and {@link #store}. */
    CrashSafeMvStoreFile takeOver(Path database) throws IOException {
        file.takeOver(database);
        hasTakenOver = true;
        return file;
    }

    @Override
    public void close() throws IOException {
        if (!hasTakenOver) {
            store.closeImmediately();
            Files.deleteIfExists(path);
        }
    }
}
