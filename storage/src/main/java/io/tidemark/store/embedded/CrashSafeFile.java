package io.tidemark.store.embedded;

import io.tidemark.record.Bytes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.util.ArrayList;
import java.util.List;
import org.h2.store.fs.FileBaseDefault;

/**
 * Database file for H2's MVStore, with an atomic fsync: {@link #force} stores all buffered changes or none.
 *
 * <p>With a plain file, a power failure could lose only the middle of an MVStore commit. MVStore would treat that
 * damaged commit as complete.
 *
 * <p>So this class writes all changes to a {@link Journal} first, and then to the file. After a crash, it replays the
 * journal. If an fsync fails on a full disk, the changes stay in memory, and the next fsync tries again.
 *
 * <p>During an fsync, other threads can read without waiting, but must not write.
 */
final class CrashSafeFile extends FileBaseDefault {
    private final UninterruptibleFile file;
    private final Journal journal;

    /** Changes buffered until the next fsync. Access only in {@code synchronized} code. */
    private List<JournaledFileChange> pending = new ArrayList<>();

    private long length;

    /** Number of pending changes that are already in the journal. */
    private int journaled;

    CrashSafeFile(UninterruptibleFile file, Journal journal) throws IOException {
        this.file = file;
        this.journal = journal;
        journal.readAll(entry -> apply(JournaledFileChange.decode(entry)));
        if (!journal.isEmpty()) {
            file.sync();
            journal.clear();
        }
        this.length = file.length();
    }

    @Override
    public synchronized long size() {
        return length;
    }

    @Override
    public synchronized int read(ByteBuffer target, long position) throws IOException {
        int count = (int) Math.min(target.remaining(), length - position);
        if (count <= 0) {
            return -1;
        }
        byte[] bytes = new byte[count];
        file.read(position, bytes);
        for (JournaledFileChange change : pending) {
            if (change instanceof JournaledFileChange.WriteBytes write) {
                write.overlay(position, bytes);
            }
        }
        target.put(bytes);
        return count;
    }

    @Override
    public synchronized int write(ByteBuffer source, long position) {
        Bytes bytes = Bytes.copyOf(source);
        source.position(source.limit());
        change(new JournaledFileChange.WriteBytes(position, bytes));
        return bytes.size();
    }

    @Override
    protected synchronized void implTruncate(long size) {
        if (size < length) {
            change(new JournaledFileChange.Truncate(size));
        }
    }

    /**
     * Writes the pending changes to disk and fsyncs them. No other thread may write during this call, because its
     * changes would be lost.
     */
    @Override
    public void force(boolean metaData) throws IOException {
        List<JournaledFileChange> group;
        synchronized (this) {
            group = List.copyOf(pending);
        }
        if (group.isEmpty()) {
            return;
        }
        if (group.size() > journaled) {
            journal.write(JournaledFileChange.encode(group));
            journal.sync();
            journaled = group.size();
        }
        apply(group);
        file.sync();
        journal.clear();
        journaled = 0;
        synchronized (this) {
            pending = new ArrayList<>();
        }
    }

    private void apply(List<JournaledFileChange> changes) throws IOException {
        for (JournaledFileChange change : changes) {
            change.applyTo(file);
        }
    }

    @Override
    protected synchronized void implCloseChannel() throws IOException {
        try (file;
                journal) {
            pending = new ArrayList<>();
        }
    }

    /**
     * Returns a lock that does nothing. MVStore wants to lock its file, but {@link DataDirectoryLock} has already
     * locked the whole directory.
     */
    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
        return new NoLock(this);
    }

    private void change(JournaledFileChange change) {
        pending.add(change);
        length = change.lengthAfter(length);
    }

    private static final class NoLock extends FileLock {
        private NoLock(FileChannel channel) {
            super(channel, 0, Long.MAX_VALUE, false);
        }

        @Override
        public boolean isValid() {
            return true;
        }

        @Override
        public void release() {}
    }
}
