package io.tidemark.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.WireJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An error that is sent to a client. It is about the whole request, or about one part such as a record.
 *
 * @param errorCode five digits; the first three are the HTTP status, as in Confluent's REST v3. The registry also has
 *     the code 409.
 * @param message what was wrong, what was expected and what to do
 * @param refusal Kafka's error; absent if Kafka has no error for this problem
 * @param details what lets a program tell this error from others with the same code
 */
public record HttpError(
        int errorCode,
        String message,
        Optional<KafkaErrorDetails> refusal,
        Map<String, String> headers,
        ErrorDetails details) {
    public static final HttpError NOTHING_AT_PATH = new HttpError(40404, "There is nothing at this path.");

    public static final HttpError NO_GROUPS = new HttpError(
            40404,
            "This server has no consumer groups. With --table, start it with --advertise HOST:PORT to enable them.");

    public static final HttpError BODY_TOO_LARGE = new HttpError(
            41300,
            "The body is too large: the limit is " + HttpLimits.MAX_CARRIED_BYTES + " bytes of text or "
                    + HttpLimits.MAX_BINARY_BYTES
                    + " bytes of binary data. Send the records in several requests, or as a compressed Kafka"
                    + " record batch. To write a single larger record, use a Kafka client with a server's Kafka API.");

    public HttpError {
        headers = Map.copyOf(headers);
    }

    public HttpError(int errorCode, String message, Optional<KafkaErrorDetails> refusal, Map<String, String> headers) {
        this(errorCode, message, refusal, headers, ErrorDetails.NONE);
    }

    public HttpError(int errorCode, String message) {
        this(errorCode, message, Optional.empty(), Map.of());
    }

    public HttpError(int errorCode, String message, ErrorDetails details) {
        this(errorCode, message, Optional.empty(), Map.of(), details);
    }

    /** Returns an error with status 503 that tells the client to send the request again. */
    public static HttpError unavailable(String message) {
        return new HttpError(50300, message, Optional.empty(), Map.of("retry-after", "1"));
    }

    public int status() {
        return errorCode < 1_000 ? errorCode : errorCode / 100;
    }

    /**
     * Returns the error as JSON. If the whole request failed, this JSON is the body of the response. If only one record
     * failed, it is a part of the body.
     */
    public ObjectNode toJson() {
        return WireJson.tree(toProblem());
    }

    public ProblemData toProblem() {
        List<ProblemData.RecordError> recordErrors =
                refusal.map(KafkaErrorDetails::recordErrors).orElse(List.of()).stream()
                        .map(error -> new ProblemData.RecordError(error.batchIndex(), error.message()))
                        .toList();
        return new ProblemData(
                errorCode,
                message,
                details.name().map(ErrorName::name),
                details.field(),
                details.needs(),
                details.reason(),
                details.value(),
                refusal.map(refused -> refused.error().name()),
                refusal.map(refused -> (int) refused.error().code()),
                recordErrors,
                /* partitionId= */ Optional.empty(),
                /* offset= */ Optional.empty(),
                /* error= */ Optional.empty());
    }

    public ApiReply toReply() {
        return ApiReply.json(status(), ReportShortener.within(toJson(), HttpLimits.MAX_CARRIED_BYTES))
                .with(headers);
    }
}
