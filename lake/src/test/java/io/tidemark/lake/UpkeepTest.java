package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.store.SilencedLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class UpkeepTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    private final LakeFixture lake;
    private final Random random = new Random(1);

    UpkeepTest(@TempDir Path root) {
        lake = new LakeFixture(root);
        lake.create(ORDERS, 2, "id long, price decimal(18,2), at timestamp, text string");
    }

    /** Appends and copies one record at a time. */
    private void commit(int times, int textBytes) {
        for (int i = 0; i < times; i++) {
            byte[] text = new byte[textBytes / 2];
            random.nextBytes(text);
            String value = "{\"id\":%d,\"price\":1.5,\"at\":%d,\"text\":\"%s\"}";
            lake.append(i % 2, value.formatted(i, i, HexFormat.of().formatHex(text)));
            assertThat(lake.run().rows()).isEqualTo(1);
        }
    }

    /** No time passes, so the sweep does not help. */
    @Test
    @Exhaustive
    void manyCommitsLeaveLittleMetadataAndFewFiles() {
        int commits = Boolean.getBoolean("tidemark.thorough") ? 2_000 : 60;
        for (int done = 0; done < commits; done += 10) {
            commit(10, random.nextInt(4_000));

            long metadataBytes = lake.files("orders/metadata").stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            assertThat(metadataBytes)
                    .as("all metadata after %d commits", done + 10)
                    .isLessThan(1_000_000);
            assertThat(lake.liveFiles()).hasSizeLessThan(50);
        }
        lake.assertExact("after all merges");
        assertThat(lake.table().snapshots()).hasSizeBetween(20, 24);
    }

    @Test
    void mergeKeepsAllValuesOfFilesWithDifferentColumns() {
        Optional<Bytes> binary = Optional.of(Bytes.wrap(new byte[] {-1, 0}));
        List<RecordHeader> headers = List.of(new RecordHeader("a", binary), new RecordHeader("a", Optional.empty()));
        lake.append(ORDERS, 0, List.of(new NewRecord(5, binary, binary, headers)));
        lake.run();
        commit(4, 10);
        lake.declare("id long, price decimal(18,2), at timestamp, text string, wide decimal(38,1) /id");
        commit(4, 10);
        List<String> before = lake.rows().stream().map(LakeTest::shown).toList();

        commit(1, 10);

        assertThat(lake.liveFiles()).hasSize(1);
        assertThat(lake.rows().stream().map(LakeTest::shown)).hasSize(10).containsAll(before);
    }

    @Test
    void largeFilesAreNotMerged() {
        for (int i = 0; i < 10; i++) {
            lake.append(0, "{}");
        }

        lake.process(new Lake.Limits(1, 1_000)).run(() -> true);

        assertThat(lake.liveFiles()).hasSize(10);
    }

    @Test
    @Exhaustive
    void smallFilesWithManyRowsCountAsLarge() {
        for (int i = 0; i < 10; i++) {
            lake.append(0, Collections.nCopies(400, "{}").toArray(String[]::new));
        }

        lake.process(new Lake.Limits(1, 20_000)).run(() -> true);

        assertThat(lake.liveFiles()).hasSize(10).allMatch(file -> file.fileSizeInBytes() < 20_000);
    }

    @Test
    @Exhaustive
    void mergeEndsWithTheTimeAndTheNextRunDoesIt() {
        for (int i = 0; i < 10; i++) {
            lake.append(0, Collections.nCopies(50, "{}").toArray(String[]::new));
        }
        lake.process(new Lake.Limits(1, 1)).run(() -> true);
        Steps steps = new Steps();

        LakeReport report = lake.process(steps).run(() -> steps.writes().isEmpty());
        assertThat(report.hasMore()).isTrue();
        assertThat(lake.liveFiles()).hasSize(10);
        assertThat(lake.files("orders/data")).hasSize(10);

        lake.run();
        assertThat(lake.liveFiles()).hasSize(1);
        lake.assertExact("after the merge");
    }

    @Test
    @Exhaustive
    void tableWithDeleteFilesIsNotMergedAndKeepsThem() throws IOException {
        commit(1, 10);
        Path deletes = Files.writeString(lake.root.resolve("orders/data/deletes.parquet"), "not read");
        lake.addDeleteFile(deletes);
        lake.ageFiles();

        commit(10, 10);

        assertThat(lake.liveFiles()).hasSize(11);
        assertThat(deletes).exists();
    }

    @Test
    void sweepDeletesOnlyOldFilesThatNoSnapshotNeeds() throws IOException {
        commit(10, 10);
        List<Path> needed = lake.files(ORDERS);
        Files.writeString(lake.root.resolve("orders/data/old.parquet"), "");
        Files.writeString(lake.root.resolve("orders/metadata/old.avro"), "");
        lake.ageFiles();
        Path young = Files.writeString(lake.root.resolve("orders/data/young.parquet"), "");

        lake.run();

        assertThat(lake.files(ORDERS))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(needed.stream(), Stream.of(young)).toList());
        assertThat(lake.files("orders/data"))
                .as("ten merged files, their result, and the young one")
                .hasSize(12);
    }

    @Test
    void sweepDeletesNothingIfAManifestListIsUnreadable() throws IOException {
        commit(2, 10);
        Path orphan = Files.writeString(lake.root.resolve("orders/data/old.parquet"), "");
        Files.writeString(Path.of(lake.table().snapshots().iterator().next().manifestListLocation()), "damaged");
        lake.ageFiles();

        assertThat(lake.run().failedTables()).containsExactly(ORDERS);

        assertThat(orphan).exists();
        assertThat(lake.progress(ORDERS).error()).isPresent();
    }

    @Test
    void processSweepsOnceAnHour() {
        commit(1, 10);
        Steps steps = new Steps();
        Lake process = lake.process(steps);

        for (int i = 0; i < 13; i++) {
            process.run(() -> true);
            lake.clock.advance(Duration.ofMinutes(5));
        }

        assertThat(steps.seen)
                .as("two folders in two sweeps")
                .filteredOn(step -> step.name().equals("list"))
                .hasSize(4);
    }

    @Test
    @Exhaustive
    void damagedFileFailsTheMergeButNewRecordsAreStillCopied() throws IOException {
        commit(9, 10);
        Files.writeString(Path.of(lake.liveFiles().get(3).location()), "damaged");

        commit(2, 10);

        assertThat(lake.liveFiles()).hasSize(11);
        assertThat(lake.progress(ORDERS).error()).isPresent();
        assertThat(lake.files("orders/data")).hasSize(11);
        assertThat(lake.progress(ORDERS).nextOffsets()).containsExactly(6L, 5L);
    }
}
