package io.tidemark.api.json;

import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;

/**
 * The idempotence and transaction fields of a produce request. A client sends each field either as an HTTP header or in
 * the body. If the body has several JSON objects, the fields belong in the first one.
 *
 * @param idempotencyKey key that makes retries safe; allowed only as a header
 */
public record IdempotenceAndTransactionFields(
        Optional<ProducerIdAndSequence> producer, Optional<String> transactionalId, Optional<String> idempotencyKey) {
    static final List<String> FIELDS = List.of("producer_id", "producer_epoch", "base_sequence", "transactional_id");

    private static final String TRANSACTIONAL_ID = "transactional_id";
    private static final String TRANSACTIONAL_ID_HEADER = "Tidemark-Transactional-Id";
    private static final String IDEMPOTENCY_KEY_HEADER = "Idempotency-Key";

    /** Kafka's producer id for batches that are not idempotent. */
    private static final long NONE = -1;

    /** Returns whether the client can repeat the request without writing a record twice. */
    public boolean isIdempotent() {
        return producer.isPresent() || idempotencyKey.isPresent();
    }

    public ProduceRecordsRequest toRequest(TopicName topic, List<ProduceRecordsRequest.RecordWithPartition> records) {
        return new ProduceRecordsRequest(topic, records, producer, transactionalId).withIdempotencyKey(idempotencyKey);
    }

    /** Reads the fields of a request whose body has no place for them. */
    public static IdempotenceAndTransactionFields ofHeaders(ApiRequest request) {
        return read(request, JsonFieldReader.of(StrictJsonMapper.BODY, StrictJsonMapper.object(), List.of()));
    }

    static IdempotenceAndTransactionFields read(ApiRequest request, JsonFieldReader body) {
        Optional<Long> id = number(request, body, "producer_id", "Tidemark-Producer-Id", Long.MIN_VALUE);
        Optional<Long> epoch = number(request, body, "producer_epoch", "Tidemark-Producer-Epoch", Short.MIN_VALUE);
        Optional<Long> sequence = number(request, body, "base_sequence", "Tidemark-Base-Sequence", Integer.MIN_VALUE);
        Optional<String> transactionalId = either(
                body.text(TRANSACTIONAL_ID),
                request.header(TRANSACTIONAL_ID_HEADER),
                "field transactional_id",
                "header " + TRANSACTIONAL_ID_HEADER);
        Optional<ProducerIdAndSequence> producer = idAndSequence(id, epoch, sequence);
        if (producer.isEmpty() && transactionalId.isPresent()) {
            throw HttpErrorException.badRequest(
                    "A transactional request also needs producer_id, producer_epoch and base_sequence.");
        }
        Optional<String> key = request.header(IDEMPOTENCY_KEY_HEADER);
        if (key.isPresent() && producer.isPresent()) {
            throw HttpErrorException.badRequest("Specify either the header " + IDEMPOTENCY_KEY_HEADER
                    + " or a producer id, not both: each of them makes the request idempotent.");
        }
        if (key.filter(text -> text.isEmpty() || text.length() > IdempotencyKey.MAX_LENGTH)
                .isPresent()) {
            throw HttpErrorException.badRequest("The header " + IDEMPOTENCY_KEY_HEADER + " must have 1 to "
                    + IdempotencyKey.MAX_LENGTH + " characters.");
        }
        return new IdempotenceAndTransactionFields(producer, transactionalId, key);
    }

    /**
     * Rejects the idempotency key header, which is not supported for binary batches.
     *
     * @throws HttpErrorException 400 if the request has the header
     */
    public static void requireNoIdempotencyKey(ApiRequest request) {
        if (request.header(IDEMPOTENCY_KEY_HEADER).isPresent()) {
            throw HttpErrorException.badRequest("The header " + IDEMPOTENCY_KEY_HEADER
                    + " is not possible with a Kafka record batch. To make the batch idempotent, put a producer id, epoch"
                    + " and base sequence into the batch.");
        }
    }

    /**
     * Returns the producer id, epoch and base sequence; absent if none is given, or if the producer id is -1.
     *
     * @throws HttpErrorException 400 if only one or two of the values are given. 422 INVALID_RECORD if a value is
     *     negative and the producer id is not -1.
     */
    private static Optional<ProducerIdAndSequence> idAndSequence(
            Optional<Long> id, Optional<Long> epoch, Optional<Long> sequence) {
        if (id.isEmpty() && epoch.isEmpty() && sequence.isEmpty()) {
            return Optional.empty();
        }
        if (id.isEmpty() || epoch.isEmpty() || sequence.isEmpty()) {
            throw HttpErrorException.badRequest("producer_id, producer_epoch and base_sequence must be used together."
                    + " Specify all three, or none.");
        }
        if (id.get() == NONE) {
            return Optional.empty();
        }
        if (id.get() < 0 || epoch.get() < 0 || sequence.get() < 0) {
            throw new HttpErrorException(HttpErrorConverter.problem(new KafkaErrorDetails(
                    KafkaError.INVALID_RECORD,
                    "Producer " + id.get() + " sent epoch " + epoch.get() + " and base sequence " + sequence.get()
                            + "; none of them may be negative.")));
        }
        return Optional.of(new ProducerIdAndSequence(
                id.get(), epoch.get().shortValue(), sequence.get().intValue()));
    }

    /**
     * Returns the transactional id of a request with a binary batch; absent if there is none. The id is in a header or
     * in the query string. The query string also allows characters that are invalid in headers.
     */
    public static Optional<String> transactionalId(ApiRequest request) {
        return either(
                request.query().text(TRANSACTIONAL_ID),
                request.header(TRANSACTIONAL_ID_HEADER),
                "query parameter transactional_id",
                "header " + TRANSACTIONAL_ID_HEADER);
    }

    /**
     * Reads a number from the request body or from a header. Returns empty if it is in neither.
     *
     * @param min the smallest allowed value. It also sets the largest one: for example, {@code Short.MIN_VALUE} allows
     *     values up to {@code Short.MAX_VALUE}.
     */
    private static Optional<Long> number(
            ApiRequest request, JsonFieldReader body, String field, String header, long min) {
        long max = ~min;
        return either(
                body.number(field, min, max),
                request.numberHeader(header, min, max),
                "field " + field,
                "header " + header);
    }

    private static <T> Optional<T> either(Optional<T> first, Optional<T> second, String firstName, String secondName) {
        if (first.isPresent() && second.isPresent()) {
            throw HttpErrorException.badRequest(
                    "Specify either the " + firstName + " or the " + secondName + ", not both.");
        }
        return first.or(() -> second);
    }
}
