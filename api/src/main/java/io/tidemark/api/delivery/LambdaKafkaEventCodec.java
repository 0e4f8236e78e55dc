package io.tidemark.api.delivery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * JSON format of the requests to subscribed functions, and of their responses. It matches Lambda's Kafka trigger; see
 * "Using Lambda with self-managed Apache Kafka" in the AWS documentation.
 */
public final class LambdaKafkaEventCodec {
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(HttpLimits.MAX_EVENT_TOKENS)
                    .build())
            .build());

    /** The most that the tree of an answer needs for each of its bytes. */
    private static final int TREE_BYTES = 30;

    private static final JsonFactory FACTORY = MAPPER.getFactory();
    private static final String FAILURES = "batchItemFailures";

    private LambdaKafkaEventCodec() {}

    /**
     * Returns the JSON input for the subscription's function. The records are grouped by partition, and keep their
     * order.
     */
    public static Bytes event(String clusterId, List<DeliveredRecord> records) {
        Map<String, List<DeliveredRecord>> byPartition = records.stream()
                .collect(Collectors.groupingBy(
                        record -> record.source().toString(), LinkedHashMap::new, Collectors.toList()));
        ByteArrayOutputStream event = new ByteArrayOutputStream();
        try (JsonGenerator json = FACTORY.createGenerator(event)) {
            json.writeStartObject();
            json.writeStringField("eventSource", "SelfManagedKafka");
            json.writeStringField("bootstrapServers", clusterId);
            json.writeObjectFieldStart("records");
            for (Map.Entry<String, List<DeliveredRecord>> partition : byPartition.entrySet()) {
                json.writeArrayFieldStart(partition.getKey());
                for (DeliveredRecord delivered : partition.getValue()) {
                    write(json, delivered);
                }
                json.writeEndArray();
            }
            json.writeEndObject();
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(event.toByteArray());
    }

    private static void write(JsonGenerator json, DeliveredRecord delivered) throws IOException {
        StoredRecord record = delivered.record();
        json.writeStartObject();
        json.writeStringField("topic", delivered.source().topic().value());
        json.writeNumberField("partition", delivered.source().partition());
        json.writeNumberField("offset", delivered.sourceOffset());
        json.writeNumberField("timestamp", record.timestampMs());
        json.writeStringField(
                "timestampType",
                delivered.timestampType() == TimestampType.LOG_APPEND_TIME ? "LOG_APPEND_TIME" : "CREATE_TIME");
        if (delivered.deliveryCount().isPresent()) {
            json.writeNumberField("deliveryCount", delivered.deliveryCount().get());
        }
        write(json, "key", record.key(), delivered.decodedKey());
        write(json, "value", record.value(), delivered.decodedValue());
        json.writeArrayFieldStart("headers");
        for (RecordHeader header : record.headers()) {
            json.writeStartObject();
            json.writeFieldName(header.name());
            writeNumbers(json, header.value());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /** Writes a key or value. Leaves out a missing one, as Lambda's Kafka trigger does. */
    private static void write(
            JsonGenerator json, String name, Optional<Bytes> stored, Optional<DeliveredRecord.Json> decoded)
            throws IOException {
        if (decoded.isPresent()) {
            json.writeBinaryField(name, decoded.get().text().toByteArray());
            json.writeObjectFieldStart(name + "SchemaMetadata");
            json.writeStringField("dataFormat", decoded.get().dataFormat());
            json.writeStringField("schemaId", Integer.toString(decoded.get().schemaId()));
            json.writeEndObject();
        } else if (stored.isPresent()) {
            json.writeBinaryField(name, stored.get().toByteArray());
        }
    }

    /**
     * Writes the value of a record header as an array with one signed number for each byte. Lambda's Kafka trigger uses
     * the same format. A missing value becomes an empty array, because parsers of this event reject null.
     */
    private static void writeNumbers(JsonGenerator json, Optional<Bytes> value) throws IOException {
        json.writeStartArray();
        for (byte each : value.orElse(Bytes.EMPTY).toByteArray()) {
            json.writeNumber((int) each);
        }
        json.writeEndArray();
    }

    /**
     * Reads the response of a subscriber function that returned normally. Such a function can still list failed records
     * in the field {@code batchItemFailures}. If it lists a record that it did not receive, all records count as
     * failed, as on AWS. So they do if it names failures in another form, such as a {@code statusCode}. Any other answer
     * is a success, also a text such as "OK".
     */
    public static Response response(byte[] body, List<DeliveredRecord> records) {
        JsonNode answer;
        try {
            answer = tree(body);
        } catch (IOException _) {
            return UnreadFailures.areIn(Bytes.wrap(body).utf8(), /* isJson= */ false, records)
                    ? wrongForm("the response is not JSON", body, records)
                    : new Response.Handled();
        }
        JsonNode failures = answer.path(FAILURES);
        if (failures.isEmpty()
                && hasErrorStatus(answer)
                && records.stream().noneMatch(record -> isEcho(answer, record))) {
            return wrongForm("the response has an error statusCode", body, records);
        }
        if (failures.isMissingNode() || failures.isNull()) {
            return UnreadFailures.areIn(Bytes.wrap(body).utf8() + base64Body(answer), /* isJson= */ true, records)
                    ? wrongForm("the response lists failures in an invalid format", body, records)
                    : new Response.Handled();
        }
        if (failures.isArray() && failures.isEmpty()) {
            return new Response.Handled();
        }
        return failed(failures, answer.path("othersHandled").booleanValue(), records)
                .orElseGet(() -> wrongForm(FAILURES + " names no record of the batch", body, records));
    }

    /** Reads a result with the {@code statusCode} 429 or 503 and the header Retry-After. Returns empty for any other. */
    public static Optional<Response> pause(String function, byte[] body, List<DeliveredRecord> records, Instant now) {
        JsonNode result;
        try {
            result = tree(body);
        } catch (IOException notJson) {
            return Optional.empty();
        }
        int status =
                result.path("statusCode").isInt() ? result.path("statusCode").intValue() : 0;
        if ((status != 429 && status != 503)
                || header(result, "Retry-After").isEmpty()
                || records.stream().anyMatch(record -> isEcho(result, record))) {
            return Optional.empty();
        }
        JsonNode inner = result.path("body");
        String text = inner.isTextual() ? inner.textValue() : inner.toString();
        byte[] list = result.path(FAILURES).isEmpty()
                ? Bytes.utf8(result.path("isBase64Encoded").asBoolean() ? base64Body(result) : text)
                        .toByteArray()
                : body;
        String error = "the function asks for a pause with statusCode " + status;
        Duration pause = RetryAfter.of(status, name -> header(result, name), now);
        return partlyHandled(function, error, pause, list, records)
                .or(() -> Optional.of(new Response.Unavailable(error, false, pause, false)));
    }

    private static Optional<String> header(JsonNode result, String name) {
        return Stream.of("headers", "multiValueHeaders")
                .flatMap(field -> result.path(field).propertyStream())
                .filter(header -> header.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .map(value -> (value.isArray() ? value.path(0) : value).asText(""))
                .filter(value -> !value.isBlank())
                .findFirst();
    }

    /** An overloaded function can name the records that are left. An empty list may be a default, so it accepts none. */
    static Optional<Response> partlyHandled(
            String function, String status, Duration pause, byte[] body, List<DeliveredRecord> records) {
        if (!(response(body, records) instanceof Response.Failed left)
                || left.firstFailed().isEmpty()) {
            return Optional.empty();
        }
        String error = status + ": " + UrlSecrets.hideInError(function, left.error());
        Set<Integer> handled = IntStream.range(0, records.size())
                .filter(i -> !left.includes(i))
                .boxed()
                .collect(Collectors.toSet());
        return Optional.of(
                new Response.Unavailable(error, false, pause, false, handled, tried(function, body, records)));
    }

    private static Optional<Response.Failed> tried(String function, byte[] body, List<DeliveredRecord> records) {
        try {
            List<JsonNode> entries = tree(body)
                    .path(FAILURES)
                    .valueStream()
                    .filter(entry -> entry.path("tried").booleanValue())
                    .toList();
            return failed(entries, /* othersHandled= */ true, records)
                    .map(failed -> UrlSecrets.hideIn(function, failed));
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    /** Returns the decoded body of an answer in the style of API Gateway; else an empty text. */
    private static String base64Body(JsonNode answer) {
        try {
            return answer.path("isBase64Encoded").asBoolean()
                    ? Bytes.wrap(Base64.getMimeDecoder()
                                    .decode(answer.path("body").asText()))
                            .utf8()
                    : "";
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    /** The example comes before the answer, because a stored error is cut. */
    private static Response.Failed wrongForm(String problem, byte[] body, List<DeliveredRecord> records) {
        DeliveredRecord first = records.get(0);
        return new Response.Failed(
                Optional.empty(),
                problem + "; return {\"" + FAILURES + "\":[{\"itemIdentifier\":{\"partition\":\"" + first.source()
                        + "\",\"offset\":" + first.sourceOffset() + "}}]}, not " + shown(body));
    }

    /** Returns empty unless the list has entries, and each names a record. */
    private static Optional<Response.Failed> failed(
            Iterable<JsonNode> failures, boolean othersHandled, List<DeliveredRecord> records) {
        TreeMap<Integer, String> reasons = new TreeMap<>();
        Set<Integer> rejected = new HashSet<>();
        for (JsonNode failure : failures) {
            int position = position(failure.path("itemIdentifier"), records);
            if (position < 0) {
                return Optional.empty();
            }
            reasons.putIfAbsent(position, reason(failure));
            if (failure.path("reject").booleanValue()) {
                rejected.add(position);
            }
        }
        if (reasons.isEmpty()) {
            return Optional.empty();
        }
        Map.Entry<Integer, String> first = reasons.firstEntry();
        if (!othersHandled) {
            for (int i = first.getKey(); i < records.size(); i++) {
                reasons.putIfAbsent(i, "an earlier record of the call has failed");
            }
        }
        Set<Integer> onlyFailed = othersHandled ? reasons.keySet() : Set.of();
        return Optional.of(new Response.Failed(
                Optional.of(first.getKey()), first.getValue(), onlyFailed, reasons, rejected, /* mayRun= */ false));
    }

    private static String reason(JsonNode failure) {
        JsonNode reason = failure.path("reason");
        String text = reason.isContainerNode() ? reason.toString() : reason.asText("");
        if (!text.isBlank()) {
            return Acknowledgement.cut(text);
        }
        return failure.path("reject").booleanValue()
                ? "the function has rejected this record"
                : "the function reported this record as failed";
    }

    private static int position(JsonNode identifier, List<DeliveredRecord> records) {
        String partition = identifier.path("partition").asText();
        JsonNode offset = identifier.path("offset");
        for (int i = 0; i < records.size(); i++) {
            DeliveredRecord record = records.get(i);
            if (offset.isIntegralNumber()
                    && record.sourceOffset() == offset.longValue()
                    && record.source().toString().equals(partition)) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns the error message of a subscriber function that has failed. Lambda puts it into the field
     * {@code errorMessage}.
     */
    public static Optional<String> error(byte[] body) {
        try {
            JsonNode message = tree(body).path("errorMessage");
            return Optional.ofNullable(message.textValue()).filter(text -> !text.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static JsonNode tree(byte[] body) throws IOException {
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo((long) body.length * TREE_BYTES);
            return MAPPER.readTree(body);
        }
    }

    private static boolean hasErrorStatus(JsonNode answer) {
        JsonNode status = answer.path("statusCode");
        return status.isIntegralNumber() && status.doubleValue() >= 400;
    }

    /** Returns whether the whole answer equals the record's value as JSON. JavaScript gives back 1.0 as 1. */
    private static boolean isEcho(JsonNode answer, DeliveredRecord record) {
        Bytes value = record.decodedValue()
                .map(DeliveredRecord.Json::text)
                .or(record.record()::value)
                .orElse(Bytes.EMPTY);
        try {
            return answer.equals((a, b) -> isSameScalar(a, b) ? 0 : 1, tree(value.toByteArray()))
                    && StrictJsonMapper.isJson(value.utf8(), 0);
        } catch (IOException notJson) {
            return false;
        }
    }

    private static boolean isSameScalar(JsonNode a, JsonNode b) {
        boolean hasFraction = a.isNumber() && b.isNumber() && (a.isDouble() || b.isDouble());
        return hasFraction ? a.doubleValue() == b.doubleValue() : a.equals(b);
    }

    static String shown(byte[] body) {
        String text = Bytes.wrap(body).utf8();
        String kept = Acknowledgement.cut(text);
        return kept.length() == text.length() ? text : kept + "…";
    }
}
