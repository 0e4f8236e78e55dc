package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.common.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells which files a summary leaves out, and how a run notices that it has to do with one of them. */
final class OldFiles {
    private static final int RECENT_NOTES = 20;
    private static final Pattern DATE_IN_NAME = Pattern.compile("\\d[\\d._T-]{5,}");

    private OldFiles() {}

    /** Returns what a summary has in place of a name or a hash: 96 bits. */
    static String mark(String key) {
        return RecordHashes.of(Bytes.utf8(key)).substring(0, 24);
    }

    /** Returns the keys of a file. Each loaded file that begins with its first record has one of them. */
    static Stream<String> keysOf(RecordHashes file) {
        return Stream.of(
                "begins " + file.milestones().stream().findFirst().orElse(file.all()),
                "at " + file.first().record().timestampMs());
    }

    /** Returns the keys of a note. A part with one record is also known by its time, because that record can grow. */
    static Stream<String> keysOf(JsonNode note) {
        return allKeys(note).limit(note.path("milestones").isEmpty() ? 2 : 1);
    }

    private static Stream<String> allKeys(JsonNode note) {
        return Stream.of(
                "begins "
                        + note.at("/milestones/0").asText(note.at("/to/sha256").asText()),
                "at " + note.at("/times/first").asText(note.at("/to/sha256").asText()));
    }

    /**
     * Returns the test for a note of an old file. A file is not old if it has a recent note, or is the last one at its
     * path and no name with another date has followed.
     *
     * @param notes the notes of parts, in their order
     */
    static Predicate<JsonNode> among(Collection<JsonNode> notes, Predicate<JsonNode> isLastAtPath) {
        Map<String, String> newestNames = new HashMap<>();
        notes.forEach(note -> newestNames.put(
                DATE_IN_NAME.matcher(note.path("file").asText()).replaceAll("*"),
                note.path("file").asText()));
        Set<String> names = Set.copyOf(newestNames.values());
        Set<String> inUse = new HashSet<>();
        Stream.concat(
                        notes.stream().skip(Math.max(0, notes.size() - RECENT_NOTES)),
                        notes.stream()
                                .filter(isLastAtPath)
                                .filter(note -> names.contains(note.path("file").asText())))
                .flatMap(OldFiles::allKeys)
                .forEach(inUse::add);
        return note -> keysOf(note).noneMatch(inUse::contains);
    }
}
