package io.tidemark.api.json;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;
import static io.tidemark.queue.Acknowledgement.Type.RENEW;

import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.RecordLock;
import io.tidemark.wire.AcknowledgementBatch;
import io.tidemark.wire.AcknowledgementData;
import io.tidemark.wire.DeliveryQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a worker asks of a queue. Reading it checks all locks, so a request with a bad one changes nothing. */
public record DeliveryRequest(Acknowledgements acknowledgements, int limit, Duration maxWait, RecordJson form) {
    private static final int DEFAULT_LIMIT = 10;

    public static DeliveryRequest readReceive(QueueName queue, String text) {
        DeliveryQuery query = RequestBinder.read(text, DeliveryQuery.class);
        return new DeliveryRequest(
                acknowledgements(queue, query.acknowledgements(), query.lockMs()),
                query.limit().orElse(DEFAULT_LIMIT),
                Duration.ofMillis(query.maxWaitMs().orElse(0L)),
                RecordJson.of(query));
    }

    public static Acknowledgements readAcknowledge(QueueName queue, String text) {
        AcknowledgementBatch batch = RequestBinder.read(text, AcknowledgementBatch.class);
        return acknowledgements(queue, batch.acknowledgements(), batch.lockMs());
    }

    /** Returns the request for the next try, when the acknowledgements have applied. */
    public DeliveryRequest withoutAcknowledgements() {
        return new DeliveryRequest(new Acknowledgements(List.of(), acknowledgements.lockTime()), limit, maxWait, form);
    }

    private static Acknowledgements acknowledgements(
            QueueName queue, List<AcknowledgementData> all, Optional<Long> lockMs) {
        return new Acknowledgements(
                all.stream().map(each -> acknowledgement(queue, each)).toList(), lockMs.map(Duration::ofMillis));
    }

    /** An empty list of offsets is kept, and rejected later. A worker that has finished nothing must not accept all. */
    private static Acknowledgement acknowledgement(QueueName queue, AcknowledgementData sent) {
        Acknowledgement.Type type = switch (sent.type()) {
            case ACCEPT -> ACCEPT;
            case RELEASE -> RELEASE;
            case REJECT -> REJECT;
            case RENEW -> RENEW;
        };
        return new Acknowledgement(
                HttpErrorConverter.valueOf(RecordLock.parse(queue, sent.lock())),
                type,
                sent.offsets().map(Set::copyOf),
                sent.reason());
    }
}
