package io.tidemark.queue;

import java.time.Duration;
import java.util.List;

/**
 * The answer to a receive.
 *
 * @param records all of one partition
 * @param results one for each acknowledgement of the request
 * @param retryAfter how long the worker should wait before it asks again
 */
public record Received(List<ReceivedRecord> records, List<Acknowledgement.Result> results, Duration retryAfter) {
    public Received {
        records = List.copyOf(records);
        results = List.copyOf(results);
    }
}
