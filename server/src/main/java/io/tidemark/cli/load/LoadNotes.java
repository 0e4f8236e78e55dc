package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The notes about the loads into one topic. They are records of the topic {@code tidemark-loads}. A note is written
 * before the first record of a file, and the first note for a file wins. So all runs for a file use one producer id.
 */
final class LoadNotes {
    static final String TOPIC = "tidemark-loads";

    private static final String RECORDS = ApiCall.topicPath(TOPIC) + "/partitions/0/records";

    private final ApiClient api;
    private final TargetTopic target;
    private final Map<String, Note> byFingerprint = new HashMap<>();
    private final Set<String> finished = new HashSet<>();
    private Optional<Long> nextOffset = Optional.empty();

    /**
     * How the records of a file are written.
     *
     * @param startOffsets where each partition ended before the first record. Partitions that were added later get none.
     */
    record Note(String file, long producerId, short producerEpoch, List<Long> startOffsets) {}

    LoadNotes(ApiClient api, TargetTopic target) {
        this.api = api;
        this.target = target;
        if (api.find(ApiCall.topicPath(TOPIC)).isEmpty()) {
            api.createTopic(TOPIC, Optional.of(1), Map.of("retention.ms", "-1"));
        }
        readNew();
    }

    boolean isFinished(String fingerprint) {
        return finished.contains(fingerprint);
    }

    /** Returns whether a file with this name is known only with other records. */
    boolean knowsOtherContent(String file, String fingerprint) {
        return !byFingerprint.containsKey(fingerprint)
                && byFingerprint.values().stream().anyMatch(note -> note.file().equals(file));
    }

    /** Returns the note of the file. If it has none, writes one. */
    Note begin(String file, String fingerprint) {
        if (!byFingerprint.containsKey(fingerprint)) {
            JsonNode producer = api.json(ApiCall.json("POST", "/producers", JsonNodeFactory.instance.objectNode())
                    .repeatable());
            ObjectNode note = note(fingerprint)
                    .put("file", file)
                    .put("producer_id", producer.path("producer_id").asLong())
                    .put("producer_epoch", producer.path("producer_epoch").asInt());
            List<JsonNode> partitions = new ArrayList<>();
            api.json(ApiCall.get(ApiCall.topicPath(target.name()) + "/partitions"))
                    .path("data")
                    .forEach(partitions::add);
            note.putArray("start_offsets")
                    .addAll(partitions.stream()
                            .map(partition -> partition.path("high_watermark"))
                            .toList());
            write(note);
        }
        return Objects.requireNonNull(byFingerprint.get(fingerprint));
    }

    /** Notes that all records are stored, so that a later run need not read them. */
    void finish(String fingerprint) {
        write(note(fingerprint).put("finished", true));
    }

    private ObjectNode note(String fingerprint) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("topic_name", target.name())
                .put("topic_id", target.id())
                .put("records_sha256", fingerprint);
    }

    private void write(ObjectNode note) {
        NewRecord record = new NewRecord(
                System.currentTimeMillis(), Optional.empty(), Optional.of(Bytes.utf8(note.toString())), List.of());
        api.bytes(PartitionWriter.append(RECORDS, List.of(record), Optional.empty()));
        readNew();
    }

    private void readNew() {
        JsonNode page;
        do {
            page = api.json(ApiCall.get(
                    RECORDS + "?offset=" + nextOffset.map(String::valueOf).orElse("earliest")));
            page.path("data").forEach(record -> take(record.at("/value/data")));
            nextOffset = Optional.of(page.path("next_offset").asLong());
        } while (nextOffset.get() < page.path("high_watermark").asLong());
    }

    private void take(JsonNode note) {
        if (!note.path("topic_id").asText().equals(target.id())) {
            return;
        }
        String fingerprint = note.path("records_sha256").asText();
        if (note.path("finished").asBoolean()) {
            finished.add(fingerprint);
            return;
        }
        List<Long> offsets = new ArrayList<>();
        note.path("start_offsets").forEach(offset -> offsets.add(offset.asLong()));
        byFingerprint.putIfAbsent(
                fingerprint,
                new Note(
                        note.path("file").asText(),
                        note.path("producer_id").asLong(),
                        note.path("producer_epoch").shortValue(),
                        offsets));
    }
}
