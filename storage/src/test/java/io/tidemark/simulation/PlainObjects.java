package io.tidemark.simulation;

import com.github.luben.zstd.ZstdInputStream;
import io.tidemark.common.Bytes;
import io.tidemark.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Reads objects as an operator would. A search for erased data must use this, because it finds nothing in a frame. */
public final class PlainObjects {
    private PlainObjects() {}

    /** Returns the content of an object. Decompresses a compressed segment as one stream, like {@code zstd -d}. */
    public static Bytes read(ObjectStore objects, String key) {
        Bytes stored = objects.get(key, 0, Integer.MAX_VALUE).orElseThrow();
        if (!key.endsWith(".zst")) {
            return stored;
        }
        try (InputStream content = new ZstdInputStream(new ByteArrayInputStream(stored.toByteArray()))) {
            return Bytes.wrap(content.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
