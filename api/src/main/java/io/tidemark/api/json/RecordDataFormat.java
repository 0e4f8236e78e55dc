package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.record.Bytes;
import java.util.Base64;
import java.util.Optional;

/** The ways to write the key or value of a record in JSON. */
public enum RecordDataFormat {
    /** Any bytes, written as a base64 string. */
    BINARY,
    /** Any JSON value, stored as UTF-8 text. */
    JSON,
    /** A string, stored as UTF-8. */
    STRING;

    /** How deep a key or value is in the answer to a fetch: {@code {"data": [{"value": {"data": ...}}]}}. */
    private static final int DEPTH_IN_ANSWER = 4;

    /**
     * Returns the bytes of a record's key or value.
     *
     * @param data the key or value as the client sent it in JSON
     * @param where the path of this field in the request body; error messages begin with it
     * @throws HttpErrorException 400 if {@code data} is invalid for this format, such as bad base64 for BINARY
     */
    Bytes decode(JsonNode data, String where) {
        if (this == JSON) {
            return utf8(StrictJsonMapper.text(data), where);
        }
        if (!data.isTextual()) {
            throw HttpErrorException.badRequest(where + ": data of type " + this + " is not a string.");
        }
        if (this == BINARY) {
            return base64(data, where);
        }
        return utf8(data.textValue(), where);
    }

    private static Bytes utf8(String text, String where) {
        return Bytes.wrap(StrictUtf8Codec.encode(text)
                .orElseThrow(() -> HttpErrorException.badRequest(where + ": data has an unpaired surrogate.")));
    }

    static Bytes base64(JsonNode text, String where) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text.textValue()));
        } catch (IllegalArgumentException e) {
            throw HttpErrorException.badRequest(where + " is not valid base64.");
        }
    }

    /**
     * Writes a record's key or value as the JSON fields {@code type} and {@code data}. Falls back to {@link #BINARY} if
     * the bytes are invalid for this format. A missing payload is written as null.
     */
    void put(ObjectNode into, Optional<Bytes> payload) {
        if (payload.isEmpty()) {
            into.put("type", name()).putNull("data");
            return;
        }
        byte[] bytes = payload.get().toByteArray();
        Optional<String> text = this == BINARY ? Optional.empty() : StrictUtf8Codec.decode(bytes);
        if (this == JSON && text.filter(RecordDataFormat::isJson).isPresent()) {
            into.put("type", name()).putRawValue("data", new RawValue(text.get()));
        } else if (this == STRING && text.isPresent()) {
            into.put("type", name()).put("data", text.get());
        } else {
            into.put("type", BINARY.name()).put("data", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /**
     * Returns the most readable format: JSON for objects and arrays, STRING for other text, and BINARY for non-text.
     */
    static RecordDataFormat readable(Optional<Bytes> payload) {
        Optional<String> text = payload.flatMap(bytes -> StrictUtf8Codec.decode(bytes.toByteArray()));
        if (text.isEmpty()) {
            return BINARY;
        }
        String begin = text.get().stripLeading();
        if ((begin.startsWith("{") || begin.startsWith("[")) && isJson(text.get())) {
            return JSON;
        }
        return text.get().chars().anyMatch(RecordDataFormat::isUnreadable) ? BINARY : STRING;
    }

    /** A value that a reader's parser rejects would hide all other records of the answer, so it does not count as JSON. */
    private static boolean isJson(String text) {
        return StrictJsonMapper.isJson(text, DEPTH_IN_ANSWER);
    }

    /**
     * Returns whether the character is a control character that indicates binary data. Tabs, line breaks and ESC (used
     * for terminal colours) count as text.
     */
    private static boolean isUnreadable(int character) {
        return character < ' ' && "\t\n\r\u001b".indexOf(character) < 0;
    }
}
