package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.Decision;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.schemas.record.RecordPart;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the checkpoints say about the loads into one topic. Every run takes the checkpoints in the same order, so all
 * runs agree on which checkpoint has won. Does no I/O.
 *
 * <p>The parts form a tree. A checkpoint for a new part says how many children of its parent the writer has seen. It
 * counts only if there is no other one yet. So of two runs that want to continue a file, the second one must look
 * again.
 *
 * <p>A history can begin with a {@link #summary}, which lacks the middle parts of each file, and {@link OldFiles}. It
 * must then decide as one that has taken all checkpoints. Where a missing part could matter, it has all checkpoints
 * read again.
 */
final class LoadHistory {
    /** A file that is followed gets a part every few seconds. Only so many parts that have a successor are kept. */
    static final int MAX_CONTINUED_PARTS = 20_000;

    /** Stands for the size of a file that was followed. */
    static final long STILL_GROWING = -1;

    private static final int MARKS_PER_CHECKPOINT = 1_000;

    /** The fields of a checkpoint that say which schemas its file is encoded with. */
    static final Map<RecordPart, String> SCHEMA_FIELDS =
            Map.of(RecordPart.VALUE, "schema", RecordPart.KEY, "key_schema");

    /** The field of a checkpoint that says how many lines of its file are read as release 0.12.0 has loaded them. */
    static final String RELEASE_012_LINES = "earlier_lines";

    /** The field of a checkpoint that has the {@link OldFiles#mark mark} of the first line of its file. */
    static final String FIRST_LINE = "first_line";

    /** The parent of the first part of each file. */
    private static final String ROOT = "";

    private final Map<String, Part> parts = new LinkedHashMap<>();
    private final Map<String, Part.Producer> wholeFiles = new HashMap<>();
    private final Map<String, Integer> children = new HashMap<>();
    private final Set<String> finished = new HashSet<>();
    private final Deque<String> continued = new ArrayDeque<>();
    private final Set<String> loadedNames = new HashSet<>();

    /** By the hash of the path. Checkpoints up to release 0.4.0 have only the name. */
    private final Map<String, LastLoad> lastLoads = new HashMap<>();

    private final Map<String, Instant> firstSeen = new HashMap<>();
    private final Map<String, EncodedFile> encodedFiles = new HashMap<>();
    private final Set<Long> release012Lines = new HashSet<>();
    private UndatedLogs undated = new UndatedLogs();
    private ObjectNode offsets = JsonNodeFactory.instance.objectNode();

    /** The checkpoints of the first and the last part that each file had at each path, by their hash. */
    private final Map<String, JsonNode> outerCheckpoints = new LinkedHashMap<>();

    /** The parts of a summary whose successors may be missing. */
    private final Set<String> cut = new HashSet<>();

    /** The {@link OldFiles#mark marks} of what a summary has left out, and of each {@link Origin}. */
    private final Set<String> marks = new HashSet<>();

    private final Runnable readAll;
    private boolean isFromSummary;

    LoadHistory() {
        this(() -> {});
    }

    /** @param readAll calls {@link #clear}, and gives this history all checkpoints of its topic */
    LoadHistory(Runnable readAll) {
        this.readAll = readAll;
    }

    /**
     * The newest part of a path.
     *
     * @param part empty for a checkpoint of release 0.3.0
     * @param fileBytes how much of the file was read for it
     * @param times empty for a checkpoint of release 0.3.0
     * @param modified empty for a checkpoint of release 0.3.0
     * @param decision empty for a checkpoint of release 0.4.0 or older
     * @param firstLine the value of {@link #FIRST_LINE}; empty for a checkpoint of release 0.12.0 or older
     */
    record LastLoad(
            Optional<Part> part,
            long fileBytes,
            Optional<TimeSpan> times,
            Optional<Instant> modified,
            Optional<Decision> decision,
            Optional<String> firstLine) {}

    private record EncodedFile(int schemaId, String lastPart) {}

    /** Returns the checkpoint that a file with this name exists. Files that were changed later may be its rotations. */
    static ObjectNode seenCheckpoint(String file, Instant modified) {
        return JsonNodeFactory.instance.objectNode().put("seen", file).put("modified", modified.toString());
    }

    /** Returns the checkpoint that must be stored before the first record of a part. */
    ObjectNode beginCheckpoint(Part part, String file, long fileBytes, Instant modified) {
        return part.encode()
                .put("siblings", childCount(part.from()))
                .put("file", file)
                .put("file_bytes", fileBytes)
                .put("modified", modified.toString());
    }

    /** Returns the checkpoint that all records with this hash are stored, so that a later run need not read them. */
    static ObjectNode finishCheckpoint(String hash) {
        return JsonNodeFactory.instance.objectNode().put("records_sha256", hash).put("finished", true);
    }

    /** Returns the checkpoint that the file belongs to its directory. The checkpoint of a part says that too. */
    static ObjectNode originCheckpoint(CheckedFile file) {
        return marksCheckpoint(Origin.keysOf(file));
    }

    /** Returns the checkpoint after which {@link #hasMark} is true for these keys. */
    static ObjectNode marksCheckpoint(List<String> keys) {
        ObjectNode checkpoint = JsonNodeFactory.instance.objectNode();
        keys.stream().map(OldFiles::mark).forEach(checkpoint.putArray("origin")::add);
        return checkpoint;
    }

    /** Returns checkpoints that give the state of this history to {@link #takeFromSummary}. */
    List<JsonNode> summary() {
        List<JsonNode> checkpoints = new ArrayList<>();
        Set<String> leftOut = new HashSet<>(marks);
        Consumer<String> leaveOut = key -> leftOut.add(OldFiles.mark(key));
        Set<String> kept = new HashSet<>();
        Predicate<JsonNode> isOld = OldFiles.among(
                outerCheckpoints.values().stream()
                        .filter(checkpoint -> checkpoint.has("to"))
                        .toList(),
                this::isLastAtPath);
        outerCheckpoints.forEach((hash, checkpoint) -> {
            ObjectNode copy = checkpoint.<ObjectNode>deepCopy().remove(List.of("topic_name", "topic_id"));
            if (!checkpoint.has("to") || !isOld.test(checkpoint)) {
                if (!checkpoint.has("old")) {
                    copy.put("continued", children.containsKey(hash) || !isKnown(hash));
                }
                checkpoints.add(copy);
                kept.addAll(List.of(hash, checkpoint.path("file").asText()));
                return;
            }
            OldFiles.keysOf(checkpoint).forEach(leaveOut);
            if (isLastAtPath(checkpoint)) {
                leaveOut.accept(pathOf(checkpoint));
            }
            // Without these, the file would give other records, and nothing would show that it is an old one.
            if ((checkpoint.has("undated") || checkpoint.has("schema") || checkpoint.has("key_schema"))
                    && !children.containsKey(hash)) {
                checkpoints.add(copy.retain("undated", "times", "modified", "schema", "key_schema")
                        .put("old", hash));
            }
        });
        firstSeen.forEach((file, modified) -> {
            if (kept.contains(file) || !loadedNames.contains(file)) {
                checkpoints.add(0, seenCheckpoint(file, modified));
            } else {
                leaveOut.accept(file);
            }
        });
        finished.stream().filter(hash -> !children.containsKey(hash)).forEach(hash -> {
            if (parts.containsKey(hash) && !kept.contains(hash)) {
                leaveOut.accept(hash);
            } else {
                checkpoints.add(finishCheckpoint(hash));
            }
        });
        for (Iterator<String> next = leftOut.iterator(); next.hasNext(); ) {
            ObjectNode checkpoint = JsonNodeFactory.instance.objectNode().put("files", childCount(Optional.empty()));
            for (ArrayNode some = checkpoint.putArray("marks");
                    next.hasNext() && some.size() < MARKS_PER_CHECKPOINT; ) {
                some.add(next.next());
            }
            checkpoints.add(checkpoint);
        }
        return checkpoints;
    }

    private static String pathOf(JsonNode checkpoint) {
        return checkpoint.path("path_sha256").asText(checkpoint.path("file").asText());
    }

    private boolean isLastAtPath(JsonNode checkpoint) {
        return Optional.ofNullable(lastLoads.get(pathOf(checkpoint)))
                .flatMap(LastLoad::part)
                .filter(part ->
                        part.to().hash().equals(checkpoint.at("/to/sha256").asText()))
                .isPresent();
    }

    /** Reads all checkpoints if the summary has left out something with one of these keys. */
    void recall(Stream<String> keys) {
        if (keys.anyMatch(this::hasMark)) {
            readAll.run();
        }
    }

    boolean hasMark(String key) {
        return marks.contains(OldFiles.mark(key));
    }

    private void addMarks(JsonNode array) {
        array.forEach(mark -> marks.add(mark.asText()));
    }

    /** Returns whether a file ends with this part, and its checkpoint does not tell its directory. */
    boolean lacksOrigin(Part part) {
        JsonNode checkpoint = outerCheckpoints.get(part.to().hash());
        return checkpoint != null && checkpoint.path("origin").isEmpty();
    }

    /** Returns whether the checkpoint of a file's first part has one of these keys of an {@link Origin}. */
    boolean hasOrigin(Part part, List<String> keys) {
        JsonNode checkpoint = outerCheckpoints.get(part.to().hash());
        List<String> wanted = keys.stream().map(OldFiles::mark).toList();
        return checkpoint != null
                && checkpoint.path("origin").valueStream().map(JsonNode::asText).anyMatch(wanted::contains);
    }

    void takeFromSummary(JsonNode checkpoint) {
        isFromSummary = true;
        if (checkpoint.has("to")) {
            addPart(Part.decode(checkpoint), checkpoint);
        } else if (checkpoint.has("old")) {
            addReading(checkpoint.path("old").asText(), checkpoint);
        } else if (checkpoint.has("marks")) {
            addMarks(checkpoint.path("marks"));
            children.put(ROOT, checkpoint.path("files").asInt());
        } else {
            take(checkpoint);
        }
        if (checkpoint.path("continued").asBoolean()) {
            String hash = checkpoint
                    .at("/to/sha256")
                    .asText(checkpoint.path("records_sha256").asText());
            cut.add(hash);
            finished.add(hash);
            children.put(hash, 1);
        }
    }

    /** Returns whether {@link #take} can tell if the checkpoint has won. */
    boolean canJudge(JsonNode checkpoint) {
        String parent = checkpoint.at("/from/sha256").asText(ROOT);
        return !isFromSummary
                || !(cut.contains(parent)
                        || cut.contains(checkpoint.at("/to/sha256").asText())
                        || (!parent.equals(ROOT) && !isKnown(parent)));
    }

    /** Reads all checkpoints if successors of the part may be missing, and returns whether it did. */
    boolean completeAfter(Part part) {
        if (!cut.contains(part.to().hash())) {
            return false;
        }
        readAll.run();
        return true;
    }

    void clear() {
        List.of(parts, wholeFiles, children, lastLoads, firstSeen, encodedFiles, outerCheckpoints)
                .forEach(Map::clear);
        List.of(finished, continued, loadedNames, cut, marks, release012Lines).forEach(Collection::clear);
        undated = new UndatedLogs();
        offsets = offsets.objectNode();
        isFromSummary = false;
    }

    void take(JsonNode checkpoint) {
        String file = checkpoint.path("file").asText(checkpoint.path("seen").asText());
        if (checkpoint.has("modified")) {
            firstSeen.putIfAbsent(
                    file, Instant.parse(checkpoint.path("modified").asText()));
        }
        if (checkpoint.path("finished").asBoolean()) {
            finished.add(checkpoint.path("records_sha256").asText());
        } else if (checkpoint.has("to")) {
            takePart(checkpoint);
        } else if (checkpoint.has("producer_id")) {
            takeWholeFile(file, checkpoint);
        } else {
            addMarks(checkpoint.path("origin"));
        }
    }

    private void takePart(JsonNode checkpoint) {
        Part part = Part.decode(checkpoint);
        String parent = hashOf(part.from());
        if (isKnown(part.to().hash())
                || (part.from().isPresent() && !isKnown(parent))
                || checkpoint.path("siblings").asInt() != childCount(part.from())) {
            return;
        }
        addPart(part, checkpoint);
    }

    private void addPart(Part part, JsonNode checkpoint) {
        String file = checkpoint.path("file").asText();
        String parent = hashOf(part.from());
        JsonNode before = outerCheckpoints.get(parent);
        if (before != null
                && before.has("from")
                && before.path("file").equals(checkpoint.path("file"))
                && before.path("path_sha256").equals(checkpoint.path("path_sha256"))) {
            outerCheckpoints.remove(parent);
        }
        addReading(part.to().hash(), checkpoint);
        parts.put(part.to().hash(), part);
        if (checkpoint.get("offsets") instanceof ObjectNode checkpointed) {
            offsets = checkpointed;
        }
        addMarks(checkpoint.path("origin"));
        Optional<TimeSpan> times = Optional.ofNullable(checkpoint.get("times")).map(TimeSpan::decode);
        Instant modified = Instant.parse(checkpoint.path("modified").asText());
        Optional<Decision> decision =
                Optional.ofNullable(checkpoint.get("decision")).map(Decision::decode);
        loadedNames.add(file);
        lastLoads.remove(file);
        lastLoads.put(
                pathOf(checkpoint),
                new LastLoad(
                        Optional.of(part),
                        checkpoint.path("file_bytes").asLong(),
                        times,
                        Optional.of(modified),
                        decision,
                        Optional.ofNullable(checkpoint.get(FIRST_LINE)).map(JsonNode::asText)));
        int childCount = children.merge(parent, 1, Integer::sum);
        if (childCount == 1 && part.from().isPresent()) {
            // A run begins a part only after the one before it is stored.
            finished.add(parent);
            continued.add(parent);
        }
        if (continued.size() > MAX_CONTINUED_PARTS) {
            forget(continued.remove());
        }
    }

    /** Takes the checkpoint, and what it says about how its file must be read. */
    private void addReading(String hash, JsonNode checkpoint) {
        outerCheckpoints.put(hash, checkpoint);
        SCHEMA_FIELDS.values().stream()
                .filter(checkpoint::has)
                .map(field -> FileEncoder.Choice.decode(checkpoint.path(field)))
                .forEach(choice -> encodedFiles.put(choice.beginning(), new EncodedFile(choice.schemaId(), hash)));
        if (checkpoint.has(RELEASE_012_LINES)) {
            release012Lines.add(checkpoint.path(RELEASE_012_LINES).asLong());
        }
        if (checkpoint.has("undated")) {
            undated.take(
                    checkpoint.path("undated"),
                    TimeSpan.decode(checkpoint.path("times")),
                    Instant.parse(checkpoint.path("modified").asText()));
        }
    }

    private void takeWholeFile(String file, JsonNode checkpoint) {
        String hash = checkpoint.path("records_sha256").asText();
        if (!isKnown(hash)) {
            outerCheckpoints.put(hash, checkpoint);
            wholeFiles.put(hash, Part.Producer.decode(checkpoint));
            lastLoads.put(
                    file,
                    new LastLoad(
                            Optional.empty(),
                            0,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()));
        }
    }

    private void forget(String hash) {
        parts.remove(hash);
        wholeFiles.remove(hash);
        children.remove(hash);
        finished.remove(hash);
    }

    private boolean isKnown(String hash) {
        return parts.containsKey(hash) || wholeFiles.containsKey(hash);
    }

    private static String hashOf(Optional<Prefix> prefix) {
        return prefix.map(Prefix::hash).orElse(ROOT);
    }

    /** Returns the parts in the order of their checkpoints. */
    Collection<Part> parts() {
        return parts.values();
    }

    Optional<Part> part(String hash) {
        return Optional.ofNullable(parts.get(hash));
    }

    /** Returns who has written the first part of a loaded file. Returns empty if a summary has left the file out. */
    Optional<Part.Producer> firstProducerOf(RecordHashes file) {
        String hash = file.all();
        while (part(hash).flatMap(Part::from).isPresent()) {
            hash = hashOf(part(hash).flatMap(Part::from));
        }
        if (isKnown(hash)) {
            return Optional.ofNullable(part(hash).map(Part::producer).orElse(wholeFiles.get(hash)));
        }
        // A summary lacks the middle parts, and an older copy has no part of its own.
        String firstRecord = file.milestones().stream().findFirst().orElse(file.all());
        return childrenOf(Optional.empty()).stream()
                .filter(part -> firstRecord.equals(
                                part.milestones().getOrDefault(0, part.to().hash()))
                        && !part.differsFrom(file))
                .map(Part::producer)
                .findFirst();
    }

    /** Returns the loads of release 0.3.0 by their hash. Their checkpoints do not say how many records they have. */
    Map<String, Part.Producer> wholeFiles() {
        return wholeFiles;
    }

    List<Part> childrenOf(Optional<Prefix> prefix) {
        return parts.values().stream()
                .filter(part -> hashOf(part.from()).equals(hashOf(prefix)))
                .toList();
    }

    int childCount(Optional<Prefix> prefix) {
        return children.getOrDefault(hashOf(prefix), 0);
    }

    boolean isFinished(String hash) {
        return finished.contains(hash) || hasMark(hash);
    }

    /** Returns the id of the schema of the last load that had this {@link FileEncoder.Choice#beginning}. */
    Optional<Integer> schemaOf(String beginning, boolean onlyIfUnfinished) {
        return Optional.ofNullable(encodedFiles.get(beginning))
                .filter(file -> !onlyIfUnfinished || !isFinished(file.lastPart()))
                .map(EncodedFile::schemaId);
    }

    LoadedOffsets offsets() {
        return new LoadedOffsets(offsets);
    }

    /** Returns the values of {@link #RELEASE_012_LINES} of all files. */
    Set<Long> release012Lines() {
        return Set.copyOf(release012Lines);
    }

    UndatedLogs undated() {
        return undated;
    }

    Optional<LastLoad> lastLoad(Path file) {
        recall(Stream.of(SourceFile.pathHash(file), SourceFile.name(file)));
        return Optional.ofNullable(
                lastLoads.getOrDefault(SourceFile.pathHash(file), lastLoads.get(SourceFile.name(file))));
    }

    /** Returns whether the last load at this path was one of this very file, and not of a later one with equal rows. */
    boolean isLastLoad(CheckedFile file) {
        String hash = file.hashes().all();
        SourceFile source = file.source();
        return lastLoad(source.path())
                .filter(last ->
                        last.part().map(part -> part.to().hash().equals(hash)).orElse(wholeFiles.containsKey(hash)))
                .filter(last -> !isFinished(hash)
                        || (!source.isPipe()
                                && last.modified()
                                        .map(source.modified()::equals)
                                        .orElse(true)))
                .isPresent();
    }

    /** Returns when the file was last changed before the first checkpoint about its name. */
    Optional<Instant> firstSeen(String file) {
        recall(Stream.of(file));
        return Optional.ofNullable(firstSeen.get(file));
    }

    /**
     * Returns whether the checkpoints show that this file is a log with a writer: it was followed, or had another size.
     */
    boolean hasGrown(Path file, long bytes) {
        String name = SourceFile.name(file);
        return lastLoad(file)
                .map(last -> last.part().isPresent() && last.fileBytes() != bytes)
                .orElse(firstSeen.containsKey(name) && !loadedNames.contains(name));
    }

    /** Returns whether a file of this log has got further records after its first load. */
    boolean wasContinued(Path log) {
        return outerCheckpoints.values().stream()
                .filter(checkpoint -> checkpoint.has("from"))
                .anyMatch(checkpoint -> {
                    String name = checkpoint.path("file").asText();
                    return RotatedFiles.logName(name).equals(SourceFile.name(log))
                            && List.of(name, SourceFile.pathHash(log.resolveSibling(name)))
                                    .contains(pathOf(checkpoint));
                });
    }

    boolean isEmpty() {
        return lastLoads.isEmpty() && marks.isEmpty();
    }

    boolean knows(String file) {
        return lastLoads.containsKey(file) || firstSeen.containsKey(file) || hasMark(file);
    }
}
