package io.tidemark.store.embedded.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IdleFilesTest {
    private final IdleFiles files = new IdleFiles();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    @Test
    void fileIsGivenToOneReaderAtATime() throws IOException {
        try (UninterruptibleFile file = use("a")) {
            assertThat(files.take("a")).containsSame(file);
            assertThat(files.take("a")).isEmpty();
        }
    }

    @Test
    void fileOfADeletedObjectIsClosed() throws IOException {
        UninterruptibleFile file = use("a");

        files.deleted("a");

        assertDropped("a", file);
    }

    @Test
    void fileThatIsDeletedDuringItsReadIsNotKept() throws IOException {
        long before = files.deletions();
        UninterruptibleFile file = open("a");
        files.deleted("a");

        files.putBack("a", file, before);

        assertDropped("a", file);
    }

    @Test
    void oldestFileIsClosedAtTheLimit() throws IOException {
        UninterruptibleFile oldest = use("oldest");

        for (int i = 0; i < IdleFiles.MAX_FILES; i++) {
            use("file-" + i);
        }

        assertDropped("oldest", oldest);
    }

    @Test
    void filesAreClosedWithTheStoreAndAfterIt() throws IOException {
        UninterruptibleFile idle = use("a");

        files.close();

        assertDropped("a", idle);
        assertDropped("b", use("b"));
    }

    private UninterruptibleFile open(String key) throws IOException {
        return UninterruptibleFile.forReading(Files.writeString(directory.resolve(key), key));
    }

    private UninterruptibleFile use(String key) throws IOException {
        UninterruptibleFile file = open(key);
        files.putBack(key, file, files.deletions());
        return file;
    }

    private void assertDropped(String key, UninterruptibleFile file) {
        assertThat(files.take(key)).isEmpty();
        assertThatThrownBy(file::length).isInstanceOf(IOException.class);
    }
}
