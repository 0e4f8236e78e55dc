package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.FetchedRecordsJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends the records of a partition as server-sent events, and then its new records. Used by one thread at a time. */
final class RecordEventStream {
    private final NewRecordsWatcher newRecords;
    private final MultiPartitionFetcher fetcher;
    private final SchemaLookup schemas;
    private final RecordJson form;
    private FetchRequest fetch;
    private long recordsLeft;
    private boolean isWaiting;

    RecordEventStream(
            MultiPartitionFetcher fetcher,
            NewRecordsWatcher newRecords,
            SchemaLookup schemas,
            FetchRequest first,
            RecordJson form,
            long limit) {
        this.newRecords = newRecords;
        this.fetcher = fetcher;
        this.schemas = schemas;
        this.fetch = first;
        this.form = form;
        this.recordsLeft = limit;
    }

    /** Returns the events for the result of the latest fetch, followed by the rest of the stream. */
    ApiReply send(FetchedBatches fetched) {
        EventStreamPart part = new EventStreamPart();
        if (fetched.nextOffset() == fetch.offset()) {
            CompletableFuture<Boolean> change =
                    FetchRoutes.nextChange(newRecords, fetch, fetched, EventStreamPart.MAX_SILENCE);
            if (isWaiting) {
                part.comment();
            }
            isWaiting = true;
            return part.reply().followedBy(change, () -> change.join() ? next() : send(fetched));
        }
        isWaiting = false;
        FetchedRecordsJson records = FetchedRecordsJson.of(fetch, fetched, form, schemas, recordsLeft);
        records.entries().forEach(entry -> add(part, "", entry.offset(), entry.json()));
        long nextOffset = records.nextOffset();
        if (records.isBlocked()) {
            // A browser connects again at the same offset, so an error would stop the stream for good.
            ObjectNode error = WireJson.tree(
                    FetchTooLargeError.asJson(fetched, nextOffset).toProblem().at(Optional.empty(), nextOffset));
            add(part, "event: skipped\n", nextOffset, Bytes.wrap(StrictJsonMapper.bytes(error)));
            nextOffset++;
        }
        if (recordsLeft == 0) {
            return part.reply();
        }
        fetch = fetch.withOffset(nextOffset).wanting(recordsLeft);
        return part.thenAfter(Duration.ZERO, this::next);
    }

    private void add(EventStreamPart part, String type, long offset, Bytes json) {
        part.event(type + "id: " + offset + "\n", json);
        recordsLeft--;
    }

    private ApiReply next() {
        return EventStreamPart.orRetry(this::read, this::next);
    }

    private ResultOrError<ApiReply> read() {
        FetchResult result = FetchRoutes.afterChange(fetcher, fetch);
        if (result instanceof FetchedBatches fetched) {
            return ResultOrError.of(send(fetched));
        }
        return result instanceof FetchResult.FailedFetch failed
                ? ResultOrError.failure(failed.details())
                : ResultOrError.of(new EventStreamPart().reply());
    }
}
