package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.cli.load.LastValue.Growth;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
    private static final Part.Producer PRODUCER =
            new Part.Producer(1000, (short) 2, List.of(5L, 0L), false, false, OptionalInt.empty());

    private static final String GOLDEN_CHECKPOINT = """
        {"from": {
           "records": 1,
           "sha256": "e7b18894067dc1eb3400e75db754e0cb072d4402dc1ea6a9efae313ff8fa3a66",
           "before_last_sha256": "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
           "last_value": {
             "growth": "LINES", "bytes": 1,
             "sha256": "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb"}},
         "to": {
           "records": 2,
           "sha256": "d5202c4429c488d1dd970839552a4300a9f68c42972f69df2413951b614187ff",
           "before_last_sha256": "e7b18894067dc1eb3400e75db754e0cb072d4402dc1ea6a9efae313ff8fa3a66",
           "last_value": {
             "growth": "OPEN_LINE", "bytes": 3, "stem_bytes": 1,
             "sha256": "6c516cfc306e53636a409aa84780db9730490c6b3928ccab0f183a8fbc39124e",
             "stem_sha256": "3e23e8160039594a33894f6564e1b1348bbd7a0088d42c4acb73eeaed59c009d"}},
         "milestones": {"0": "e7b18894067dc1eb3400e75db754e0cb072d4402dc1ea6a9efae313ff8fa3a66"},
         "producer_id": 1000, "producer_epoch": 2, "start_offsets": [5, 0],
         "siblings": 0, "file": "app.log", "file_bytes": 9, "modified": "1970-01-01T00:00:00Z"}
        """;

    private final LoadHistory history = new LoadHistory();

    @Test
    void checkpointOfAPartHasItsGoldenForm() throws IOException {
        Part part =
                Part.of(Optional.of(part(Optional.empty(), "a").to()), hashes("a", "b\nc"), Growth.OPEN_LINE, PRODUCER);
        JsonNode golden = new ObjectMapper().readTree(GOLDEN_CHECKPOINT);

        assertThat(new ObjectMapper().readTree(checkpoint(part).toString())).isEqualTo(golden);
        assertThat(Part.decode(golden)).isEqualTo(part);
    }

    @Test
    void secondCheckpointForTheSamePositionLosesUnlessItsWriterSawTheFirst() {
        Part first = part(Optional.empty(), "a");
        Part shorter = part(Optional.of(first), "a", "b");
        Part longer = part(Optional.of(first), "a", "b", "c");
        Part other = part(Optional.of(first), "a", "x");
        history.take(checkpoint(first));
        List<ObjectNode> atTheSameTime = List.of(checkpoint(shorter), checkpoint(longer), checkpoint(shorter));

        atTheSameTime.forEach(history::take);
        history.take(checkpoint(other));

        assertThat(history.parts()).containsExactly(first, shorter, other);
        assertThat(history.isFinished(first.to().hash())).isTrue();
        assertThat(history.isFinished(shorter.to().hash())).isFalse();
    }

    @Test
    @Exhaustive
    void longHistoryKeepsTheEndOfEachFileAndABoundedRest() {
        Part ended = part(Optional.empty(), "ended");
        history.take(checkpoint(ended));
        RecordHashes file = new RecordHashes();
        Optional<Prefix> end = Optional.empty();

        for (int i = 0; i < LoadHistory.MAX_CONTINUED_PARTS + 100; i++) {
            file.add(record("line " + i));
            Part part = Part.of(end, file, Growth.LINES, PRODUCER);
            history.take(checkpoint(part));
            end = Optional.of(part.to());
        }

        assertThat(history.parts().size()).isEqualTo(LoadHistory.MAX_CONTINUED_PARTS + 2);
        assertThat(history.part(ended.to().hash())).isPresent();
        assertThat(history.part(file.all())).isPresent();
    }

    private ObjectNode checkpoint(Part part) {
        return history.beginCheckpoint(part, "app.log", 9, Instant.EPOCH);
    }

    private static Part part(Optional<Part> before, String... values) {
        return Part.of(before.map(Part::to), hashes(values), Growth.LINES, PRODUCER);
    }

    private static RecordHashes hashes(String... values) {
        RecordHashes hashes = new RecordHashes();
        List.of(values).forEach(value -> hashes.add(record(value)));
        return hashes;
    }

    private static InputRecord record(String value) {
        return new InputRecord(1, new NewRecord(7, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of()), true);
    }
}
