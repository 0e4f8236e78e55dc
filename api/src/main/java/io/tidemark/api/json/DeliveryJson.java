package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.queue.Acknowledgement.Result;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.Received;
import io.tidemark.queue.ReceivedRecord;
import java.io.IOException;
import java.util.List;

/**
 * Writes the answers to a worker of a queue.
 *
 * <p>The records must be within the limits of their {@link RangePageJson}. The locks and results of the largest answer
 * need less than half of its {@link RangePageJson#MAX_PROGRESS_BYTES}, so each answer fits into a Lambda response.
 */
public final class DeliveryJson {
    private DeliveryJson() {}

    public static Bytes received(QueueName queue, Received received, RangePageJson records) {
        return StrictJsonMapper.writeObject(json -> {
            json.writeStringField("kind", "KafkaDeliveryList");
            writeResults(json, received.results());
            json.writeNumberField("retry_after_ms", received.retryAfter().toMillis());
            if (received.isFull()) {
                json.writeBooleanField("full", true);
            }
            if (received.isBackoffUnset()) {
                json.writeBooleanField("retry_backoff_unset", true);
            }
            json.writeArrayFieldStart("data");
            for (ReceivedRecord each : received.records()) {
                json.writeStartObject();
                records.writeFields(json, each.found());
                json.writeNumberField("delivery_count", each.deliveryCount());
                json.writeStringField("lock", each.lock().text(queue));
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    public static Bytes acknowledged(List<Result> results) {
        return StrictJsonMapper.writeObject(json -> {
            json.writeStringField("kind", "KafkaAcknowledgementResults");
            writeResults(json, results);
        });
    }

    private static void writeResults(JsonGenerator json, List<Result> results) throws IOException {
        json.writeArrayFieldStart("results");
        for (Result result : results) {
            json.writeString(result.name());
        }
        json.writeEndArray();
    }
}
