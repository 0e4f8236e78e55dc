package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import java.io.IOException;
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
            throw HttpErrorException.at(where, "data of type " + this + " is not a string.");
        }
        if (this == BINARY) {
            return base64(data.textValue())
                    .orElseThrow(() -> HttpErrorException.badRequest(where + " is not valid base64."));
        }
        return utf8(data.textValue(), where);
    }

    private static Bytes utf8(String text, String where) {
        return Bytes.wrap(StrictUtf8Codec.encode(text)
                .orElseThrow(() -> HttpErrorException.at(where, "data has an unpaired surrogate.")));
    }

    static Optional<Bytes> base64(String text) {
        try {
            return Optional.of(Bytes.wrap(Base64.getDecoder().decode(text)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Writes a record's key or value as an object with the fields {@code type} and {@code data}. Falls back to
     * {@link #BINARY} if the bytes are invalid for the format. A missing payload is written as null.
     *
     * @param wanted empty for the most readable format
     */
    static void write(JsonGenerator json, Optional<RecordDataFormat> wanted, Optional<Bytes> payload)
            throws IOException {
        json.writeStartObject();
        if (payload.isEmpty()) {
            json.writeStringField("type", wanted.orElse(BINARY).name());
            json.writeNullField("data");
        } else {
            writeFields(json, wanted, payload.get().toByteArray());
        }
        json.writeEndObject();
    }

    private static void writeFields(JsonGenerator json, Optional<RecordDataFormat> wanted, byte[] bytes)
            throws IOException {
        RecordDataFormat format = forBytes(wanted, bytes);
        json.writeStringField("type", format.name());
        json.writeFieldName("data");
        switch (format) {
            case JSON -> StrictJsonMapper.writeRaw(json, bytes);
            case STRING -> GatewayResponse.writeText(json, bytes);
            case BINARY -> json.writeBinary(bytes);
        }
    }

    /** Returns whether the bytes are text for people. */
    static boolean isReadable(Bytes bytes) {
        return StrictUtf8Codec.decode(bytes.toByteArray())
                        .map(RecordDataFormat::readable)
                        .orElse(BINARY)
                != BINARY;
    }

    private static RecordDataFormat forBytes(Optional<RecordDataFormat> wanted, byte[] bytes) {
        RecordDataFormat best = wanted.orElse(JSON);
        if (best == BINARY || (best == JSON && PlainJson.isObjectOrArray(bytes))) {
            return best;
        }
        Optional<String> text = StrictUtf8Codec.decode(bytes);
        return text.isPresent() ? forText(wanted, text.get()) : BINARY;
    }

    private static RecordDataFormat forText(Optional<RecordDataFormat> wanted, String text) {
        if (wanted.isEmpty()) {
            return readable(text);
        }
        return wanted.get() == JSON && !isJson(text) ? BINARY : wanted.get();
    }

    /**
     * Returns the most readable format: JSON for objects and arrays, STRING for other text, and BINARY for non-text.
     */
    private static RecordDataFormat readable(String text) {
        String begin = text.stripLeading();
        if ((begin.startsWith("{") || begin.startsWith("[")) && isJson(text)) {
            return JSON;
        }
        for (int i = 0; i < text.length(); i++) {
            if (isUnreadable(text.charAt(i))) {
                return BINARY;
            }
        }
        return STRING;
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
