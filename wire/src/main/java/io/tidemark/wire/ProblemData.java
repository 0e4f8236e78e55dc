package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/**
 * An error.
 *
 * @param errorCode Five digits, of which the first three are the HTTP status. An incompatible schema has the code 409.
 * @param field Present only with UNKNOWN_FIELD, with DECIMAL_MARK_NEEDED, or together with {@code reason}.
 * @param needs Present only with CONSENT_NEEDED.
 * @param reason What is wrong with {@code field}. For the {@code key} or {@code value} of a record, it is the message
 *     without the record's position. For a query parameter or a field of the body, it is the part of the message that
 *     follows the name.
 * @param value Present only with DECIMAL_MARK_NEEDED.
 * @param recordErrors The invalid records of a rejected batch.
 * @param partitionId Present only if the check of a {@code condition} has failed, together with {@code offset}.
 * @param error Present only below {@code /iceberg}.
 */
@Schema("dependentRequired: {kafka_error: [kafka_error_code], record_errors: [kafka_error]}")
public record ProblemData(
        @Range(min = 409, max = 59_999) int errorCode,
        String message,
        @Ref("ErrorName") Optional<String> errorName,
        Optional<String> field,
        @OmitEmpty List<RequiredConfirmation> needs,
        Optional<String> reason,
        Optional<String> value,
        @Ref("KafkaError") Optional<String> kafkaError,
        Optional<Integer> kafkaErrorCode,
        @OmitEmpty List<RecordError> recordErrors,
        @PartitionNumber Optional<Integer> partitionId,
        Optional<Long> offset,
        Optional<IcebergError> error) {
    /**
     * A confirmation that the request lacks.
     *
     * @param reason A sentence to show to the user.
     */
    public record RequiredConfirmation(OpenEnum<RiskyChange> allow, String reason) {}

    /** Why one record of a batch is invalid. */
    public record RecordError(@Range(min = 0) int batchIndex, String message) {}

    /** The error in the format of Iceberg's REST catalog. */
    public record IcebergError(String message, String type, int code) {}

    /** Stands for a response that is not one of Tidemark's errors, and for a missing response. Its code is 0. */
    public static final ProblemData NONE = WireJson.read(
                    JsonNodeFactory.instance.objectNode().put("message", ""), ProblemData.class)
            .orElseThrow();

    /** Returns the error in a response or in the report of a written record, or {@link #NONE}. */
    public static ProblemData in(JsonNode body) {
        // In the report of a written record, the field "value" is an object that describes the record's value.
        JsonNode fields =
                body.path("value").isObject() ? body.<ObjectNode>deepCopy().without("value") : body;
        return WireJson.read(fields, ProblemData.class)
                .filter(problem -> problem.errorCode() != 0)
                .orElse(NONE);
    }

    public ProblemData at(Optional<Integer> partition, long recordOffset) {
        return new ProblemData(
                errorCode,
                message,
                errorName,
                field,
                needs,
                reason,
                value,
                kafkaError,
                kafkaErrorCode,
                recordErrors,
                partition,
                Optional.of(recordOffset),
                error);
    }

    public ProblemData with(IcebergError iceberg) {
        return new ProblemData(
                errorCode,
                message,
                errorName,
                field,
                needs,
                reason,
                value,
                kafkaError,
                kafkaErrorCode,
                recordErrors,
                partitionId,
                offset,
                Optional.of(iceberg));
    }
}
