package io.tidemark.client.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.util.Map;

/**
 * The API as the Java client or the CLI calls it. Each of the two has its own retry policy, exceptions and messages.
 */
public interface Cluster {
    /** Posts a read-only request to a path relative to the cluster, and returns the response body. */
    byte[] read(String path, Map<String, String> headers, JsonNode body);

    /**
     * Sends a write to a path relative to the cluster. Returns its per-record reports, even if the status is an error.
     * After a lost response, it is retried only if it has an idempotency key.
     *
     * @param headers without a {@code Content-Type}, the body is JSON
     * @param lines the number of records, or 0 for {@code records:batch}
     */
    byte[] write(String path, Map<String, String> headers, byte[] body, int lines, Duration time);

    /** Throws {@link #strangeAnswer} unless this is JSON. */
    JsonNode parse(byte[] json);

    /** Throws {@link #strangeAnswer} unless this is the JSON of such a record. */
    default <T extends Record> T parse(byte[] json, Class<T> type) {
        return WireJson.read(parse(json), type).orElseThrow(this::strangeAnswer);
    }

    RuntimeException strangeAnswer();

    /** Says what an exception of a request means. */
    Problem problemOf(RuntimeException failure);

    /** Returns how long a request may take with all its retries. */
    Duration timeout();

    Duration pause(int attempt);

    /** Returns an API that reports each temporary error at once. */
    Cluster withoutRetries();
}
