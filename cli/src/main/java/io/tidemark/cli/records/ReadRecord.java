package io.tidemark.cli.records;

import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.client.split.PlacedRecord;
import io.tidemark.record.Bytes;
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
        List<String> flags)
        implements PlacedRecord {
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
     * @param decoded present if it has a schema
     */
    record Payload(Optional<Bytes> data, Optional<Decoded> decoded) {
        Bytes bytes() {
            return data.orElse(Bytes.EMPTY);
        }

        /** Returns the text for people: the decoded JSON if there is any. */
        String shown() {
            return decoded.flatMap(Decoded::data).or(this::text).orElseGet(() -> "base64:" + base64());
        }

        /** Returns empty unless the bytes are UTF-8. */
        Optional<String> text() {
            return StrictUtf8Codec.decode(bytes().toByteArray());
        }

        String base64() {
            return Base64.getEncoder().encodeToString(bytes().toByteArray());
        }
    }
}
