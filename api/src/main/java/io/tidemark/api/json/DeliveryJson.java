package io.tidemark.api.json;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.queue.Acknowledgement.Result;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.Received;
import io.tidemark.queue.ReceivedRecord;
import io.tidemark.wire.AcknowledgementResult;
import io.tidemark.wire.AcknowledgementResults;
import io.tidemark.wire.DeliveryList;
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
        DeliveryList fields = new DeliveryList(
                results(received.results()),
                Math.toIntExact(received.retryAfter().toMillis()),
                received.isFull(),
                received.isBackoffUnset(),
                /* data= */ List.of());
        return StrictJsonMapper.writeObject(json -> {
            StrictJsonMapper.writeFields(json, fields);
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

    public static AcknowledgementResults acknowledged(List<Result> results) {
        return new AcknowledgementResults(results(results));
    }

    private static List<AcknowledgementResult> results(List<Result> results) {
        return results.stream()
                .map(result -> switch (result) {
                    case APPLIED -> AcknowledgementResult.APPLIED;
                    case FINISHED -> AcknowledgementResult.FINISHED;
                    case LOCK_LOST -> AcknowledgementResult.LOCK_LOST;
                })
                .toList();
    }
}
