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
    private static final int RECENT_CHECKPOINTS = 20;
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

    /**
     * Returns the keys of a checkpoint. A part with one record is also known by its time, because that record can grow.
     */
    static Stream<String> keysOf(JsonNode checkpoint) {
        return allKeys(checkpoint).limit(checkpoint.path("milestones").isEmpty() ? 2 : 1);
    }

    private static Stream<String> allKeys(JsonNode checkpoint) {
        return Stream.of(
                "begins "
                        + checkpoint
                                .at("/milestones/0")
                                .asText(checkpoint.at("/to/sha256").asText()),
                "at "
                        + checkpoint
                                .at("/times/first")
                                .asText(checkpoint.at("/to/sha256").asText()));
    }

    /**
     * Returns the test for a checkpoint of an old file. A file is not old if it has a recent checkpoint, or is the last
     * one at its path and no name with another date has followed.
     *
     * @param checkpoints the checkpoints of parts, in their order
     */
    static Predicate<JsonNode> among(Collection<JsonNode> checkpoints, Predicate<JsonNode> isLastAtPath) {
        Map<String, String> newestNames = new HashMap<>();
        checkpoints.forEach(checkpoint -> newestNames.put(
                DATE_IN_NAME.matcher(checkpoint.path("file").asText()).replaceAll("*"),
                checkpoint.path("file").asText()));
        Set<String> names = Set.copyOf(newestNames.values());
        Set<String> inUse = new HashSet<>();
        Stream.concat(
                        checkpoints.stream().skip(Math.max(0, checkpoints.size() - RECENT_CHECKPOINTS)),
                        checkpoints.stream()
                                .filter(isLastAtPath)
                                .filter(checkpoint ->
                                        names.contains(checkpoint.path("file").asText())))
                .flatMap(OldFiles::allKeys)
                .forEach(inUse::add);
        return checkpoint -> keysOf(checkpoint).noneMatch(inUse::contains);
    }
}
