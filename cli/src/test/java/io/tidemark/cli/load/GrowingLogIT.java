package io.tidemark.cli.load;

import static io.tidemark.store.SeededTestRunner.CALL_STEP;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests loads of files that grow, are rotated, or resemble loaded ones. */
@Exhaustive
class GrowingLogIT {
    private static final String LOG = "app.log";
    private static final String TIME = "2024-03-09 08:15:00 ";

    /** What release 0.3.0 records for the lines 1 to 3, read in UTC. */
    private static final String OLD_HASH = "2b7017605090b3d60fba8f177f0787d50e0b0ce79cd676b865f0a715c389330b";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    private LoadRig rig;

    @BeforeEach
    void createTopic() {
        rig = new LoadRig(SERVER.url(), directory, 1);
    }

    @Test
    void renamedAndPackedLogIsContinued() {
        rig.append(LOG, text(1, 3));
        rig.load(LOG);
        rig.append(LOG, text(4, 5));
        rig.rename(LOG, "other");
        rig.gzip("other");

        assertThat(rig.load("other.gz").out()).contains("Wrote 2 records", "Already loaded: 3 records.");
        assertThat(rig.values()).isEqualTo(lines(1, 5));
    }

    @Test
    @Nightly
    void logThatGrowsAtEachRequestGetsTheCheckedRecords() {
        rig.append(LOG, text(1, 50));

        CommandResult first = rig.load(
                request -> {
                    rig.append(LOG, text(50 + request, 50 + request));
                    return Fate.FORWARD;
                },
                LOG);

        assertThat(first.err()).isEmpty();
        assertThat(first.out()).contains("log, " + rig.values().size() + " records");
        rig.load(LOG);
        assertThat(rig.values())
                .hasSizeGreaterThan(60)
                .isEqualTo(lines(1, rig.values().size()));
    }

    @Test
    @Nightly
    void logThatIsOverwrittenBetweenThePassesWritesNothingUnchecked() {
        for (int moment = 6; moment < 12; moment++) {
            createTopic();
            rig.append(LOG, text(1, 3));
            int chosen = moment;

            CommandResult result = rig.load(
                    at(chosen, () -> {
                        rig.copy(LOG, "app.log.1");
                        rig.overwrite(LOG, text(4, 6));
                    }),
                    LOG);

            assertThat(rig.values()).isIn(List.of(), lines(1, 3));
            assertThat(result.status()).isEqualTo(rig.values().isEmpty() ? 1 : 0);
            assertThat(rig.load("app.log.1", LOG).err()).isEmpty();
            assertThat(rig.values()).isEqualTo(lines(1, 6));
        }
    }

    @Test
    @Nightly
    void halfLineOfAGrownLogWaitsForItsEnd() {
        rig.append(LOG, text(1, 1));
        rig.load(LOG);
        rig.append(LOG, text(2, 2) + TIME + "li");

        assertThat(rig.load(LOG).err()).contains("the last line has no line ending yet");
        assertThat(rig.load(LOG).out()).contains("Wrote 0 records");
        rig.append(LOG, "ne 3\n");
        rig.load(LOG);
        assertThat(rig.values()).isEqualTo(lines(1, 3));
    }

    @Test
    @Nightly
    void lastLineThatNeverGetsItsEndIsWrittenAfterAMinute() {
        rig.append(LOG, text(1, 1));
        rig.load(LOG);
        rig.append(LOG, text(2, 2).strip());
        rig.load(LOG);

        rig.pass(Duration.ofMinutes(1));
        rig.load(LOG);
        rig.append(LOG, "\n" + text(3, 3));
        rig.load(LOG);

        assertThat(rig.values()).isEqualTo(lines(1, 3));
    }

    @Test
    @Nightly
    void halfLineInUtf16WaitsForItsEnd() {
        rig.append(LOG, ("\uFEFF" + text(1, 1)).getBytes(UTF_16LE));
        rig.load(LOG);
        rig.append(LOG, (text(2, 2) + TIME + "\u010a").getBytes(UTF_16LE));

        rig.load(LOG);

        assertThat(rig.values()).isEqualTo(lines(1, 2));
    }

    @Test
    @Nightly
    void firstLoadThatIsCutAtAnyByteLosesNothingAndRepeatsNoLine() {
        String whole = text(1, 1) + "  at here\n" + text(2, 2);
        for (int cut = TIME.length(); cut < whole.length(); cut += CALL_STEP) {
            createTopic();
            rig.append(LOG, whole.substring(0, cut));
            assertThat(rig.load(LOG).status()).isZero();
            rig.append(LOG, whole.substring(cut));
            assertThat(rig.load(LOG).status()).isZero();

            String stored = String.join("", rig.values());
            assertThat(stored.replaceAll("\\s", "")).as("cut at %d", cut).isEqualTo(whole.replaceAll("\\s", ""));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2024-", "2024-03-09T11:15:03"})
    @Nightly
    void firstLoadLeavesOutALineThatEndsInsideItsTime(String half) {
        String line = "2024-03-09T11:15:03+03:00 b";
        rig.append(LOG, "2024-03-09T11:15:02+03:00 a\n" + half);

        assertThat(rig.load(LOG).err()).contains("the last line has no line ending yet");
        rig.append(LOG, line.substring(half.length()) + "\n");
        rig.load(LOG);
        assertThat(rig.values()).containsExactly("2024-03-09T11:15:02+03:00 a", line);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux lists the open files of processes")
    @Nightly
    void halfLineWaitsAsLongAsItsWriterHasTheFileOpen() throws IOException {
        rig.append(LOG, text(1, 1) + TIME + "li");
        rig.pass(Duration.ofHours(1));

        try (OutputStream writer = Files.newOutputStream(rig.path(LOG), StandardOpenOption.APPEND)) {
            assertThat(rig.load(LOG).err()).contains("the last line has no line ending yet");
            writer.write("ne 2".getBytes(UTF_8));
        }
        Files.setLastModifiedTime(rig.path(LOG), FileTime.fromMillis(0));

        assertThat(rig.load(LOG).err()).isEmpty();
        assertThat(rig.values()).isEqualTo(lines(1, 2));
    }

    @Test
    @Nightly
    void rotatedLogThatHasOnlyItsBannerDoesNotStopTheOtherFiles() {
        rig.append(LOG, text(1, 1));
        rig.load(LOG);
        rig.append(LOG, text(2, 2));
        rig.rename(LOG, "app.log.1");
        rig.append(LOG, ":: Banner ::\n");

        assertThat(rig.load(LOG, "app.log.1").status()).isZero();
        assertThat(rig.values()).isEqualTo(lines(1, 2));
    }

    @Test
    @Nightly
    void exportWithAnotherColumnNeedsAgain() {
        rig.overwrite("a.csv", "t,v\n2024-03-09,1\n2024-03-10,2\n");
        rig.load("a.csv");
        rig.overwrite("a.csv", "t,v,w\n2024-03-09,1,a\n2024-03-10,2,b\n");

        assertThat(rig.load("a.csv").err()).contains("Nothing was written", "--again");
    }

    @Test
    @Nightly
    void followerNamesARotatedFileThatItCannotUnpack() {
        rig.append(LOG, text(1, 1));
        rig.follow(_ -> false, LOG);
        rig.append("app.log.1.xz", new byte[] {(byte) 0xfd, '7', 'z', 'X', 'Z', 0, 0, 4});
        rig.pass(Duration.ofMinutes(1));

        assertThat(rig.follow(_ -> false, LOG).err())
                .contains("app.log.1.xz")
                .endsWith("and continue, pass --skip-bad.");
        assertThat(rig.follow(_ -> false, LOG, "--skip-bad").err()).contains("app.log.1.xz", "is skipped");
    }

    @Test
    @Nightly
    void laterLinesOfALoadedRecordGetItsTime() {
        rig.append(LOG, text(1, 1) + "  at a\n");
        rig.load(LOG);
        rig.append(LOG, "  at b\n  at c\n2024-03-10 next\n");

        assertThat(rig.load(LOG).err()).contains("line 1: this record has grown");
        assertThat(rig.values()).containsExactly(TIME + "line 1\n  at a", "  at b\n  at c", "2024-03-10 next");
        assertThat(rig.records().get(1).get("timestamp"))
                .isEqualTo(rig.records().get(0).get("timestamp"));
    }

    @Test
    @Nightly
    void rowThatLacksFieldsIsLeftOutWhileItsFileIsFresh() {
        rig.append("a.csv", "t,a,b\n2024-03-09,1,2\n2024-03-10,3");
        rig.copy("a.csv", "cut.csv");

        assertThat(rig.load("a.csv").err()).contains("is skipped", "line 3");
        rig.append("a.csv", ",4\n");
        assertThat(rig.load("a.csv").out()).contains("Wrote 1 record");
        assertThat(rig.values()).hasSize(2).last().asString().contains("\"b\":\"4\"");
        rig.pass(Duration.ofMinutes(1));
        assertThat(rig.load("cut.csv").status()).isEqualTo(1);
    }

    @Test
    @Nightly
    void rowThatWasLoadedWithHalfAFieldIsFollowedByTheWholeRow() {
        rig.append("a.csv", "t,v\n2024-03-09,1");
        rig.load("a.csv");
        rig.append("a.csv", "2\n");

        assertThat(rig.load("a.csv").err()).contains("written again in full");
        assertThat(rig.values())
                .containsExactly("{\"t\":\"2024-03-09\",\"v\":\"1\"}", "{\"t\":\"2024-03-09\",\"v\":\"12\"}");
    }

    @Test
    @Nightly
    void rowOfSeveralLinesWaitsForItsClosingQuote() {
        rig.append("a.csv", "t,v\n2024-03-09,\"a\"\n");
        rig.load("a.csv");
        rig.append("a.csv", "2024-03-10,b\n2024-03-11,\"first\nsecond \"\"x\"\"\n");

        assertThat(rig.load("a.csv").out()).contains("Wrote 1 record");
        rig.follow(
                pause -> {
                    rig.append("a.csv", pause == 2 ? "third\"\n" : "");
                    return pause < 12;
                },
                "a.csv");
        assertThat(rig.values()).hasSize(3).last().asString().contains("first", "third");
    }

    @Test
    @Nightly
    void jsonArrayThatIsWrittenAnewIsContinued() {
        rig.overwrite("a.json", "[{\"t\":\"2024-03-09\"}]");
        rig.load("a.json");
        rig.overwrite("a.json", "[{\"t\":\"2024-03-09\"},{\"t\":\"2024-03-10\"}]");

        assertThat(rig.load("a.json").err()).isEmpty();
        assertThat(rig.values()).hasSize(2);
    }

    @Test
    @Nightly
    void twoFilesWithTheSameFirstLineAreBothLoadedAndContinued() {
        rig.append("a.log", text(1, 1) + text(10, 19));
        rig.append("b.log", text(1, 1) + text(20, 20));
        rig.load("a.log", "b.log");
        rig.append("a.log", text(30, 30));
        rig.append("b.log", text(31, 31));

        rig.load("b.log", "a.log");

        assertThat(String.join("\n", rig.values()) + "\n")
                .isEqualTo(text(1, 1) + text(10, 19) + text(1, 1) + text(20, 20) + text(31, 31) + text(30, 30));
    }

    @Test
    @Nightly
    void logsOfTwoMachinesWithOneNameAndAnEqualLineAreContinued() throws IOException {
        Files.createDirectory(rig.path("other"));
        rig.append(LOG, text(1, 2));
        rig.append("other/" + LOG, text(3, 4) + "2024-03-10 midnight\n");
        rig.load(LOG, "other/" + LOG);
        rig.append(LOG, "2024-03-10 midnight\n");

        assertThat(rig.load(LOG, "other/" + LOG).err()).isEmpty();
        assertThat(rig.values()).hasSize(6);
    }

    @Test
    @Nightly
    void twoContinuationsOfOneFileKeepTheirOwnLines() {
        rig.append("a.log", text(1, 4));
        rig.load("a.log");
        rig.copy("a.log", "b.log");
        rig.append("a.log", text(5, 7));
        rig.append("b.log", text(8, 9));

        rig.load("a.log", "b.log");

        assertThat(rig.values()).isEqualTo(lines(1, 9));
    }

    @Test
    @Nightly
    void olderCopyOfALoadedLogAddsNothing() {
        rig = new LoadRig(SERVER.url(), directory, 3);
        rig.append(LOG, text(1, 40));
        rig.load(LOG);
        rig.append("copy", text(1, 20) + TIME + "li");

        assertThat(rig.load("copy").out()).contains("Wrote 0 records");
        rig.overwrite(LOG, text(1, 30));
        assertThat(rig.load(LOG).out()).contains("Wrote 0 records");
        assertThat(rig.values()).hasSize(40);
    }

    /** A run that has read a new log just before another run has such a copy, too. */
    @Test
    @Nightly
    void olderCopyThatEndsInsideTheFirstRecordAddsNothing() {
        for (int records = 1; records <= 3; records++) {
            rig = new LoadRig(SERVER.url(), directory, 2);
            rig.append(LOG, text(1, 1) + "\tat a\n\tat b\n" + text(2, records));
            rig.load(LOG);
            rig.append("shortest", text(1, 1));
            rig.append("shorter", text(1, 1) + "\tat a\n");
            rig.append("other", text(1, 1) + "\tat c\n");

            assertThat(rig.load("shortest").out()).contains("Wrote 0 records");
            assertThat(rig.load("shorter").out()).contains("Wrote 0 records");
            assertThat(rig.load("other").out()).contains("Wrote 1 record");
            assertThat(rig.values()).hasSize(records + 1);
        }
    }

    @Test
    @Nightly
    void olderCopyOfDeletedRecordsIsNotGuessed() {
        rig.append(LOG, text(1, 9));
        rig.load(LOG);
        command("topics", "trim", rig.topic(), "--before-offset=5");
        rig.append("copy", text(1, 6));

        assertThat(rig.load("copy").err()).contains("may be the beginning of a longer one");
        assertThat(rig.load("copy", "--again").out()).contains("Wrote 6 records");
    }

    @Test
    @Nightly
    void firstLineOfANewLogNeedsNoOldRecords() {
        rig.append(LOG, text(1, 9));
        rig.load(LOG);
        command("topics", "trim", rig.topic(), "--before-offset=9");
        rig.overwrite(LOG, text(10, 10));

        assertThat(rig.load(LOG).out()).contains("Wrote 1 record");
    }

    @Test
    @Nightly
    void rotatedLogNeedsNoOptionAlsoWhileItIsEmpty() {
        rig.append(LOG, text(1, 5));
        assertThat(rig.load(LOG).status()).isZero();
        rig.overwrite(LOG, "");
        assertThat(rig.load(LOG).out()).contains("no records");
        rig.append(LOG, text(5, 7));

        assertThat(rig.load(LOG).out()).contains("Wrote 3 records");
        rig.append("new.log", "");
        assertThat(rig.load("new.log").err()).endsWith("the file has no records.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"line 1\n", "line 5\n", "line 9\n", "line 8\n" + TIME + "line 9\n"})
    @Nightly
    void editedFileNeedsAgain(String edited) {
        rig.append(LOG, text(1, 9));
        rig.load(LOG);
        rig.overwrite(LOG, text(1, 9).replace(edited, "other\n"));

        assertThat(rig.load(LOG).err()).contains("Nothing was written", "--again");
        assertThat(rig.values()).hasSize(9);
    }

    @Test
    @Nightly
    void sameFileInAnotherZoneNeedsAgain() {
        rig.append(LOG, text(1, 3));
        rig.load(LOG);

        assertThat(rig.load(LOG, "--zone=Asia/Tokyo").err()).contains("--again");
    }

    @Test
    @Nightly
    void continuationUsesNewPartitionsAndNeedsNoOldRecords() {
        rig.append(LOG, text(1, 4));
        rig.load(LOG);
        command("topics", "trim", rig.topic(), "--before-offset=4");
        command("topics", "configure", rig.topic(), "--partitions=2", "retention.ms=86400000", "--yes");
        rig.append(LOG, "2026-01-01 a\n2026-01-01 b\n");

        assertThat(rig.load(LOG).err()).isEmpty();
        assertThat(rig.records())
                .map(record -> record.path("partition_id").asInt())
                .containsExactly(0, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAIL_BEFORE", "FAIL_AFTER", "LOSE_ANSWER"})
    @Nightly
    void continuationThatStopsAtAnyRequestIsCompletedFromALongerFile(Fate fate) {
        AtomicBoolean isReached = new AtomicBoolean(true);
        for (int moment = 1; isReached.getAndSet(false); moment += CALL_STEP) {
            rig = new LoadRig(SERVER.url(), directory, 2);
            rig.append(LOG, text(1, 2));
            rig.load(LOG);
            rig.append(LOG, "  at a\n" + text(3, 22) + "  at b\n");
            int chosen = moment;

            rig.load(request -> request == chosen && !isReached.getAndSet(true) ? fate : Fate.FORWARD, LOG);
            rig.append(LOG, "  at c\n" + text(23, 24));

            assertThat(rig.load(LOG).status()).isZero();
            assertThat(rig.values().stream().flatMap(String::lines))
                    .as("request %d", moment)
                    .containsExactlyInAnyOrderElementsOf(
                            (text(1, 24) + "  at a\n  at b\n  at c").lines().toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Nightly
    void rivalThatSeesMoreOfTheLogAtAnyRequestCausesNoDuplicates(int loadedBefore) {
        AtomicBoolean isReached = new AtomicBoolean(true);
        for (int moment = 1; isReached.getAndSet(false); moment += CALL_STEP) {
            rig = new LoadRig(SERVER.url(), directory, 2);
            rig.append(LOG, text(1, loadedBefore));
            rig.load(LOG);
            rig.append(LOG, text(loadedBefore + 1, 20));

            // The rival is killed after its checkpoint, or later.
            CommandResult result = rig.load(
                    at(moment, () -> {
                        isReached.set(true);
                        rig.append(LOG, text(21, 30));
                        rig.load(request -> request < 11 ? Fate.FORWARD : Fate.FAIL_BEFORE, LOG);
                    }),
                    LOG);

            assertThat(result.err()).as("request %d", moment).isEmpty();
            rig.load(LOG);
            assertThat(rig.values()).containsExactlyInAnyOrderElementsOf(lines(1, isReached.get() ? 30 : 20));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void loadOfRelease030IsCompletedAndContinued(int stored) {
        loadAsRelease030(stored);
        rig.append(LOG, text(1, 3));

        assertThat(rig.load(LOG).out()).contains("Wrote " + (3 - stored) + " record");
        rig.append(LOG, text(4, 4));
        assertThat(rig.load(LOG).out()).contains("Wrote 1 record");
        assertThat(rig.values()).isEqualTo(lines(1, 4));
    }

    @Test
    @Nightly
    void otherFileWithANameOfRelease030NeedsAgain() {
        loadAsRelease030(3);
        rig.append(LOG, text(2, 4));

        assertThat(rig.load(LOG).err()).contains("older release", "new topic", "--again");
    }

    @Test
    void joinedTableKeepsOnlyTheHeadersThatAnEarlierReleaseHasStored() {
        rig.append("all.csv", "\uFEFFa,b\n1,1\n\uFEFFa,b\n2,2\n");
        rig.loadAsEarlierReleases("all.csv", "--time=now");
        rig.append("all.csv", "\uFEFFa,b\n3,3\n");

        assertThat(rig.load("all.csv", "--time=now", "--equal-rows=loaded").out())
                .contains("Wrote 1 record");
        assertThat(rig.load("all.csv", "--time=now", "--equal-rows=loaded").out())
                .contains("Wrote 0 records");
        assertThat(rig.values()).hasSize(4).endsWith("{\"a\":\"3\",\"b\":\"3\"}");
    }

    @Test
    void joinedTableOfAnEarlierReleaseIsRefusedOnlyAtAPartThatIsNotLoaded() {
        String[] load = {"all.csv", "--columns=time,id", "--skip-bad"};
        String part = "\uFEFF2024-03-09T08:15:00Z,a#\n2024-03-09T08:15:01Z,b#\n";
        String loaded = part.replace('#', '1') + part.replace('#', '2');
        rig.append("all.csv", loaded);
        rig.loadAsEarlierReleases(load);
        assertThat(rig.load(load).out()).contains("Wrote 0 records");

        String grown = loaded + "2024-03-09T08:15:02Z,c2\n";
        rig.overwrite("all.csv", grown + "\uFEFFid,time\n");
        assertThat(rig.load(load).err())
                .contains(
                        "line 6: a byte order mark shows that another file begins here",
                        "Split the file before this line");

        rig.overwrite("all.csv", grown + part.replace('#', '3'));
        assertThat(rig.load(load).out()).contains("Wrote 3 records");
        assertThat(rig.values()).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void logWithMarksThatAnEarlierReleaseHasStoredIsNotWrittenAgain() {
        rig.append(LOG, text(1, 1) + "\uFEFF" + text(2, 3));
        rig.loadAsEarlierReleases(LOG);
        rig.append(LOG, text(4, 4));

        assertThat(rig.load(LOG).out()).contains("Wrote 1 record");
        assertThat(String.join("\n", rig.values()) + "\n").isEqualTo(text(1, 1) + "\uFEFF" + text(2, 4));
    }

    @Test
    void standardInputIsContinuedLikeAFile() {
        assertThat(withInput(text(1, 2), () -> rig.load("-")).out()).contains("standard input: log", "Wrote 2");
        assertThat(withInput(text(1, 3).strip(), () -> rig.load("-")).out()).contains("Wrote 1 record");
        assertThat(withInput("", () -> rig.load("-", "--dry-run")).err()).contains("standard input", "no records");
        assertThat(rig.values()).isEqualTo(lines(1, 3));
    }

    @Test
    @Nightly
    void followedPipeEndsWithItsLastLine() {
        assertThat(withInput(text(1, 3).strip(), () -> rig.follow(_ -> true, "-"))
                        .status())
                .isZero();
        assertThat(rig.values()).isEqualTo(lines(1, 3));
    }

    @Test
    @Nightly
    void followerWaitsForTheLinesOfARecordAndForLineEnds() {
        rig.append(LOG, "");
        List<String> pieces = List.of(text(1, 1), TIME + "li", "ne 2\n", "  at a\n", "  at b\n", text(3, 3), TIME);

        rig.follow(
                pause -> {
                    if (pause <= pieces.size()) {
                        rig.append(LOG, pieces.get(pause - 1));
                    }
                    return pause < 40;
                },
                LOG);

        assertThat(rig.values()).containsExactly(TIME + "line 1", TIME + "line 2\n  at a\n  at b", TIME + "line 3");
    }

    @Test
    @Nightly
    void followerOfABannerWaitsForTheFirstTimeAndIsContinued() {
        rig.append(LOG, ":: Banner ::\n");

        CommandResult result = rig.follow(
                pause -> {
                    rig.append(LOG, pause % 10 == 0 ? text(pause / 10, pause / 10) : "");
                    return pause < 39;
                },
                LOG);

        assertThat(result.err()).contains("Waiting for more lines");
        assertThat(rig.load(LOG).status()).isZero();
        assertThat(rig.values()).containsExactly(":: Banner ::\n" + TIME + "line 1", TIME + "line 2", TIME + "line 3");
    }

    @Test
    void followerReadsARenamedFileUntilItsWriterHasMovedOn() {
        rig.append(LOG, text(1, 1));

        rig.follow(
                pause -> {
                    switch (pause) {
                        case 1 -> rig.rename(LOG, "elsewhere");
                        case 20 -> rig.append("elsewhere", text(2, 3).strip());
                        case 21 -> rig.append(LOG, text(4, 5));
                        default -> {}
                    }
                    return pause < 60;
                },
                LOG);

        assertThat(rig.values()).isEqualTo(lines(1, 5));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    @Nightly
    void followerTakesTheUnseenLinesOfAnEmptiedLogFromItsCopy(int holeBytes) {
        rig.append(LOG, text(1, 2));

        rig.follow(
                pause -> {
                    if (pause == 3) {
                        rig.append(LOG, text(3, 3));
                        rig.copy(LOG, "app.log-20260101");
                        rig.overwrite(LOG, "\0".repeat(holeBytes) + text(4, 9));
                    }
                    return pause < 20;
                },
                LOG);

        assertThat(rig.values()).isEqualTo(lines(1, 9));
    }

    @Test
    @Nightly
    void followerWritesWhatItHasReadWhenTheLogIsEmptiedWithoutACopy() {
        rig.append(LOG, text(1, 1));

        rig.follow(
                pause -> {
                    switch (pause) {
                        case 1 -> rig.append(LOG, text(2, 3));
                        case 2 -> rig.overwrite(LOG, text(4, 4));
                        default -> {}
                    }
                    return pause < 10;
                },
                LOG);

        assertThat(rig.values()).isEqualTo(lines(1, 4));
    }

    @Test
    @Nightly
    void restartedFollowerLoadsTheRotationsThatItMissedButNoOlderOnes() {
        rig.append("app.log.3", text(90, 91));
        rig.append(LOG, "");
        rig.follow(_ -> false, LOG);
        rig.append(LOG, text(1, 2));
        rig.rename(LOG, "app.log.2");
        rig.gzip("app.log.2");
        rig.append("app-2026-01-01.log", text(3, 4));
        rig.append("app-2.log", text(92, 93));

        rig.follow(
                pause -> {
                    rig.append(LOG, text(5, pause == 2 ? 6 : 0));
                    return pause < 20;
                },
                LOG);

        assertThat(rig.values()).isEqualTo(lines(1, 6));
    }

    @Test
    @Nightly
    void followerUsesOneProducerForAllItsParts() {
        rig.append("a.csv", "t,v\n");

        rig.follow(
                pause -> {
                    rig.append("a.csv", pause <= 30 ? "2024-03-09," + pause + "\n" : "");
                    return pause < 40;
                },
                "a.csv");

        assertThat(rig.values()).hasSize(30);
        assertThat(checkpoints().history().parts())
                .hasSizeGreaterThan(3)
                .map(part -> part.producer().id())
                .containsOnly(checkpoints()
                        .history()
                        .parts()
                        .iterator()
                        .next()
                        .producer()
                        .id());
    }

    @Test
    @Nightly
    void followerOfAnUnknownMissingFileFails() {
        assertThat(rig.follow(_ -> false, LOG).err()).endsWith("there is no such file.");
    }

    private void loadAsRelease030(int stored) {
        long producer = rig.api()
                .json(ApiCall.json("POST", "/producers", JsonNodeFactory.instance.objectNode()))
                .path("producer_id")
                .asLong();
        ObjectNode checkpoint = JsonNodeFactory.instance.objectNode().put("records_sha256", OLD_HASH);
        ObjectNode begin = checkpoint
                .deepCopy()
                .put("file", LOG)
                .put("producer_id", producer)
                .put("producer_epoch", 0);
        begin.putArray("start_offsets").add(0);
        checkpoints().write(begin);
        if (stored > 0) {
            rig.api()
                    .bytes(PartitionWriter.append(
                            ApiCall.topicPath(rig.topic()) + "/partitions/0/records",
                            lines(1, stored).stream()
                                    .map(line -> new NewRecord(
                                            0, Optional.empty(), Optional.of(Bytes.utf8(line)), List.of()))
                                    .toList(),
                            Optional.of(new ProducerIdAndSequence(producer, (short) 0, 0))));
        }
        if (stored == 3) {
            checkpoints().write(checkpoint.put("finished", true));
        }
    }

    private LoadCheckpoints checkpoints() {
        return new LoadCheckpoints(
                rig.api(), TargetTopic.find(rig.api(), rig.topic()).orElseThrow());
    }

    private static IntFunction<Fate> at(int moment, Runnable event) {
        return request -> {
            if (request == moment) {
                event.run();
            }
            return Fate.FORWARD;
        };
    }

    private static void command(String name, String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--url=" + SERVER.url();
        CommandResult result = CommandResult.of(name, all);
        assertThat(result.status()).as(result.err()).isZero();
    }

    private static CommandResult withInput(String text, Supplier<CommandResult> command) {
        return CommandResult.withInput(text.getBytes(UTF_8), command);
    }

    private static List<String> lines(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> TIME + "line " + number)
                .toList();
    }

    private static String text(int first, int last) {
        return lines(first, last).stream().map(line -> line + "\n").collect(Collectors.joining());
    }
}
