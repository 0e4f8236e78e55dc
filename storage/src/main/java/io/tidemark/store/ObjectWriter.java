package io.tidemark.store;

import io.tidemark.common.Bytes;

/**
 * Writes one object in parts, like an S3 multipart upload. Closing the writer without {@link #commitIfAbsent} creates
 * no object. Not thread-safe.
 */
public interface ObjectWriter extends AutoCloseable {

    /** Adds bytes to the end of the object. The writer may keep them in memory until the object is created. */
    void append(Bytes part);

    /**
     * Creates the object from all parts, if no object with this key exists. After this call, readers see the object,
     * and it survives a crash.
     *
     * @return true if this call has created the object; false if another object with this key exists
     */
    boolean commitIfAbsent();

    @Override
    void close();
}
