package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.record.Decoded;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/** What a response adds to a stored record: {@code decoded_key}, {@code decoded_value} and {@code fields}. */
record DecodedParts(Optional<Decoded> key, Optional<Decoded> value, Optional<Bytes> fields) {
    static final DecodedParts NONE = new DecodedParts(Optional.empty(), Optional.empty(), Optional.empty());

    /** The most that names, numbers and punctuation need, with a short error in place of the data. */
    private static final int FRAME_BYTES = 200;

    private static final String DOES_NOT_FIT = "$: with its decoded JSON, the record is too large for a response";

    boolean isEmpty() {
        return key.isEmpty() && value.isEmpty() && fields.isEmpty();
    }

    /** Returns an upper limit for the bytes that these fields need in a Lambda response. */
    long maxCarriedSize() {
        return maxCarriedSize(key)
                + maxCarriedSize(value)
                + fields.map(json -> FRAME_BYTES + GatewayResponse.sizeOf(json)).orElse(0L);
    }

    private static long maxCarriedSize(Optional<Decoded> part) {
        return part.map(decoded -> FRAME_BYTES
                        + decoded.json().map(GatewayResponse::sizeOf).orElse(0L)
                        + GatewayResponse.sizeOfString(
                                Bytes.utf8(decoded.error().orElse(""))))
                .orElse(0L);
    }

    /**
     * Returns what fits into so many bytes. Data gives way to an error, and an error to the fields. The stored record
     * comes first, so the fields are left out if even they alone do not fit.
     */
    DecodedParts within(long freeBytes) {
        DecodedParts onlyFields = new DecodedParts(Optional.empty(), Optional.empty(), fields);
        if (fields.isPresent() && onlyFields.maxCarriedSize() > freeBytes) {
            return new DecodedParts(key, value, Optional.empty()).within(freeBytes);
        }
        return Stream.of(
                        this,
                        new DecodedParts(key, withoutData(value), fields),
                        new DecodedParts(withoutData(key), value, fields),
                        new DecodedParts(withoutData(key), withoutData(value), fields))
                .filter(parts -> parts.maxCarriedSize() <= freeBytes)
                .findFirst()
                .orElse(onlyFields);
    }

    private static Optional<Decoded> withoutData(Optional<Decoded> part) {
        return part.map(decoded -> decoded.json().isPresent() ? decoded.withError(DOES_NOT_FIT) : decoded);
    }

    void write(JsonGenerator json) throws IOException {
        if (key.isPresent()) {
            write(json, "decoded_key", key.get());
        }
        if (value.isPresent()) {
            write(json, "decoded_value", value.get());
        }
    }

    private static void write(JsonGenerator json, String name, Decoded decoded) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeStringField("type", SchemaChoice.nameOf(decoded.type()));
        json.writeNumberField("schema_id", decoded.schemaId());
        if (decoded.json().isPresent()) {
            json.writeFieldName("data");
            json.writeRawValue(decoded.json().get().utf8());
        } else {
            json.writeFieldName("error");
            GatewayResponse.writeText(json, decoded.error().orElseThrow().getBytes(StandardCharsets.UTF_8));
        }
        json.writeEndObject();
    }
}
