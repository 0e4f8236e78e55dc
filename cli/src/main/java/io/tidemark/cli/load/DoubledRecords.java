package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.BinaryRangePage;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordPart;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds a new record of a file that the topic already has: one with the same time, key and value, at any offset. It
 * compares a chunk of the file with what the topic has in the times of that chunk. Used for one search.
 */
final class DoubledRecords {
    /** The hashes of so many records need about 40 MB. */
    static final int CHUNK_RECORDS = 200_000;

    private final ApiClient api;
    private final TargetTopic topic;
    private final Set<RecordPart> encoded;
    private final int chunkRecords;
    private final Map<String, Long> newLines = new HashMap<>();

    /** A file can repeat a record. Each copy in its loaded beginning explains one copy in the topic. */
    private final Map<String, Integer> loadedCopies = new HashMap<>();

    private LongSummaryStatistics times = new LongSummaryStatistics();
    private Optional<Long> found = Optional.empty();

    /** @param encoded the parts that the load encodes anew. They are not compared, because their bytes can change. */
    DoubledRecords(ApiClient api, TargetTopic topic, Set<RecordPart> encoded, int chunkRecords) {
        this.api = api;
        this.topic = topic;
        this.encoded = encoded;
        this.chunkRecords = chunkRecords;
    }

    /**
     * Returns the line of such a record.
     *
     * @param loaded how many of the first records the notes know
     * @param rest the summary of the other records
     */
    Optional<Long> find(Consumer<CheckedFile.RecordSink> records, long loaded, InputSummary rest) {
        if (search(rest.minTimestampMs(), rest.maxTimestampMs(), any -> Optional.of(0L))
                .isEmpty()) {
            return Optional.empty();
        }
        records.accept((number, input) -> {
            long timeMs = input.record().timestampMs();
            if (found.isEmpty() && timeMs >= rest.minTimestampMs() && timeMs <= rest.maxTimestampMs()) {
                add(input, number > loaded);
            }
        });
        compareChunk();
        return found;
    }

    /** Returns the line of a new record that the file itself has already had. Only one that steps back can be such a record. */
    static Optional<Long> findInFile(Consumer<CheckedFile.RecordSink> records, long loaded, Set<String> stepsBack) {
        Set<String> seen = new HashSet<>();
        LongSummaryStatistics lines = new LongSummaryStatistics();
        if (!stepsBack.isEmpty()) {
            records.accept((number, input) -> {
                String identity = input.exportedIdentity();
                if (stepsBack.contains(identity) && !seen.add(identity) && number > loaded) {
                    lines.accept(input.line());
                }
            });
        }
        return Optional.of(lines.getMin()).filter(any -> lines.getCount() > 0);
    }

    private void add(InputRecord input, boolean isNew) {
        NewRecord record = input.record();
        String hash = hash(record.timestampMs(), record.key(), record.value());
        if (isNew) {
            newLines.putIfAbsent(hash, input.line());
            times.accept(record.timestampMs());
        } else {
            loadedCopies.merge(hash, 1, Integer::sum);
        }
        if (newLines.size() + loadedCopies.size() >= chunkRecords) {
            compareChunk();
        }
    }

    private void compareChunk() {
        if (!newLines.isEmpty()) {
            found = search(times.getMin(), times.getMax(), stored -> {
                String hash = hash(stored.timestampMs(), stored.key(), stored.value());
                return Optional.ofNullable(newLines.get(hash))
                        .filter(line -> loadedCopies.merge(hash, -1, Integer::sum) < 0);
            });
        }
        newLines.clear();
        loadedCopies.clear();
        times = new LongSummaryStatistics();
    }

    private String hash(long timeMs, Optional<Bytes> key, Optional<Bytes> value) {
        RecordHashes hashes = new RecordHashes();
        NewRecord compared = new NewRecord(
                timeMs,
                key.filter(any -> !encoded.contains(RecordPart.KEY)),
                value.filter(any -> !encoded.contains(RecordPart.VALUE)),
                List.of());
        hashes.add(new InputRecord(0, compared, true));
        return hashes.all();
    }

    /** Returns the first result for a stored record of these times. An open transaction must hide none of them. */
    private Optional<Long> search(long firstMs, long lastMs, Function<StoredRecord, Optional<Long>> match) {
        ObjectNode query = JsonNodeFactory.instance
                .objectNode()
                .put("isolation_level", "read_uncommitted")
                .put("order", "partition")
                .put("from", Math.max(0, firstMs))
                .put("to", Math.max(0, lastMs) + 1);
        while (true) {
            ApiCall call = ApiCall.json("POST", ApiCall.topicPath(topic.name()) + "/records:read", query);
            BinaryRangePage page = BinaryRangePage.decode(
                            Bytes.wrap(api.bytes(call.repeatable().withHeader("Accept", "application/octet-stream"))))
                    .orElseThrow(() -> new CommandFailure("The answer is not a list of records."));
            Optional<Long> result = page.records().stream()
                    .filter(record -> !record.isAborted())
                    .map(RangeRecord::record)
                    .flatMap(record -> match.apply(record).stream())
                    .findFirst();
            String token = api.parse(page.progress().toByteArray())
                    .path("next_page_token")
                    .asText();
            if (result.isPresent() || token.isEmpty()) {
                return result;
            }
            query.put("page_token", token);
        }
    }
}
