package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.layout.StoreLayout;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.embedded.DirectoryContent;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code migrate} and {@code audit} on the directories of the releases. */
class MigrateCommandTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void migrationKeepsACopyAndHasNothingToDoTheSecondTime(int layout) throws IOException {
        Path data = ReleasedSample.killed(layout, directory).data().toRealPath();

        CommandResult first = run("migrate", data);

        assertThat(first.status()).isZero();
        assertThat(first.out())
                .contains("Copied the item files to " + data.resolve("before-upgrade"))
                .contains("Migrated from layout " + layout + " to layout 5");
        assertThat(first.err().contains("items so far")).isEqualTo(layout == 1);
        assertThat(run("migrate", data).out())
                .isEqualTo("The data has layout 5, the newest. There is nothing to do.\n");
        // The samples age, and an old sweep would be a finding of its own.
        assertThat(CommandResult.of("audit", "--data", data.toString(), "--deep", "--topic", "payments")
                        .status())
                .isZero();
    }

    @Test
    void directoryOfLayout3IsRaisedWithoutConvertingAnItem() throws IOException {
        Path data = ReleasedSample.killed(3, directory).data();

        assertThat(run("migrate", data))
                .isEqualTo(new CommandResult(0, "Migrated from layout 3 to layout 5, and converted 0 items.\n", ""));
        assertThat(data.resolve("before-upgrade")).doesNotExist();
        assertThat(CommandResult.of("audit", "--data", data.toString(), "--deep", "--topic", "visits")
                        .status())
                .isZero();
    }

    @Test
    void serverRaisesADirectoryOfLayout3() throws IOException, StartupException {
        Path data = ReleasedSample.killed(3, directory).data();

        ItemAndObjectStores.open(new StorageBackend.Directory(data), ProductionRuntimeEnvironment.create())
                .close();

        assertThat(CommandResult.of("migrate", "--data", data.toString(), "--dry-run")
                        .out())
                .startsWith("The data has layout 5");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void dryRunAndAuditWriteNoByte(int layout) throws IOException {
        Path data = ReleasedSample.killed(layout, directory).data();
        DirectoryContent before = DirectoryContent.of(data);

        CommandResult dryRun = CommandResult.of("migrate", "--data", data.toString(), "--dry-run");
        CommandResult audit = CommandResult.of("audit", "--data", data.toString(), "--deep", "--topic", "payments");

        assertThat(dryRun.status()).isZero();
        assertThat(dryRun.out()).startsWith("Would migrate from layout " + layout + " to layout 5");
        assertThat(audit.status()).isEqualTo(layout == 1 ? 2 : 0);
        assertThat(audit.err().contains("run `tidemark migrate`")).isEqualTo(layout == 1);
        assertThat(DirectoryContent.of(data)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"migrate", "audit"})
    void newerLayoutIsRefusedUntouched(String command) throws IOException {
        DirectoryContent killed;
        try (EmbeddedStore store = EmbeddedStore.open(directory.resolve("newer"))) {
            store.items().put(StoreLayout.key(), StoreLayout.encode(StoreLayout.NEWEST + 1), List.of());
            killed = DirectoryContent.of(directory.resolve("newer"));
        }
        Path data = killed.writeTo(directory.resolve("killed"));

        CommandResult result = run(command, data);

        assertThat(result.status()).isNotZero();
        assertThat(result.err()).contains("layout version 6").contains("Run the release that wrote it");
        assertThat(DirectoryContent.of(data)).isEqualTo(killed);
    }

    /** An empty table or directory has a layout too, which says nothing about the log that the user meant. */
    @Test
    void logWithoutTopicsGetsAWarning() throws IOException {
        Path data = directory.resolve("blank");
        EmbeddedStore.open(data).close();

        CommandResult dryRun = CommandResult.of("migrate", "--data", data.toString(), "--dry-run");

        assertThat(dryRun.status()).isZero();
        assertThat(dryRun.err()).contains("warning: this log has no topics");
        assertThat(run("migrate", data).err()).contains("warning: this log has no topics");
    }

    @Test
    void missingDirectoryIsNotCreated() {
        Path missing = directory.resolve("missing");

        assertThat(run("migrate", missing))
                .isEqualTo(new CommandResult(
                        1, "", "tidemark: not migrated: there is no data directory " + missing + "\n"));
        assertThat(missing).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"items.mv", "manifest", "packed/1"})
    void auditNamesADamagedFile(String name) throws IOException {
        Path data = ReleasedSample.stopped(2, directory).data().toRealPath();
        run("migrate", data);
        DirectoryContent.of(data).withFlippedBit(name, 100, 0).writeTo(data);

        CommandResult audit = run("audit", data);

        assertThat(audit.status()).isEqualTo(1);
        assertThat(audit.out()).contains(data.resolve(name) + " is damaged");
    }

    private static CommandResult run(String command, Path data) {
        return CommandResult.of(command, "--data", data.toString());
    }
}
