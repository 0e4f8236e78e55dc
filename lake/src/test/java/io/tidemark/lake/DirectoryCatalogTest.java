package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryCatalogTest {
    private final Path folder;
    private final LakeFixture lake;

    DirectoryCatalogTest(@TempDir Path folder) {
        this.folder = folder;
        lake = new LakeFixture(folder.resolve("it's [a] table"));
        lake.create(ORDERS, 1, "price decimal(18,2)");
        lake.append(0, "{\"price\":1}");
    }

    private LakeReport run(DirectoryCatalog catalog) {
        return new Lake(lake.log.services(), catalog, lake.clock).run(() -> true);
    }

    @Test
    void replacedFilesKeepTheirModes() throws IOException {
        run(new DirectoryCatalog(lake.root));
        Path table = lake.root.resolve("orders");
        Map<String, String> modes =
                Map.of("current", "rw-------", "view.sql", "r--r-----", "metadata/version-hint.text", "rw-rw-r--");
        for (Map.Entry<String, String> file : modes.entrySet()) {
            Files.setPosixFilePermissions(
                    table.resolve(file.getKey()), PosixFilePermissions.fromString(file.getValue()));
        }
        Files.writeString(table.resolve("current.new"), "left by a crash");
        lake.declare("price decimal(18,2), id long");
        lake.append(0, "{\"id\":2}");

        assertThat(run(new DirectoryCatalog(lake.root)).failedTables()).isEmpty();

        assertThat(modes.entrySet())
                .isNotEmpty()
                .allSatisfy(file -> assertThat(Files.getPosixFilePermissions(table.resolve(file.getKey())))
                        .isEqualTo(PosixFilePermissions.fromString(file.getValue())));
    }

    @Test
    void hintsNameTheCurrentFilesAndAreRepaired() throws IOException {
        run(new DirectoryCatalog(lake.root));
        Path hint = lake.root.resolve("orders/metadata/version-hint.text");
        Path view = lake.root.resolve("orders/view.sql");
        String sql = Files.readString(view);
        assertThat(sql)
                .contains("VIEW \"orders\"", "NULL::DECIMAL(18, 2) AS \"price\"", "/it''s [[]a] table/orders/data/");

        Files.delete(view);
        Files.writeString(hint, "wrong");
        run(new DirectoryCatalog(lake.root));

        assertThat(view).hasContent(sql);
        assertThat(lake.progress(ORDERS).metadataLocation())
                .contains(hint.resolveSibling(Files.readString(hint) + ".metadata.json")
                        .toString());
    }

    @Test
    void movedDirectoryKeepsRowsThatTheLogHasDeleted() throws IOException {
        lake.run();
        lake.declare("price decimal(18,2), id long");
        lake.append(0, "{\"id\":2}");
        lake.run();
        lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 2);
        LakeFixture moved = new LakeFixture(Files.move(lake.root, folder.resolve("moved")));
        lake.append(0, "{\"id\":3}");

        assertThat(run(moved.catalog()).failedTables()).isEmpty();

        assertThat(moved.rows().stream().map(row -> row.getField("price") + " " + row.getField("id")))
                .containsExactly("1.00 null", "null 2", "null 3");
        assertThat(lake.progress(ORDERS).metadataLocation().orElseThrow()).startsWith(moved.root.toString());
        assertThat(lake.root).doesNotExist();
    }

    @Test
    @Exhaustive
    void copiedDirectoryNeverChangesTheOriginal() throws IOException {
        lake.run();
        lake.ageFiles();
        List<Path> original = lake.files("");
        LakeFixture copy = new LakeFixture(folder.resolve("copy"));
        LakeFixture.copy(lake.root, copy.root);

        for (int i = 0; i < 10; i++) {
            lake.append(0, "{}");
            run(copy.catalog());
        }

        assertThat(copy.copied()).isEqualTo(lake.expected);
        assertThat(lake.files("")).containsExactlyInAnyOrderElementsOf(original);
        assertThat(lake.rows()).hasSize(1);
    }

    @Test
    void onlyATemporaryCatalogDeletesItsFilesWhenItCloses() {
        Path metadata;
        try (DirectoryCatalog temporary = DirectoryCatalog.temporary()) {
            run(temporary);
            metadata = Path.of(lake.progress(ORDERS).metadataLocation().orElseThrow());
            assertThat(metadata).exists();
        }
        assertThat(metadata.resolve("../../..").normalize()).doesNotExist();

        try (DirectoryCatalog lasting = new DirectoryCatalog(lake.root)) {
            run(lasting);
        }
        lake.assertExact("after the close");
    }
}
