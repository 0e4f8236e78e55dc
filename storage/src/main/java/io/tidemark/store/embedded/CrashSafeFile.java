package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.FileModes;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
 * <p>The {@link Manifest} gets the checksum of the new content after the journal, and before the file changes. So after
 * a crash, it matches the file with some or all of the journal's entries.
 *
 * <p>During an fsync, other threads can read without waiting, but must not write.
 */
final class CrashSafeFile extends FileBaseDefault {
    private final UninterruptibleFile file;
    private final Journal journal;
    private final Manifest manifest;
    private final BlockChecksums checksums = new BlockChecksums();

    /** Changes buffered until the next fsync. Access only in {@code synchronized} code. */
    private List<JournaledFileChange> pending = new ArrayList<>();

    private long length;

    /** Number of pending changes that are already in the journal. */
    private int journaled;

    /** Whether the manifest's checksum has matched the file, with the journal entries that were read so far. */
    private boolean isVerified;

    /** A draft is deleted after a crash. So it leaves the journal and the manifest to the file that it will replace. */
    private boolean isDraft;

    private CrashSafeFile(UninterruptibleFile file, Journal journal, Manifest manifest) {
        this.file = file;
        this.journal = journal;
        this.manifest = manifest;
    }

    /**
     * Opens the file, and replays its journal in memory. Changes no file.
     *
     * @throws DamagedFileException if the content is not what was written
     */
    static CrashSafeFile open(Path path, Path journalPath, Manifest manifest, FileOpener opener) throws IOException {
        CrashSafeFile opened = new CrashSafeFile(
                opener.open(path), new Journal(opener.open(journalPath), Journal.MAX_BYTES), manifest);
        try {
            opened.replay();
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Begins a new file, which can {@linkplain #takeOver take over} the journal and the manifest from another one. */
    static CrashSafeFile draft(Path path, Path journalPath, Manifest manifest, FileOpener opener) throws IOException {
        CrashSafeFile draft = new CrashSafeFile(
                opener.open(path), new Journal(opener.open(journalPath), Journal.MAX_BYTES), manifest);
        draft.isDraft = true;
        return draft;
    }

    /**
     * Gives this draft the name of another file. The draft must have no pending changes, and the other file must not
     * {@linkplain #needsJournal need the journal}. Until the next {@link #force}, the manifest has no checksum, so a start
     * after a crash accepts either file.
     */
    void takeOver(Path path) throws IOException {
        FileModes.copy(file.path(), path);
        journal.erase();
        manifest.remove(ItemFiles.DATABASE);
        Files.move(file.path(), path, StandardCopyOption.ATOMIC_MOVE);
        isDraft = false;
    }

    boolean needsJournal() {
        return journaled > 0;
    }

    private synchronized void replay() throws IOException {
        length = file.length();
        verify();
        journal.readAll(entry -> {
            JournaledFileChange.decode(entry).forEach(this::change);
            verify();
        });
        journaled = pending.size();
        if (manifest.get(ItemFiles.DATABASE).isEmpty()) {
            journal.checkNoEntryFollows();
        } else if (!isVerified) {
            throw new DamagedFileException(
                    file.path(),
                    "is damaged: its checksum is wrong. After a crash, the cause can also be a damaged or missing "
                            + ItemFiles.DATABASE_JOURNAL);
        }
    }

    private void verify() throws IOException {
        Optional<Long> expected = manifest.get(ItemFiles.DATABASE);
        isVerified = isVerified || (expected.isPresent() && expected.get() == checksum());
    }

    private synchronized long checksum() throws IOException {
        return checksums.of(this);
    }

    /** Creates the file and its journal if they do not exist. */
    void create() throws IOException {
        file.create();
        journal.create();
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
            } else if (change.position() < position + count) {
                Arrays.fill(bytes, (int) Math.max(0, change.position() - position), count, (byte) 0);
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
        if (isDraft) {
            // Summing up the new blocks now keeps the takeover short.
            checksum();
            apply(group);
            file.sync();
            synchronized (this) {
                pending = new ArrayList<>();
            }
            return;
        }
        if (group.isEmpty() && manifest.get(ItemFiles.DATABASE).isPresent()) {
            return;
        }
        if (group.size() > journaled) {
            try {
                journal.write(JournaledFileChange.encode(group));
            } catch (IOException e) {
                // Half an entry would keep the last free bytes of the disk.
                journal.freeSpace();
                throw e;
            }
            journal.sync();
            journaled = group.size();
        }
        manifest.set(ItemFiles.DATABASE, checksum());
        apply(group);
        file.sync();
        journal.clear();
        journaled = 0;
        synchronized (this) {
            pending = new ArrayList<>();
        }
        // An older release truncates this journal before it refuses the directory. So leave it nothing to change.
        journal.freeSpace();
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
        long newLength = change.lengthAfter(length);
        long changedTo =
                newLength == length ? change.position() + change.bytes().size() : Math.max(length, newLength);
        checksums.changed(Math.min(change.position(), length), changedTo);
        length = newLength;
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
