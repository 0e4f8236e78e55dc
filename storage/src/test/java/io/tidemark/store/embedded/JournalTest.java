package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    private static final int SECTOR = 512;
    private static final int MAX_BYTES = 2 * SECTOR;

    @TempDir
    Path directory;

    @Test
    void smallAppendsRarelyResizeTheJournalFile() throws IOException {
        Path file = directory.resolve("journal");
        Set<Long> lengths = new HashSet<>();
        List<String> written = new ArrayList<>();
        for (int start = 0; start < 2; start++) {
            try (Journal journal = new Journal(new UninterruptibleFile(file), Journal.MAX_BYTES)) {
                assertThat(readAll(journal)).isEqualTo(written);
                for (int i = 0; i < 100; i++) {
                    String entry = start + " " + i + "x".repeat(1_000);
                    append(journal, entry);
                    written.add(entry);
                    lengths.add(file.toFile().length());
                }
            }
        }

        assertThat(lengths).hasSize(4);
        assertThat(reopen(file)).isEqualTo(written);
    }

    @Test
    void reopenedJournalReturnsOldAndNewEntriesInOrder() throws IOException {
        Path file = directory.resolve("journal");
        try (Journal journal = new Journal(new UninterruptibleFile(file), MAX_BYTES)) {
            append(journal, "a");
            append(journal, "b");
        }
        try (Journal journal = new Journal(new UninterruptibleFile(file), MAX_BYTES)) {
            assertThat(readAll(journal)).containsExactly("a", "b");
            append(journal, "c");
        }
        assertThat(reopen(file)).containsExactly("a", "b", "c");
    }

    @Test
    void journalEntryWhoseSyncFailedIsReplacedByTheNextEntry() throws IOException {
        Path file = directory.resolve("journal");
        try (Journal journal = new Journal(new UninterruptibleFile(file), MAX_BYTES)) {
            journal.write(Bytes.utf8("the sync of this entry has failed"));
            append(journal, "next");
        }
        assertThat(reopen(file)).containsExactly("next");
    }

    @Test
    void clearedJournalReturnsOnlyNewEntries() throws IOException {
        Path file = directory.resolve("journal");
        try (Journal journal = new Journal(new UninterruptibleFile(file), MAX_BYTES)) {
            append(journal, "old");
            append(journal, "old");
            journal.clear();
            assertThat(reopen(file)).isEmpty();
        }
        try (Journal journal = new Journal(new UninterruptibleFile(file), MAX_BYTES)) {
            append(journal, "old");
            append(journal, "old");
            journal.clear();
            append(journal, "new");
        }
        assertThat(reopen(file)).containsExactly("new");
    }

    @Test
    void entryWrittenAfterAFailedJournalClearSurvivesARestart() throws IOException {
        Path file = directory.resolve("journal");
        AtomicBoolean isBroken = new AtomicBoolean();
        try (Journal journal = new Journal(new WithFailingSync(file, isBroken), MAX_BYTES)) {
            append(journal, "old");
            isBroken.set(true);
            assertThatThrownBy(journal::clear).hasMessage("broken");
            assertThatThrownBy(() -> journal.write(Bytes.utf8("new"))).hasMessage("broken");
            isBroken.set(false);
            append(journal, "new");
        }
        assertThat(reopen(file)).containsExactly("new");
    }

    /**
     * A cleared journal (a write-ahead log) is overwritten from its beginning. Here the power fails during that write,
     * and the first sector is not overwritten. That sector held an old entry, which must not come back after a restart.
     */
    @Test
    void powerLossDuringOverwriteDoesNotRestoreClearedEntries() throws IOException {
        Path file = directory.resolve("journal");
        try (Journal journal = new Journal(new WithoutFirstSector(file), MAX_BYTES)) {
            append(journal, "old");
            append(journal, "x".repeat(SECTOR));
            journal.clear();
            assertThatThrownBy(() -> journal.write(Bytes.utf8("y".repeat(MAX_BYTES))))
                    .hasMessage("power loss");
        }
        assertThat(reopen(file)).isEmpty();
    }

    private static void append(Journal journal, String content) throws IOException {
        journal.write(Bytes.utf8(content));
        journal.sync();
    }

    private static List<String> reopen(Path file) throws IOException {
        try (Journal journal = new Journal(new UninterruptibleFile(file), MAX_BYTES)) {
            return readAll(journal);
        }
    }

    private static List<String> readAll(Journal journal) throws IOException {
        List<String> contents = new ArrayList<>();
        journal.readAll(entry -> contents.add(Bytes.copyOf(entry).utf8()));
        return contents;
    }

    private static final class WithFailingSync extends UninterruptibleFile {
        private final AtomicBoolean isBroken;

        private WithFailingSync(Path path, AtomicBoolean isBroken) throws IOException {
            super(path);
            this.isBroken = isBroken;
        }

        @Override
        public void sync() throws IOException {
            if (isBroken.get()) {
                throw new IOException("broken");
            }
            super.sync();
        }
    }

    /**
     * Journal file that simulates a power loss during a large write. Everything is written except the first sector,
     * which keeps its old content.
     */
    private static final class WithoutFirstSector extends UninterruptibleFile {
        private WithoutFirstSector(Path path) throws IOException {
            super(path);
        }

        @Override
        public synchronized void write(long position, Bytes bytes) throws IOException {
            if (bytes.size() <= MAX_BYTES) {
                super.write(position, bytes);
                return;
            }
            super.write(position + SECTOR, bytes.slice(SECTOR, bytes.size() - SECTOR));
            throw new IOException("power loss");
        }
    }
}
