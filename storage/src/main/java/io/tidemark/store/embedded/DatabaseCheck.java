package io.tidemark.store.embedded;

import io.tidemark.store.ItemKey;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import io.tidemark.store.embedded.files.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/**
 * Checks a database file for which no manifest has a checksum. If the newest part of its file is damaged, MVStore
 * silently goes back to an older state. This check finds that, and every damaged item. It cannot find a changed key
 * that is still in order.
 */
final class DatabaseCheck {
    /** The version of the last checkpoint, or an earlier one, in MVStore's header at the beginning of the file. */
    private static final Pattern VERSION = Pattern.compile(",version:([0-9a-f]{1,15}),");

    private DatabaseCheck() {}

    /** Reads all items. A damaged item causes a {@link RuntimeException}. */
    static void run(Path path, FileChannel file, MVStore store) throws IOException {
        if (file.size() % BlockChecksums.BLOCK_BYTES != 0) {
            throw new DamagedFileException(path, "has the wrong length");
        }
        if (store.getCurrentVersion() < versionInHeader(file)) {
            throw new DamagedFileException(path, "has lost its newest changes");
        }
        MVMap<ItemKey, EncodedItem> items = EmbeddedDatabaseSerializers.items(store);
        Cursor<ItemKey, EncodedItem> cursor = items.cursor(null);
        while (cursor.hasNext()) {
            ItemKey key = cursor.next();
            if (!cursor.getValue().equals(items.get(key))) {
                throw new DamagedFileException(path, "is damaged: its keys are not in order");
            }
        }
    }

    private static long versionInHeader(FileChannel file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BlockChecksums.BLOCK_BYTES);
        file.read(header, 0);
        Matcher version = VERSION.matcher(StandardCharsets.ISO_8859_1.decode(header.flip()));
        return version.find() ? Long.parseLong(version.group(1), 16) : 0;
    }
}
