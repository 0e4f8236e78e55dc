package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the notes about the loads into one topic. They are records of the topic {@code tidemark-loads}. */
final class LoadNotes {
    static final String TOPIC = "tidemark-loads";

    private static final String RECORDS = ApiCall.topicPath(TOPIC) + "/partitions/0/records";

    private final ApiClient api;
    private final TargetTopic target;
    private final LoadHistory history = new LoadHistory();
    private Optional<Long> nextOffset = Optional.empty();

    LoadNotes(ApiClient api, TargetTopic target) {
        this.api = api;
        this.target = target;
        if (api.find(ApiCall.topicPath(TOPIC)).isEmpty()) {
            api.createTopic(TOPIC, Optional.of(1), Map.of("retention.ms", "-1"));
        }
        readNew();
    }

    /** Returns what the notes say that were read so far. Later reads change the same object. */
    LoadHistory history() {
        return history;
    }

    /** Appends a note, and reads it back with those of other runs. A note that is stored twice does no harm. */
    void write(ObjectNode note) {
        note.put("topic_name", target.name()).put("topic_id", target.id());
        NewRecord record = new NewRecord(
                System.currentTimeMillis(), Optional.empty(), Optional.of(Bytes.utf8(note.toString())), List.of());
        api.bytes(PartitionWriter.append(RECORDS, List.of(record), Optional.empty()));
        readNew();
    }

    void readNew() {
        JsonNode page;
        do {
            page = api.json(ApiCall.get(
                    RECORDS + "?offset=" + nextOffset.map(String::valueOf).orElse("earliest")));
            for (JsonNode record : page.path("data")) {
                JsonNode note = record.at("/value/data");
                if (note.path("topic_id").asText().equals(target.id())) {
                    history.take(note);
                }
            }
            nextOffset = Optional.of(page.path("next_offset").asLong());
        } while (nextOffset.get() < page.path("high_watermark").asLong());
    }
}
