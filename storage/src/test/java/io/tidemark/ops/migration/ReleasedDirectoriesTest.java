package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.StoreLayout;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.AllItems;
import io.tidemark.store.embedded.DataDirectoryException;
import io.tidemark.store.embedded.DirectoryContent;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the data directories that the releases have written. */
class ReleasedDirectoriesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"1,false", "1,true", "2,false", "2,true", "3,false", "3,true", "4,false", "4,true"})
    @Exhaustive
    void migratedDirectoryAnswersLikeItsReleaseAndWorkGoesOn(int layout, boolean killed) throws IOException {
        ReleasedSample sample =
                killed ? ReleasedSample.killed(layout, directory) : ReleasedSample.stopped(layout, directory);
        try (EmbeddedStore store = EmbeddedStore.openAndUpgrade(sample.data(), _ -> {})) {
            Migration migration = new MigratedSample(sample, store.objects(), store.items()).migration();
            assertThat(migration.run(Migration.Mode.UNPACED, _ -> {}).from()).isEqualTo(layout);
            assertThat(migration.layout()).isEqualTo(StoreLayout.NEWEST);
        }
        assertThat(AllItems.in(sample.data()).values()).isNotEmpty().noneMatch(Layout1Items::hasLayout1);
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            MigratedSample migrated = new MigratedSample(sample, store.objects(), store.items());
            migrated.assertAnswersLikeItsRelease();
            migrated.assertSegmentsGetLocations();
            migrated.assertWorkGoesOn();
            migrated.assertMaintenanceGoesOn();
            migrated.assertJoinsChangeNoAnswer();
        }
    }

    @Test
    void directoryOfRelease0110AnswersLikeIt() throws IOException {
        ReleasedSample sample = ReleasedSample.ofRelease("0.11.0", directory);
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            new MigratedSample(sample, store.objects(), store.items()).assertAnswersLikeItsRelease();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.5.0, false",
        "0.5.0, true",
        "0.6.0, false",
        "0.6.0, true",
        "0.7.0, false",
        "0.7.0, true",
        "0.8.0, false",
        "0.8.0, true",
        "0.9.0, false",
        "0.9.0, true",
        "0.10.0, false",
        "0.10.0, true",
        "0.11.0, false",
        "0.11.0, true"
    })
    @Exhaustive
    void directoryOfAReleaseAnswersLikeItAndWorkGoesOn(String version, boolean killed) throws IOException {
        ReleasedSample stopped = ReleasedSample.ofRelease(version, directory);
        ReleasedSample sample = killed ? stopped.killed() : stopped;
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            MigratedSample opened = new MigratedSample(sample, store.objects(), store.items());
            opened.assertAnswersLikeItsRelease();
            opened.assertWorkGoesOn();
            opened.assertMaintenanceGoesOn();
            opened.assertJoinsChangeNoAnswer();
        }
    }

    @Test
    void sampleOfLayout1HasEveryKindOfItem() throws IOException {
        Map<ItemKey, Item> items =
                AllItems.in(ReleasedSample.stopped(1, directory).data());

        assertThat(kinds(items))
                .contains("T", "X", "N due", "N purge", "N producer-ids", "N run", "N sweep")
                .contains("P H", "P B", "P S", "P I1", "P A", "P C");
        for (String attribute : List.of("once", "tx", "ab", "px", "po")) {
            assertThat(items.values())
                    .as(attribute)
                    .anyMatch(item -> item.attribute(attribute)
                            .filter(value -> !value.equals(ItemValue.Dictionary.EMPTY))
                            .isPresent());
        }
    }

    @Test
    void sampleOfLayout2HasEveryKindOfItem() throws IOException {
        assertThat(kinds(AllItems.in(ReleasedSample.stopped(2, directory).data())))
                .contains("T", "X", "D", "V", "N due", "N purge", "N producer-ids", "N run", "N sweep")
                .contains("P H", "P B", "P S", "P I1", "P A", "P C", "P Y", "P V");
    }

    @Test
    void sampleOfLayout3HasEveryKindOfItem() throws IOException {
        assertThat(kinds(AllItems.in(ReleasedSample.stopped(3, directory).data())))
                .contains("T", "X", "D", "V", "U", "L")
                .contains("N layout", "N due", "N purge", "N producer-ids", "N run", "N sweep")
                .contains("P H", "P B", "P S", "P I1", "P A", "P C", "P Y", "P V");
    }

    @Test
    void sampleOfLayout4AddsTheItemsOfTheRegistry() throws IOException {
        assertThat(AllItems.in(ReleasedSample.stopped(4, directory).data()).keySet())
                .extracting(ItemKey::partitionKey)
                .contains("R", "RS", "RG");
    }

    @Test
    void sampleOfRelease070HasItsNewAttributes() throws IOException {
        assertThat(AllItems.in(ReleasedSample.ofRelease("0.7.0", directory).data())
                        .values())
                .flatMap(item -> item.attributes().keySet())
                .contains("grown", "stopped", "narrowed");
    }

    @Test
    void sampleOfLayout3HasRunsOfSeveralBatchesInATailAndInAPage() throws IOException {
        List<BatchReference> inTails = new ArrayList<>();
        List<BatchReference> inPages = new ArrayList<>();
        AllItems.in(ReleasedSample.stopped(3, directory).data()).forEach((key, item) -> {
            if (PartitionHead.partitionOf(key).isPresent()) {
                inTails.addAll(PartitionHead.decode(key, item).tail());
            } else if (key.sortKey().startsWith("B#")) {
                inPages.addAll(BatchReferencePage.decode(key, item).references());
            }
        });

        assertThat(List.of(inTails, inPages))
                .allSatisfy(references -> assertThat(references)
                        .anyMatch(reference -> reference instanceof BatchReference.Run run && run.hasSeveralBatches()));
    }

    private static List<String> kinds(Map<ItemKey, Item> items) {
        return items.keySet().stream()
                .map(key -> {
                    String group = key.partitionKey().substring(0, 1);
                    return group.matches("[NP]") ? group + " " + key.sortKey().replaceAll("#.*", "") : group;
                })
                .distinct()
                .toList();
    }

    @Test
    void programThatOpensLayout1IsSentToTheMigrationAndChangesNothing() throws IOException {
        Path data = ReleasedSample.killed(1, directory).data();
        DirectoryContent before = DirectoryContent.of(data);

        assertThatThrownBy(() -> EmbeddedStore.open(data))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("tidemark migrate --data " + data.toRealPath());
        assertThat(DirectoryContent.of(data)).isEqualTo(before);
    }

    /** Release 0.2.0 raised the file format of each directory that it opened, but left the items as they were. */
    @Test
    void maintenanceOfUnconvertedItemsDestroysNothing() throws IOException {
        ReleasedSample sample = ReleasedSample.stopped(1, directory);
        EmbeddedStore.openAndUpgrade(sample.data(), _ -> {}).close();
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            ManualClock later = sample.clock();
            later.advance(Duration.ofDays(3));
            RuntimeEnvironment environment = new RuntimeEnvironment(later, new Random(1), _ -> {}, Runnable::run);
            TestProcess log = new TestProcess(store.objects(), store.items(), environment);

            assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                            .toString())
                    .contains("run `tidemark migrate`");

            MigratedSample migrated = new MigratedSample(sample, store.objects(), store.items());
            migrated.migration().run(Migration.Mode.UNPACED, _ -> {});
            migrated.assertAnswersLikeItsRelease();
            migrated.assertWorkGoesOn();
        }
    }

    @Test
    void programThatWritesToLayout2RaisesItsItemsButNotItsFiles() throws IOException {
        ReleasedSample sample = ReleasedSample.killed(2, directory);
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            MigratedSample opened = new MigratedSample(sample, store.objects(), store.items());
            opened.assertAnswersLikeItsRelease();
            opened.assertWorkGoesOn();
            opened.assertMaintenanceGoesOn();
        }

        assertThat(AllItems.in(sample.data())).containsEntry(StoreLayout.key(), StoreLayout.encode(5));
        assertThat(sample.data().resolve("manifest")).doesNotExist();
        try (EmbeddedStore store = EmbeddedStore.openAndUpgrade(sample.data(), _ -> {})) {
            assertThat(store.copyOfItemFiles())
                    .as("the files still had the old format")
                    .isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Exhaustive
    void copyingTheItemFilesBackUndoesTheUpgrade(int layout) throws IOException {
        ReleasedSample sample = ReleasedSample.killed(layout, directory);
        DirectoryContent before = DirectoryContent.of(sample.data());
        // The second round shows that the directory can be upgraded again.
        for (int round = 0; round < 2; round++) {
            Path copy;
            try (EmbeddedStore store = EmbeddedStore.openAndUpgrade(sample.data(), _ -> {})) {
                MigratedSample migrated = new MigratedSample(sample, store.objects(), store.items());
                migrated.migration().run(Migration.Mode.UNPACED, _ -> {});
                migrated.assertAnswersLikeItsRelease();
                copy = store.copyOfItemFiles().orElseThrow();
            }
            try (EmbeddedStore store = EmbeddedStore.openAndUpgrade(sample.data(), _ -> {})) {
                assertThat(store.copyOfItemFiles())
                        .as("a later start keeps the copy")
                        .isEmpty();
            }

            DirectoryContent.of(copy).writeTo(sample.data());

            assertThat(DirectoryContent.of(sample.data()).files()).containsAllEntriesOf(before.files());
            assertThat(sample.data().resolve("manifest")).isEmptyFile();
        }
    }
}
