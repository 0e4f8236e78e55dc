package io.tidemark.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An answer to a read. {@code progress} has all its fields but the records.
 *
 * @param length of the answer in bytes
 * @param passed only in a page that is merged from splits: the last offset that it has passed in some partitions
 */
record Page(JsonNode progress, List<Fields> records, int length, Map<Integer, Long> passed) {
    /** Returns empty if the answer is something else. */
    static Optional<Page> parse(byte[] answer) {
        ObjectNode progress = Json.object();
        List<Fields> records = new ArrayList<>();
        try (JsonParser json = Json.MAPPER.createParser(answer)) {
            json.nextToken();
            for (String name; (name = json.nextFieldName()) != null; ) {
                if (json.nextToken() == JsonToken.START_ARRAY && name.equals("data")) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        records.add(Fields.read(json));
                    }
                } else {
                    progress.set(name, Json.part(json));
                }
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(new Page(progress, records, answer.length, Map.of()))
                .filter(page -> progress.path("kind").asText().equals("KafkaRecordPage"));
    }

    Optional<String> token() {
        return Optional.ofNullable(progress.path("page_token").textValue());
    }

    Optional<String> nextToken() {
        return Optional.ofNullable(progress.path("next_page_token").textValue());
    }

    Map<Integer, Long> heldBack() {
        return progress.path("held_back")
                .valueStream()
                .filter(held -> held.path("may_be_in_range").asBoolean())
                .collect(Collectors.toUnmodifiableMap(
                        held -> held.path("partition_id").asInt(),
                        held -> held.path("offsets").asLong()));
    }

    boolean isCaughtUp() {
        return progress.path("caught_up").asBoolean();
    }
}
