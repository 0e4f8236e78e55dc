package io.tidemark.server.lambda;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.record.Bytes;
import java.io.IOException;
import java.util.Optional;

/** Reads and writes the JSON of Lambda's Invoke API. */
final class LambdaPayloadCodec {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private LambdaPayloadCodec() {}

    /**
     * Reads bytes that contain exactly one JSON value.
     *
     * @throws IOException if the bytes are not valid JSON, or do not match {@code type}
     */
    static <T> T read(Bytes json, Class<T> type) throws IOException {
        return Optional.ofNullable(MAPPER.readValue(json.toByteArray(), type))
                .orElseThrow(() -> new IOException("null is not a valid " + type.getSimpleName()));
    }

    static Bytes write(Object value) {
        try {
            return Bytes.wrap(MAPPER.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("cannot write " + value.getClass() + " as JSON", e);
        }
    }
}
