package io.tidemark.cli.records;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A record as the API has returned it.
 *
 * @param headers the JSON array of the API
 * @param flags the names of the fields that are true, such as {@code aborted} and {@code too_large}
 */
record ReadRecord(
        int partition,
        long offset,
        long timestampMs,
        String timestampType,
        String headers,
        Payload key,
        Payload value,
        List<String> flags) {
    /**
     * What the API has made of a key or value with a schema.
     *
     * @param json the whole object of the API, unchanged
     * @param data the JSON in it; empty if it has an error instead
     */
    record Decoded(String json, Optional<String> data, Optional<String> error) {}

    /**
     * A key or a value.
     *
     * @param data empty if the record has none
     * @param isBinary whether the data is base64, because the bytes are not UTF-8
     * @param decoded present if it has a schema
     */
    record Payload(Optional<String> data, boolean isBinary, Optional<Decoded> decoded) {
        static final Payload NONE = new Payload(Optional.empty(), true, Optional.empty());

        byte[] bytes() {
            return data.map(text -> isBinary ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8))
                    .orElse(new byte[0]);
        }

        Payload with(Optional<Decoded> newDecoded) {
            return new Payload(data, isBinary, newDecoded);
        }

        /** Returns the text for people: the decoded JSON if there is any. */
        String shown() {
            return decoded.flatMap(Decoded::data).orElseGet(this::text);
        }

        String text() {
            return data.map(text -> isBinary ? "base64:" + text : text).orElse("");
        }
    }
}
