package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A start reads few checkpoints, and decides as if it had read all. */
@Exhaustive
@Nightly
class CheckpointSummaryIT {
    private static final String LOG = "app.log";
    private static final Instant TIME = Instant.parse("2024-03-09T08:15:00Z");
    private static final long FEW_BYTES = 50_000;

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    private LoadRig rig;
    private TargetTopic topic;

    @BeforeEach
    void createTopic() {
        rig = new LoadRig(SERVER.url(), directory, 1);
        topic = TargetTopic.find(rig.api(), rig.topic()).orElseThrow();
    }

    @Test
    void checkpointsOfOtherTopicsAreNotDownloaded() throws IOException {
        rig.addCheckpoints(Collections.nCopies(5_000, "{\"topic_id\":\"" + "x".repeat(800) + "\"}"));
        append(LOG, 1, 1);

        assertThat(rig.bytesForLoad(LOG)).isLessThan(FEW_BYTES);
    }

    @Test
    void checkpointsOfAnOldFollowerCountAndAreReadOnce() throws IOException {
        checkpointEachLine(2_000);
        assertThat(rig.load(LOG).out()).contains("Wrote 0 records");
        append(LOG, 2_001, 2_001);

        assertThat(rig.bytesForLoad(LOG)).isLessThan(FEW_BYTES);
        assertThat(rig.values()).containsExactly(line(2_001));
    }

    @Test
    void runThatWritesManyCheckpointsSummarizesThemAndTheNewestSummaryIsFound() throws IOException {
        rig.age();
        append(LOG, 1, 1);
        rig.load(LOG);
        LoadCheckpoints checkpoints = checkpoints();
        ObjectNode checkpoint = LoadHistory.seenCheckpoint(LOG, TIME).put("topic_id", topic.id());

        for (int i = 0; i < 20; i++) {
            rig.addCheckpoints(Collections.nCopies(200, checkpoint.toString()));
            checkpoints.write(checkpoint);
        }

        assertThat(rig.bytesForLoad(LOG)).isLessThan(FEW_BYTES);
    }

    @Test
    void summaryOfManyFilesHasSeveralPiecesAndAllFiles() {
        LoadHistory history = new LoadHistory();
        List<String> checkpoints = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            RecordHashes hashes = new RecordHashes();
            checkpoints.add(checkpoint(history, Optional.empty(), hashes, i).replace(LOG, "app-" + i));
        }
        rig.addCheckpoints(checkpoints);
        rig.addCheckpoints(Collections.nCopies(22_000, "{}"));
        checkpoints();

        assertThat(checkpoints().history().parts()).containsExactlyElementsOf(history.parts());
        assertThat(CheckpointSummary.newest(rig.api(), topic).orElseThrow().pieces())
                .hasSizeGreaterThan(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {LOG, "app-2024%04d.log"})
    void startAfterAThousandRotationsIsSmall(String names) throws IOException {
        LoadHistory history = new LoadHistory();
        List<String> checkpoints = new ArrayList<>();
        for (int day = 0; day < 1_000; day++) {
            RecordHashes hashes = new RecordHashes();
            for (int i = 0; i < 3; i++) {
                checkpoints.add(checkpoint(history, history.part(hashes.all()).map(Part::to), hashes, 10 + 3 * day + i)
                        .replace(LOG, names.formatted(day)));
            }
        }
        rig.addCheckpoints(checkpoints);
        summarize();
        append(names.formatted(1_000), 1, 2);

        assertThat(rig.bytesForLoad(names.formatted(1_000))).isLessThan(150_000);
        assertThat(rig.values()).containsExactly(line(1), line(2));
    }

    @ParameterizedTest
    @CsvSource({"2024-03-09 08:15, --zone=UTC", "Mar  9 08:15, --year=2024"})
    void filesThatASummaryLeavesOutStillCount(String minute, String option) throws IOException {
        IntFunction<String> name = day -> "app-202403" + (10 + day) + ".log";
        for (int day = 0; day < 26; day++) {
            String time = minute + ":" + (10 + day);
            rig.append(name.apply(day), time + " a\n" + (day == 4 ? "" : time + " b\n" + time + " c\n"));
            rig.load(name.apply(day), option);
        }
        rig.pass(FirstPass.AT_REST);
        summarize();
        summarize();
        assertThat(checkpoints().history().parts()).hasSize(20);
        String laterOption = option.replace("2024", "2025");

        assertThat(rig.bytesForLoad(name.apply(0), laterOption)).isLessThan(70_000);
        rig.append("older", minute + ":11 a\n" + minute + ":11 b\n");
        assertThat(rig.load("older", option).out()).contains("Wrote 0 records");
        summarize();
        rig.overwrite(name.apply(2), minute + ":12 b\n" + minute + ":12 x\n" + minute + ":12 c\n");
        assertThat(rig.load(name.apply(2), option).err()).contains("--again");
        summarize();
        rig.rename(name.apply(3), "longer");
        rig.append("longer", minute + ":13 d\n");
        assertThat(rig.load("longer", option).out()).contains("Wrote 1 record");
        summarize();
        rig.append("grown", minute + ":14 a\n  at b\n");
        rig.load("grown", option);

        assertThat(rig.values()).hasSize(25 * 3 + 1 + 2).endsWith(minute + ":13 d", "  at b");
    }

    @Test
    void olderCopyFromTheMiddleOfAFollowedLogAddsNothing() {
        checkpointEachLine(50);
        summarize();
        append("copy", 1, 20);

        assertThat(rig.load("copy").out()).contains("Wrote 0 records");
    }

    @Test
    void branchThatARunWithAllCheckpointsBeginsCountsForARunWithASummary() throws IOException {
        checkpointEachLine(200);
        summarize();
        LoadCheckpoints early = checkpoints();
        append("branch", 1, 20);
        append("branch", 901, 902);

        assertThat(rig.load("branch").out()).contains("Wrote 2 records");
        early.readNew();

        assertThat(early.history().parts()).hasSize(201);
        assertThat(rig.bytesForLoad("branch")).isLessThan(FEW_BYTES);
        assertThat(rig.values()).containsExactly(line(901), line(902));
    }

    @Test
    void summaryThatStopsAtAnyRequestChangesNothing() {
        for (int moment = 4, status = 1; status != 0; moment++) {
            append(LOG, moment, moment);
            rig.age();
            int chosen = moment;

            status = rig.load(request -> request == chosen ? Fate.FAIL_AFTER : Fate.FORWARD, LOG)
                    .status();
            rig.load(LOG);

            assertThat(rig.values())
                    .isEqualTo(IntStream.rangeClosed(4, moment)
                            .mapToObj(CheckpointSummaryIT::line)
                            .toList());
        }
    }

    private void summarize() {
        rig.age();
        checkpoints();
    }

    /**
     * Writes the checkpoint of one part for each line, as a follower of release 0.4.0 does. The topic gets no records.
     */
    private void checkpointEachLine(int lines) {
        append(LOG, 1, lines);
        LoadHistory history = new LoadHistory();
        RecordHashes hashes = new RecordHashes();
        List<String> checkpoints = new ArrayList<>();
        for (int i = 1; i <= lines; i++) {
            checkpoints.add(checkpoint(history, history.part(hashes.all()).map(Part::to), hashes, i));
        }
        checkpoints.add(LoadHistory.finishCheckpoint(hashes.all())
                .put("topic_id", topic.id())
                .toString());
        rig.addCheckpoints(checkpoints);
    }

    private String checkpoint(LoadHistory history, Optional<Prefix> from, RecordHashes hashes, int number) {
        NewRecord record =
                new NewRecord(TIME.toEpochMilli(), Optional.empty(), Optional.of(Bytes.utf8(line(number))), List.of());
        hashes.add(new InputRecord(number, record, true));
        Part part = Part.of(
                from,
                hashes,
                LastValue.Growth.LINES,
                new Part.Producer(1, (short) number, List.of(0L), false, false, OptionalInt.empty()));
        ObjectNode checkpoint = history.beginCheckpoint(part, LOG, LoadHistory.STILL_GROWING, TIME);
        history.take(checkpoint);
        return checkpoint.put("topic_id", topic.id()).toString();
    }

    private LoadCheckpoints checkpoints() {
        return new LoadCheckpoints(rig.api(), topic);
    }

    private void append(String name, int first, int last) {
        IntStream.rangeClosed(first, last).forEach(number -> rig.append(name, line(number) + "\n"));
    }

    private static String line(int number) {
        return TIME + " line " + number;
    }
}
