package io.tidemark.client.page;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An answer to a read, or the next part of the answer that is merged from splits. It can be empty before the end.
 *
 * @param fields all fields but the records. Until splits end, {@code next_page_token} is the token where they began.
 * @param length of the answer in bytes
 * @param passed only from splits: for some partitions, the offset up to which the read has come, inclusive
 * @param lastAnswers only from splits: the last answer of each that has ended, and the last plan. A histogram is their sum.
 */
public record Page(
        JsonNode fields, List<ReadRecord> records, long length, Map<Integer, Long> passed, List<JsonNode> lastAnswers) {
    /** Keeps all digits of a number. */
    public static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    private static final Set<String> KINDS = Set.of("KafkaRecordPage", "KafkaRecordList");

    /** What the API counts for a record beyond its JSON. Its objects need about as much. */
    private static final int RECORD_BYTES = 160;

    public Page(JsonNode fields, List<ReadRecord> records, long length) {
        this(fields, records, length, Map.of(), List.of());
    }

    /** Returns empty if the answer is something else. */
    public static Optional<Page> parse(byte[] answer) {
        ObjectNode fields = JSON.createObjectNode();
        List<ReadRecord> records = new ArrayList<>();
        try (JsonParser json = JSON.createParser(answer)) {
            json.nextToken();
            for (String name; (name = json.nextFieldName()) != null; ) {
                if (json.nextToken() == JsonToken.START_ARRAY && name.equals("data")) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        records.add(ReadRecord.read(json, answer));
                    }
                } else {
                    fields.set(name, json.readValueAsTree());
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
        return Optional.of(new Page(fields, records, answer.length))
                .filter(page -> KINDS.contains(fields.path("kind").asText()));
    }

    public Optional<String> token() {
        return Optional.ofNullable(fields.path("page_token").textValue());
    }

    public Optional<String> nextToken() {
        return Optional.ofNullable(fields.path("next_page_token").textValue());
    }

    /** Returns the end of each partition, if this page has fixed the ends. */
    public Map<Integer, Long> endOffsets() {
        return fields.path("end_offsets")
                .valueStream()
                .collect(Collectors.toMap(
                        end -> end.path("partition_id").asInt(),
                        end -> end.path("offset").asLong()));
    }

    public Map<Integer, Long> heldBack() {
        return fields.path("held_back")
                .valueStream()
                .filter(held -> held.path("may_be_in_range").asBoolean())
                .collect(Collectors.toUnmodifiableMap(
                        held -> held.path("partition_id").asInt(),
                        held -> held.path("offsets").asLong()));
    }

    public boolean isCaughtUp() {
        return fields.path("caught_up").asBoolean();
    }

    /** Returns whether the range has ended. A read that follows goes on with the token of this page. */
    public boolean isLast() {
        return nextToken().isEmpty() || isCaughtUp();
    }

    /** Returns about what the records count towards {@code max_bytes}, and what they need in the heap. */
    public long sizeBytes() {
        return length * 4 / 3 + (long) RECORD_BYTES * records.size();
    }
}
