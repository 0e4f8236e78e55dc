package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.MixedLines;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Finds a new record of a file that the topic already has: one with the same time, key, value and headers, unless the
 * checkpoints show that it came from another position of the source. It compares a chunk of the file with what the
 * topic has in the times of that chunk. Used for one search.
 */
final class DoubledRecords {
    /** The hashes of so many records need about 50 MB. */
    static final int CHUNK_RECORDS = 200_000;

    /** The API takes a time as text up to here. As a number, it refuses some of the 1970s. */
    private static final long LAST_BOUND_MS =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    private final ApiClient api;
    private final TargetTopic topic;
    private final UnaryOperator<NewRecord> asLoaded;
    private final boolean comparesPartitions;
    private final Predicate<ReadRecord> isFromOtherPosition;
    private final int chunkRecords;
    private final Map<String, Long> newLines = new HashMap<>();

    /** A file can repeat a record. Each copy in its loaded beginning explains one copy in the topic. */
    private final Map<String, Integer> loadedCopies = new HashMap<>();

    private final NavigableSet<Long> times = new TreeSet<>();
    private Optional<Long> found = Optional.empty();

    /** @param asLoaded returns a record as this load would encode it */
    DoubledRecords(
            ApiClient api,
            TargetTopic topic,
            UnaryOperator<NewRecord> asLoaded,
            boolean comparesPartitions,
            Predicate<ReadRecord> isFromOtherPosition,
            int chunkRecords) {
        this.api = api;
        this.topic = topic;
        this.asLoaded = asLoaded;
        this.comparesPartitions = comparesPartitions;
        this.isFromOtherPosition = isFromOtherPosition;
        this.chunkRecords = chunkRecords;
    }

    /**
     * Returns the line of such a record.
     *
     * @param loaded how many of the first records the checkpoints know
     * @param rest the summary of the other records
     */
    Optional<Long> find(Consumer<CheckedFile.RecordSink> records, long loaded, InputSummary rest) {
        if (search(rest.minTimestampMs(), rest.maxTimestampMs(), _ -> Optional.of(0L))
                .isEmpty()) {
            return Optional.empty();
        }
        records.accept((number, input) -> {
            long timeMs = input.record().timestampMs();
            if (found.isEmpty() && timeMs >= rest.minTimestampMs() && timeMs <= rest.maxTimestampMs()) {
                add(input, number > loaded);
                // The topic can have a mixed entry whole, from release 0.12.0, or in its separate records.
                if (input.isMixed()) {
                    MixedLines.split(input).forEach(stored -> add(stored, number > loaded));
                }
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
                if (!stepsBack.contains(identity)) {
                    return;
                }
                boolean isRepeated = !seen.add(identity);
                if (isRepeated && number > loaded) {
                    lines.accept(input.line());
                }
            });
        }
        return lines.getCount() > 0 ? Optional.of(lines.getMin()) : Optional.empty();
    }

    private void add(InputRecord input, boolean isNew) {
        NewRecord record = input.record();
        String hash = hash(input.exportedPartition().orElse(-1), record);
        if (isNew) {
            newLines.putIfAbsent(hash, input.line());
            newLines.putIfAbsent(input.exportedPosition() + hash, input.line());
            times.add(record.timestampMs());
        } else {
            loadedCopies.merge(hash, 1, Integer::sum);
        }
        if (newLines.size() + loadedCopies.size() >= chunkRecords) {
            compareChunk();
        }
    }

    private void compareChunk() {
        if (found.isEmpty() && !newLines.isEmpty()) {
            found = search(times.first(), times.last(), stored -> {
                if (!times.contains(stored.timestampMs())) {
                    return Optional.empty();
                }
                String hash = hash(stored.partition(), asWritten(stored));
                // If the file is an export of this very topic, the stored record is the exported one.
                String position = isFromOtherPosition.test(stored) ? stored.partition() + "/" + stored.offset() : "";
                Long line = newLines.get(position + hash);
                if (line == null) {
                    return Optional.empty();
                }
                int copiesLeft = loadedCopies.merge(hash, -1, Integer::sum);
                return copiesLeft < 0 ? Optional.of(line) : Optional.empty();
            });
        }
        newLines.clear();
        loadedCopies.clear();
        times.clear();
    }

    private static NewRecord asWritten(ReadRecord stored) {
        List<RecordHeader> headers = stored.headers()
                .valueStream()
                .map(header -> new RecordHeader(
                        header.path("name").asText(),
                        Optional.ofNullable(header.path("value").textValue())
                                .map(base64 -> Bytes.wrap(Base64.getDecoder().decode(base64)))))
                .toList();
        return new NewRecord(
                stored.timestampMs(),
                stored.key().stored().map(Bytes::wrap),
                stored.value().stored().map(Bytes::wrap),
                headers);
    }

    private String hash(int partition, NewRecord record) {
        RecordHashes hashes = new RecordHashes(comparesPartitions ? Integer.toString(partition) : "");
        hashes.add(new InputRecord(0, asLoaded.apply(record), true));
        return hashes.all();
    }

    /** Returns the first result for a stored record of these times. An open transaction must hide none of them. */
    private Optional<Long> search(long firstMs, long lastMs, Function<ReadRecord, Optional<Long>> match) {
        ObjectNode query = JsonNodeFactory.instance
                .objectNode()
                .put("isolation_level", "read_uncommitted")
                .put("order", "partition")
                .put(
                        "from",
                        Instant.ofEpochMilli(Math.clamp(firstMs, 0, LAST_BOUND_MS))
                                .toString());
        if (lastMs < LAST_BOUND_MS) {
            query.put("to", Instant.ofEpochMilli(Math.max(0, lastMs) + 1).toString());
        }
        TopicPages.FORMATS.forEach(query::put);
        while (true) {
            Page page = new TopicPages(api, topic.name(), TopicPages.Form.RAW).fetch(query);
            Optional<Long> result = page.records().stream()
                    .filter(record -> !record.others().has("aborted"))
                    .flatMap(record -> match.apply(record).stream())
                    .findFirst();
            if (result.isPresent() || page.isLast()) {
                return result;
            }
            query.put("page_token", page.nextToken().orElseThrow());
        }
    }
}
