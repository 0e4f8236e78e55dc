package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Reads a time range page by page, or follows a topic. Used by one thread. */
final class Reader implements Iterator<TopicRecord> {
    private static final long PAUSE_MS = 1000;

    private final Api api;
    private final Form form;
    private final Query query;
    private final boolean follows;
    private Cursor cursor;
    private long left;
    private long maxWaitMs;
    private Optional<JsonNode> page = Optional.empty();
    private int index;
    private Optional<TopicRecord> next = Optional.empty();

    Reader(Api api, Cursor start, Form form, Query query, boolean follows) {
        this.api = api;
        this.form = form;
        this.query = query;
        this.follows = follows;
        this.cursor = start;
        this.left = query.maxRecords();
        this.maxWaitMs = query.maxWaitMs();
    }

    /** Returns the start, with "latest" replaced by the present end. The page at the end is always empty. */
    Cursor fixedStart() {
        boolean isLatest = cursor.token().isPresent() && !cursor.isLasting();
        return isLatest
                ? fetchUnlessInterrupted().map(end -> cursor.at(tokenIn(end))).orElse(cursor)
                : cursor;
    }

    @Override
    public boolean hasNext() {
        while (next.isEmpty() && left > 0) {
            if (page.isPresent() && index < page.get().path("data").size()) {
                next = take(page.get());
            } else if (!turnPage()) {
                return false;
            }
        }
        return next.isPresent();
    }

    @Override
    public TopicRecord next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        TopicRecord record = next.orElseThrow();
        next = Optional.empty();
        left--;
        return record;
    }

    /** Returns false at the end. An empty page is not the end. */
    private boolean turnPage() {
        if (page.isPresent()) {
            JsonNode last = page.get();
            if (tokenIn(last).isEmpty()) {
                return false;
            }
            cursor = cursor.at(tokenIn(last));
            if (last.path("caught_up").asBoolean()) {
                Api.sleep(Duration.ofMillis(last.path("retry_after_ms").asLong(PAUSE_MS)));
            }
        }
        Optional<JsonNode> fetched = fetchUnlessInterrupted();
        if (fetched.isEmpty()) {
            return false;
        }
        for (JsonNode lost : fetched.get().path("lost")) {
            int partition = lost.path("partition_id").asInt();
            long from = Math.max(lost.path("from_offset").asLong(), cursor.lastSeen(partition) + 1);
            lose(partition, from, lost.path("to_offset").asLong(), "were deleted before the read reached them");
        }
        page = fetched;
        index = 0;
        return true;
    }

    private Optional<JsonNode> fetchUnlessInterrupted() {
        while (!isInterrupted()) {
            try {
                return Optional.of(fetch());
            } catch (TidemarkException e) {
                if (maxWaitMs > 0 && e.lacksField("max_wait_ms")) {
                    maxWaitMs = 0;
                } else if (e.isOutage() && isInterrupted()) {
                    break;
                } else if (e.isOutage() && follows && query.keepsTrying()) {
                    Api.LOG.log(Level.WARNING, "The follower goes on after this error: " + e.reason());
                    Api.sleep(Api.OUTAGE_PAUSE);
                } else {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /** A read that ended at an interrupt would look complete. */
    private boolean isInterrupted() {
        return follows && Thread.currentThread().isInterrupted();
    }

    private JsonNode fetch() {
        ObjectNode request = Json.withFormats(cursor.query().deepCopy()).put("follow", follows);
        cursor.token().ifPresent(token -> request.put("page_token", token));
        // Only a token names a page for good. The first page has none, so it gets no more than its last record.
        boolean isFirst = follows && !cursor.isLasting();
        if (isFirst || left <= Integer.MAX_VALUE) {
            request.put("limit", isFirst ? 1 : left);
        }
        String path = "/topics/" + Api.segment(cursor.topic()) + "/records:read";
        JsonNode fetched = follows && !isFirst && maxWaitMs > 0
                ? api.poll(
                        path, request.put("max_wait_ms", maxWaitMs), maxWaitMs, Thread.currentThread()::isInterrupted)
                : api.json("POST", path, request);
        if (!fetched.path("kind").asText().equals("KafkaRecordPage")) {
            throw api.strangeAnswer();
        }
        return fetched;
    }

    private Optional<TopicRecord> take(JsonNode current) {
        JsonNode fields = current.path("data").path(index++);
        int partition = fields.path("partition_id").asInt();
        long offset = fields.path("offset").asLong();
        if (offset <= cursor.lastSeen(partition)) {
            return Optional.empty();
        }
        if (fields.has("too_large")) {
            lose(partition, offset, offset + 1, "are too large for HTTP, and only a Kafka client can read them");
            return Optional.empty();
        }
        if (!follows) {
            return Optional.of(new TopicRecord(cursor.topic(), fields, form, Optional.empty()));
        }
        cursor = cursor.after(partition, offset);
        Cursor after = index == current.path("data").size() ? cursor.at(tokenIn(current)) : cursor;
        return Optional.of(new TopicRecord(cursor.topic(), fields, form, Optional.of(after::text)));
    }

    private static Optional<String> tokenIn(JsonNode page) {
        return Optional.ofNullable(page.path("next_page_token").textValue());
    }

    private void lose(int partition, long from, long to, String reason) {
        if (from < to) {
            query.report(new RecordsLostException(cursor.topic(), partition, from, to, reason));
        }
    }
}
