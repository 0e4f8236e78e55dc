package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;

/** Looks at the newest records of a range, or of the topic if the range has none. Reads nothing until it is asked. */
final class NewestRecords {
    private static final int RECORDS = 100;

    /** A second search of so many records adds little to the time of a command. */
    private static final long SMALL_TOPIC_OFFSETS = 100_000;

    private final ApiClient api;
    private final SourceOptions source;
    private final ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", "newest");
    private Optional<RecordSample> sample = Optional.empty();
    private boolean isRangeEmpty;
    private boolean isWholeRange;
    private boolean isSmallTopic;
    private boolean mayScan = true;

    /** @param range the parameters of the API for the times and partitions of the search */
    NewestRecords(ApiClient api, SourceOptions source, Map<String, String> range, ConditionOptions conditions) {
        this.api = api;
        this.source = source;
        range.forEach(query::put);
        TopicPages.FORMATS.forEach(query::put);
        // A probe must not fail for a decimal mark that the search itself did not need.
        query.put("decimal_mark", conditions.parameters().getOrDefault("decimal_mark", "point"));
        conditions.parse.parameters().forEach(query::put);
    }

    RecordSample sample() {
        if (sample.isEmpty()) {
            Page page = read(query.put("limit", RECORDS).put("fields", "*"));
            isRangeEmpty = page.records().isEmpty() && page.nextToken().isEmpty();
            isWholeRange = page.nextToken().isEmpty();
            isSmallTopic = page.endOffsets().values().stream()
                            .mapToLong(Long::longValue)
                            .sum()
                    <= SMALL_TOPIC_OFFSETS;
            if (isRangeEmpty) {
                query.remove(List.of("from", "to"));
                page = read(query);
            }
            sample = Optional.of(new RecordSample(page.records()));
        }
        return sample.get();
    }

    /**
     * A search that has found records must not pay for a second scan. From now on, a query that needs one gets no
     * result.
     */
    void avoidScans() {
        mayScan = false;
    }

    /** Returns false until the sample is read. */
    boolean isRangeEmpty() {
        return isRangeEmpty;
    }

    /** Only the API knows what a schema leaves out of the JSON, or shows as a text. */
    Optional<Boolean> sampleHas(String path, ArrayNode allowed) {
        return findInSample(path, allowed).map(page -> !page.records().isEmpty());
    }

    /** Asks the API about the times of the sample. Unless it is sorted by time, most other records may have them too. */
    Optional<Page> findInSample(String path, ArrayNode allowed) {
        LongSummaryStatistics times =
                sample().records().stream().mapToLong(ReadRecord::timestampMs).summaryStatistics();
        if (!mayScan && !isWholeRange && !sample().isSortedByTime()) {
            return Optional.empty();
        }
        ObjectNode probe = probe(path, allowed);
        if (times.getCount() > 0 && times.getMin() >= 0) {
            probe.put("from", Instant.ofEpochMilli(times.getMin()).toString())
                    .put(
                            "to",
                            Instant.ofEpochMilli(times.getMax()).plusMillis(1).toString());
        }
        return Optional.of(read(probe));
    }

    /**
     * Returns the newest record that matches, if one page reaches it. This is a second scan, so it is left to small
     * topics and to log lines, in which a runtime and a logging library often disagree on the case of a level.
     */
    RecordSample findBeyondSample(ArrayNode patterns, Optional<String> key) {
        boolean hasLogLines = sample().hasLogLines();
        if (isWholeRange || !(isSmallTopic || hasLogLines)) {
            return new RecordSample(List.of());
        }
        ObjectNode probe = query.deepCopy().put("limit", 1);
        probe.set("filters", patterns);
        key.ifPresent(wanted -> probe.put("key", wanted));
        return new RecordSample(read(probe).records());
    }

    private ObjectNode probe(String path, ArrayNode allowed) {
        ObjectNode probe = query.deepCopy().put("limit", 1).without("fields");
        probe.putArray("filters").add(Condition.pattern(path, allowed));
        return probe;
    }

    private Page read(JsonNode body) {
        return new TopicPages(api, source.topic, TopicPages.Form.JSON).fetch(body);
    }
}
