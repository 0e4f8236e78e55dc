package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoredObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryRestoreTest {
    private static final ItemKey KEY = new ItemKey("N", "name");
    private static final List<String> FILES =
            List.of("items.mv", "items.mv.writes", "items.mv.journal", "manifest", "packed", "objects");

    @TempDir
    Path root;

    private Path create(String name) {
        Path path = root.resolve(name);
        try (EmbeddedStore store = EmbeddedStore.open(path)) {
            store.objects().putIfAbsent("data/" + name, Bytes.utf8(name));
            store.items().put(KEY, new Item(Map.of("name", ItemValue.of(name))), List.of());
        }
        return path;
    }

    private static String nameIn(ItemStore items) {
        return ((ItemValue.Text) items.get(KEY).orElseThrow().attribute("name").orElseThrow()).value();
    }

    private static void assertHas(Path path, String name) {
        try (EmbeddedStore store = EmbeddedStore.open(path)) {
            assertThat(nameIn(store.items())).isEqualTo(name);
            assertThat(store.objects().list("", "", 10))
                    .extracting(StoredObject::key)
                    .containsExactly("data/" + name);
        }
    }

    /** Returns the name in the old items that the restore has seen. */
    private static Optional<String> restore(Path data, Path backup) throws IOException {
        List<String> seen = new ArrayList<>();
        DirectoryRestore.run(
                data, backup, Clock.systemUTC(), (_, old) -> old.ifPresent(store -> seen.add(nameIn(store.items()))));
        return seen.stream().findFirst();
    }

    @Test
    void oldFilesAreKeptAndOtherFilesStay() throws IOException {
        Path data = create("old");
        Files.writeString(data.resolve("server.pem"), "x");

        Path kept = DirectoryRestore.run(data, create("backup"), Clock.systemUTC(), (_, _) -> {})
                .orElseThrow();

        assertHas(data, "backup");
        assertHas(kept, "old");
        assertThat(data.resolve("server.pem")).exists();
        assertThat(restore(data, kept)).contains("backup");
        assertHas(data, "old");
    }

    @Test
    void missingOrDamagedDirectoryHasNoOldItems() throws IOException {
        Path backup = create("backup");
        Path damaged = create("damaged");
        Files.writeString(damaged.resolve("items.mv"), "damage");

        for (Path data : List.of(root.resolve("missing"), damaged)) {
            assertThat(restore(data, backup)).isEmpty();
            assertHas(data, "backup");
        }
    }

    @Test
    void failureOrARunningServerChangesNothing() throws IOException {
        Path data = create("old");
        Path backup = create("backup");

        assertThatThrownBy(() -> DirectoryRestore.run(data, backup, Clock.systemUTC(), (_, _) -> {
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");
        try (EmbeddedStore running = EmbeddedStore.open(data)) {
            assertThatThrownBy(() -> restore(data, backup)).hasMessageContaining("already open");
            assertThat(nameIn(running.items())).isEqualTo("old");
        }
        assertThat(data.toFile().list()).noneMatch(name -> name.startsWith("re"));
    }

    @Test
    void copyThatFailsLeavesNoDraft() throws IOException {
        Path data = create("old");
        Path backup = create("backup");
        Files.createSymbolicLink(
                Files.createDirectories(backup.resolve("tables")).resolve("lost"), root.resolve("nowhere"));

        assertThatThrownBy(() -> restore(data, backup)).isInstanceOf(IOException.class);

        assertThat(data.resolve("restore-draft")).doesNotExist();
        assertHas(data, "old");
    }

    @Test
    void draftOfAKilledRestoreIsDeletedAtTheNextStartButNotByAReader() throws IOException {
        Path data = create("old");
        Path draft = Files.move(create("copy"), data.resolve("restore-draft"));
        EmbeddedStore.openReadOnly(data).close();
        assertThat(draft).exists();

        assertHas(data, "old");
        assertThat(draft).doesNotExist();

        Files.move(create("second"), draft);
        EmbeddedStore.openAndUpgrade(data, _ -> {}).close();
        assertThat(draft).doesNotExist();
    }

    @Test
    void restoreThatHasStoppedAfterAnyMoveOpensForNobodyAndIsFinishedByTheNext() throws IOException {
        Path backup = create("backup");
        for (int done = 0; done <= 2 * FILES.size() + 1; done++) {
            Path data = create("old" + done);
            Path committed = Files.move(create("copy" + done), data.resolve(DirectoryRestore.COMMITTED));
            Path old = Files.createDirectory(committed.resolve("replaced"));
            List<List<Path>> moves = new ArrayList<>();
            FILES.forEach(name -> moves.add(List.of(data.resolve(name), old.resolve(name))));
            moves.add(List.of(old, data.resolve("replaced-1")));
            FILES.forEach(name -> moves.add(List.of(committed.resolve(name), data.resolve(name))));
            for (List<Path> move : moves.subList(0, done)) {
                if (Files.exists(move.get(0))) {
                    Files.move(move.get(0), move.get(1));
                }
            }

            assertThatThrownBy(() -> EmbeddedStore.open(data)).hasMessageContaining("run `tidemark restore` again");
            assertThat(restore(data, backup)).contains("copy" + done);

            assertHas(data, "backup");
            try (Stream<Path> entries = Files.list(data)) {
                assertHas(
                        entries.filter(path -> path.toString().contains("replaced-"))
                                .sorted()
                                .findFirst()
                                .orElseThrow(),
                        "old" + done);
            }
        }
    }
}
