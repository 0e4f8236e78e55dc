package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One change of the file in which the embedded store keeps its items. The change is written to a journal first, and
 * then to the file. So a crash cannot leave it incomplete.
 *
 * <p>In the journal, each change has a type (1 byte), a position or file length (8 bytes), the number of new bytes (4
 * bytes), and the new bytes.
 */
sealed interface JournaledFileChange {
    int HEADER_BYTES = 1 + 8 + 4;
    byte WRITE = 'W';
    byte TRUNCATE = 'T';

    static Bytes encode(List<JournaledFileChange> changes) {
        int size = 0;
        for (JournaledFileChange change : changes) {
            size = Math.addExact(
                    size, Math.addExact(HEADER_BYTES, change.bytes().size()));
        }
        ByteBuffer encoded = ByteBuffer.allocate(size);
        for (JournaledFileChange change : changes) {
            encoded.put(change instanceof WriteBytes ? WRITE : TRUNCATE).putLong(change.position());
            encoded.putInt(change.bytes().size()).put(change.bytes().asByteBuffer());
        }
        return Bytes.wrap(encoded.array());
    }

    static List<JournaledFileChange> decode(ByteBuffer encoded) {
        List<JournaledFileChange> changes = new ArrayList<>();
        while (encoded.hasRemaining()) {
            boolean write = encoded.get() == WRITE;
            long position = encoded.getLong();
            byte[] bytes = new byte[encoded.getInt()];
            encoded.get(bytes);
            changes.add(write ? new WriteBytes(position, Bytes.wrap(bytes)) : new Truncate(position));
        }
        return changes;
    }

    /**
     * Returns where in the file the new bytes are written. If this change truncates the file, returns the new length of
     * the file.
     */
    long position();

    /** Returns the new bytes; empty if this change truncates the file. */
    Bytes bytes();

    void applyTo(UninterruptibleFile file) throws IOException;

    /** Returns the length that the file has after this change. */
    long lengthAfter(long lengthBefore);

    record WriteBytes(long position, Bytes bytes) implements JournaledFileChange {
        @Override
        public void applyTo(UninterruptibleFile file) throws IOException {
            file.write(position, bytes);
        }

        @Override
        public long lengthAfter(long lengthBefore) {
            return Math.max(lengthBefore, position + bytes.size());
        }

        /**
         * Copies this write's bytes into a read buffer. A write does not reach the file at once, because it goes to a
         * journal first. Readers must see the new bytes in the meantime.
         *
         * @param from the file position at which the buffer starts
         * @param target the buffer, already filled from the file; only the part that overlaps this write changes
         */
        void overlay(long from, byte[] target) {
            long first = Math.max(position, from);
            long end = Math.min(position + bytes.size(), from + target.length);
            if (first < end) {
                bytes.slice((int) (first - position), (int) (end - first))
                        .asByteBuffer()
                        .get(target, (int) (first - from), (int) (end - first));
            }
        }
    }

    record Truncate(long position) implements JournaledFileChange {
        @Override
        public Bytes bytes() {
            return Bytes.EMPTY;
        }

        @Override
        public void applyTo(UninterruptibleFile file) throws IOException {
            file.setLength(position);
        }

        @Override
        public long lengthAfter(long lengthBefore) {
            return position;
        }
    }
}
