package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start reads few notes, and decides as if it had read all. */
class NoteSummaryIT {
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
    void notesOfOtherTopicsAreNotDownloaded() throws IOException {
        rig.addNotes(Collections.nCopies(5_000, "{\"topic_id\":\"" + "x".repeat(800) + "\"}"));
        append(LOG, 1, 1);

        assertThat(rig.bytesForLoad(LOG)).isLessThan(FEW_BYTES);
    }

    @Test
    void notesOfAnOldFeedCountAndAreReadOnce() throws IOException {
        noteFeed(2_000);
        assertThat(rig.load(LOG).out()).contains("Wrote 0 records");
        append(LOG, 2_001, 2_001);

        assertThat(rig.bytesForLoad(LOG)).isLessThan(FEW_BYTES);
        assertThat(rig.values()).containsExactly(line(2_001));
    }

    @Test
    void runThatWritesManyNotesSummarizesThemAndTheNewestSummaryIsFound() throws IOException {
        rig.age();
        append(LOG, 1, 1);
        rig.load(LOG);
        LoadNotes notes = notes();
        ObjectNode note = LoadHistory.seenNote(LOG, TIME).put("topic_id", topic.id());

        for (int i = 0; i < 20; i++) {
            rig.addNotes(Collections.nCopies(200, note.toString()));
            notes.write(note);
        }

        assertThat(rig.bytesForLoad(LOG)).isLessThan(FEW_BYTES);
    }

    @Test
    void summaryOfManyFilesHasSeveralPiecesAndAllFiles() {
        LoadHistory history = new LoadHistory();
        List<String> notes = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            RecordHashes hashes = new RecordHashes();
            notes.add(note(history, Optional.empty(), hashes, i));
        }
        rig.addNotes(notes);
        rig.addNotes(Collections.nCopies(22_000, "{}"));
        notes();

        assertThat(notes().history().parts()).containsExactlyElementsOf(history.parts());
        assertThat(NoteSummary.newest(rig.api(), topic).orElseThrow().pieces()).hasSizeGreaterThan(3);
    }

    @Test
    void olderCopyFromTheMiddleOfAFeedAddsNothing() {
        noteFeed(50);
        summarize();
        append("copy", 1, 20);

        assertThat(rig.load("copy").out()).contains("Wrote 0 records");
    }

    @Test
    void branchThatARunWithAllNotesBeginsCountsForARunWithASummary() throws IOException {
        noteFeed(200);
        summarize();
        LoadNotes early = notes();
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
                            .mapToObj(NoteSummaryIT::line)
                            .toList());
        }
    }

    private void summarize() {
        rig.age();
        notes();
    }

    /** Notes a part for each line, as a follower of release 0.4.0 does. The topic gets no records. */
    private void noteFeed(int lines) {
        append(LOG, 1, lines);
        LoadHistory history = new LoadHistory();
        RecordHashes hashes = new RecordHashes();
        List<String> notes = new ArrayList<>();
        for (int i = 1; i <= lines; i++) {
            notes.add(note(history, history.part(hashes.all()).map(Part::to), hashes, i));
        }
        notes.add(
                LoadHistory.finishNote(hashes.all()).put("topic_id", topic.id()).toString());
        rig.addNotes(notes);
    }

    private String note(LoadHistory history, Optional<Prefix> from, RecordHashes hashes, int number) {
        NewRecord record =
                new NewRecord(TIME.toEpochMilli(), Optional.empty(), Optional.of(Bytes.utf8(line(number))), List.of());
        hashes.add(new InputRecord(number, record, true));
        Part part = Part.of(from, hashes, LastValue.Growth.LINES, new Part.Producer(1, (short) number, List.of(0L)));
        ObjectNode note = history.beginNote(part, LOG, LoadHistory.STILL_GROWING, TIME);
        history.take(note);
        return note.put("topic_id", topic.id()).toString();
    }

    private LoadNotes notes() {
        return new LoadNotes(rig.api(), topic);
    }

    private void append(String name, int first, int last) {
        IntStream.rangeClosed(first, last).forEach(number -> rig.append(name, line(number) + "\n"));
    }

    private static String line(int number) {
        return TIME + " line " + number;
    }
}
