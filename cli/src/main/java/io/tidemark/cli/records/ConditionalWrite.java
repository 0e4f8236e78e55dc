package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/** The records of {@code write --if-end}. They are one request, so that all are stored or none. */
final class ConditionalWrite {
    private static final int UNFINISHED_CHECK = 40901;

    private final ApiClient api;
    private final String topic;
    private final long endOffset;
    private final String idempotencyKey = UUID.randomUUID().toString();
    private final ObjectNode body = JsonNodeFactory.instance.objectNode();
    private final ArrayNode entries = body.putArray("entries");
    private final ObjectNode condition = body.putObject("condition");
    private long sizeBytes;

    ConditionalWrite(ApiClient api, String topic, long endOffset, boolean sameKey) {
        this.api = api;
        this.topic = topic;
        this.endOffset = endOffset;
        condition.put("scope", sameKey ? "key" : "partition").put("end_offset", endOffset);
    }

    int size() {
        return entries.size();
    }

    void add(ObjectNode record) {
        sizeBytes += record.toString().length();
        if (size() == HttpLimits.MAX_BATCH_ENTRIES || sizeBytes > HttpLimits.MAX_CARRIED_BYTES) {
            throw new CommandFailure("With --if-end, all records are one request, which can have "
                    + HttpLimits.MAX_BATCH_ENTRIES + " records and " + HttpLimits.MAX_CARRIED_BYTES + " bytes.");
        }
        entries.add(record.deepCopy().put("id", Integer.toString(size() + 1)));
    }

    /**
     * Stores the records, and returns their reports.
     *
     * @param createTopic returns whether the topic is new. Only the offset 0 can be meant for a topic that is missing.
     * @throws ApiRefusal with status 412 if a record counts against the condition
     */
    JsonNode send(BooleanSupplier createTopic) {
        if (entries.isEmpty()) {
            throw new CommandFailure("Standard input has no record to write.");
        }
        JsonNode answer = post();
        if (answer.at("/failures/0/kafka_error").asText().equals("UNKNOWN_TOPIC_OR_PARTITION")
                && endOffset == 0
                && createTopic.getAsBoolean()) {
            answer = post();
        }
        answer.path("failures")
                .valueStream()
                .min(Comparator.comparing(
                        failure -> failure.path("kafka_error").asText().equals("OPERATION_NOT_ATTEMPTED")))
                .ifPresent(cause -> {
                    throw new CommandFailure(
                            "Nothing was stored: " + cause.path("message").asText());
                });
        return answer.path("successes");
    }

    private JsonNode post() {
        while (true) {
            try {
                return api.parse(api.reports(
                        ApiCall.json("POST", ApiCall.topicPath(topic) + "/records:batch", body)
                                .withHeader("Idempotency-Key", idempotencyKey)
                                .repeatable(),
                        /* lines= */ 0));
            } catch (ApiRefusal e) {
                if (e.body().path("error_code").asInt() != UNFINISHED_CHECK) {
                    throw e;
                }
                condition.remove("end_offset");
                condition.putArray("end_offsets").add(((ObjectNode) e.body()).retain("partition_id", "offset"));
            }
        }
    }
}
