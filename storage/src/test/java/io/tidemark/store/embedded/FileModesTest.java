package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import io.tidemark.store.embedded.objects.DiskObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileModesTest {
    @TempDir
    Path root;

    @Test
    void newDirectoryIsOnlyForItsOwner() throws IOException {
        EmbeddedStore.open(root.resolve("parent/data")).close();

        assertThat(mode("parent/data")).isEqualTo("rwx------");
    }

    @Test
    void emptyDirectoryIsOnlyForItsOwnerButOneWithDataKeepsItsMode() throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        chmod("data", "rwxr-xr-x");
        EmbeddedStore.open(data).close();
        assertThat(mode("data")).isEqualTo("rwx------");

        chmod("data", "rwxr-x---");
        EmbeddedStore.open(data).close();

        assertThat(mode("data")).isEqualTo("rwxr-x---");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-------", "rw-r-----", "rw-rw-rw-"})
    void allFilesHaveTheirModeAfterRewritesAndARestart(String mode) throws IOException {
        try (EmbeddedStore store = EmbeddedStore.open(root)) {
            pack(store, "a", "b", "c", "d");
            for (String name : DirectoryContent.of(root).files().keySet()) {
                chmod(name, mode);
            }
            store.objects().delete(List.of("a"));
            store.items().eraseDeleted();
            store.objects().delete(List.of("b", "c"));
            store.objects().putIfAbsent("large", Bytes.wrap(new byte[2 << 20]));
        }
        EmbeddedStore.open(root).close();

        assertThat(DirectoryContent.of(root).files().keySet())
                .contains(ItemFiles.DATABASE, ItemFiles.WRITES, Manifest.FILE_NAME, "packed/3", "objects/large")
                .allSatisfy(name -> assertThat(mode(name)).as(name).isEqualTo(mode));
    }

    @Test
    void objectsOfAPrivateFileMakeTheFilePrivateThatTheyMoveTo() throws IOException {
        try (EmbeddedStore store = EmbeddedStore.open(root)) {
            pack(store, "a", "b", "c");
        }
        Files.createFile(root.resolve("packed/2"));
        chmod("packed/1", "rw-------");
        chmod("packed/2", "rw-r--r--");

        try (EmbeddedStore store = EmbeddedStore.open(root)) {
            store.objects().delete(List.of("a"));
            store.items().eraseDeleted();
        }

        assertThat(root.resolve("packed/1")).doesNotExist();
        assertThat(mode("packed/2")).isEqualTo("rw-------");
    }

    @Test
    void draftIsPrivateAndGetsAModeThatWasSetDuringTheCopy() throws IOException {
        List<String> modesOfDraft = new ArrayList<>();
        FileOpener opener = path -> new UninterruptibleFile(path) {
            @Override
            public synchronized void write(long position, Bytes bytes) throws IOException {
                super.write(position, bytes);
                if (Files.exists(root.resolve(ItemFiles.DRAFT))) {
                    modesOfDraft.add(mode(ItemFiles.DRAFT));
                    chmod(ItemFiles.DATABASE, "rw-r-----");
                }
            }
        };
        try (Manifest manifest = Manifest.read(root, opener)) {
            ItemFiles files = ItemFiles.read(root, manifest, opener, 1 << 20);
            files.startWriting(ItemFiles.FORMAT);
            try (EmbeddedItemStore items = EmbeddedItemStore.in(files, () -> {})) {
                items.eraseDeleted();
            }
        }

        assertThat(modesOfDraft).startsWith("rw-------").isSubsetOf("rw-------", "rw-r-----");
        assertThat(mode(ItemFiles.DATABASE)).isEqualTo("rw-r-----");
    }

    private static void pack(EmbeddedStore store, String... keys) {
        for (String key : keys) {
            store.objects().putIfAbsent(key, Bytes.utf8(key));
        }
        ((DiskObjectStore) store.objects()).sync();
    }

    private void chmod(String name, String mode) throws IOException {
        Files.setPosixFilePermissions(root.resolve(name), PosixFilePermissions.fromString(mode));
    }

    private String mode(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name)));
    }
}
