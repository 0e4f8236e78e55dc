package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.schemas.record.RecordPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A record in the JSON body of a produce request.
 *
 * @param entry the parsed record, ready to be appended
 * @param key the key as the client sent it; absent if there is none
 * @param value the value as the client sent it; absent if there is none
 * @param warnings what the client has probably not meant as it was understood
 */
public record NewRecordJson(
        ProduceRecordsRequest.RecordWithPartition entry,
        Optional<NewPayload> key,
        Optional<NewPayload> value,
        List<String> warnings) {
    static final List<String> FIELDS = List.of("partition_id", "headers", "key", "value", "timestamp");

    /** Base64 from an encoder has padding, or mixes upper and lower case. A typed word has neither. */
    private static final Pattern WORD = Pattern.compile("[A-Z]?[a-z0-9/+]+|[A-Z0-9]+");

    public NewRecordJson {
        warnings = List.copyOf(warnings);
    }

    /**
     * Reads a record from a JSON object.
     *
     * @param nowMs the current time in epoch milliseconds; used if the record has no timestamp
     */
    static NewRecordJson read(JsonFieldReader fields, long nowMs, NewPayload.Encoder encoder) {
        Optional<Integer> partition = fields.number("partition_id", Integer.MIN_VALUE, Integer.MAX_VALUE)
                .map(Long::intValue);
        Optional<NewPayload> key = payload(fields, "key", RecordPart.KEY, encoder);
        Optional<NewPayload> value = payload(fields, "value", RecordPart.VALUE, encoder);
        NewRecord record = new NewRecord(
                timestamp(fields).orElse(nowMs),
                key.flatMap(NewPayload::bytes),
                value.flatMap(NewPayload::bytes),
                headers(fields));
        List<String> warnings = headerDoubt(fields.list("headers", HttpLimits.MAX_RECORD_HEADERS)).stream()
                .toList();
        return new NewRecordJson(
                new ProduceRecordsRequest.RecordWithPartition(partition, record), key, value, warnings);
    }

    /** Returns a record of a binary body as if it had been sent as JSON, so that it gets the same report. */
    public static NewRecordJson ofBinary(ProduceRecordsRequest.RecordWithPartition entry) {
        NewRecord record = entry.record();
        return new NewRecordJson(
                entry, record.key().map(NewPayload::binary), record.value().map(NewPayload::binary), List.of());
    }

    /** Returns a warning for the first header whose value is valid base64 only by chance, such as "shop". */
    private static Optional<String> headerDoubt(List<JsonNode> headers) {
        return IntStream.range(0, headers.size())
                .filter(i -> !headers.get(i).hasNonNull("text")
                        && isText(headers.get(i).path("value").asText("")))
                .mapToObj(i -> "The value of headers[" + i
                        + "] looks like text, but was decoded as base64. To send text, use the field \"text\".")
                .findFirst();
    }

    private static boolean isText(String base64) {
        return WORD.matcher(base64).matches()
                && !RecordDataFormat.base64(base64)
                        .map(RecordDataFormat::isReadable)
                        .orElse(false);
    }

    private static Optional<NewPayload> payload(
            JsonFieldReader record, String name, RecordPart part, NewPayload.Encoder encoder) {
        try {
            return record.value(name).map(node -> NewPayload.read(part, record.at(name), node, encoder));
        } catch (HttpErrorException e) {
            // With these fields, a client can name the record in its own way, such as by its line in a file.
            throw e.location()
                    .map(location -> e.withReason(name, location.reason()))
                    .orElse(e);
        }
    }

    private static Optional<Long> timestamp(JsonFieldReader record) {
        Optional<JsonNode> node = record.value("timestamp");
        if (node.isPresent() && node.get().isTextual()) {
            return Optional.of(TimestampParser.parse(node.get().textValue())
                    .orElseThrow(() -> record.invalid("timestamp", "is not a time: " + TimestampParser.EXPECTED)));
        }
        Optional<Long> number;
        try {
            number = record.number("timestamp", 0, Long.MAX_VALUE);
        } catch (HttpErrorException _) {
            throw record.invalid("timestamp", "is not a time: " + TimestampParser.EXPECTED);
        }
        return number.map(TimestampParser::requireMillis);
    }

    private static List<RecordHeader> headers(JsonFieldReader record) {
        List<RecordHeader> headers = new ArrayList<>();
        for (JsonNode node : record.list("headers", HttpLimits.MAX_RECORD_HEADERS)) {
            String where = record.at("headers[" + headers.size() + "]");
            JsonFieldReader fields = JsonFieldReader.of(where, node, List.of("name", "value", "text"));
            headers.add(new RecordHeader(fields.required("name", fields.text("name")), headerValue(fields, where)));
        }
        return headers;
    }

    /** Java's decoder does not require the padding, so it would accept most ordinary words as base64. */
    private static Optional<Bytes> paddedBase64(String text) {
        return text.length() % 4 == 0 ? RecordDataFormat.base64(text) : Optional.empty();
    }

    /** A header that was read has both fields. It can be written again as it is. */
    private static Optional<Bytes> headerValue(JsonFieldReader header, String where) {
        Optional<Bytes> text = header.text("text").map(Bytes::utf8);
        Optional<Bytes> value = header.text("value")
                .map(base64 -> paddedBase64(base64)
                        .orElseThrow(() -> HttpErrorException.at(
                                where, "value is not valid padded base64. To send text, use the field \"text\".")));
        if (text.isPresent() && value.isPresent() && !text.equals(value)) {
            throw header.invalid("text", "differs from value, which is base64. Specify only one of them");
        }
        return text.or(() -> value);
    }
}
