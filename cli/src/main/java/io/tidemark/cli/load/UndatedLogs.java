package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.common.Bytes;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the checkpoints say about logs whose times have no year or no date. --year and --date fit only the file that the
 * user has seen. The next file of the log goes on where that one ended, and each file keeps the start that it once got.
 */
final class UndatedLogs {
    /** Files of many days can have the same first line. Only so many of their starts are kept. */
    private static final int MAX_STARTS = 100;

    /** By the hash of the first line. The newest comes first. */
    private final Map<String, Deque<Start>> starts = new HashMap<>();

    /** By the hash of the log's path. */
    private final Map<String, End> ends = new HashMap<>();

    /** The time of the first line of a loaded file, and the --year or --date of its load. */
    record Start(Instant time, String option) {}

    private record End(Instant time, String option, Instant modified) {}

    /** Returns what a checkpoint about this file must say, if its times have no year or no date. */
    static Optional<ObjectNode> describe(CheckedFile file) {
        return firstLineOf(file)
                .map(hash -> JsonNodeFactory.instance
                        .objectNode()
                        .put("first_line_sha256", hash)
                        .put("log_sha256", logOf(file.source()))
                        .put("option", file.startOption().orElseThrow()));
    }

    void take(JsonNode description, TimeSpan times, Instant modified) {
        String option = description.path("option").asText();
        Start start = new Start(times.first(), option);
        Deque<Start> known =
                starts.computeIfAbsent(description.path("first_line_sha256").asText(), _ -> new ArrayDeque<>());
        if (known.stream().noneMatch(other -> other.time().equals(start.time()))) {
            known.addFirst(start);
        }
        if (known.size() > MAX_STARTS) {
            known.removeLast();
        }
        ends.merge(
                description.path("log_sha256").asText(),
                new End(times.last(), option, modified),
                (old, next) -> old.option().equals(option) && old.time().isAfter(next.time()) ? old : next);
    }

    /** Returns the last loaded time of the file's log, if it was loaded with this option and the file is not older. */
    Optional<Instant> endOfLog(SourceFile file, String option) {
        return Optional.ofNullable(ends.get(logOf(file)))
                .filter(end -> end.option().equals(option))
                .filter(end -> !file.isPipe() && !file.modified().isBefore(end.modified()))
                .map(End::time);
    }

    /** Returns the starts of the loaded files that have the same first line, the newest first. */
    List<Start> startsOf(CheckedFile file) {
        return firstLineOf(file).map(starts::get).map(List::copyOf).orElse(List.of());
    }

    /** A banner can be the same in all files, so the first time counts too. */
    static Optional<String> firstLineOf(CheckedFile file) {
        return file.content()
                .firstUndatedTime()
                .map(time -> RecordHashes.of(
                        Bytes.utf8(time + "\n" + file.hashes().first().firstLine())));
    }

    private static String logOf(SourceFile file) {
        return RecordHashes.of(Bytes.utf8(file.log().toString()));
    }
}
