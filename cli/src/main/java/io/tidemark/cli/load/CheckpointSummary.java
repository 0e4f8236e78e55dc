package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.wire.RecordPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A stored {@link LoadHistory#summary}: records with its pieces, and then a head that lists them. It only saves
 * reading, so each summary of a topic is as right as the newest. Earlier releases pass over it, because it has no
 * topic_id.
 *
 * @param pieces the offsets of the pieces
 * @param pageToken leads to the checkpoints that the summary lacks
 */
record CheckpointSummary(List<Long> pieces, String pageToken) {
    private static final String TOPIC_FIELD = "summary_of";

    /** A character has at most three bytes, and a record 1 MiB. */
    private static final int PIECE_CHARS = 250_000;

    private static final Duration FIRST_WINDOW = Duration.ofMinutes(10);
    private static final int HEADS_PER_PAGE = 8;

    static void write(ApiClient api, TargetTopic target, List<JsonNode> checkpoints, String pageToken) {
        ObjectNode head = JsonNodeFactory.instance
                .objectNode()
                .put(TOPIC_FIELD, target.id())
                .put("page_token", pageToken);
        ArrayNode offsets = head.putArray("pieces");
        for (int next = 0; next < checkpoints.size(); ) {
            ArrayNode piece = JsonNodeFactory.instance.arrayNode();
            for (int chars = 0; next < checkpoints.size() && chars < PIECE_CHARS; next++) {
                piece.add(checkpoints.get(next));
                chars += checkpoints.get(next).toString().length();
            }
            offsets.add(LoadCheckpoints.append(api, piece));
        }
        LoadCheckpoints.append(api, head);
    }

    static boolean isHead(JsonNode value, TargetTopic target) {
        return value.path(TOPIC_FIELD).asText().equals(target.id());
    }

    /** Looks back in growing windows of time, so that the server scans little more than what follows the summary. */
    static Optional<CheckpointSummary> newest(ApiClient api, TargetTopic target) {
        long nowMs = System.currentTimeMillis();
        long toMs = nowMs + Duration.ofDays(1).toMillis();
        for (long ageMs = FIRST_WINDOW.toMillis(); toMs > 0; ageMs *= 16) {
            long fromMs = Math.max(0, nowMs - ageMs);
            Optional<JsonNode> head = newestHead(api, target, fromMs, toMs);
            if (head.isPresent()) {
                List<Long> pieces = new ArrayList<>();
                head.get().path("pieces").forEach(offset -> pieces.add(offset.asLong()));
                return Optional.of(new CheckpointSummary(
                        pieces, head.get().path("page_token").asText()));
            }
            toMs = fromMs;
        }
        return Optional.empty();
    }

    /** The API reads only forwards, so the time after a full page of heads is halved. */
    private static Optional<JsonNode> newestHead(ApiClient api, TargetTopic target, long fromMs, long toMs) {
        List<JsonNode> records = new ArrayList<>();
        String query =
                ApiCall.topicPath(LoadCheckpoints.TOPIC) + "/records" + LoadCheckpoints.ALL_CHECKPOINTS + "&limit="
                        + HEADS_PER_PAGE + "&from=" + fromMs + "&to=" + toMs + "&contains="
                        + ApiCall.encode('"' + TOPIC_FIELD + "\":\"" + target.id());
        String token = "";
        boolean hasMore = fromMs < toMs;
        while (hasMore && records.size() < HEADS_PER_PAGE) {
            RecordPage page = api.get(query + "&page_token=" + token, RecordPage.class);
            records.addAll(page.data());
            token = page.nextPageToken().orElse("");
            hasMore = !token.isEmpty();
        }
        Optional<JsonNode> last = records.stream().reduce((_, newer) -> newer);
        Optional<JsonNode> head = last.map(record -> record.at("/value/data"));
        if (records.size() < HEADS_PER_PAGE) {
            return head;
        }
        long afterMs = last.orElseThrow().path("timestamp").asLong() + 1;
        long middleMs = Math.max(afterMs, (afterMs + Math.min(toMs, System.currentTimeMillis())) / 2);
        return newestHead(api, target, middleMs, toMs)
                .or(() -> newestHead(api, target, afterMs, middleMs))
                .or(() -> head);
    }

    boolean beginsAtOrAfter(long offset) {
        return pieces.stream().allMatch(piece -> piece >= offset);
    }

    void read(ApiClient api, Consumer<JsonNode> checkpoints) {
        pieces.forEach(offset -> api.json(ApiCall.get(LoadCheckpoints.PARTITION + "/records"
                        + LoadCheckpoints.ALL_CHECKPOINTS + "&limit=1&offset=" + offset))
                .at("/data/0/value/data")
                .forEach(checkpoints));
    }
}
