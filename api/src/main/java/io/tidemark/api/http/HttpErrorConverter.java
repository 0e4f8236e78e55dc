package io.tidemark.api.http;

import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import java.util.Map;
import java.util.Optional;

/** Converts Kafka's errors to HTTP errors. */
public final class HttpErrorConverter {
    /** The error code of a write that may have stored records. */
    public static final int OUTCOME_UNKNOWN = 50400;

    private static final Map<String, String> RETRY_AFTER_ONE_SECOND = Map.of("retry-after", "1");
    private static final int INVALID_INPUT = 42200;

    private HttpErrorConverter() {}

    public static HttpError problem(KafkaErrorDetails refusal) {
        int code = errorCode(refusal.error());
        Map<String, String> headers = code / 100 == 503 ? RETRY_AFTER_ONE_SECOND : Map.of();
        ErrorDetails details = refusal.name()
                .or(() -> code / 100 == 413 ? Optional.of(ErrorName.TOO_LARGE) : Optional.empty())
                .map(ErrorDetails::of)
                .orElse(ErrorDetails.NONE);
        return new HttpError(code, refusal.message(), Optional.of(refusal), headers, details);
    }

    public static HttpError outcomeUnknown(String message) {
        return new HttpError(OUTCOME_UNKNOWN, message, Optional.of(BatchAppendResult.OUTCOME_UNKNOWN), Map.of());
    }

    /**
     * Unwraps the result of a request to the log.
     *
     * @throws HttpErrorException with the HTTP error for Kafka's error, if the request failed
     */
    public static <T> T valueOf(ResultOrError<T> answer) {
        return answer.orElseThrow(refusal -> new HttpErrorException(problem(refusal)));
    }

    /**
     * Returns the value of a successful produce request.
     *
     * <p>Errors are converted as in {@link #valueOf}, except in two cases where status 503 ("retry") would be wrong:
     *
     * <ul>
     *   <li>The batch is corrupt: status 422. A retry would fail again.
     *   <li>It is unknown whether the batch was stored: status 504. A retry could store it twice.
     * </ul>
     *
     * @throws HttpErrorException with the HTTP error for Kafka's error, if the request failed
     */
    public static <T> T valueOfProduce(ResultOrError<T> answer) {
        if (answer instanceof ResultOrError.Failure<T> refused
                && refused.details().error() == KafkaError.CORRUPT_MESSAGE) {
            throw new HttpErrorException(new HttpError(
                    INVALID_INPUT, refused.details().message(), Optional.of(refused.details()), Map.of()));
        }
        if (answer instanceof ResultOrError.Failure<T> refused
                && refused.details().equals(BatchAppendResult.OUTCOME_UNKNOWN)) {
            throw new HttpErrorException(outcomeUnknown(refused.details().message()));
        }
        return valueOf(answer);
    }

    /**
     * Maps a Kafka error to an error code of Confluent's REST v3. The first three of its five digits are the HTTP
     * status. Status 503 means "retry".
     *
     * <p>"Unknown topic" is retriable in Kafka, because brokers learn about new topics with a delay. Tidemark has no
     * such delay, so this error gets status 404. Kafka also calls a damaged batch retriable, but a retry reads the
     * same bytes, so it gets status 500.
     */
    private static int errorCode(KafkaError error) {
        return switch (error) {
            case NONE -> throw new IllegalArgumentException("NONE is not an error");
            case INVALID_TOPIC_EXCEPTION,
                    UNSUPPORTED_VERSION,
                    TOPIC_ALREADY_EXISTS,
                    INVALID_PARTITIONS,
                    INVALID_CONFIG,
                    UNSUPPORTED_COMPRESSION_TYPE,
                    INVALID_REQUEST,
                    POLICY_VIOLATION,
                    INVALID_TRANSACTION_TIMEOUT -> 40002;
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> 40301;
            case UNKNOWN_TOPIC_OR_PARTITION -> 40403;
            case TRANSACTIONAL_ID_NOT_FOUND -> 40405;
            case RESOURCE_NOT_FOUND -> 40406;
            case OUT_OF_ORDER_SEQUENCE_NUMBER,
                    INVALID_PRODUCER_EPOCH,
                    INVALID_TXN_STATE,
                    INVALID_PRODUCER_ID_MAPPING,
                    OPERATION_NOT_ATTEMPTED,
                    PRODUCER_FENCED -> 40900;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> 41300;
            case OFFSET_OUT_OF_RANGE -> 41600;
            case INVALID_TIMESTAMP, INVALID_RECORD -> 42200;
            case UNKNOWN_SERVER_ERROR, CORRUPT_MESSAGE -> 50002;
            case NOT_LEADER_OR_FOLLOWER,
                    REQUEST_TIMED_OUT,
                    COORDINATOR_NOT_AVAILABLE,
                    CONCURRENT_TRANSACTIONS,
                    KAFKA_STORAGE_ERROR,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    UNKNOWN_TOPIC_ID,
                    THROTTLING_QUOTA_EXCEEDED -> 50300;
        };
    }
}
