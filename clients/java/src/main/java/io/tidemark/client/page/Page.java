package io.tidemark.client.page;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.wire.EndOffset;
import io.tidemark.wire.HeldBackOffsets;
import io.tidemark.wire.ReadProgress;
import io.tidemark.wire.RecordList;
import io.tidemark.wire.RecordPage;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A response to a read, or the next part of a result that is merged from splits. It can be empty before the end.
 *
 * @param fields all fields but the records. Until splits end, {@code next_page_token} is the token where they began.
 * @param length the size of the response in bytes
 * @param passed only from splits: for some partitions, the offset that the read has reached, inclusive
 * @param lastResponses only from splits: the last response of each finished split, and the last plan. A histogram is
 *     their sum.
 */
public record Page(
        ReadProgress fields,
        List<ReadRecord> records,
        long length,
        Map<Integer, Long> passed,
        List<ReadProgress> lastResponses) {
    /** Keeps all digits of a number. */
    public static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    /**
     * The overhead that the API counts for each record in addition to its JSON. The record's objects need about as much
     * heap.
     */
    private static final int RECORD_BYTES = 160;

    public Page(ReadProgress fields, List<ReadRecord> records, long length) {
        this(fields, records, length, Map.of(), List.of());
    }

    /** Returns empty if the response is not a page. */
    public static Optional<Page> parse(byte[] response) {
        return parse(response, _ -> {});
    }

    /** @param rows gets the rows of a page of stats, which the page itself does not keep */
    public static Optional<Page> parse(byte[] response, Consumer<JsonNode> rows) {
        ObjectNode fields = JSON.createObjectNode();
        List<ReadRecord> records = new ArrayList<>();
        try (JsonParser json = JSON.createParser(response)) {
            json.nextToken();
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                JsonToken token = json.nextToken();
                if (token == JsonToken.START_ARRAY && name.equals("data")) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        records.add(ReadRecord.read(json, response));
                    }
                } else {
                    fields.set(name, json.readValueAsTree());
                }
            }
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
        fields.path("rows").forEach(rows);
        fields.remove("rows");
        Optional<? extends ReadProgress> progress = switch (fields.path("kind").asText()) {
            case "KafkaRecordPage" -> WireJson.read(fields, RecordPage.class);
            case "KafkaRecordList" -> WireJson.read(fields, RecordList.class);
            default -> Optional.empty();
        };
        return progress.map(read -> new Page(read, records, response.length));
    }

    public Optional<String> token() {
        return fields.pageToken();
    }

    public Optional<String> nextToken() {
        return fields.nextPageToken();
    }

    /** Returns the end of each partition, if this page has fixed the ends. */
    public Map<Integer, Long> endOffsets() {
        return fields.endOffsets().orElse(List.of()).stream()
                .collect(Collectors.toMap(EndOffset::partitionId, EndOffset::offset));
    }

    public Map<Integer, Long> heldBack() {
        return fields.heldBack().stream()
                .filter(HeldBackOffsets::mayBeInRange)
                .collect(Collectors.toUnmodifiableMap(HeldBackOffsets::partitionId, HeldBackOffsets::offsets));
    }

    public boolean isCaughtUp() {
        return fields.caughtUp();
    }

    /** Returns whether the range has ended. A read that follows continues with the token of this page. */
    public boolean isLast() {
        return nextToken().isEmpty() || isCaughtUp();
    }

    /** Returns about what the records count towards {@code max_bytes}, and what they need in the heap. */
    public long sizeBytes() {
        return length * 4 / 3 + (long) RECORD_BYTES * records.size();
    }
}
