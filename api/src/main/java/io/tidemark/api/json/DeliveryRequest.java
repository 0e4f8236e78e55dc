package io.tidemark.api.json;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.Acknowledgement.Type.RENEW;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.RecordLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a worker asks of a queue. Reading it checks all locks, so a request with a bad one changes nothing. */
public record DeliveryRequest(Acknowledgements acknowledgements, int limit, Duration maxWait, RecordJson form) {
    private static final long DEFAULT_LIMIT = 10;
    private static final List<String> OF_ACKNOWLEDGE = List.of("acknowledgements", "lock_ms");
    private static final List<String> OF_RECEIVE =
            List.of("acknowledgements", "lock_ms", "limit", "max_wait_ms", "key_format", "value_format");
    private static final Map<String, Acknowledgement.Type> TYPES =
            Stream.of(ACCEPT, RELEASE, REJECT, RENEW).collect(Collectors.toMap(Enum::name, type -> type));

    public static DeliveryRequest readReceive(QueueName queue, String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, OF_RECEIVE);
        return new DeliveryRequest(
                acknowledgements(queue, body),
                body.number("limit", 1, QueueService.MAX_RECORDS)
                        .orElse(DEFAULT_LIMIT)
                        .intValue(),
                Duration.ofMillis(body.number("max_wait_ms", 0, HttpLimits.MAX_WAIT.toMillis())
                        .orElse(0L)),
                RecordJson.of(body));
    }

    public static Acknowledgements readAcknowledge(QueueName queue, String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, OF_ACKNOWLEDGE);
        body.required("acknowledgements", body.value("acknowledgements"));
        return acknowledgements(queue, body);
    }

    /** Returns the request for the next try, when the acknowledgements have applied. */
    public DeliveryRequest withoutAcknowledgements() {
        return new DeliveryRequest(new Acknowledgements(List.of(), acknowledgements.lockTime()), limit, maxWait, form);
    }

    private static Acknowledgements acknowledgements(QueueName queue, JsonFieldReader body) {
        List<Acknowledgement> all = new ArrayList<>();
        for (JsonNode entry : body.list("acknowledgements", Acknowledgements.MAX_ACKNOWLEDGEMENTS)) {
            JsonFieldReader fields = JsonFieldReader.of(
                    "acknowledgements[" + all.size() + "]", entry, List.of("lock", "type", "offsets", "reason"));
            all.add(new Acknowledgement(
                    HttpErrorConverter.valueOf(RecordLock.parse(queue, fields.required("lock", fields.text("lock")))),
                    fields.required("type", fields.choice("type", TYPES)),
                    offsets(fields),
                    fields.text("reason")));
        }
        Optional<Long> lockMs = body.number(
                "lock_ms", Acknowledgements.MIN_LOCK_TIME.toMillis(), Acknowledgements.MAX_LOCK_TIME.toMillis());
        return new Acknowledgements(all, lockMs.map(Duration::ofMillis));
    }

    /** An empty list stays one, and is refused later. A worker that has finished nothing must not accept all. */
    private static Optional<Set<Long>> offsets(JsonFieldReader fields) {
        List<JsonNode> offsets = fields.list("offsets", QueueService.MAX_RECORDS);
        if (!offsets.stream().allMatch(offset -> offset.isIntegralNumber() && offset.canConvertToLong())) {
            throw fields.invalid("offsets", "has an element that is not a whole number");
        }
        return fields.value("offsets")
                .map(present -> offsets.stream().map(JsonNode::longValue).collect(Collectors.toSet()));
    }
}
