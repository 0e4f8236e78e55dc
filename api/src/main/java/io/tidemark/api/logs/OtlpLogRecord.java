package io.tidemark.api.logs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.StrictJsonMapper;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The fields of one {@code LogRecord}, and the JSON that they become. */
final class OtlpLogRecord {
    /** Each level has four severity numbers, beginning with 1. */
    private static final List<String> LEVELS = List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");

    private static final BigInteger NANOS_PER_SECOND = BigInteger.valueOf(1_000_000_000);

    private final Map<OtlpField, JsonNode> fields = new EnumMap<>(OtlpField.class);
    private final ObjectNode attributes = StrictJsonMapper.object();

    private OtlpLogRecord() {}

    /** Returns empty if the record has too many values, or nests them too deeply. */
    static Optional<OtlpLogRecord> read(OtlpReader reader) throws IOException {
        OtlpLogRecord log = new OtlpLogRecord();
        OtlpValues values = new OtlpValues(reader);
        reader.readMessage(OtlpField.OF_LOG_RECORD, field -> {
            switch (field) {
                case ATTRIBUTES -> values.readAttribute(log.attributes);
                case BODY -> log.fields.put(field, values.readValue());
                default -> log.fields.put(field, reader.readScalar(field));
            }
        });
        return values.isAboveLimits() ? Optional.empty() : Optional.of(log);
    }

    /** Returns the time in epoch milliseconds, or the observed time if the record has none. */
    Optional<Long> timeMs() {
        return given(OtlpField.TIME)
                .or(() -> given(OtlpField.OBSERVED_TIME))
                .flatMap(OtlpLogRecord::instant)
                .map(Instant::toEpochMilli);
    }

    ObjectNode toJson() {
        ObjectNode json = StrictJsonMapper.object();
        given(OtlpField.TIME).ifPresent(time -> json.set("time", readable(time)));
        severity().ifPresent(level -> json.put("severity", level));
        if (fields.containsKey(OtlpField.BODY)) {
            json.set("body", fields.get(OtlpField.BODY));
        }
        given(OtlpField.EVENT_NAME).ifPresent(name -> json.set("event_name", name));
        id(OtlpField.TRACE_ID).ifPresent(id -> json.set("trace_id", id));
        id(OtlpField.SPAN_ID).ifPresent(id -> json.set("span_id", id));
        if (!attributes.isEmpty()) {
            json.set("attributes", attributes);
        }
        given(OtlpField.DROPPED_ATTRIBUTES_COUNT).ifPresent(count -> json.set("dropped_attributes_count", count));
        given(OtlpField.SEVERITY_NUMBER).ifPresent(number -> json.set("severity_number", number));
        given(OtlpField.SEVERITY_TEXT).ifPresent(text -> json.set("severity_text", text));
        given(OtlpField.FLAGS).ifPresent(flags -> json.set("flags", flags));
        given(OtlpField.OBSERVED_TIME).ifPresent(time -> json.set("observed_time", readable(time)));
        return json;
    }

    /** Loggers spell the text in many ways, such as error, ERR and SEVERE. The number means the same for all. */
    private Optional<String> severity() {
        long number = given(OtlpField.SEVERITY_NUMBER).map(JsonNode::longValue).orElse(0L);
        if (number >= 1 && number <= 4L * LEVELS.size()) {
            return Optional.of(LEVELS.get((int) (number - 1) / 4));
        }
        return given(OtlpField.SEVERITY_TEXT).map(JsonNode::asText);
    }

    /** In OTLP, zero and the empty string mean that a field is not set. */
    private Optional<JsonNode> given(OtlpField field) {
        JsonNode value = fields.getOrDefault(field, MissingNode.getInstance());
        boolean isUnset =
                value.isNumber() ? value.doubleValue() == 0 : value.asText().isEmpty();
        return isUnset ? Optional.empty() : Optional.of(value);
    }

    /** An id of zeros means that there is no trace. */
    private Optional<JsonNode> id(OtlpField field) {
        return given(field).filter(id -> !id.asText().replace("0", "").isEmpty());
    }

    private static JsonNode readable(JsonNode nanos) {
        return instant(nanos)
                .<JsonNode>map(time -> TextNode.valueOf(time.toString()))
                .orElse(nanos);
    }

    private static Optional<Instant> instant(JsonNode nanos) {
        if (!nanos.isNumber() || nanos.doubleValue() < 0 || nanos.doubleValue() > 0x1p64) {
            return Optional.empty();
        }
        BigInteger[] parts = nanos.bigIntegerValue().divideAndRemainder(NANOS_PER_SECOND);
        return Optional.of(Instant.ofEpochSecond(parts[0].longValue(), parts[1].longValue()));
    }
}
