package io.tidemark.api;

import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.json.FetchedRecordsJson;
import io.tidemark.api.json.RecordJson;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.record.StoredBatch;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.Optional;

/** The errors for records that do not fit into a reply. Each names the limit, and a way to read them that works. */
final class FetchTooLargeError {
    private static final String KAFKA = " Read it with a Kafka client, through a server's Kafka API.";

    private FetchTooLargeError() {}

    /** Returns the error for a record that is too large for JSON. */
    static HttpError asJson(FetchedBatches fetched, long offset) {
        boolean fitsAsBatch = fetched.batches().stream()
                        .anyMatch(batch -> batch.baseOffset() <= offset
                                && offset <= batch.lastOffset()
                                && batch.sizeBytes() <= HttpLimits.MAX_BINARY_BYTES)
                && fetched.abortedTransactions().size() <= HttpLimits.MAX_ABORTED_TRANSACTIONS;
        return new HttpError(
                41300,
                "The record at offset " + offset + " is too large for a JSON response: the limit is "
                        + HttpLimits.MAX_CARRIED_BYTES + " bytes."
                        + (fitsAsBatch ? " Read it with Accept: application/octet-stream." : KAFKA) + skip(offset));
    }

    /** Returns the error for a first batch that is too large for a binary reply. */
    static HttpError asBatch(FetchRequest request, FetchedBatches fetched, SchemaLookup schemas) {
        StoredBatch batch = fetched.batches().get(0);
        RecordJson automatic = new RecordJson(Optional.empty(), Optional.empty(), Optional.empty(), true);
        FetchedRecordsJson first = FetchedRecordsJson.of(request, fetched, automatic, schemas, 1);
        String reason = batch.sizeBytes() > HttpLimits.MAX_BINARY_BYTES
                ? " is too large for one response: it has " + batch.sizeBytes() + " bytes, and the limit is "
                        + HttpLimits.MAX_BINARY_BYTES + " bytes."
                : " overlaps more than " + HttpLimits.MAX_ABORTED_TRANSACTIONS + " aborted transactions.";
        return new HttpError(
                41300,
                "The batch at offset " + batch.baseOffset() + reason
                        + (first.isBlocked()
                                ? KAFKA + skip(first.nextOffset())
                                : " Read it with Accept: application/json."));
    }

    private static String skip(long offset) {
        return " To skip the record, continue at offset " + (offset + 1) + ".";
    }
}
