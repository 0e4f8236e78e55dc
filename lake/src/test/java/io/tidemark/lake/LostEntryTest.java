package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins with a table that has two rows which the log no longer has. */
@Exhaustive
class LostEntryTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private final LakeFixture lake;

    LostEntryTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        lake.append(0, "a", "b");
        lake.run();
        lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 2);
    }

    private void loseEntry() throws IOException {
        Files.delete(lake.root.resolve("orders/current"));
        lake.ageFiles();
    }

    @Test
    void lastKnownMetadataIsRegisteredAgain() throws IOException {
        loseEntry();
        lake.append(0, "c");

        assertThat(lake.run().failedTables()).isEmpty();

        lake.assertExact("after the loss");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NAME\n", " NAME\r\n", "", "\n"})
    @Nightly
    void entryThatIsEmptyOrHasALineEndKeepsAllRows(String text) throws IOException {
        Path entry = lake.root.resolve("orders/current");
        Files.writeString(entry, text.replace("NAME", Files.readString(entry)));
        lake.append(0, "c");

        assertThat(lake.run().failedTables()).isEmpty();

        lake.assertExact("after the edit");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Nightly
    void pausedTableAndTableOfADeletedTopicAreRegisteredAgain(boolean isDeleted) throws IOException {
        lake.set(TopicConfig.TABLE_ENABLE, "false");
        if (isDeleted) {
            value(lake.log.topics().delete(new TopicName(ORDERS)));
        }
        loseEntry();

        lake.run();

        lake.assertExact("without a job");
    }

    @Test
    @Nightly
    void commitsAfterTheLastReportAreKept() throws IOException {
        for (int i = 1; i <= 8; i++) {
            lake.table().updateProperties().set("commits", Integer.toString(i)).commit();
        }
        Files.writeString(lake.root.resolve("orders/metadata/00099-torn.metadata.json"), "{");
        Files.writeString(lake.root.resolve("orders/metadata/00099-empty.metadata.json"), "");
        loseEntry();

        assertThat(lake.run().failedTables()).isEmpty();

        assertThat(lake.table().properties()).containsEntry("commits", "8");
    }

    @Test
    @Nightly
    void laterCommitWithAMissingFileIsNotRegistered() throws IOException {
        lake.table()
                .newAppend()
                .appendFile(DataFiles.builder(PartitionSpec.unpartitioned())
                        .copy(lake.liveFiles().get(0))
                        .withPath(lake.root + "/orders/data/swept.parquet")
                        .build())
                .commit();
        loseEntry();

        lake.run();

        lake.assertExact("with the reported metadata");
    }

    @Test
    @Nightly
    void folderWithoutTheKnownMetadataStopsTheTableAndKeepsItsFiles() throws IOException {
        Files.delete(Path.of(lake.progress(ORDERS).metadataLocation().orElseThrow()));
        loseEntry();
        List<Path> files = lake.files(ORDERS);

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("has files", "Register");
        assertThat(lake.files(ORDERS)).containsExactlyInAnyOrderElementsOf(files);
    }

    @Test
    @Nightly
    void entryWithOlderMetadataStopsTheTableUntilItIsDeleted() throws IOException {
        Path entry = lake.root.resolve("orders/current");
        String older = Files.readString(entry);
        lake.append(0, "c");
        lake.run();
        lake.world.deleteBefore(LakeFixture.partition(ORDERS, 0), 3);
        Files.writeString(entry, older);
        lake.ageFiles();

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        loseEntry();
        lake.run();
        lake.assertExact("with the newest metadata");
    }

    @Test
    @Nightly
    void newTableIsNotCreatedOverAFolderWithFiles() throws IOException {
        Path file = Files.writeString(
                Files.createDirectories(lake.root.resolve("other/data")).resolve("a.parquet"), "");
        lake.create("other", 1, "");

        assertThat(lake.run().failedTables()).containsExactly("other");

        assertThat(lake.files("other")).containsExactly(file);
    }

    @Test
    @Nightly
    void fileThatIsOlderThanItsTableIsNotSwept() throws IOException {
        Path older = Files.writeString(lake.root.resolve("orders/data/older.parquet"), "");
        Path orphan = Files.writeString(lake.root.resolve("orders/data/orphan.parquet"), "");
        lake.ageFiles();
        Files.setLastModifiedTime(older, FileTime.from(lake.world.now().minus(Duration.ofMinutes(2))));

        lake.run();

        assertThat(older).exists();
        assertThat(orphan).doesNotExist();
    }

    @Test
    @Nightly
    void tableThatAnEarlierReleaseCreatedOverAnotherSweepsNothing() throws IOException {
        Table first = lake.table();
        TableMetadata second =
                TableMetadata.newTableMetadata(first.schema(), first.spec(), first.location(), first.properties());
        loseEntry();
        List<Path> files = lake.files(ORDERS);
        lake.catalog().open(ORDERS).commit(null, second);

        lake.run();

        assertThat(lake.files(ORDERS)).containsAll(files);
        assertThat(lake.progress(ORDERS).error().orElseThrow()).contains("also contains another table");
    }

    @Test
    @Nightly
    void entryThatADropHasRemovedIsNotRegisteredAgain() {
        AtomicBoolean isDropped = new AtomicBoolean();

        lake.process(Lake.Limits.DEFAULT).run(() -> {
            if (!isDropped.getAndSet(true)) {
                lake.drop(ORDERS);
                lake.catalog().remove(ORDERS, "");
            }
            return true;
        });

        assertThat(lake.exists()).isFalse();
    }
}
