package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.BinaryRangePage;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.records.ReadRecord.Payload;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * An answer of the API with records.
 *
 * @param fields the other fields of the answer
 * @param length of the answer in bytes
 */
record RecordPage(List<ReadRecord> records, JsonNode fields, int length) {
    /** With these formats, keys and values arrive byte for byte. */
    static final Map<String, String> FORMATS = Map.of("key_format", "string", "value_format", "string");

    private static final ObjectMapper MAPPER = new ObjectMapper();

    /**
     * Reads a page of a time range in its binary form, which is much faster. Its records have no headers, no flags and
     * nothing decoded.
     */
    static RecordPage readRaw(ApiClient api, ApiCall call) {
        byte[] answer = api.bytes(call.withHeader("Accept", "application/octet-stream, application/json;q=0.5"));
        BinaryRangePage page = BinaryRangePage.decode(Bytes.wrap(answer))
                .orElseThrow(() -> new CommandFailure("The answer is not a list of records."));
        List<ReadRecord> records = new ArrayList<>();
        for (RangeRecord found : page.records()) {
            if (found.isTooLarge()) {
                // JSON has room for a longer text.
                return parse(api.bytes(call));
            }
            records.add(rawRecord(found));
        }
        return new RecordPage(records, api.parse(page.progress().toByteArray()), answer.length);
    }

    private static ReadRecord rawRecord(RangeRecord found) {
        StoredRecord record = found.record();
        return new ReadRecord(
                found.partition(),
                record.offset(),
                record.timestampMs(),
                found.timestampType().configValue(),
                "[]",
                new Payload(record.key(), Optional.empty()),
                new Payload(record.value(), Optional.empty()),
                List.of());
    }

    static RecordPage parse(byte[] json) {
        List<ReadRecord> records = new ArrayList<>();
        ObjectNode fields = MAPPER.createObjectNode();
        try (JsonParser parser = MAPPER.createParser(json)) {
            parser.nextToken();
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (!name.equals("data")) {
                    fields.set(name, parser.readValueAsTree());
                    continue;
                }
                while (parser.nextToken() == JsonToken.START_OBJECT) {
                    records.add(record(parser, json));
                }
            }
        } catch (IOException e) {
            throw new CommandFailure("The answer is not a list of records: " + e.getMessage());
        }
        return new RecordPage(records, fields, json.length);
    }

    private static ReadRecord record(JsonParser parser, byte[] source) throws IOException {
        int partition = 0;
        long offset = 0;
        long timestampMs = 0;
        String timestampType = "";
        String headers = "[]";
        Optional<Bytes> key = Optional.empty();
        Optional<Bytes> value = Optional.empty();
        Optional<ReadRecord.Decoded> decodedKey = Optional.empty();
        Optional<ReadRecord.Decoded> decodedValue = Optional.empty();
        List<String> flags = new ArrayList<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            if (parser.nextToken() == JsonToken.VALUE_TRUE) {
                flags.add(name);
            }
            switch (name) {
                case "partition_id" -> partition = parser.getIntValue();
                case "offset" -> offset = parser.getLongValue();
                case "timestamp" -> timestampMs = parser.getLongValue();
                case "timestamp_type" -> timestampType = parser.getText();
                case "headers" -> headers = headers(parser);
                case "key" -> key = payload(parser);
                case "value" -> value = payload(parser);
                case "decoded_key" -> decodedKey = Optional.of(decoded(parser, source));
                case "decoded_value" -> decodedValue = Optional.of(decoded(parser, source));
                default -> parser.skipChildren();
            }
        }
        return new ReadRecord(
                partition,
                offset,
                timestampMs,
                timestampType,
                headers,
                new Payload(key, decodedKey),
                new Payload(value, decodedValue),
                flags);
    }

    private static ReadRecord.Decoded decoded(JsonParser parser, byte[] source) throws IOException {
        long start = parser.currentTokenLocation().getByteOffset();
        Optional<String> data = Optional.empty();
        Optional<String> error = Optional.empty();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            long from = parser.currentTokenLocation().getByteOffset();
            parser.skipChildren().finishToken();
            if (name.equals("data")) {
                data = Optional.of(textUpToHere(parser, source, from));
            } else if (name.equals("error")) {
                error = Optional.of(parser.getText());
            }
        }
        return new ReadRecord.Decoded(textUpToHere(parser, source, start), data, error);
    }

    /** Copies the text of the answer, because a tree would change its numbers. */
    private static String textUpToHere(JsonParser parser, byte[] source, long from) {
        return new String(source, (int) from, (int) (parser.currentLocation().getByteOffset() - from), UTF_8);
    }

    private static String headers(JsonParser parser) throws IOException {
        StringJoiner headers = new StringJoiner(",", "[", "]");
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            headers.add(parser.readValueAsTree().toString());
        }
        return headers.toString();
    }

    private static Optional<Bytes> payload(JsonParser parser) throws IOException {
        Optional<String> data = Optional.empty();
        boolean isBinary = false;
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            String text = parser.nextTextValue();
            if (name.equals("data")) {
                data = Optional.ofNullable(text);
            } else if (name.equals("type")) {
                isBinary = "BINARY".equals(text);
            }
        }
        return isBinary ? data.map(Base64.getDecoder()::decode).map(Bytes::wrap) : data.map(Bytes::utf8);
    }
}
