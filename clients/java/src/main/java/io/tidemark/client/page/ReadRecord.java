package io.tidemark.client.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Payload.Decoded;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A record in a response of the API. It is parsed directly, because a JSON tree for each record would dominate a read's
 * time.
 *
 * @param headerData the headers as a JSON array or in binary form. As a tree, headers would need ten times the memory.
 * @param others the fields that most records lack, such as {@code aborted}
 */
public record ReadRecord(
        int partition,
        long offset,
        long timestampMs,
        String timestampType,
        Payload key,
        Payload value,
        Payload headerData,
        JsonNode others) {
    static final ObjectNode NO_OTHERS = Page.JSON.createObjectNode();

    public static ReadRecord of(JsonNode record) {
        try {
            byte[] source = Page.JSON.writeValueAsBytes(record);
            try (JsonParser json = Page.JSON.createParser(source)) {
                json.nextToken();
                return read(json, source);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the object that starts at the parser's current token. */
    static ReadRecord read(JsonParser json, byte[] source) throws IOException {
        int partition = 0;
        long offset = 0;
        long timestampMs = 0;
        String timestampType = "";
        Payload key = Payload.NONE;
        Payload value = Payload.NONE;
        Payload headers = Payload.NONE;
        Optional<Decoded> decodedKey = Optional.empty();
        Optional<Decoded> decodedValue = Optional.empty();
        ObjectNode others = null;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            switch (name) {
                case "partition_id" -> partition = json.getValueAsInt();
                case "offset" -> offset = json.getValueAsLong();
                case "timestamp" -> timestampMs = json.getValueAsLong();
                case "timestamp_type" -> timestampType = json.getText();
                case "key" -> key = payload(json);
                case "value" -> value = payload(json);
                case "decoded_key" -> decodedKey = Optional.of(decoded(json, source));
                case "decoded_value" -> decodedValue = Optional.of(decoded(json, source));
                case "headers" -> {
                    long start = json.currentTokenLocation().getByteOffset();
                    String text = textUpToHere(json.skipChildren(), source, start);
                    headers = text.equals("[]") ? Payload.NONE : Payload.of(text);
                }
                default -> {
                    if (others == null) {
                        others = NO_OTHERS.objectNode();
                    }
                    others.set(name, json.readValueAsTree());
                }
            }
        }
        return new ReadRecord(
                partition,
                offset,
                timestampMs,
                timestampType,
                key.with(decodedKey),
                value.with(decodedValue),
                headers,
                others == null ? NO_OTHERS : others);
    }

    private static Payload payload(JsonParser json) throws IOException {
        String data = null;
        boolean isBase64 = false;
        if (json.isExpectedStartObjectToken()) {
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                json.nextToken();
                switch (name) {
                    case "type" -> isBase64 = json.getText().equals("BINARY");
                    case "data" -> data = json.getValueAsString();
                    default -> json.skipChildren();
                }
            }
        }
        if (data == null) {
            return Payload.NONE;
        }
        return isBase64 ? Payload.of(ByteBuffer.wrap(Base64.getDecoder().decode(data))) : Payload.of(data);
    }

    private static Decoded decoded(JsonParser json, byte[] source) throws IOException {
        long start = json.currentTokenLocation().getByteOffset();
        Optional<String> data = Optional.empty();
        Optional<String> error = Optional.empty();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            long from = json.currentTokenLocation().getByteOffset();
            json.skipChildren().finishToken();
            if (name.equals("data")) {
                data = Optional.of(textUpToHere(json, source, from));
            } else if (name.equals("error")) {
                error = Optional.of(json.getText());
            }
        }
        return new Decoded(textUpToHere(json, source, start), data, error);
    }

    private static String textUpToHere(JsonParser json, byte[] source, long from) {
        return new String(source, (int) from, (int) (json.currentLocation().getByteOffset() - from), UTF_8);
    }

    /** Returns an array, or a missing node if there are none. */
    public JsonNode headers() {
        try {
            ByteBuffer binary = headerData.binary();
            return binary != null
                    ? BinaryPage.headersIn(binary)
                    : headerData.isNull() ? MissingNode.getInstance() : Page.JSON.readTree(headerData.string());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the names of the fields that are true, such as {@code aborted} and {@code too_large}. */
    public List<String> flags() {
        return others.isEmpty()
                ? List.of()
                : others.propertyStream()
                        .filter(field -> field.getValue().booleanValue())
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** Returns the JSON of each field that the read has asked for and the record has, as strings by name. */
    public JsonNode fields() {
        return others.path("fields");
    }

    public boolean isDecoded() {
        return key.decoded().isPresent() || value.decoded().isPresent();
    }

    public boolean isTooLarge() {
        return others.has("too_large");
    }
}
