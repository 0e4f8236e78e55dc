package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.ProducedBatch;
import io.tidemark.wire.RecordPage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the checkpoints about the loads into one topic. They are records of the topic
 * {@code tidemark-loads}. The server leaves out those of other topics, and a start reads only what follows the newest
 * {@link CheckpointSummary}.
 */
final class LoadCheckpoints {
    static final String TOPIC = TopicName.LOAD_CHECKPOINTS;
    static final String PARTITION = ApiCall.topicPath(TOPIC) + "/partitions/0";

    /**
     * Begins each query for checkpoints. Another program's open transaction must not hide a checkpoint, not even from
     * its writer.
     */
    static final String ALL_CHECKPOINTS = "?isolation_level=read_uncommitted";

    /**
     * So many checkpoints of this topic are worth a summary. So are ten times as many of all topics, which the server
     * scans.
     */
    static final int SUMMARY_STEP = 100;

    private static final int CHECKPOINT_CHARS = 1_000;

    private final ApiClient api;
    private final TargetTopic target;
    private final LoadHistory history = new LoadHistory(this::readAll);
    private String pageToken = "";
    private long checkpointsAfterSummary;
    private long offsetOfSummary;
    private long summaryChars;
    private boolean hasNeededAll;

    LoadCheckpoints(ApiClient api, TargetTopic target) {
        this.api = api;
        this.target = target;
        Optional<PartitionData> partition = api.find(PARTITION, PartitionData.class);
        if (partition.isEmpty()) {
            createTopic(api);
        }
        long end = partition.map(PartitionData::highWatermark).orElse(0L);
        if (end >= 10 * SUMMARY_STEP) {
            long start = partition.orElseThrow().logStartOffset();
            CheckpointSummary.newest(api, target)
                    .filter(summary -> summary.beginsAtOrAfter(start))
                    .ifPresent(summary -> {
                        summary.read(api, checkpoint -> {
                            history.takeFromSummary(checkpoint);
                            summaryChars += checkpoint.toString().length();
                        });
                        pageToken = summary.pageToken();
                    });
        }
        try {
            readNew();
        } catch (ApiRefusal e) {
            if (!e.refusesPageToken()) {
                throw e;
            }
            // A summary only saves reading, so a bad one must not stop all later loads.
            readAll();
        }
        summarizeIfDue((end - offsetOfSummary) / 10);
    }

    private static void createTopic(ApiClient api) {
        try {
            api.createTopic(TOPIC, Optional.of(1), Map.of("retention.ms", "-1"));
        } catch (ApiRefusal e) {
            if (e.status() != 403 || !e.isFromGateway()) {
                throw e;
            }
            throw new CommandFailure(e.getMessage() + " The topic " + TOPIC
                    + ", which stores the checkpoints of all loads, does not exist yet."
                    + " Someone with permission to create topics can run: tidemark topics create " + TOPIC
                    + " --partitions 1 retention.ms=-1");
        }
    }

    /** Returns what the checkpoints say that were read so far. Later reads change the same object. */
    LoadHistory history() {
        return history;
    }

    /**
     * Appends a checkpoint, and reads it back with those of other runs. A checkpoint that is stored twice does no harm.
     */
    void write(ObjectNode checkpoint) {
        append(api, checkpoint.put("topic_name", target.name()).put("topic_id", target.id()));
        readNew();
        summarizeIfDue(checkpointsAfterSummary);
    }

    /** Returns the offset. */
    static long append(ApiClient api, JsonNode value) {
        NewRecord record = new NewRecord(
                System.currentTimeMillis(), Optional.empty(), Optional.of(Bytes.utf8(value.toString())), List.of());
        return api.call(
                        PartitionWriter.append(PARTITION + "/records", List.of(record), Optional.empty()),
                        ProducedBatch.class)
                .lastOffset();
    }

    /** A larger summary waits for more checkpoints, so that summaries take about as much space as checkpoints. */
    private void summarizeIfDue(long checkpoints) {
        if (hasNeededAll || checkpoints >= SUMMARY_STEP + summaryChars / CHECKPOINT_CHARS) {
            List<JsonNode> summary = history.summary();
            CheckpointSummary.write(api, target, summary, pageToken);
            summaryChars = summary.toString().length();
            checkpointsAfterSummary = 0;
            hasNeededAll = false;
        }
    }

    void readNew() {
        RecordPage page;
        do {
            // Summaries store page tokens, which fit only this query.
            page = api.get(
                    ApiCall.topicPath(TOPIC) + "/records" + ALL_CHECKPOINTS
                            + "&partition=0&follow=true&contains=" + ApiCall.encode(target.id()) + "&page_token="
                            + ApiCall.encode(pageToken),
                    RecordPage.class);
            for (JsonNode record : page.data()) {
                JsonNode checkpoint = record.at("/value/data");
                if (CheckpointSummary.isHead(checkpoint, target)) {
                    checkpointsAfterSummary = 0;
                    offsetOfSummary = record.path("offset").asLong();
                } else if (checkpoint.path("topic_id").asText().equals(target.id())) {
                    if (!history.canJudge(checkpoint)) {
                        readAll();
                        return;
                    }
                    history.take(checkpoint);
                    checkpointsAfterSummary++;
                }
            }
            pageToken = page.nextPageToken().orElse("");
        } while (!page.caughtUp());
    }

    private void readAll() {
        history.clear();
        pageToken = "";
        hasNeededAll = true;
        readNew();
    }
}
