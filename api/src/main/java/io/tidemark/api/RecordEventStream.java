package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Tidemark;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.FetchedRecordsJson;
import io.tidemark.api.route.MediaType;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.record.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends the records of a partition as server-sent events, and then its new records. Used by one thread at a time. */
final class RecordEventStream {
    /** After this time without records, the stream sends an empty comment, so that the connection stays open. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(15);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Bytes COMMENT = Bytes.utf8(":\n\n");
    private static final Bytes END_OF_EVENT = Bytes.utf8("\n\n");

    private final Tidemark tidemark;
    private final FetchedRecordsJson.Formats formats;
    private FetchRequest fetch;
    private long recordsLeft;
    private boolean isWaiting;

    RecordEventStream(Tidemark tidemark, FetchRequest first, FetchedRecordsJson.Formats formats, long limit) {
        this.tidemark = tidemark;
        this.fetch = first;
        this.formats = formats;
        this.recordsLeft = limit;
    }

    /** Returns the events for the result of the latest fetch, followed by the rest of the stream. */
    ApiReply send(FetchedBatches fetched) {
        if (fetched.nextOffset() == fetch.offset()) {
            CompletableFuture<Boolean> change = FetchRoutes.nextChange(tidemark, fetch, fetched, MAX_SILENCE);
            Bytes signOfLife = isWaiting ? COMMENT : Bytes.EMPTY;
            isWaiting = true;
            return part(signOfLife).followedBy(change, () -> change.join() ? next() : send(fetched));
        }
        isWaiting = false;
        FetchedRecordsJson records = FetchedRecordsJson.of(fetch, fetched, formats, recordsLeft);
        List<Bytes> events = new ArrayList<>();
        records.entries().forEach(entry -> add(events, "", entry.offset(), entry.json()));
        long nextOffset = records.nextOffset();
        if (records.isBlocked()) {
            // A browser connects again at the same offset, so an error would stop the stream for good.
            ObjectNode error =
                    FetchTooLargeError.asJson(fetched, nextOffset).toJson().put("offset", nextOffset);
            add(events, "event: skipped\n", nextOffset, Bytes.wrap(StrictJsonMapper.bytes(error)));
            nextOffset++;
        }
        fetch = fetch.withOffset(nextOffset);
        Bytes text = Bytes.concat(events);
        return recordsLeft == 0 ? part(text) : pause(text, Duration.ZERO);
    }

    private void add(List<Bytes> events, String type, long offset, Bytes json) {
        events.add(Bytes.utf8(type + "id: " + offset + "\ndata: "));
        events.add(oneLine(json));
        events.add(END_OF_EVENT);
        recordsLeft--;
    }

    /** A stored JSON value can have line breaks, but only between its tokens. There, a space means the same. */
    private static Bytes oneLine(Bytes json) {
        byte[] line = json.toByteArray();
        for (int i = 0; i < line.length; i++) {
            if (line[i] == '\n' || line[i] == '\r') {
                line[i] = ' ';
            }
        }
        return Bytes.wrap(line);
    }

    private ApiReply next() {
        FetchResult result = FetchRoutes.afterChange(tidemark, fetch);
        if (result instanceof FetchedBatches fetched) {
            return send(fetched);
        }
        boolean isTemporary = result instanceof FetchResult.FailedFetch failed
                && HttpErrorConverter.problem(failed.details()).status() == 503;
        // The HTTP status is already sent, so any other error just ends the stream. The client sees the error when it
        // connects again.
        return isTemporary ? pause(COMMENT, RETRY_PAUSE) : part(Bytes.EMPTY);
    }

    private ApiReply pause(Bytes events, Duration time) {
        CompletableFuture<Boolean> due = time.isZero()
                ? CompletableFuture.completedFuture(true)
                : new CompletableFuture<Boolean>().completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
        return part(events).followedBy(due, this::next);
    }

    private static ApiReply part(Bytes events) {
        return ApiReply.of(200, MediaType.EVENTS.value(), events).with(Map.of("cache-control", "no-cache"));
    }
}
